#include "sim/protocols/advanced_bully/picture.hpp"

namespace lockstep::sim {
namespace {

using PicturedElection = PicturedStep<advanced_bully::AdvancedBully>;

// The end of the lease in milliseconds of the run's time, or nothing.
Facts::Values lease_end_of(const PicturedElection& step) {
  const auto until = step.machine.lease_until();
  if (!until) return {};
  return fact_numbers((step.now + (*until - step.clock)).ns() / 1'000'000);
}

// What the node has done or found out in this step, with the epoch.
void add_election_deeds(Facts& facts, const PicturedElection& step) {
  for (const auto& effect : step.effects) {
    if (const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect)) {
      if (const auto* resigned = std::get_if<advanced_bully::Resigned>(&send->message))
        facts.set("resigned", fact_numbers(resigned->epoch.value(), step.now.ns()));
    }
    const auto* notify = std::get_if<Notify<audit::What>>(&effect);
    if (notify == nullptr) continue;
    if (const auto* alarm = std::get_if<audit::PreemptiveElection>(&notify->notice))
      facts.set("foresaw",
                fact_numbers(alarm->epoch.value(), alarm->leader.value(), alarm->failure_permille));
    if (const auto* won = std::get_if<audit::ElectionWon>(&notify->notice))
      facts.set("won", fact_numbers(won->epoch.value(), won->winner.value(), won->score));
    if (const auto* caught = std::get_if<audit::ByzantineDetected>(&notify->notice))
      facts.set("caught " + std::to_string(caught->culprit.value()),
                {std::to_string(caught->epoch.value()), caught->offence});
  }
}

}  // namespace

void election_picture_facts(Facts& facts, const PicturedElection& step) {
  const advanced_bully::AdvancedBully& node = step.machine;
  facts.set(picture_fact, {"advanced_bully"});
  facts.set("role", {std::string(name_of(node.role())), std::to_string(node.epoch().value()),
                     std::to_string(node.leader().value())});
  const bully::Breakdown score = node.breakdown(step.clock);
  facts.set("factors", fact_numbers(score.id, score.health, score.uptime, score.load, score.latency,
                                    score.reliability, score.resources, score.cpu_penalty,
                                    score.memory_penalty, score.critical_boost));
  facts.set("lease", lease_end_of(step));
  facts.set("bad_disk", fact_numbers(node.is_able(step.clock) ? 0 : 1));
  const predict::Assessment risk = node.assessment();
  facts.set("risk", {std::to_string(risk.probability), std::string(name_of(risk.rising))});
  Facts::Values bans;
  for (const quorum::Evidence& proof : node.struck())
    bans.push_back(std::to_string(proof.voter.value()));
  facts.set("bans", std::move(bans));
  add_election_deeds(facts, step);
}

}  // namespace lockstep::sim
