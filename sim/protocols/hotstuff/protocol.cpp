// Chained HotStuff in the simulator.
#include "sim/world/protocol.hpp"
#include "sim/hosted/simulation.hpp"
#include "sim/world/evidence.hpp"

#include <algorithm>

#include "sim/protocols/hotstuff/client.hpp"
#include "sim/protocols/hotstuff/invariants.hpp"
#include "sim/protocols/hotstuff/metrics.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

// The simulator re-signs whole structs by itself, but not the abbreviated votes within a QC.
void resign_votes(Message& message, const byzantine::CorruptedKeys& keys) {
  QuorumCertificate* qc = nullptr;
  if (auto* proposal = std::get_if<Proposal>(&message)) qc = &proposal->qc;
  if (auto* compact = std::get_if<CompactProposal>(&message)) qc = &compact->proposal.qc;
  if (auto* timeout = std::get_if<Timeout>(&message)) qc = &timeout->qc;
  if (qc == nullptr) return;
  for (Endorsement& vote : qc->votes) {
    if (const quorum::Keyring* ring = keys.of(vote.voter))
      vote.signature = ring->sign(quorum::signed_bytes(Vote{qc->block, vote.voter}));
  }
}

sim::RuleTable rule_table() {
  using enum sim::RuleKind;
  const sim::RulePremise commit{"committed block", {sim::decision_sign}};
  return {
      {"voting rules", safety,
       "An honest replica never votes twice in a round, after its timeout or against its lock, and "
       "its lock is as high as its votes require.",
       commit},
      {"durable votes",
       safety,
       "An honest replica sends a proposal, vote or timeout only when its round is on disk.",
       {"committed block or timeout", {sim::decision_sign, "round_timed_out"}}},
      {"genuine certificates", safety,
       "An honest replica accepts only a QC for which a quorum has voted.", commit},
      {"commit rule", safety,
       "An honest replica commits only with the chain that three_chain or two_chain requires.",
       commit},
      {"committed chain", safety,
       "Each committed block is a child of the block that was committed at the previous height.",
       commit},
      {"responsiveness",
       liveness,
       "An honest replica never has to withhold its vote from an honest leader.",
       {"committed block or timeout", {sim::decision_sign, "round_timed_out"}}},
      {"equal state",
       safety,
       "All checkpoints that honest replicas sign for the same height are equal.",
       {"signed checkpoint", {"checkpoint_signed"}}}};
}

void add_invariants(Protocol<Replica>& protocol) {
  const auto for_honest = [&](const char* name, std::function<std::string(const Replicas&)> check) {
    protocol.always(name, [check](const Replicas& cluster) {
      return cluster.faulty.contains(cluster.node) ? std::string() : check(cluster);
    });
  };
  for_honest("voting rules", VotingRules());
  for_honest("durable votes", DurableVotes());
  for_honest("genuine certificates", GenuineCertificates());
  for_honest("commit rule", justified_commit);
  for_honest("committed chain", CommittedChain());
  for_honest("responsiveness", responsiveness);
  for_honest("equal state", EqualState());
}

template <class T>
bool notified(const Replicas& cluster) {
  return std::any_of(cluster.effects.begin(), cluster.effects.end(), notice_in<T>);
}

template <class T>
bool received(const Replicas& cluster) {
  const auto* in = std::get_if<Received<Message>>(&cluster.event);
  return in != nullptr && std::holds_alternative<T>(in->message);
}

void add_coverage(Protocol<Replica>& protocol) {
  protocol.sometimes("round_timed_out", [](const Replicas& cluster) {
    return !cluster.running.at(cluster.node)->safety().high_tc.empty();
  });
  protocol.sometimes("blocks_fetched", received<BlockResponse>);
  protocol.sometimes("blocks_skipped", notified<BlocksSkipped>);
  protocol.sometimes("vote_withheld", notified<VoteWithheld>);
  protocol.sometimes("state_transferred", [](const Replicas& cluster) {
    return received<StateResponse>(cluster) && notified<BlocksSkipped>(cluster);
  });
  protocol.sometimes("commands_fetched", received<CommandResponse>);
  protocol.sometimes("checkpoint_signed", received<CheckpointVote>);
}

