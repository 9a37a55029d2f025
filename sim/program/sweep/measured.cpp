#include "sim/program/sweep/measured.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <sstream>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/keep_inputs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/samples.hpp"
#include "sim/real/hosts_file.hpp"
#include "sim/real/limits.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr int measured_poll_ms = 50;
constexpr RemarkKind real_difference{"real_difference", Severity::note};

std::vector<std::string> host_names(const std::vector<real::HostEntry>& entries) {
  std::vector<std::string> names;
  names.reserve(entries.size());
  for (const real::HostEntry& host : entries)
    names.push_back(host.destination + (host.only_clients ? " only=clients" : ""));
  return names;
}

// The right to measure. It is the name of an abstract socket, which the kernel frees however this
// process ends.
class MeasuringTurn {
 public:
  // Also returns after an interrupt.
  MeasuringTurn() : socket_(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_un name{AF_UNIX, {}};
    fmt::format_to(&name.sun_path[1], "lockstep-sweep-{}", getuid());
    for (bool told = false; !NotesInterrupts::came(); told = true) {
      if (bind(socket_, reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) return;
      if (errno != EADDRINUSE)
        throw std::runtime_error(std::string("cannot make a socket: ") + std::strerror(errno));
      if (!told) fmt::print(stderr, "lockstep: waiting for another sweep on real nodes to end\n");
      poll(nullptr, 0, measured_poll_ms);
    }
  }
  ~MeasuringTurn() { close(socket_); }
  MeasuringTurn(const MeasuringTurn&) = delete;
  MeasuringTurn& operator=(const MeasuringTurn&) = delete;

 private:
  int socket_;
};

std::vector<std::string> measuring_command(const PlacementFlags& flags, const Scenario& scenario,
                                           const fs::path& file, const fs::path& out) {
  std::vector<std::string> words{own_path(), "run", file.string(), "--on", flags.on};
  if (flags.hosts) words.push_back(*flags.hosts);
  if (flags.ssh) words.push_back("--ssh=" + *flags.ssh);
  // Strict mode applies to the sum of the runs.
  words.insert(words.end(), {"--node", flags.node, "--clients", flags.clients, "--seed",
                             std::to_string(scenario.seed), "--set", "expect.strict=false", "--out",
                             out.string(), "--json"});
  return words;
}

// Returns the run's summary.
Json await_measurement(std::vector<std::string> command) {
  const ScratchFile input, output, errors;
  Child run(std::move(command), {input.descriptor(), output.descriptor(), errors.descriptor()});
  while (!run.ended() && !NotesInterrupts::came()) poll(nullptr, 0, measured_poll_ms);
  // Ctrl-C also reaches the nodes, so whatever the run has concluded since then is void.
  if (NotesInterrupts::came()) throw Interrupted();
  const End end = run.wait();
  Json summary = Json::parse(output.content(), nullptr, false);
  if (end.signal == 0 && end.code <= exit_undecided && summary.is_object()) return summary;
  std::string reason = errors.content();
  reason.erase(reason.find_last_not_of('\n') + 1);
  throw std::runtime_error(reason.empty() ? "its process ended with " + end.text() : reason);
}

Outcome outcome_in_summary(const Json& summary) {
  Outcome outcome;
  const std::string verdict = summary.at("verdict");
  outcome.verdict = verdict == name_of(RunVerdict::pass)        ? RunVerdict::pass
                    : verdict == name_of(RunVerdict::undecided) ? RunVerdict::undecided
                                                                : RunVerdict::violated;
  outcome.reasons = summary.at("reasons").get<std::vector<std::string>>();
  outcome.witnesses = summary.at("witnesses").get<std::vector<std::string>>();
  for (const Json& violation : summary.at("violations"))
    outcome.violations.push_back({violation.at("rule").get<std::string>(), {}, nobody, {}});
  for (const auto& figure : summary.at("figures").items()) {
    outcome.figures.emplace_back(
        figure.key(), figure.value().is_null() ? std::nan("") : figure.value().get<double>());
  }
  outcome.lower_bounds = summary.value("lower_bounds", std::vector<std::string>());
  const CheckEvidence evidence = CheckEvidence::from_json(summary.at("judged"));
  outcome.steps = evidence.steps;
  outcome.decisions = evidence.decisions;
  outcome.checks = CheckList::from_json(summary.at("checks"));
  return outcome;
}

// The file of a single run calls it run 0.
std::string renumbered_samples(const fs::path& file, std::uint64_t number) {
  std::istringstream lines(read_whole(file, "run the sweep again"));
  std::string rows, line;
  std::getline(lines, line);
  while (std::getline(lines, line))
    rows += (line.starts_with("0,") ? std::to_string(number) + line.substr(1) : line) + "\n";
  return rows;
}

}  // namespace

std::shared_ptr<SweepSite> SweepSite::of(const PlacementFlags& flags,
                                         const std::vector<Scenario>& points) {
  if (flags.on == "simulator") return nullptr;
  SweepSite site{flags, {}};
  std::vector<real::HostEntry> entries;
  if (flags.hosts) {
    entries = real::read_hosts_file(*flags.hosts);
    site.flags.hosts = fs::absolute(*flags.hosts).lexically_normal().string();
    site.hosts = host_names(entries);
  }
  if (std::ranges::any_of(entries, &real::HostEntry::only_clients)) site.flags.clients = "hosts";
  // Protocols are comparable only on the same kind of node.
  bool on_lockstepd = true;
  for (const Scenario& point : points) on_lockstepd = flags.uses_lockstepd(point) && on_lockstepd;
  site.flags.node = on_lockstepd ? "lockstepd" : "generic";
  for (const Scenario& point : points) {
    real::require_possible(point, real::node_hosts_in(entries),
                           on_lockstepd ? real::Backend::lockstepd : real::Backend::generic);
  }
  return std::make_shared<SweepSite>(site);
}

