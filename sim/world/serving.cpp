#include "sim/world/serving.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/world/faults/bursts.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

EndpointSet reached_by(std::uint32_t node, const std::vector<EndpointSet>& groups,
                       const Links* links) {
  for (const EndpointSet& group : groups) {
    if (!std::ranges::binary_search(group, node)) continue;
    EndpointSet reached = group;
    if (links == nullptr || links->untouched()) return reached;
    const auto is_closed = [links](std::uint32_t from, std::uint32_t to) {
      return links->is_cut(from, to) || links->is_clogged(from, to);
    };
    std::erase_if(reached, [&](std::uint32_t other) {
      return other != node && (is_closed(node, other) || is_closed(other, node));
    });
    return reached;
  }
  return {};
}

std::optional<Links> with_total_losses(const Links& links, const Bursts& bursts) {
  const auto endpoints_in = [](const std::vector<bool>& is_member) {
    EndpointSet set;
    for (std::uint32_t n = 0; n < is_member.size(); ++n) {
      if (is_member[n]) set.push_back(n);
    }
    return set;
  };
  std::optional<Links> cut;
  for (const Bursts::Rule& rule : bursts.rules()) {
    if (rule.kind != Burst::Kind::lose || rule.ratio.numerator < rule.ratio.denominator ||
        !rule.messages.empty())
      continue;
    if (!cut) cut = links;
    cut->cut(endpoints_in(rule.from), endpoints_in(rule.to));
  }
  return cut;
}

std::size_t largest_group_size(const std::vector<EndpointSet>& groups) {
  std::size_t largest = 0;
  for (const EndpointSet& group : groups) largest = std::max(largest, group.size());
  return largest;
}

void Outages::note(Instant now, bool holds, bool is_planned) {
  if (!holds) {
    is_planned_ = is_planned && (!since_ || is_planned_);
    since_ = since_.value_or(now);
    return;
  }
  if (!since_) return;
  const Duration length = now - *since_;
  total_ = total_ + length;
  if (has_held_ && !is_planned_) longest_ = std::max(longest_.value_or(length), length);
  has_held_ = true;
  since_.reset();
}

void Outages::dismiss(Instant now) {
  is_planned_ = true;
  note(now, true);
}

Duration Outages::total(Instant end) const { return total_ + (end - since_.value_or(end)); }

std::optional<Duration> Outages::longest(Instant end) const {
  if (!has_held_ || !since_) return longest_;
  return std::max(longest_.value_or(Duration()), end - *since_);
}

void ServiceTimeline::note(Instant now, const ServiceState& state) {
  // A leader that comes back without an election has not failed over.
  if (state.has_leader && std::exchange(elections_, state.elections) == state.elections)
    leaderless_.dismiss(now);
  leaderless_.note(now, state.has_leader, state.is_planned);
  unserved_.note(now, state.serves);
  vacant_.note(now, state.serves || state.may_act);
}

void ServiceTimeline::add_leader_figures(Instant end, Outcome& outcome) const {
  const std::optional<Duration> failover = leaderless_.longest(end);
  outcome.figures.emplace_back("failover_ms", failover ? failover->milliseconds() : std::nan(""));
  outcome.figures.emplace_back("leaderless_ms", leaderless_.total(end).milliseconds());
  if (has_leader()) return;
  if (failover) outcome.lower_bounds.emplace_back("failover_ms");
  outcome.lower_bounds.emplace_back("leaderless_ms");
}

void ServiceTimeline::set_longest_vacancy(Instant end, Outcome& outcome) const {
  constexpr std::string_view name = "longest_vacancy_ms";
  const double longest = vacant_.longest(end).value_or(Duration()).milliseconds();
  set_figure(name, std::fmax(longest, outcome.find_figure(name).value_or(0)), outcome);
  if (const auto since = down_since()) count_open_interval(name, end - *since, outcome);
}

// A protocol that inherits a checker may replace its figures, so this one may be absent.
void set_figure(std::string_view name, double value, Outcome& outcome) {
  for (auto& figure : outcome.figures) {
    if (figure.first == name) figure.second = value;
  }
}

void count_open_interval(std::string_view name, Duration length, Outcome& outcome) {
  const std::optional<double> ended = outcome.find_figure(name);
  if (!ended) return;
  set_figure(name, std::fmax(*ended, length.milliseconds()), outcome);
  if (!outcome.is_lower_bound(name)) outcome.lower_bounds.emplace_back(name);
}

}  // namespace lockstep::sim
