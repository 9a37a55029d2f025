#include "sim/protocols/raft/clients.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

void close_finished(HistoryOperation& operation, const kv::Result& result) {
  operation.outcome = HistoryOperation::Outcome::ok;
  if (const auto* found = std::get_if<kv::Found>(&result)) operation.found = found->value;
  operation.swapped = std::holds_alternative<kv::Swapped>(result);
}

}  // namespace

StoreConfig server_config(const Scenario& scenario) {
  const RaftSettings settings = raft_settings(scenario);
  StoreConfig config;
  config.members = settings.members;
  config.named = settings.named;
  config.consent_every = settings.consent_every;
  config.refounds = std::any_of(scenario.faults.begin(), scenario.faults.end(), refounds);
  config.raft = settings.raft;
  config.reads = settings.read_index ? kv::Reads::read_index : kv::Reads::local;
  if (settings.raft.leases) config.reads = kv::Reads::lease;
  config.sessions = settings.sessions;
  config.session_idle = settings.session_idle;
  config.max_answer_bytes = settings.max_answer_bytes;
  // Small snapshots have several parts as well.
  config.snapshot_part_bytes = std::clamp<std::uint64_t>(settings.raft.snapshot_bytes / 4, 1,
                                                         kv::Config{}.snapshot_part_bytes);
  return config;
}

kv::ClientConfig client_config(const Workload& load) {
  return {.attempt_timeout = load.attempt_timeout,
          .timeout = load.timeout,
          .backoff_low = load.backoff.low,
          .backoff_high = load.backoff.high,
          .pipeline = load.pipeline};
}

kv::ClientConfig client_config(const Scenario& scenario) {
  kv::ClientConfig config = client_config(scenario.workload);
  config.congestion_control = uses_congestion_control(scenario);
  config.max_pause = max_client_pause(scenario);
  return config;
}

kv::ChangeMembers change_in(std::string_view verb) {
  const MemberWish wish = wish_in(verb);
  return {wish.add, wish.remove, {}, wish.learners, wish.cancel};
}

kv::TransferLeadership transfer_in(std::string_view verb) {
  const std::size_t blank = verb.find(' ');
  if (blank == std::string_view::npos) return {nobody};
  return {NodeId(static_cast<std::uint32_t>(std::stoul(std::string(verb.substr(blank)))))};
}

kv::Operation operation_of(const HistoryOperation& wish) {
  if (wish.is("put")) return kv::Put{wish.key, wish.value};
  if (wish.is("get")) return kv::Get{wish.key};
  if (wish.is("delete")) return kv::Delete{wish.key};
  if (wish.is("append")) return kv::Append{wish.key, wish.value};
  check(wish.is("cas"), "the scenario reader lets known operations through only");
  return kv::CompareAndSet{wish.key, wish.expected, wish.value};
}

void close_operation(HistoryOperation& operation, const kv::ClientReply& reply) {
  std::visit(
      Overloaded{[&](const kv::Finished& finished) { close_finished(operation, finished.result); },
                 [&](const kv::Unknown& unknown) { operation.reason = name_of(unknown.reason); },
                 [&](const kv::Failed& failed) {
                   operation.outcome = HistoryOperation::Outcome::failed;
                   operation.reason = name_of(failed.reason);
                 }},
      reply);
}

}  // namespace lockstep::sim