std::shared_ptr<SweepSite> SweepSite::in_manifest(const fs::path& folder, const Json& manifest) {
  if (!manifest.contains("measured")) return nullptr;
  try {
    const Json& measured = manifest.at("measured");
    SweepSite site{{}, measured.at("hosts").get<std::vector<std::string>>()};
    PlacementFlags& flags = site.flags;
    flags.on = measured.at("on").get<std::string>();
    flags.node = measured.at("node").get<std::string>();
    flags.clients = measured.at("clients").get<std::string>();
    if (flags.on != "processes") flags.hosts = manifest.at("hosts_file").get<std::string>();
    if (manifest.contains("ssh")) flags.ssh = manifest.at("ssh").get<std::string>();
    if (flags.on == "processes" || flags.on == "hosts") return std::make_shared<SweepSite>(site);
  } catch (const Json::exception& error) {
    throw ScenarioError(folder.string(), {}, "manifest.json",
                        fmt::format("is damaged ({}); run the sweep again", error.what()));
  }
  throw ScenarioError(folder.string(), {}, "manifest.json",
                      "'measured.on' is neither processes nor hosts; run the sweep again");
}

void SweepSite::add_to(Json& manifest) const {
  manifest["fabric"] = "processes";
  manifest["measured"] = {
      {"on", flags.on}, {"node", flags.node}, {"clients", flags.clients}, {"hosts", hosts}};
  if (flags.hosts) manifest["hosts_file"] = *flags.hosts;
  if (flags.ssh) manifest["ssh"] = *flags.ssh;
}

MeasuredRun measure_run(const SweepSite& site, const Scenario& scenario, std::uint64_t number,
                        std::size_t sample_quota, const fs::path& shards_folder) {
  const fs::path scratch = fs::absolute(shards_folder / "run");
  const fs::path file = scratch / inputs_name / "scenario.json";
  fs::remove_all(scratch);
  require_writable(file.parent_path());
  keep_inputs(scratch, scenario);
  write_whole(file, scenario.effective);
  std::vector<std::string> command = measuring_command(site.flags, scenario, file, scratch);
  if (sample_quota > 0) command.push_back(fmt::format("--sample-rows={}", sample_quota));
  const Json summary = await_measurement(std::move(command));

  MeasuredRun run{outcome_in_summary(summary), {}, {}};
  const fs::path results = summary.at("path").get<std::string>();
  const Json manifest = Json::parse(read_whole(results / "manifest.json", "run the sweep again"));
  run.checks.list = run.outcome.checks;
  run.checks.of_runs = Remarks::from_json(summary.at("remarks"));
  for (const Json& line : manifest.at("differences")) {
    add_by_text(real_difference, "differs from the simulator: " + line.get<std::string>(),
                run.checks.of_runs);
  }
  if (sample_quota > 0) run.samples = renumbered_samples(results / samples_name, number);
  const fs::path kept = shards_folder.parent_path() / failed_runs_name / std::to_string(number);
  fs::remove_all(kept);
  if (run.outcome.verdict != RunVerdict::pass) {
    require_writable(kept.parent_path());
    fs::rename(results, kept);
  }
  fs::remove_all(scratch);
  return run;
}

JobResults measure_in_turn(const SweepSite& site, const Jobs& jobs,
                           const std::function<void(std::uint64_t)>& done) {
  const auto require_same_hosts = [&file = site.flags.hosts, &hosts = site.hosts] {
    if (!file || host_names(real::read_hosts_file(*file)) == hosts) return;
    throw OutputError(fmt::format(
        "{}: this sweep began on the hosts {}; list them again, or name the scenario file to start "
        "a new sweep",
        *file, fmt::join(hosts, ", ")));
  };
  // ./lockstep builds the node programs now, and not again between two runs.
  if (site.flags.node == "lockstepd") set_up(Prerequisite::program, "lockstep-processes");
  set_up(Prerequisite::program, site.flags.node == "lockstepd" ? "lockstepd" : "lockstep-serve");
  unsetenv("_LOCKSTEP_SET_UP");
  const NotesInterrupts notes;
  const MeasuringTurn turn;
  JobResults results;
  for (const std::uint64_t number : jobs.numbers) {
    if (NotesInterrupts::came()) break;
    require_same_hosts();
    std::string answer;
    try {
      answer = jobs.perform(number);
    } catch (const Interrupted&) {
      break;
    } catch (const OutputError&) {
      throw;
    } catch (const std::runtime_error& error) {
      results.errors.push_back(fmt::format("run {}: {}", number, error.what()));
      jobs.take(number, error.what(), true);
      break;
    }
    jobs.take(number, std::move(answer), false);
    done(++results.answered);
  }
  results.interrupted = NotesInterrupts::came();
  return results;
}

}  // namespace lockstep::sim
