#include "sim/hosted/programs/computer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/hosted/programs/file_damage.hpp"
#include "sim/hosted/server_observer.hpp"
#include "sim/hosted/supervisor/interventions.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/disk.hpp"
#include "sim/world/faults/draw.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

// All machines of a run start with the same date in 2026. A preparation has one date for all seeds,
// and what it has made, such as a certificate, must still be valid in the run.
Duration epoch_of(const Site& site) {
  constexpr Duration start_of_2026 = seconds(1'767'225'600), one_year = seconds(365 * 86'400),
                     hour = seconds(3600);
  if (site.phase == Phase::preparation) return start_of_2026;
  const auto prepares = [](const NodeSettings& node) { return !node.program.prepare.empty(); };
  const bool follows =
      site.settings.has_start_up && std::ranges::any_of(site.settings.nodes, prepares);
  return Random(site.run.seed_for(Purpose::machine))
      .between(start_of_2026 + (follows ? hour : Duration()),
               start_of_2026 + (follows ? hour * 2 : one_year));
}

ProgramEvent event_of(NodeId node, const ConnectionEvent& event) {
  using Kind = ProgramEvent::Kind;
  ProgramEvent result{
      .at = {}, .node = node, .kind = Kind::broken, .peer = event.peer, .id = event.id};
  switch (event.kind) {
    case ConnectionEvent::Kind::connecting:
      result.kind = Kind::connecting;
      result.text = fmt::format("port {}", event.port);
      break;
    case ConnectionEvent::Kind::connected: result.kind = Kind::connected; break;
    case ConnectionEvent::Kind::closed: result.kind = Kind::closed; break;
    case ConnectionEvent::Kind::refused: result.text = "refused"; break;
    case ConnectionEvent::Kind::reset: result.text = "reset"; break;
    case ConnectionEvent::Kind::timed_out: result.text = "timed out"; break;
  }
  return result;
}

}  // namespace

Instant Site::machine_time() const { return run.now + origin; }

Computer::Computer(const Site& site, NodeId id, const Program* program)
    : site_(site),
      id_(id),
      settings_(is_client(id) ? NodeSettings() : site.settings.node(id)),
      has_program_(program != nullptr),
      disk_random_(site.run.seed_for(Purpose::disk, id.value())),
      epoch_(epoch_of(site)) {
  if (!has_program_) return;
  launch_ = launch_of(site.scenario, site.settings, id, *program);
  facts_.name = settings_.host_names.empty() ? display_name(id) : settings_.host_names.front();
  facts_.stays_root = settings_.root;
  for (const auto& [host, address] : site.settings.addresses) {
    for (const std::string& name :
         is_client(host) ? std::vector<std::string>() : site.settings.node(host).host_names)
      facts_.hosts.push_back({name, address});
    facts_.hosts.push_back({display_name(host), address});
  }
  DiskSettings disk{.files = std::move(launch_.files), .epoch = epoch_};
  const auto capture_assertions = [&](const Launch& version) {
    const std::string path = assertion_file_in(version.environment);
    if (!path.empty()) disk.captured_paths.push_back(path);
  };
  capture_assertions(launch_);
  if (!disk.captured_paths.empty()) site.recorder.output_checks().expect_assertions();
  for (const Launch& later : launch_.upgrades) capture_assertions(later);
  disk.on_capture = [this](std::uint64_t opening, std::string_view bytes) {
    if (!is_preparation_) site_.recorder.output_checks().add_assertions(site_, id_, opening, bytes);
  };
  if (is_client(id)) {
    disk_ = make_disk(std::move(disk));
  } else {
    make_node_disk(std::move(disk));
  }
}

