#include "sim/hosted/maelstrom/workload.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace lockstep::sim::maelstrom {

namespace {

const auto& workload_factories() {
  static const std::map<std::string, std::unique_ptr<Workload> (*)(const Settings&)> factories{
      {"echo", echo_workload},           {"unique-ids", unique_ids_workload},
      {"broadcast", set_workload},       {"g-set", set_workload},
      {"g-counter", counter_workload},   {"pn-counter", counter_workload},
      {"lin-kv", lin_kv_workload},       {"kafka", kafka_workload},
      {"txn-rw-register", txn_workload}, {"txn-list-append", txn_workload}};
  return factories;
}

}  // namespace

void require_final_reads(const History& history, std::uint32_t nodes, Findings& findings) {
  std::vector<bool> answered(nodes);
  std::vector<const Rpc*> last(nodes);
  for (const Rpc& rpc : history) {
    if (rpc.is_final && rpc.ok()) answered.at(rpc.node) = true;
    last.at(rpc.node) = &rpc;
  }
  std::vector<std::string> silent;
  for (std::uint32_t node = 0; node < nodes; ++node) {
    if (!answered[node])
      silent.push_back(last[node] != nullptr ? last[node]->origin() : node_name(node));
  }
  if (silent.empty()) return;
  findings.doubts.push_back(
      fmt::format("some nodes answered no final read, so they may lack values; the last requests "
                  "went to {}",
                  fmt::join(silent, ", ")));
}

bool Workload::may_continue_after(const Rpc& final_rpc) {
  constexpr int most_errors = 50, most_timeouts = 3;
  Failures& failures = final_failures_[final_rpc.node];
  if (final_rpc.ok())
    failures = {};
  else
    ++(final_rpc.reply.empty() ? failures.timeouts : failures.errors);
  return failures.errors < most_errors && failures.timeouts < most_timeouts;
}

std::optional<Body> Workload::final_request(std::uint32_t, const Rpc* previous) {
  if (previous != nullptr && (previous->ok() || !may_continue_after(*previous)))
    return std::nullopt;
  return Body{{"type", "read"}};
}

const std::vector<std::string>& workload_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const auto& [name, factory] : workload_factories()) all.push_back(name);
    return all;
  }();
  return names;
}

std::unique_ptr<Workload> make_workload(const Settings& settings) {
  return workload_factories().at(settings.workload)(settings);
}

KeyPool::KeyPool(std::uint64_t count, std::uint64_t writes_per_key)
    : writes_per_key_(writes_per_key) {
  while (next_key_ < count) entries_.push_back({next_key_++});
}

// The first entries are chosen most often, so that requests conflict.
KeyPool::Entry& KeyPool::pick(Random& random) {
  return entries_[random.below(1 + random.below(entries_.size()))];
}

std::pair<std::uint64_t, std::uint64_t> KeyPool::for_write(Random& random) {
  Entry& entry = pick(random);
  if (entry.writes == writes_per_key_) entry = {next_key_++};
  return {entry.key, ++entry.writes};
}

}  // namespace lockstep::sim::maelstrom
