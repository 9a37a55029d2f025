#include "sim/world/faults/targets.hpp"

#include <algorithm>

namespace lockstep::sim {

std::string describe_groups(const Endpoints& endpoints, const std::vector<EndpointSet>& groups) {
  constexpr std::size_t most_named = 64;
  std::string text;
  for (const auto& group : groups) {
    if (!text.empty()) text += " |";
    const std::size_t shown = group.size() > most_named ? 8 : group.size();
    for (std::size_t i = 0; i < shown; ++i) {
      if (!text.empty()) text += ' ';
      text += name_of_endpoint(endpoints.id(group[i]));
    }
    if (shown < group.size()) text += " and " + std::to_string(group.size() - shown) + " more";
  }
  return text;
}

void Targets::take(std::uint32_t endpoint, EndpointSet& set) {
  if (!named_[endpoint] || std::find(set.begin(), set.end(), endpoint) == set.end())
    set.push_back(endpoint);
  named_[endpoint] = true;
}

bool Targets::add_role(std::string_view role, EndpointSet& set, std::string& missing) {
  std::optional<std::uint32_t> best;
  bool is_played = false;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    if (!nodes_[n].up || !plays(nodes_[n].role, role)) continue;
    is_played = true;
    if (!named_[n] && (!best || nodes_[n].term > nodes_[*best].term)) best = n;
  }
  if (!best) {
    missing = (is_played ? "other " : "") + std::string(role);
    return false;
  }
  take(*best, set);
  return true;
}

bool Targets::add_random(bool live_only, EndpointSet& set, std::string& missing) {
  EndpointSet choice;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    if (!named_[n] && (nodes_[n].up || !live_only)) choice.push_back(n);
  }
  if (choice.empty()) {
    missing = live_only ? "live node" : "node";
    return false;
  }
  take(random_->pick(choice), set);
  return true;
}

void Targets::add_some(std::size_t count, EndpointSet& set) {
  EndpointSet all;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
    if (!named_[n]) all.push_back(n);
  }
  random_->shuffle(all);
  all.resize(std::min(all.size(), count));
  std::sort(all.begin(), all.end());
  for (const auto endpoint : all) take(endpoint, set);
}

bool Targets::add_share(const Target& target, EndpointSet& set, std::string& missing) {
  EndpointSet choice;
  const std::size_t size = target.among.empty() ? endpoints_.nodes : target.among.size();
  for (std::uint32_t i = 0; i < size; ++i) {
    const std::uint32_t n = target.among.empty() ? i : endpoints_.index(target.among[i]);
    if (!named_[n] && nodes_[n].up != target.down) choice.push_back(n);
  }
  random_->shuffle(choice);
  choice.resize(std::min<std::size_t>(choice.size(), target.count));
  std::sort(choice.begin(), choice.end());
  for (const auto endpoint : choice) take(endpoint, set);
  if (choice.empty())
    missing = target.count == 0 ? "node" : target.down ? "crashed node" : "live node";
  return !choice.empty();
}

bool Targets::add(const Target& target, EndpointSet& set, std::string& missing) {
  switch (target.kind) {
    case Target::Kind::node:
    case Target::Kind::client: take(endpoints_.index(target.id), set); return true;
    case Target::Kind::leader: return add_role("leader", set, missing);
    case Target::Kind::follower: return add_role("follower", set, missing);
    case Target::Kind::candidate: return add_role("candidate", set, missing);
    case Target::Kind::coordinator: return add_role("coordinator", set, missing);
    case Target::Kind::random: return add_random(true, set, missing);
    case Target::Kind::any: return add_random(false, set, missing);
    case Target::Kind::majority: add_some(endpoints_.nodes / 2 + 1, set); return true;
    case Target::Kind::minority: add_some((endpoints_.nodes - 1) / 2, set); return true;
    case Target::Kind::some: return add_share(target, set, missing);
    case Target::Kind::all:
      for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) take(n, set);
      return true;
    case Target::Kind::clients:
      for (std::uint32_t e = endpoints_.nodes; e < endpoints_.size(); ++e) take(e, set);
      return true;
    case Target::Kind::it: missing = "node of the event"; return false;
    case Target::Kind::rest: return true;  // resolved last
  }
  return true;
}

std::optional<std::vector<EndpointSet>> Targets::resolve(
    const std::vector<std::vector<Target>>& lists, std::string& missing) {
  named_.assign(endpoints_.size(), false);
  // What is named outright comes first, so that a role or a draw never takes it.
  std::vector<EndpointSet> sets(lists.size());
  const auto is_named = [](const Target& t) {
    return t.kind == Target::Kind::node || t.kind == Target::Kind::client;
  };
  for (const bool named_pass : {true, false}) {
    for (std::size_t i = 0; i < lists.size(); ++i) {
      for (const Target& target : lists[i]) {
        if (is_named(target) == named_pass && !add(target, sets[i], missing)) return std::nullopt;
      }
    }
  }
  for (std::size_t i = 0; i < lists.size(); ++i) {
    for (const Target& target : lists[i]) {
      if (target.kind != Target::Kind::rest) continue;
      for (std::uint32_t e = 0; e < endpoints_.size(); ++e) {
        if (!named_[e]) take(e, sets[i]);
      }
    }
  }
  return sets;
}

}  // namespace lockstep::sim