void Computer::make_node_disk(DiskSettings settings) {
  const Scenario& scenario = site_.scenario;
  const std::uint32_t node = id_.value() - 1;
  const auto own = scenario.servers.find(id_);
  const Latency usual =
      own != scenario.servers.end() && own->second.disk ? *own->second.disk : scenario.disk.latency;
  settings.latency = [this, node, usual] {
    if (site_.phase != Phase::test) return Duration();
    const auto& slow = site_.simulator.disk_faults(node).latency;
    return slow ? *slow : draw_latency(usual, disk_random_);
  };
  settings.transfer = [this, bandwidth = disk_bandwidth(scenario, node)](std::uint64_t bytes) {
    return site_.phase == Phase::test ? transmission_time(bytes, bandwidth) : Duration();
  };
  settings.lies = scenario.disk.lies;
  settings.strict_names = settings_.strict_names;
  settings.seed = site_.run.seed_for(Purpose::disk_faults, id_.value());
  settings.stops_at_crash_point = [this] { return site_.recorder.reaches_crash_point(id_); };
  settings.stopped_before = [this](const std::string& call) {
    site_.recorder.name_crash_point(call);
  };
  settings.fails_write = [this](const std::string& path) { return fails_write(path); };
  disk_ = make_disk(std::move(settings));
}

void Computer::connect_network() {
  const std::uint64_t seed = site_.run.seed_for(Purpose::post, id_.value(), ++boots_);
  if (has_program_) {
    relay_ = Relay::make(site_.hosts, id_, seed);
  } else {
    transport_ = std::make_unique<Transport>(site_.hosts, id_, seed);
  }
  if (boots_ > 1) facts_.booted = clock_;
}

void Computer::begin_step(Instant clock) {
  site_.recorder.begin_step();
  clock_ = clock;
  if (timer_ && *timer_ <= clock) timer_.reset();
  if (!relay_ && !transport_) connect_network();
  with_network([&](auto& network) { network.advance(clock); });
}

void Computer::deliver(NodeId from, const Message& message) {
  site_.recorder.arrived(from, message);
  with_network([&](auto& network) { network.deliver(from, *packet_in(message)); });
}

std::vector<std::pair<NodeId, Message>> Computer::take_packets() {
  if (disk_) record_disk_events();
  const std::int64_t second = site_.machine_time().ns() / seconds(1).ns();
  if (second != traffic_second_) {
    earlier_traffic_ = second == traffic_second_ + 1 ? traffic_ : 0;
    traffic_ = 0;
    traffic_second_ = second;
  }
  std::vector<std::pair<NodeId, Message>> messages;
  for (OutgoingPacket& out : with_network([](auto& network) { return network.take_packets(); })) {
    if (is_client(id_) && is_client(out.to)) continue;  // the simulator has no such link
    has_used_network_ = true;
    if (!is_client(out.to) && !out.is_repeated && !out.packet.bytes.empty()) ++traffic_;
    messages.emplace_back(out.to,
                          site_.recorder.sent(id_, out.to, std::move(out.packet), out.is_repeated));
  }
  for (const auto& event : with_network([](auto& network) { return network.take_events(); }))
    site_.recorder.happened(event_of(id_, event));
  for (const std::string& name :
       with_network([](auto& network) { return network.take_unknown_names(); }))
    site_.recorder.unknown_name(id_, name);
  return messages;
}

std::uint64_t Computer::recent_traffic() const {
  const std::int64_t age = site_.machine_time().ns() / seconds(1).ns() - traffic_second_;
  return age == 0 ? traffic_ + earlier_traffic_ : age == 1 ? traffic_ : 0;
}

std::optional<Instant> Computer::new_timer(std::optional<Instant> due) {
  const auto consider = [&](std::optional<Instant> time) {
    if (time && (!due || *time < *due)) due = time;
  };
  consider(with_network([](auto& network) { return network.deadline(); }));
  if (disk_) consider(disk_->next_sync_end());
  if (process_) consider(relay_->is_woken() || disk_->is_woken() ? clock_ : program_wakes_);
  if (!due || due == timer_) return std::nullopt;
  return timer_ = due;
}

void Computer::start(const std::vector<Arguments>& commands, bool is_preparation) {
  is_preparation_ = is_preparation;
  supervisor::Command command{commands.front(), disk_->real_folder(), settings_.cpu_limit,
                              settings_.preemption};
  command.patches_go = settings_.patches_go;
  command.environment = launch_.environment;
  command.companions.assign(commands.begin() + 1, commands.end());
  const std::uint64_t seed = site_.run.seed_for(Purpose::machine, id_.value(), ++starts_);
  process_ = supervisor::start_in_virtual_time(command,
                                               {seed, epoch_, relay_.get(), disk_.get(), &facts_});
  if (auto* const observer = site_.recorder.server_observer()) show_program_to(*observer);
  program_wakes_ = clock_;
  log_ = {};
  has_logged_ready_ = has_met_disk_error_ = has_met_failed_sync_ = false;
  for (const Arguments& words : commands)
    record(ProgramEvent::Kind::started, fmt::format("{}", fmt::join(words, " ")));
}

