// The machine of one node or client: its network stack, its disk, its processes and their log.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/hosted/programs/crash_report.hpp"
#include "sim/hosted/programs/launch.hpp"
#include "sim/hosted/programs/network/transport.hpp"
#include "sim/hosted/programs/program_log.hpp"
#include "sim/hosted/programs/recorder.hpp"
#include "sim/hosted/programs/simulation.hpp"
#include "sim/hosted/programs/sockets/relay.hpp"
#include "sim/hosted/supervisor/host_facts.hpp"
#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim::programs {

// Each phase is a simulation of its own.
enum class Phase : std::uint8_t { preparation, start_up, test };

// What all machines of a run share.
struct Site {
  const Scenario& scenario;
  const Settings& settings;
  Hosts& hosts;
  Recorder& recorder;
  Simulator& simulator;
  RunState& run;
  Phase phase;
  Duration origin;  // the machines' time at time 0 of `run`

  [[nodiscard]] Instant machine_time() const;
};

[[nodiscard]] inline bool has_succeeded(const supervisor::Step& step) {
  return step.exit_code == 0 && !step.fatal_crash;
}

class Computer {
 public:
  // A machine without a program offers a bare transport. Throws ScenarioError.
  Computer(const Site& site, NodeId id, const Program* program);

  // A step consists of begin_step(), any of the calls below, take_packets() and new_timer().
  void begin_step(Instant clock);
  void deliver(NodeId from, const Message& message);
  [[nodiscard]] std::vector<std::pair<NodeId, Message>> take_packets();
  // The time to set the machine's timer to, unless the timer is right. `due` is the owner's time.
  [[nodiscard]] std::optional<Instant> new_timer(std::optional<Instant> due);

  // The success of a preparation is no exit for the trace. REQUIRES: no program is running.
  void start(const std::vector<Arguments>& commands, bool is_preparation = false);
  void start_guest(const Arguments& words);  // REQUIRES: a program is running.
  void stop();
  // Runs the program if anything is due, and stops it if it has ended. Logs a node's stdout too.
  supervisor::Step run(std::string_view input);

  bool power_failure(Instant clock, bool torn);  // true if writes were lost
  void finish_log();
  void wipe() { disk_->wipe(); }
  [[nodiscard]] ProgramDisk& disk() { return *disk_; }
  void forget_timer() { timer_.reset(); }  // for a new phase
  void make_durable() { disk_->make_durable(); }
  void stall_disk(Instant clock, bool stalls) { disk_->set_stalled(clock, stalls); }
  void jump_wall_clock(Duration by);
  // For supervisor/interventions.hpp. Both require that a program is running.
  [[nodiscard]] supervisor::Process& process_to_change();
  void start_companion(const Arguments& words);
  bool upgrade();  // from the next start on; false if there is no further version
  void replace_files(const DiskImage& image);  // REQUIRES: no program is running.
  // The pattern for the fault `fail_write`, which lasts as long as the node has its condition.
  void fail_write_to(std::string pattern) { failing_files_ = std::move(pattern); }

  // Puts the stack of a crash into the trace. `crash` may be null; the log may have a stack then.
  CrashReport report_crash(const supervisor::Crash* crash);
  [[nodiscard]] std::vector<supervisor::StoppedProcess> processes();
  [[nodiscard]] std::shared_ptr<ProgramDisk> give_up_disk();  // nothing may follow this call

  [[nodiscard]] bool is_running() const { return process_ != nullptr; }
  [[nodiscard]] const Launch& launch() const { return launch_; }
  [[nodiscard]] Transport& transport() { return *transport_; }
  // REQUIRES: the power is on.
  [[nodiscard]] std::set<std::uint16_t> open_ports() const { return relay_->open_ports(); }
  // These concern the latest program.
  [[nodiscard]] const ProgramLog& log() const { return log_; }
  [[nodiscard]] bool has_logged_ready() const { return has_logged_ready_; }
  // Whether a call has failed because of the disk, or the node's disk is full or stalled now.
  [[nodiscard]] bool has_disk_trouble() const;
  [[nodiscard]] bool has_met_failed_sync() const { return has_met_failed_sync_; }  // or write
  [[nodiscard]] bool has_used_network() const { return has_used_network_; }        // ever
  // The packets with new data for other nodes in the last one to two seconds.
  [[nodiscard]] std::uint64_t recent_traffic() const;

 private:
  void connect_network();
  void make_node_disk(DiskSettings settings);
  void apply_disk_faults();
  void show_program_to(hosted::ServerObserver& observer);
  bool fails_write(const std::string& path);
  void record_disk_events();
  void record_lines(std::vector<std::string> lines);
  void record(ProgramEvent::Kind kind, std::string text, std::uint64_t number = 0);
  auto with_network(const auto& use) { return relay_ ? use(*relay_) : use(*transport_); }

  const Site& site_;
  const NodeId id_;
  const NodeSettings settings_;  // the defaults for a client
  const bool has_program_;
  Launch launch_;
  Random disk_random_;
  Duration epoch_;
  supervisor::HostFacts facts_;
  std::uint64_t boots_ = 0, starts_ = 0;
  Instant clock_;
  std::optional<Instant> timer_, program_wakes_;

  std::unique_ptr<ProgramDisk> disk_;
  std::unique_ptr<Relay> relay_;
  std::unique_ptr<Transport> transport_;
  std::unique_ptr<supervisor::Process> process_;  // is destroyed before the disk and the relay

  ProgramLog log_;
  bool is_preparation_ = false, has_logged_ready_ = false, has_met_disk_error_ = false;
  bool has_met_failed_sync_ = false, has_used_network_ = false;
  bool is_sync_doomed_ = false;  // the disk knows of the fault `fail_sync`
  std::optional<std::string> failing_files_;
  std::int64_t traffic_second_ = 0;
  std::uint64_t traffic_ = 0, earlier_traffic_ = 0;  // in that second, and in the one before
};

}  // namespace lockstep::sim::programs
