#include "sim/protocols/store/format.hpp"

#include <algorithm>

#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim::store {
namespace {

struct OwnSettings {
  std::uint64_t watch_bytes = kv::Config().watch_bytes;
  Duration lease_ttl = Habits().ttl;
};

OwnSettings read_own(Reader& config) {
  OwnSettings own;
  key::read(config, "watch_bytes", key::size, own.watch_bytes,
            "Size of the recent changes that a server keeps for watchers. Each change counts 128 B "
            "plus its key and value.");
  key::read(config, "lease_ttl", key::positive_duration, own.lease_ttl,
            "Time to live that clients request for leases.");
  return own;
}

OwnSettings own_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read_own(config);
}

void read_all(Reader& config, std::uint32_t nodes) {
  read_own(config);
  Reader raft = key::object(
      config, "raft",
      "Raft's keys, except `named`. The log stores the membership from the start. All nodes are "
      "members unless `members` is smaller. `\"reads\": \"lease\"` requires `members`.");
  (void)read_raft_config(raft, nodes);
  key::withdraw(raft, "named");
  if (const auto named = raft.take("named"))
    named->fail_at_key("in this protocol the log always stores the membership; leave it out");
  config.finish();
}

bool adds_tokens(const Workload& load) {
  return std::any_of(load.mix.begin(), load.mix.end(),
                     [](const auto& one) { return one.first == "revoke" && one.second > 0; }) ||
         std::any_of(load.script.begin(), load.script.end(),
                     [](const Operation& one) { return one.verb == "revoke"; });
}

}  // namespace

StoreConfig servers_of(const Scenario& scenario) {
  StoreConfig config = server_config(side_of(scenario, "raft"));
  if (config.members == 0) config.members = scenario.nodes;
  config.watch_bytes = own_settings(scenario).watch_bytes;
  return config;
}

Habits habits_of(const Scenario& scenario) {
  return {scenario.seed, scenario.workload.keys, own_settings(scenario).lease_ttl,
          adds_tokens(scenario.workload) ? kv::the_operator : kv::anybody};
}

Wish wish_of(const HistoryOperation& operation) {
  return {operation.id, operation.verb, operation.key, operation.value, operation.expected};
}

ProtocolFormat format() {
  ProtocolFormat all = raft_format();
  all.name = "store";
  all.read_config = read_all;
  all.read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); };
  all.judge_parts = nullptr;
  all.outlives_disks = [](const Scenario&) { return true; };
  all.server_keys.clear();
  all.verbs = {"campaign", "transfer_leadership", "snapshot"};
  all.operations = {"put",      "get",   "delete", "cas",  "add",    "list",
                    "transact", "write", "watch",  "lock", "revoke", "use"};
  all.witnesses =
      united(all.witnesses,
             {"condition_failed", "transaction_refused", "order_searched", "dependencies_found",
              "page_continued", "changes_told", "expiry_told", "watch_too_old", "stream_resumed",
              "stream_too_old", "lease_expired", "lease_prolonged", "write_fenced_out",
              "lock_taken_over", "revoked_token_refused", "beyond_roles_refused"});
  add_rules(all, rule_table());
  add_missing(
      all.figures,
      {{"calls", FigureKind::count,
        "Calls that clients made to the store; an operation consists of one or more calls"},
       {"calls_searched", FigureKind::count,
        "Responses for which the checker found a serial order"},
       {"dependencies", FigureKind::count,
        "Write-write, write-read and read-write dependencies between transactions on lists"},
       {"changes_told", FigureKind::count, "Changes delivered, summed over all watchers"}});
  return all;
}

}  // namespace lockstep::sim::store