void Computer::start_guest(const Arguments& words) {
  process_->start_guest(words);
  program_wakes_ = clock_;
  record(ProgramEvent::Kind::started, fmt::format("{}", fmt::join(words, " ")));
}

supervisor::Process& Computer::process_to_change() {
  program_wakes_ = clock_;
  return *process_;
}

void Computer::start_companion(const Arguments& words) {
  supervisor::start_companion(process_to_change(), words);
  record(ProgramEvent::Kind::started, fmt::format("{}", fmt::join(words, " ")));
}

bool Computer::upgrade() {
  if (launch_.upgrades.empty()) return false;
  std::vector<Launch> later = std::move(launch_.upgrades);
  launch_ = std::move(later.front());
  later.erase(later.begin());
  launch_.upgrades = std::move(later);
  if (!assertion_file_in(launch_.environment).empty())
    site_.recorder.output_checks().expect_assertions();
  return true;
}

void Computer::replace_files(const DiskImage& image) {
  disk_->wipe();  // ends the syncs in progress
  is_sync_doomed_ = false;
  disk_->load(image);
}

bool Computer::fails_write(const std::string& path) {
  FaultInjector& faults = site_.run.faults;
  if (!failing_files_ || !faults.is(id_.value() - 1, condition::failing_write) ||
      !matches_file_pattern(*failing_files_, path))
    return false;
  faults.forget(id_.value() - 1, condition::failing_write);
  failing_files_.reset();
  record(ProgramEvent::Kind::disk_error, path + ": input/output error");
  site_.run.witnesses.emplace(traits_for_servers("fail_write").sign);
  has_met_disk_error_ = has_met_failed_sync_ = true;
  return true;
}

void Computer::stop() {
  if (!process_) return;
  process_.reset();
  relay_->program_ended();
  disk_->notice_closes(clock_);
  finish_log();
}

supervisor::Step Computer::run(std::string_view input) {
  const bool is_due = program_wakes_ && *program_wakes_ <= clock_;
  if (!process_ || (!is_due && input.empty() && !relay_->is_woken() && !disk_->is_woken()))
    return {};
  if (!is_client(id_)) apply_disk_faults();
  disk_->write_back(clock_);
  supervisor::Step step = process_->step(clock_, input);
  site_.recorder.count_calls(step.calls);
  program_wakes_ = step.wake;
  record_disk_events();
  if (!is_client(id_))
    record_lines(log_.add(site_.machine_time(), ProgramLog::Stream::output, step.output));
  record_lines(log_.add(site_.machine_time(), ProgramLog::Stream::errors, step.errors));
  // An interruption may have cut the step short, and ends the run after it.
  if (const auto* observer = site_.recorder.server_observer();
      observer && observer->is_interrupted())
    return {};
  for (const std::string& predicate : step.unmodelled) site_.recorder.unmodelled(id_, predicate);
  if (!step.repeatable && step.unmodelled.empty())
    site_.recorder.unmodelled(id_,
                              "has a thread that spins, which may keep the run from repeating");
  if (step.state != supervisor::Step::State::running) {
    stop();
    if (!is_preparation_ || !has_succeeded(step)) record(ProgramEvent::Kind::exited, step.reason);
  }
  return step;
}

void Computer::apply_disk_faults() {
  const DiskFaults& faults = site_.simulator.disk_faults(id_.value() - 1);
  disk_->set_full(faults.full);
  if (std::exchange(is_sync_doomed_, faults.fails) != faults.fails)
    disk_->set_failing(faults.fails);
}

bool Computer::has_disk_trouble() const {
  const DiskFaults& faults = site_.simulator.disk_faults(id_.value() - 1);
  return has_met_disk_error_ || faults.full || (faults.stalls && disk_->is_syncing());
}

