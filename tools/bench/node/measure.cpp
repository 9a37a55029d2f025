#include "tools/bench/node/measure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <string>

#include "tools/bench/node/items.hpp"
#include "tools/bench/node/scripts.hpp"
#include "tools/bench/node/stages.hpp"
#include "tools/bench/node/watchers.hpp"
#include "tools/bench/node/wrk.hpp"
#include "tools/bench/node/zookeeper/items.hpp"
#include "tools/bench/node/zookeeper/keys.hpp"
#include "tools/bench/node/zookeeper/load.hpp"

namespace lockstep::processes {
namespace {

constexpr Load fill_writes{"fill", 64, true, 0, 0}, fill_reads{"fill", 64, false, 0, 0};
constexpr unsigned fill_seconds = 2;

double median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

struct Figures {
  std::vector<double> per_s, p50_ms;
  std::uint64_t errors = 0;

  void add(const LoadResult& result) {
    per_s.push_back(result.per_s);
    p50_ms.push_back(result.p50_ms);
    errors += result.errors;
  }
  [[nodiscard]] nlohmann::ordered_json json() const {
    return {{"p50_ms", median(p50_ms)}, {"per_s", median(per_s)}, {"errors", errors}};
  }
  // How many times as fast as `other` this is, each run against the one beside it: a machine is
  // slower for a minute and faster for the next.
  [[nodiscard]] double ratio_to(const Figures& other, bool by_latency) const {
    std::vector<double> ratios;
    for (std::size_t i = 0; i < per_s.size(); ++i) {
      ratios.push_back(by_latency ? other.p50_ms[i] / p50_ms[i] : per_s[i] / other.per_s[i]);
    }
    return median(std::move(ratios));
  }
};

LoadResult drive_zookeeper(std::uint16_t port, const Load& load, Duration length) {
  if (load.work == Work::list)
    return zookeeper::run_lists(port, {.connections = load.connections,
                                       .length = length,
                                       .items = item_count,
                                       .at_once = items_a_page,
                                       .value_bytes = value_bytes});
  if (load.work == Work::transaction)
    return zookeeper::run_transactions(port, {.connections = load.connections,
                                              .length = length,
                                              .items = keys,
                                              .at_once = items_a_transaction,
                                              .value_bytes = value_bytes});
  return zookeeper::run_load(port, {.connections = load.connections,
                                    .writes = load.writes,
                                    .length = length,
                                    .keys = keys,
                                    .value_bytes = value_bytes});
}

std::string url_of(Kind kind, std::uint16_t port) {
  return fmt::format("{}://127.0.0.1:{}", kind == Kind::https ? "https" : "http", port);
}

LoadResult drive(const BenchCluster& cluster, std::uint16_t port, const Load& load,
                 unsigned for_seconds, const std::string& folder) {
  const Kind kind = cluster.kind();
  if (load.work == Work::watch)
    return run_watchers(kind, port, load.connections, seconds(for_seconds));
  if (kind == Kind::zookeeper) return drive_zookeeper(port, load, seconds(for_seconds));
  const std::string script = load.work == Work::list          ? wrk_script(page_calls(kind))
                             : load.work == Work::transaction ? wrk_script(transaction_calls(kind))
                                                              : wrk_script(kind, load.writes);
  return run_wrk(url_of(kind, port), load.connections, for_seconds, script, folder);
}

// A run in which the lead went elsewhere is done again: a follower sends redirects, which cost
// nothing and which wrk counts as answers.
LoadResult drive_leader(const BenchCluster& cluster, const Load& load, unsigned for_seconds,
                        const std::string& folder) {
  constexpr int tries = 5;
  for (int i = 0; i < tries; ++i) {
    const std::size_t leader = cluster.leader();
    const LoadResult result = drive(cluster, cluster.port(leader), load, for_seconds, folder);
    if (cluster.leader() == leader) return result;
  }
  throw std::runtime_error(fmt::format(
      "the {} leader changed during each of {} runs; measure again when this machine is less busy",
      name_of(cluster.kind()), tries));
}

}  // namespace

void fill(const BenchCluster& cluster, const std::string& folder) {
  if (cluster.kind() == Kind::zookeeper)
    zookeeper::create_keys(cluster.port(cluster.leader()), keys, value_bytes);
  (void)drive_leader(cluster, fill_writes, fill_seconds, folder);
  if (cluster.kind() == Kind::zookeeper)
    (void)drive_leader(cluster, fill_reads, fill_seconds, folder);
}

void fill_for_items(const BenchCluster& cluster, const std::string& folder) {
  const std::uint16_t leader = cluster.port(cluster.leader());
  if (cluster.kind() != Kind::zookeeper) return fill_items(cluster.kind(), leader);
  zookeeper::create_items(leader, item_count, keys, value_bytes);
  for (const Load& load : item_loads) (void)drive_leader(cluster, load, fill_seconds, folder);
}

nlohmann::ordered_json measure(const Load& load, const BenchCluster& ours,
                               const std::vector<const BenchCluster*>& others,
                               const Effort& effort) {
  const auto run = [&](const BenchCluster& cluster) {
    return drive_leader(cluster, load, effort.seconds, effort.folder);
  };
  Figures mine;
  std::vector<Figures> theirs(others.size());
  const std::uint16_t leader = ours.port(ours.leader());
  const Stages before = stages_of(leader);
  for (int i = 0; i < effort.runs; ++i) {
    mine.add(run(ours));
    for (std::size_t other = 0; other < others.size(); ++other)
      theirs[other].add(run(*others[other]));
  }
  const Stages spent = stages_of(leader).since(before);
  nlohmann::ordered_json out = mine.json();
  for (const Kind kind : other_kinds) {
    const std::string name = name_of(kind);
    out["ratio_" + name] = nullptr;
    const double target = load.target(kind);
    out["target_" + name] = nullptr;
    if (target != 0) out["target_" + name] = target;
    for (std::size_t other = 0; other < others.size(); ++other) {
      if (others[other]->kind() != kind) continue;
      out["ratio_" + name] = mine.ratio_to(theirs[other], load.by_latency());
      out[name] = theirs[other].json();
    }
  }
  out["target_per_s"] = nullptr;
  if (load.target_per_s != 0) out["target_per_s"] = load.target_per_s;
  if (load.work == Work::one_key)
    out["stages"] = ours.kind() == Kind::messages ? spent.post_json() : spent.json(load.writes);
  return out;
}

nlohmann::ordered_json measure_https(const Effort& effort) {
  const auto rival = [](const BenchCluster& cluster, std::size_t leader) {
    return Rival{url_of(cluster.kind(), cluster.port(leader)),
                 [&cluster, leader] { return cluster.committed(leader); }};
  };
  constexpr int most_repeated = 4;
  Figures with, without;
  // Two clusters of one program differ for as long as they stand, so no run has those of another.
  for (int run = 0; std::ssize(with.per_s) < effort.runs; ++run) {
    if (run == effort.runs + most_repeated)
      throw std::runtime_error(
          "the leaders keep changing; measure again when this machine is less busy");
    const std::string folder = effort.folder + "/tls";
    std::filesystem::remove_all(folder);
    const BenchCluster https(Kind::https, folder + "/https");
    const BenchCluster plain(Kind::lockstep, folder + "/plain");
    const std::size_t one = https.leader(), other = plain.leader();
    const auto results =
        run_wrk_in_turns({rival(https, one), rival(plain, other)}, https_load.connections,
                         effort.seconds, wrk_script(Kind::lockstep, https_load.writes), folder);
    if (https.leader() != one || plain.leader() != other) continue;
    with.add(results[0]);
    without.add(results[1]);
  }
  nlohmann::ordered_json out = with.json();
  out["ratio_plain"] = with.ratio_to(without, false);
  out["target_plain"] = target_plain;
  out["plain"] = without.json();
  return out;
}

}  // namespace lockstep::processes