void add_store(Protocol<Replica>& protocol) {
  hosted::Service& store = protocol.serves_key_value_store<service::Operation>();
  store.deduplicates = true;
  store.open_clients = open_clients;
  store.client_requests = {std::string(ClientRequest::name)};
  store.is_optional = true;
  store.pipelines = true;
}

byzantine::Position position_of(const Message& message) {
  if (std::holds_alternative<CheckpointVote>(message)) return {};
  return {message_round(message)};
}

Protocol<Replica> define_protocol() {
  Protocol<Replica> protocol("hotstuff");
  // Saved runs with a bandwidth depend on the sizes of the other types.
  protocol.json_wire_sizes<ClientRequest, Executed, CompactProposal>();
  protocol.optional_members<author::Has::config, author::Has::role, author::Has::commit,
                            author::Has::released>();
  protocol.validate(refusal);
  protocol.byzantine(position_of, resign_votes);
  add_store(protocol);
  add_invariants(protocol);
  add_coverage(protocol);
  add_metrics(protocol);
  protocol.discard_history();
  protocol.examples("commit_rule", {"three_chain", "two_chain"});
  protocol.examples("retained_blocks", {"2", "8", "64"});
  protocol.examples("block_interval", {"20 ms"});
  protocol.examples("batch_size", {"1", "2", "400"});
  protocol.examples("digests_only", {"false", "false", "true"});
  protocol.examples("checkpoint_interval", {"2", "8"});
  protocol.fuzzing().min_nodes = 4;
  protocol.fuzzing().timescale = milliseconds(300);
  protocol.fuzzing().recovers_within = seconds(8);  // several rounds at the longest timeout
  return protocol;
}

// The leaders take turns, so a leader is deposed if its round times out.
void expect_no_timeout(sim::Sketch& sketch) {
  sketch.scenario["config"]["commit_rule"] = sketch.dice.pick({"three_chain", "two_chain"});
  sketch.scenario["expect"] = {{"messages", {{"timeout", 0}}}};
}

// Nothing is committed while proposals take longer than the round timeout. The general advice for
// a run without decisions would send the user looking for missing notices.
void explain_stall(sim::Outcome& outcome) {
  constexpr double rounds_to_grow = 16;  // until a bounded timeout is at its longest
  const double late = outcome.find_figure("late_rounds").value_or(0);
  if (late < (outcome.find_figure("commits") == 0 ? 2 : rounds_to_grow)) return;
  const std::string cause = "each proposal arrived after its round had timed out";
  const std::string remedy =
      "raise config.round_timeout, or set config.timeout_growth to \"doubling\" and allow the time "
      "for several rounds";
  for (const auto checks = outcome.checks.entries(); const auto& [name, entry] : checks) {
    if (entry.reason == sim::no_decision_reason) outcome.checks.skipped(name, cause, remedy);
  }
  bool is_explained = false;
  for (std::string& line : outcome.reasons) {
    const std::size_t start = line.find(sim::no_decision_reason);
    const std::size_t end = line.find(sim::no_decision_remedy);
    if (start == std::string::npos || end == std::string::npos) continue;
    line.replace(end, std::string_view(sim::no_decision_remedy).size(), remedy);
    line.replace(start, std::string_view(sim::no_decision_reason).size(), cause);
    is_explained = true;
  }
  if (is_explained) return;
  constexpr sim::RemarkKind short_rounds{"short_rounds"};
  outcome.remarks.add(short_rounds,
                      concat("nothing was committed in the last ", static_cast<std::uint64_t>(late),
                             " rounds, because ", cause, "; ", remedy));
}