void Computer::record_disk_events() {
  using Kind = ProgramEvent::Kind;
  for (DiskEvent& event : disk_->take_events(clock_)) {
    switch (event.kind) {
      case DiskEvent::Kind::sync_began:
        record(Kind::sync_began, std::move(event.path), event.sync);
        if (!is_client(id_) && site_.simulator.disk_faults(id_.value() - 1).stalls)
          site_.run.witnesses.insert("disk_stalled");
        break;
      case DiskEvent::Kind::sync_ended: record(Kind::sync_ended, {}, event.sync); break;
      case DiskEvent::Kind::sync_failed:
        record(Kind::sync_ended, "input/output error", event.sync);
        has_met_failed_sync_ = true;
        site_.run.witnesses.insert("sync_failed");
        site_.simulator.disk_faults(id_.value() - 1).fails = is_sync_doomed_ = false;
        has_met_disk_error_ = true;
        break;
      case DiskEvent::Kind::no_space:
        record(Kind::disk_error, event.path + ": disk full");
        site_.run.witnesses.insert("disk_full");
        has_met_disk_error_ = true;
        break;
    }
  }
}

bool Computer::power_failure(Instant clock, bool torn) {
  clock_ = clock;
  process_.reset();
  relay_.reset();
  timer_.reset();
  traffic_ = earlier_traffic_ = 0;
  is_sync_doomed_ = false;
  finish_log();
  record_disk_events();
  // The runs for the crash points of a workload all have one seed.
  Random random(site_.run.seed_for(Purpose::disk_faults, id_.value(), boots_) +
                site_.recorder.latest_awaited_point());
  const std::vector<LostChanges> lost = disk_->power_failure(clock, torn ? &random : nullptr);
  for (const LostChanges& changes : lost) {
    site_.recorder.happened(
        {.at = {},
         .node = id_,
         .kind = ProgramEvent::Kind::lost,
         .since = std::max(site_.run.now + (std::min(changes.since, clock) - clock), Instant()),
         .text = changes.path + ": " + changes.what});
  }
  return !lost.empty();
}

void Computer::jump_wall_clock(Duration by) {
  facts_.wall_clock_offset = facts_.wall_clock_offset + by;
  program_wakes_ = clock_;
}

void Computer::show_program_to(hosted::ServerObserver& observer) {
  const auto on_crash = [this, &observer](const supervisor::StoppedProcess& process) {
    if (is_client(id_)) return;
    observer.crashed(site_.phase == Phase::test ? site_.run.now : Instant(),
                     {id_, disk_->real_folder(), {process}});
  };
  supervisor::set_hooks(*process_, {[&observer] { return observer.is_interrupted(); }, on_crash});
}

CrashReport Computer::report_crash(const supervisor::Crash* crash) {
  CrashReport report =
      report_of_crash(crash, read_printed_stack(log_.stack_trace(site_.machine_time())));
  for (const std::string& line : report.lines) record(ProgramEvent::Kind::stack, line);
  if (report.lines.empty() && crash != nullptr) site_.recorder.lacks_stack(crash->problem);
  return report;
}

std::vector<supervisor::StoppedProcess> Computer::processes() {
  if (!process_) return {};
  return supervisor::stopped_processes_of(*process_);
}

std::shared_ptr<ProgramDisk> Computer::give_up_disk() {
  process_.reset();
  return std::move(disk_);
}

void Computer::finish_log() { record_lines(log_.finish(site_.machine_time())); }

void Computer::record_lines(std::vector<std::string> lines) {
  for (std::string& line : lines) {
    has_logged_ready_ = has_logged_ready_ || line.find(settings_.ready) != std::string::npos;
    if (!is_preparation_) site_.recorder.output_checks().add_log_line(site_, id_, line);
    record(ProgramEvent::Kind::log, std::move(line));
  }
}

void Computer::record(ProgramEvent::Kind kind, std::string text, std::uint64_t number) {
  site_.recorder.happened(
      {.at = {}, .node = id_, .kind = kind, .id = number, .text = std::move(text)});
}

}  // namespace lockstep::sim::programs
