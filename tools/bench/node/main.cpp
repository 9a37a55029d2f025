// lockstep-bench-node: how fast a cluster of real nodes is, beside etcd and ZooKeeper where those
// are installed.
// `lockstep bench node` starts it.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <vector>

#include "support/command_line/word.hpp"
#include "tools/bench/node/clusters.hpp"
#include "tools/bench/node/failover.hpp"
#include "tools/bench/node/loads.hpp"
#include "tools/bench/node/measure.hpp"
#include "tools/bench/node/table.hpp"
#include "tools/bench/node/wrk.hpp"

namespace lockstep::processes {
namespace {

struct Flags {
  bool json = false;
  bool https = false;
  bool quick = false;
  int runs = 3;
  unsigned seconds = 5;
  int kills = 50;
  std::string folder;
};

// ZooKeeper takes too long to start and to warm up for a quick run.
bool is_left_out(Kind kind, const Flags& flags) { return flags.quick && kind == Kind::zookeeper; }

// The kinds beside ours that are installed.
std::vector<std::unique_ptr<BenchCluster>> others_in(const std::string& folder,
                                                     const Flags& flags) {
  std::vector<std::unique_ptr<BenchCluster>> others;
  for (const Kind kind : other_kinds)
    if (is_installed(kind) && !is_left_out(kind, flags))
      others.push_back(std::make_unique<BenchCluster>(kind, folder + "/" + name_of(kind)));
  return others;
}

std::string headline(const Flags& flags) {
  std::string text =
      fmt::format("three nodes, durable writes, {}-byte values, medians of {} runs of {} s",
                  value_bytes, flags.runs, flags.seconds);
  for (const Kind kind : other_kinds) {
    if (is_left_out(kind, flags)) continue;
    text += is_installed(kind)
                ? fmt::format("; {} in alternation", name_of(kind))
                : fmt::format("; Debian's package {} is not installed", package_of(kind));
  }
  return text;
}

void print(const Load& load, const nlohmann::ordered_json& figures, const Flags& flags) {
  if (flags.json) return;
  fmt::print("{}", text_of(load, figures));
  std::fflush(stdout);
}

nlohmann::ordered_json measure_loads(const BenchCluster& ours, const Flags& flags) {
  const auto others = others_in(flags.folder, flags);
  std::vector<const BenchCluster*> views;
  for (const auto& other : others) views.push_back(other.get());
  if (!flags.json) fmt::print("{}\n", headline(flags));
  fill(ours, flags.folder);
  for (const BenchCluster* other : views) fill(*other, flags.folder);
  nlohmann::ordered_json out;
  for (const Load& load : loads) {
    out[load.name] = measure(load, ours, views, {flags.runs, flags.seconds, flags.folder});
    print(load, out[load.name], flags);
  }
  return out;
}

nlohmann::ordered_json measure_posts(const Flags& flags) {
  const BenchCluster ours(Kind::messages, flags.folder + "/messages");
  fill(ours, flags.folder);
  auto figures = measure(post_load, ours, {}, {flags.runs, flags.seconds, flags.folder});
  print(post_load, figures, flags);
  return figures;
}

// On clusters of their own: etcd keeps every value that the loads before have overwritten.
nlohmann::ordered_json measure_items(const Flags& flags) {
  const BenchCluster ours(Kind::lockstep, flags.folder + "/items");
  fill_for_items(ours, flags.folder);
  const auto others = others_in(flags.folder + "/others-items", flags);
  std::vector<const BenchCluster*> views;
  for (const auto& other : others) {
    fill_for_items(*other, flags.folder);
    views.push_back(other.get());
  }
  nlohmann::ordered_json out;
  for (const Load& load : item_loads) {
    out[load.name] = measure(load, ours, views, {flags.runs, flags.seconds, flags.folder});
    print(load, out[load.name], flags);
  }
  return out;
}

nlohmann::ordered_json measure_tls(const Flags& flags) {
  auto figures = measure_https({flags.runs, flags.seconds, flags.folder});
  if (!flags.json) fmt::print("{}", https_text_of(figures));
  return figures;
}

int run(Flags flags) {
  if (flags.quick) {
    flags.runs = 1;
    flags.seconds = 1;
    flags.kills = std::min(flags.kills, 5);
  }
  if (!wrk_is_installed()) {
    fmt::print(stderr,
               "lockstep bench node: wrk drives the load; install the Debian package wrk\n");
    return 69;
  }
  const std::string parent =
      flags.folder.empty() ? std::filesystem::temp_directory_path().string() : flags.folder;
  std::string folder = parent + "/lockstep-bench-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) {
    fmt::print(stderr,
               "lockstep bench node: cannot make a folder in {}; name another with --folder\n",
               parent);
    return 73;
  }
  flags.folder = folder;
  struct Remove {
    std::string path;
    ~Remove() {  // what failed is told by the logs
      if (std::uncaught_exceptions() == 0) std::filesystem::remove_all(path);
    }
  } const remove{folder};

