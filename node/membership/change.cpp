#include "node/membership/change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "node/config/json_body.hpp"
#include "node/config/parse.hpp"
#include "node/membership/membership.hpp"

namespace lockstep::node {
namespace {

constexpr std::uint32_t highest_id = 1000;

std::optional<NodeId> id_in(const Json& json) {
  if (!json.is_number_unsigned()) return std::nullopt;
  const auto number = json.get<std::uint64_t>();
  if (number == 0 || number > highest_id) return std::nullopt;
  return NodeId(static_cast<std::uint32_t>(number));
}

std::string text_in(const Json& json, const char* key) {
  const auto found = json.find(key);
  return found != json.end() && found->is_string() ? found->get<std::string>() : "";
}

// These three say what is wrong, or nothing.
std::string read_into(const Json& json, bool& flag) {
  if (!json.is_boolean()) return "must be true or false";
  flag = json.get<bool>();
  return "";
}

std::string read_into(const Json& json, std::vector<NodeId>& ids) {
  if (!json.is_array() || json.size() > highest_id) return "must be a list of IDs";
  for (const Json& one : json) {
    const auto id = id_in(one);
    if (!id) return "an ID must be a number from 1 to 1000";
    ids.push_back(*id);
  }
  return "";
}

std::string read_into(const Json& json, std::vector<Member>& members) {
  if (!json.is_array()) return "must be a list of members";
  std::set<NodeId> seen;
  for (const Json& one : json) {
    const auto id = one.contains("id") ? id_in(one["id"]) : std::nullopt;
    if (!id) return "an ID must be a number from 1 to 1000";
    if (!seen.insert(*id).second) return fmt::format("{} is listed twice", id->value());
    const auto member = member_at(*id, text_in(one, "peer") + "/" + text_in(one, "api"));
    if (!member || stands_for_any(member->peer.host) || stands_for_any(member->api.host))
      return fmt::format(R"({} needs "peer" and "api", each a HOST:PORT that others reach)",
                         id->value());
    members.push_back(*member);
  }
  return "";
}

std::set<NodeId> ids_of(const std::vector<raft::Member>& members) {
  std::set<NodeId> ids;
  for (const raft::Member& member : members) ids.insert(member.node);
  return ids;
}

std::string objection_to_ids(const MemberChange& change, const raft::Configuration& is) {
  const auto voters = ids_of(is.voters), learners = ids_of(is.learners);
  for (const Member& member : change.add) {
    if (voters.contains(member.id))
      return fmt::format(
          "{} votes already; choose another ID, or use lockstepctl members address if the member "
          "has moved",
          member.id.value());
  }
  for (const NodeId id : change.promote) {
    if (!learners.contains(id))
      return fmt::format("{} is not a learner; lockstepctl members lists them", id.value());
  }
  std::vector<NodeId> named = change.remove;
  for (const Member& member : change.address) named.push_back(member.id);
  for (const NodeId id : named) {
    if (!is.names(id))
      return fmt::format("{} is not a member; lockstepctl members lists them", id.value());
  }
  if (change.cancel && is.wanted.empty())
    return "no change is waiting; to undo a change that is in joint consensus or complete, make "
           "the opposite change";
  return "";
}

// Only the addresses in the change are judged, so that any other change can undo a conflict.
std::string objection_to_addresses(const MemberChange& change, const std::vector<Member>& members) {
  std::map<NodeId, Member> after;
  for (const Member& member : members) after[member.id] = member;
  std::set<NodeId> placed;
  for (const auto* list : {&change.add, &change.address}) {
    for (const Member& member : *list) {
      after[member.id] = member;
      placed.insert(member.id);
    }
  }
  for (const NodeId id : change.remove) after.erase(id);
  std::map<std::string, NodeId> owners;
  for (const auto& [id, member] : after) {
    for (const Address& address : {member.peer, member.api}) {
      const auto [owner, is_first] = owners.emplace(to_text(address), id);
      if (!is_first && (placed.contains(id) || placed.contains(owner->second)))
        return fmt::format("{} would be the address of {} and of {}; give each its own",
                           owner->first, owner->second.value(), id.value());
    }
  }
  return "";
}

// A voter stays a member until its successors have caught up, and they cannot start at its address.
std::string objection_to_successors(const MemberChange& change, const raft::Configuration& is,
                                    const std::vector<Member>& members) {
  if (change.learner) return "";
  const auto voters = ids_of(is.voters);
  for (const Member& old : members) {
    if (!voters.contains(old.id) || std::ranges::count(change.remove, old.id) == 0) continue;
    const std::set<std::string> taken{to_text(old.peer), to_text(old.api)};
    for (const Member& added : change.add) {
      if (!taken.contains(to_text(added.peer)) && !taken.contains(to_text(added.api))) continue;
      return fmt::format(
          "member {0} keeps its address until member {1} has replaced it; give member {1} another "
          "address, or start the machine as member {0} with an empty data directory",
          old.id.value(), added.id.value());
    }
  }
  return "";
}

// An address counts at once, so a wrong one could not be corrected.
std::string objection_to_moves(const MemberChange& change, const raft::Configuration& is,
                               std::vector<NodeId> reached) {
  const auto voters = ids_of(is.voters);
  std::erase_if(reached, [&](NodeId id) { return !voters.contains(id); });
  std::size_t moved = 0;
  for (const Member& member : change.address) moved += std::erase(reached, member.id);
  if (moved == 0 || voters.size() <= 2 || reached.size() >= raft::majority(voters.size()))
    return "";
  return "if those addresses were wrong, no majority would be left; move one member at a time "
         "while the others are running";
}

// Of four voters three have to live, as of five: one of three that is down already would be one too
// many.
std::string objection_to_count(const MemberChange& change, const raft::Configuration& is) {
  const auto voters = ids_of(is.voters);
  auto after =
      is.wanted.empty() || change.cancel ? voters : std::set(is.wanted.begin(), is.wanted.end());
  const std::size_t before = after.size();
  after.insert(change.promote.begin(), change.promote.end());
  for (const Member& member : change.add) {
    if (!change.learner) after.insert(member.id);
  }
  for (const NodeId id : change.remove) after.erase(id);
  const std::size_t count = after.size();
  if (change.even || count % 2 == 1 || count == before || count == 0 || after == voters) return "";
  return fmt::format(
      "that leaves {} voters, of which {} must be up, so it tolerates no more failures than {}; "
      "add or remove two at a time, or replace one",
      count, count / 2 + 1, count - 1);
}

}  // namespace

std::variant<std::string, MemberChange> change_in(const std::string& body) {
  const Json json = json_of_client(body);
  if (!json.is_object()) return "the body is one JSON object; see docs/reference/http_api.md";
  MemberChange change;
  for (const auto& [key, value] : json.items()) {
    std::string wrong = "is not a field of a membership change";
    if (key == "add") wrong = read_into(value, change.add);
    if (key == "address") wrong = read_into(value, change.address);
    if (key == "remove") wrong = read_into(value, change.remove);
    if (key == "promote") wrong = read_into(value, change.promote);
    if (key == "learner") wrong = read_into(value, change.learner);
    if (key == "even") wrong = read_into(value, change.even);
    if (key == "cancel") wrong = read_into(value, change.cancel);
    if (!wrong.empty()) return fmt::format("{}: {}; see docs/reference/http_api.md", key, wrong);
  }
  std::erase_if(change.add, [&](const Member& member) {
    const bool stays = std::erase(change.remove, member.id) > 0;
    if (stays) change.address.push_back(member);
    return stays;
  });
  if (change.learner && !change.promote.empty())
    return "learner and promote are two changes; make one after the other";
  if (change.add.empty() && change.address.empty() && change.remove.empty() &&
      change.promote.empty() && !change.cancel)
    return "the change is empty; specify members to add or remove";
  return change;
}

std::string objection_to(const MemberChange& change, const raft::Configuration& is,
                         const std::vector<Member>& members, const std::vector<NodeId>& reached) {
  for (const std::string& objection :
       {objection_to_ids(change, is), objection_to_addresses(change, members),
        objection_to_successors(change, is, members), objection_to_moves(change, is, reached),
        objection_to_count(change, is)}) {
    if (!objection.empty()) return objection;
  }
  return "";
}

raft::ChangeMembers request_for(const MemberChange& change, const std::vector<std::string>& keys,
                                const raft::Configuration& is, const std::vector<Member>& members) {
  raft::ChangeMembers request{change.promote, change.remove, {}, change.learner, change.cancel};
  for (const Member& member : members) {
    if (std::none_of(is.contacts.begin(), is.contacts.end(),
                     [&](const raft::Contact& one) { return one.node == member.id; }))
      request.contacts.push_back({member.id, contact_text(member)});
  }
  for (const Member& member : change.address)
    request.contacts.push_back({member.id, contact_text(member)});
  for (std::size_t i = 0; i < change.add.size(); ++i) {
    request.add.push_back(change.add[i].id);
    request.contacts.push_back(
        {change.add[i].id, contact_text(change.add[i]), hash_of_key(keys.at(i))});
  }
  return request;
}

}  // namespace lockstep::node
