#include "sim/world/byzantine/round_faults.hpp"

#include <algorithm>

#include "sim/scenario/fault_limits.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/faults/copies.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::byzantine {
namespace {

constexpr std::uint64_t first_round_ticket = 1ULL << 63;  // the adversary uses lower ones

bool includes(const std::vector<Instance>& group, Instance instance) {
  return std::find(group.begin(), group.end(), instance) != group.end();
}

bool separates(const Groups& groups, Instance from, Instance to) {
  return std::count_if(groups.begin(), groups.end(), [&](const auto& group) {
           return includes(group, from) || includes(group, to);
         }) == 2;
}

// Clients are affected only where they are named.
bool matches(const std::vector<Instance>& named, Instance instance) {
  return named.empty() ? !is_client(instance.node) : includes(named, instance);
}

bool cuts_links(const Round& round) {
  return !round.partition.empty() || !round.phases.empty() || !round.drops.empty();
}

std::string groups_text(const Groups& groups) {
  std::string text;
  for (const auto& group : groups) {
    if (!text.empty()) text += " |";
    for (const Instance member : group) text += " " + name_of(member);
  }
  return text.empty() ? " connected" : text;
}

std::string drop_text(const Drop& drop) {
  std::string text = "drop " + (drop.phase.empty() ? "messages" : drop.phase);
  if (!drop.from.empty()) text += " from" + groups_text({drop.from});
  if (!drop.to.empty()) text += " to" + groups_text({drop.to});
  return text;
}

std::string round_text(std::uint64_t number, const Round& round) {
  std::string text = "round " + std::to_string(number) + " begins";
  if (round.leader != nobody) text += ", leader " + name_of(Instance{round.leader});
  if (!round.partition.empty()) text += ", partition" + groups_text(round.partition);
  for (const auto& [phase, groups] : round.phases) text += ", " + phase + ":" + groups_text(groups);
  for (const Drop& drop : round.drops) text += ", " + drop_text(drop);
  if (round.until_round) text += ", until round " + std::to_string(*round.until_round);
  return text;
}

}  // namespace

bool blocks(const Round& round, const Envelope& envelope, Instance to) {
  if (envelope.from == to) return false;
  for (const Drop& drop : round.drops) {
    if (matches(drop.from, envelope.from) && matches(drop.to, to) && envelope.in_phase(drop.phase))
      return true;
  }
  // Names of messages come after the declared phases, and take precedence.
  const auto own = std::find_if(round.phases.rbegin(), round.phases.rend(),
                                [&](const auto& phase) { return envelope.in_phase(phase.first); });
  return separates(own == round.phases.rend() ? round.partition : own->second, envelope.from, to);
}

void RoundFaults::sends(const Envelope& envelope) {
  const auto number = envelope.position.round;
  saw_message_ = true;
  if (!number) return;
  saw_round_ = true;
  if (*number > highest(envelope.from)) highest_[envelope.from] = *number;
  if (const Round* round = schedule_.find(*number)) begin(*number, *round);
  if (*number <= highest_round_) return;
  highest_round_ = *number;
  for (const auto& [holding, until] : std::map(holding_)) {
    if (until <= *number) deliver_held(holding);
  }
}

void RoundFaults::deliver_held(std::uint64_t number) {
  if (holding_.erase(number) != 0)
    host_.channels->deliver_held(host_.faults.world().now(), first_round_ticket + number);
}

Passage RoundFaults::route(const Envelope& envelope, Instance to) {
  const bool is_request = is_client(envelope.from.node);
  if (!envelope.position.round && !is_request && !is_client(to.node)) return {};
  const std::uint64_t number = is_request ? highest(to) : round_of(envelope);
  const Round* round = schedule_.find(number);
  if (round == nullptr || !blocks(*round, envelope, to)) return {};
  const Instant begun = begin(number, *round), now = host_.faults.world().now();
  const auto& after = schedule_.calm.after;
  if (after && now >= begun + *after) return {};
  if (round->until_round && highest_round_ >= *round->until_round) return {};
  host_.faults.saw("partitioned");
  if (const auto deadline = host_.channels->deadline(now)) {
    // The bound on delays does not protect the messages from and to faulty nodes.
    if (faulty_.contains(envelope.from.node) || faulty_.contains(to.node)) return {.cut = true};
    if (now >= host_.scenario.limits->stable_from || declaration_.reliable_links ||
        round->until_round)
      return {.delay = (after ? begun + *after : *deadline) - now};
  }
  if (round->until_round) {
    holding_.emplace(number, *round->until_round);
    return {.ticket = first_round_ticket + number};
  }
  if (after && declaration_.reliable_links) return {.delay = begun + *after - now};
  return {.cut = true};
}

void RoundFaults::finish(sim::Outcome& outcome) const {
  if (!saw_message_ || !begun_.empty()) return;
  // Changes also apply to messages without a round.
  const auto needs_round = [](const Round& round) {
    return cuts_links(round) || !round.crash.empty() || !round.wipe.empty();
  };
  if (std::none_of(schedule_.rounds.begin(), schedule_.rounds.end(), needs_round)) return;
  // The nodes may finish before a later round, but they cannot skip the first one.
  if (saw_round_ && schedule_.find(declaration_.first_round) == nullptr) {
    outcome.remarks.add(sim::unreached_rounds, "the run reached no round that 'rounds' lists");
    return;
  }
  if (outcome.verdict == sim::RunVerdict::pass) outcome.verdict = sim::RunVerdict::undecided;
  outcome.reasons.emplace_back(
      saw_round_ ? "no message carried a listed round, so the faults of 'rounds' never applied; "
                   "check the rounds' numbers, and 'first_round' in the Byzantine declaration"
                 : "no message carried a round, so the faults of 'rounds' never applied; give the "
                   "messages' round in the Byzantine declaration");
}

std::uint64_t RoundFaults::round_of(const Envelope& envelope) const {
  return envelope.position.round ? *envelope.position.round : highest(envelope.from);
}

bool RoundFaults::is_past_schedule(NodeId node) const {
  return !schedule_.rounds.empty() && highest({node}) > schedule_.rounds.back().last;
}

std::uint64_t RoundFaults::highest(Instance instance) const {
  const auto found = highest_.find(instance);
  return found == highest_.end() ? declaration_.first_round : found->second;
}

Instant RoundFaults::begin(std::uint64_t number, const Round& round) {
  sim::Faultable& world = host_.faults.world();
  const Instant now = world.now();
  const auto [entry, is_new] = begun_.try_emplace(number, now);
  if (!is_new) return entry->second;
  if (host_.options.listener) host_.faults.tell("round", round_text(number, round), {});
  // A machine is in the middle of a step, so it cannot crash yet.
  world.at(now, [this, &round] { strike(round); });
  if (!cuts_links(round) || !schedule_.calm.after) return now;
  healed_at_ = now + *schedule_.calm.after;
  world.at(healed_at_, [this, number] {
    deliver_held(number);
    host_.faults.world().disturbed();
    host_.faults.tell("round", "round " + std::to_string(number) + " heals", {});
  });
  return now;
}

void RoundFaults::strike(const Round& round) {
  host_.faults.strike_again();
  if (!struck_.insert(round.first).second) return;
  for (const Instance instance : round.crash) crash_instance(host_.faults, instance);
  for (const Instance instance : round.wipe) {
    wipe_instance(host_.faults, instance);
    restart_instance(host_.faults, instance);
  }
  for (const Instance instance : round.restart) restart_instance(host_.faults, instance);
}

}  // namespace lockstep::byzantine