  if (flags.https) {
    const nlohmann::ordered_json alone{{https_load.name, measure_tls(flags)}};
    if (flags.json) fmt::print("{}\n", alone.dump());
    return 0;
  }
  std::optional<BenchCluster> ours(std::in_place, Kind::lockstep, folder + "/lockstep");
  const Idle idle = measure_idle(*ours);
  nlohmann::ordered_json out = measure_loads(*ours, flags);
  ours.reset();
  out.update(measure_items(flags));
  out[https_load.name] = measure_tls(flags);
  out[post_load.name] = measure_posts(flags);
  // With a log of its own: a node that starts reads all of it.
  BenchCluster killed(Kind::lockstep, folder + "/killed");
  const Failover failover = measure_failover(killed, flags.kills);
  out["idle"] = {{"cpu_percent", idle.cpu_percent}, {"mib", idle.mib}};
  out["failover"] = {{"kills", flags.kills},
                     {"p50_ms", failover.p50_ms},
                     {"p99_ms", failover.p99_ms},
                     {"max_ms", failover.max_ms}};
  if (flags.json) {
    fmt::print("{}\n", out.dump());
  } else {
    fmt::print(
        "idle     {:.2f} % of a core, at most 1; {:.1f} MiB, at most 30 (the worst of three)\n",
        idle.cpu_percent, idle.mib);
    if (flags.kills > 0)
      fmt::print(
          "leader killed {} times: writes resume after p50 {:.0f} ms, p99 {:.0f} ms, at most 600; "
          "worst {:.0f} ms\n",
          flags.kills, failover.p50_ms, failover.p99_ms, failover.max_ms);
  }
  return 0;
}

}  // namespace
}  // namespace lockstep::processes

int main(int argc, char** argv) {
  using lockstep::command_line::within;
  lockstep::command_line::Word program(
      "lockstep-bench-node",
      "Measure a cluster of real nodes on this machine, and etcd and ZooKeeper if they are "
      "installed.");
  lockstep::processes::Flags flags;
  program.flag("--json", flags.json, "print one JSON object");
  program.flag("--https", flags.https, "measure only the cost of HTTPS");
  program.flag("--quick", flags.quick,
               "finish within a minute: one run of 1 s for each load, 5 kills, no ZooKeeper");
  program.flag("--runs N", within(flags.runs, 1, 99),
               "measurements of each load; medians are printed");
  program.flag("--seconds N", within(flags.seconds, 1, 600), "duration of one measurement");
  program.flag("--kills N", within(flags.kills, 0, 10000), "how often to kill the leader");
  program.flag("--folder FOLDER", flags.folder,
               "folder for temporary data; choose one on the disk that you want to measure");
  program.runs([&] { return lockstep::processes::run(flags); });
  try {
    return lockstep::command_line::start(program, argc, argv);
  } catch (const std::exception& error) {
    fmt::print(stderr, "lockstep bench node: {}\n", error.what());
    return 70;
  }
}