sim::Outcome run_replicas(const sim::Scenario& scenario, sim::Fabric& fabric,
                          const sim::RunOptions& options) {
  sim::Outcome outcome = hosted::simulate(scenario, fabric, options);
  explain_stall(outcome);
  return outcome;
}

void describe_config(sim::Reader& config, std::uint32_t) {
  namespace key = sim::key;
  const Config usual;
  key::describe(config, "commit_rule", key::enumerators<CommitRule>(), usual.commit_rule,
                "The rule by which a block is committed. Some of the rules are unsafe.");
  key::describe(config, "round_timeout", key::positive_duration, usual.round_timeout,
                "Time until a replica gives up a round, before any growth. From 1 ms to 1 h.");
  key::describe(config, "timeout_growth", key::enumerators<TimeoutGrowth>(), usual.timeout_growth,
                "How that time [follows a slow network](protocols/hotstuff.md#slow-networks).");
  key::describe(config, "block_interval", key::duration, usual.block_interval,
                "Shortest time from a leader's last vote to its proposal.");
  key::describe(config, "retained_blocks", key::Integer{1, UINT32_MAX}, usual.retained_blocks,
                "Number of committed blocks that a replica keeps for its peers.");
  key::describe(config, "quorum", key::Integer{0, UINT32_MAX, "`nodes`"}, usual.quorum,
                "Size of a certificate. 0 selects the smallest safe size.");
  key::describe(config, "batch_size", key::Integer{1, quorum::max_batch_size}, usual.batch_size,
                "Largest number of clients' requests in a block.");
  key::describe(config, "digests_only", key::boolean, usual.digests_only,
                "Whether proposals name the requests by their digests.");
  key::describe(
      config, "checkpoint_interval", key::Integer{1, UINT32_MAX}, usual.checkpoint_interval,
      "Blocks between two checkpoints of the store. It must be the same on all replicas.");
  key::describe(config, "request_bytes", key::Integer{0, max_request_bytes}, usual.request_bytes,
                "[Declared size](reference/message_sizes.md) of each `client_request`. 0 selects "
                "the real size. It does not change the size of a block.");
  key::describe(
      config, "reply_bytes", key::Integer{0, max_request_bytes}, usual.reply_bytes,
      "[Declared size](reference/message_sizes.md) of each `executed`. 0 selects the real size.");
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::hotstuff

namespace lockstep::sim {
inline namespace built_in {

Protocol hotstuff_protocol() {
  Protocol protocol = author::protocol_of(hotstuff::define_protocol().definition());
  add_rules(protocol.format, hotstuff::rule_table());
  protocol.format.read_config = hotstuff::describe_config;
  protocol.run = hotstuff::run_replicas;
  // A timeout that doubles without a bound can delay recovery for any length of time.
  static const auto owes_with_bounded_timeout = protocol.attacks->owes;
  protocol.attacks->owes = [](const Scenario& scenario, const Harms& harms) {
    const bool doubles = scenario.config.find(R"("doubling")") != std::string::npos;
    // A replica with one-way links is just one of the f faulty replicas.
    Harms as_if_down = harms;
    as_if_down.one_way = false;
    return doubles ? std::nullopt : owes_with_bounded_timeout(scenario, as_if_down);
  };
  for (const FaultKind& kind : usual({"stall_disk", "fail_sync"}))
    protocol.attacks->survives.push_back(kind);
  std::erase_if(protocol.attacks->unreachable, [](const Unreachable& one) {
    const std::string_view witness = one.witness;
    return witness == "disk_stalled" || witness == "sync_failed";
  });
  protocol.attacks->outlives_bad_disks = true;
  protocol.attacks->timely_links = {.longest_delay = milliseconds(20),
                                    .observed_for = seconds(2),
                                    .adjust = hotstuff::expect_no_timeout};
  return protocol;
}

}  // namespace built_in
}  // namespace lockstep::sim
