// One node: starts its programs as an init system would, and judges how they end.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/hosted/programs/computer.hpp"
#include "sim/hosted/programs/server_faults.hpp"

namespace lockstep::sim {
struct ServerOrder;
}

namespace lockstep::sim::programs {

inline constexpr const char *crashed_rule = "server crashed", *exited_rule = "server exited",
                            *stuck_rule = "server stuck", *restart_rule = "restart";

inline constexpr const char* once_verb = "once";
inline constexpr Duration restart_delay = seconds(1);

// The exits or crashes of one kind that were no violations.
struct ExcusedEnds {
  std::uint32_t count = 0;
  std::string first;  // a predicate, such as "exited with code 1 at 2 s"

  void add(const std::string& predicate) {
    if (count++ == 0) first = predicate;
  }
};

// What a server has gone through in a run.
struct ServerRecord {
  bool has_run = false, has_run_without_fault = false, has_restarted = false;
  ExcusedEnds exits;
  ExcusedEnds crashed_starts;  // with a stack trace or abort(), and without a disk error
  ExcusedEnds lost_processes;
  ExcusedEnds late_crashes;  // long after the fault that excuses them
};

// A server that fails before any fault is a mistake in the scenario, and throws ScenarioError.
class Server {
 public:
  Server(const Site& site, NodeId id);

  void step(Instant clock, const Event<NodeAlphabet>& event, Effects<NodeAlphabet>& effects);
  bool power_failure(bool torn);
  void lose_disk();  // the fault `wipe`
  // The machine goes on in a new phase, whose time 0 is this much later.
  void begin_phase(Duration later);
  void load_prepared(const DiskImage& image);  // before the first start
  [[nodiscard]] bool is_prepared() const { return prepared_ == computer_.launch().prepare.size(); }
  // The order `once_verb` starts the commands of `once`.
  [[nodiscard]] bool has_run_once() const { return once_done_ == computer_.launch().once.size(); }
  [[noreturn]] void refuse(const char* key, const std::string& problem,
                           const std::string& remedy) const;
  [[nodiscard]] Computer& computer() { return computer_; }
  [[nodiscard]] const Computer& computer() const { return computer_; }

  // Call this now and then. `calm_since` is set once the faults have ended.
  void check_start(std::optional<Instant> calm_since);

  // A predicate, such as "does not listen on port 80". Empty unless that start is under way.
  [[nodiscard]] std::string awaited_in_first_start() const;
  [[nodiscard]] bool is_ready() const { return is_ready_ || has_finished_; }
  [[nodiscard]] bool has_finished() const { return has_finished_; }  // and stays down
  [[nodiscard]] Instant ready_since() const { return ready_since_; }
  [[nodiscard]] const ServerRecord& record() const { return record_; }
  [[nodiscard]] const DiskDamage& damage() const { return damage_; }
  [[nodiscard]] const FaultRecord& fault_record() const { return fault_record_; }
  // Fails the unfinished tasks. `cause` is an event, such as "the end of the run".
  void abandon_maintenance(const std::string& cause);
  // Why a limit of Lockstep or a damaged file has ended the run, or an empty string.
  [[nodiscard]] const std::string& limit_met() const { return limit_met_; }

 private:
  void obey(const Order& order);
  void wipe();
  void start_next();
  std::optional<supervisor::Step> run_programs();
  void judge(const supervisor::Step& step);
  void judge_end(const supervisor::Step& step);
  void end_programs();
  void judge_crash(const std::string& process, int signal, const supervisor::Crash* crash);
  void follow_once(const std::string& ending, bool has_worked);
  [[nodiscard]] bool meets_limit(const supervisor::Step& step);
  [[nodiscard]] std::string quoted_log() const;
  [[nodiscard]] bool looks_ready() const;
  [[nodiscard]] std::string awaited_sign() const;
  [[nodiscard]] bool has_met_no_fault() const;
  [[nodiscard]] bool is_in_first_start() const;
  void violate(const char* rule, const std::string& predicate, const std::string& cause = {});

  // server_faults.cpp
  void suffer(const ServerOrder& order);
  void maintain();
  [[nodiscard]] bool follow_maintenance(const supervisor::Step& step);
  [[nodiscard]] std::optional<Instant> next_due() const;
  [[nodiscard]] bool is_killed() const;
  [[nodiscard]] bool is_serving() const;
  [[nodiscard]] bool may_give_up() const;  // a fault excuses a stack trace or abort()
  [[nodiscard]] bool has_stale_excuse() const;
  void stop_gracefully(const ServerOrder& order);
  void judge_shutdown(const supervisor::Step& step, const std::string& what);
  void end_stop(const std::string& how);
  void kill_one_process(const std::string& name);
  void damage_file(const ServerOrder& order);
  void keep_backup(DiskImage files, bool is_of_wipe);
  void count_refusal(const std::string& what);
  [[nodiscard]] bool can_start_task() const;
  void start_task();
  [[nodiscard]] std::string quoted_log_of_task() const;
  void end_task(const std::string& how, bool has_worked);
  void tell(std::string_view kind, std::string text);
  void note_effect(const std::string& kind, std::string text);
  void note_no_effect(const std::string& kind, const std::string& cause);

  const Site& site_;
  const NodeId id_;
  const NodeSettings& settings_;
  Computer computer_;
  Instant clock_;
  Random fault_random_;
  Maintenance maintenance_;
  DiskDamage damage_;
  FaultRecord fault_record_;

  std::optional<Instant> start_due_;  // by the node's clock
  std::size_t prepared_ = 0;          // how many commands of `prepare` have succeeded
  bool is_ready_ = false, was_ever_ready_ = false, has_finished_ = false, has_given_up_ = false;
  Instant started_at_, ready_since_;
  std::optional<Instant> calm_since_;
  bool had_fair_start_ = false;  // a second without faults
  std::uint32_t orders_to_start_ = 0, exits_in_calm_ = 0;
  ServerRecord record_;
  std::string limit_met_;
  CrashReport last_crash_;  // that has ended the server
  std::set<std::string>
      survived_;  // the crashes of its first start, and the unmodelled things so far
  std::size_t once_done_ = 0;
  bool is_carried_over_ =
      false;  // from an earlier phase, so the first event of this one is no start
};

}  // namespace lockstep::sim::programs
