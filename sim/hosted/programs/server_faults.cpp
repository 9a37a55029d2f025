#include "sim/hosted/programs/server_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/programs/file_damage.hpp"
#include "sim/hosted/programs/server.hpp"
#include "sim/hosted/supervisor/interventions.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/units.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr RemarkKind slow_shutdown{"slow_shutdown", Severity::note};
constexpr RemarkKind crashed_shutdown{"crashed_shutdown"};
constexpr RemarkKind failed_task{"failed_task"};
constexpr RemarkKind refused_damage{"refused_damage", Severity::note};
constexpr RemarkKind refused_wipe{"refused_wipe"};

// A server may exit once after it has repaired its files.
constexpr std::uint32_t refusals_before_repair = 2;
// A server that was ready for this long has accepted its files.
constexpr Duration time_to_accept_files = seconds(5);
constexpr Duration time_to_notice_fault = seconds(1);
constexpr std::size_t longest_command_line = 80;

using Task = Maintenance::Task;

}  // namespace

// The line follows the current step.
void Server::tell(std::string_view kind, std::string text) {
  FaultInjector& faults = site_.run.faults;
  if (!faults.is_traced()) return;
  const EndpointSet who = kind == "skipped" ? EndpointSet() : EndpointSet{id_.value() - 1};
  faults.world().at(site_.run.now, [&faults, kind = std::string(kind), who,
                                    text = std::move(text)] { faults.tell(kind, text, who); });
}

void Server::note_effect(const std::string& kind, std::string text) {
  site_.run.witnesses.emplace(traits_for_servers(kind).sign);
  tell(kind, std::move(text));
}

void Server::note_no_effect(const std::string& kind, const std::string& cause) {
  const std::string text = fmt::format("{} of {} at {} had no effect, because {}", kind,
                                       display_name(id_), to_text(site_.run.now), cause);
  fault_record_.remarks.add(idle_fault, text, kind);
  tell("skipped", text);
}

bool Server::is_killed() const {
  const FaultInjector& faults = site_.run.faults;
  return faults.is(id_.value() - 1, condition::killed) &&
         !faults.is(id_.value() - 1, condition::spared);
}

bool Server::is_serving() const {
  return computer_.is_running() && is_prepared() && !maintenance_.kill_due;
}

bool Server::may_give_up() const {
  return computer_.has_disk_trouble() || damage_.has_lost_data || maintenance_.has_lost_child;
}

// The server has gone on working since the fault that excuses a crash, which may thus have another
// cause. A disk that is still in trouble is no such fault.
bool Server::has_stale_excuse() const {
  if (!may_give_up() || computer_.has_disk_trouble()) return false;
  if (maintenance_.has_lost_child && clock_ - maintenance_.child_lost_at <= time_to_notice_fault)
    return false;
  return site_.run.now - ready_since_ > time_to_notice_fault;
}

void Server::suffer(const ServerOrder& order) {
  if (order.key == "stop" || order.key == "upgrade") return stop_gracefully(order);
  if (order.key == "kill_process") return kill_one_process(order.option);
  if (order.key == "fail_write") return computer_.fail_write_to(order.option);
  if (order.key != "run") return damage_file(order);
  if (!computer_.launch().tasks.contains(order.option))
    return note_no_effect(order.key, "the node has no task " + in_quotes(order.option));
  fault_record_.tasks.emplace(order.option, false);
  maintenance_.tasks.push_back(order.option);
}

void Server::stop_gracefully(const ServerOrder& order) {
  const std::string name = display_name(id_);
  maintenance_.is_start_awaited = false;
  if (is_serving()) {
    supervisor::terminate_processes(computer_.process_to_change());
    maintenance_.stop_began = clock_;
    maintenance_.kill_due = clock_ + parse_duration(order.option).value();
    maintenance_.killed_commands.clear();
    is_ready_ = false;
    note_effect("stop", "sent SIGTERM to " + name);
  } else {
    if (!maintenance_.kill_due) end_programs();
    if (order.key == "stop") note_no_effect(order.key, "its server was not running");
  }
  if (order.key != "upgrade") return;
  if (!computer_.upgrade()) return note_no_effect(order.key, "it has no further version");
  note_effect(order.key, "upgraded " + name);
}

void Server::end_stop(const std::string& how) {
  maintenance_.kill_due.reset();
  // A line of the kind "kill" tells the readers of the trace that the node is down from here on.
  tell(maintenance_.is_start_awaited ? "stop" : "kill",
       fmt::format("{} {} {} after SIGTERM{}", display_name(id_), how,
                   to_text(clock_ - maintenance_.stop_began),
                   maintenance_.is_start_awaited ? ", and its restart begins only now" : ""));
}

void Server::kill_one_process(const std::string& name) {
  const std::string kind = "kill_process";
  if (!is_serving()) return note_no_effect(kind, "its server was not running");
  supervisor::Process& program = computer_.process_to_change();
  std::vector<supervisor::ServerProcess> processes = supervisor::processes_of(program);
  std::erase_if(processes,
                [&](const auto& one) { return one.command_line.find(name) == std::string::npos; });
  if (processes.empty())
    return note_no_effect(kind, "no command line there contains " + in_quotes(name));
  const supervisor::ServerProcess victim = fault_random_.pick(processes);
  note_effect(
      kind,
      fmt::format("killed the process {} of {}",
                  in_quotes(text::one_line(victim.command_line.substr(0, longest_command_line))),
                  display_name(id_)));
  if (!supervisor::kill_process(program, victim)) {
    end_programs();
    start_due_ = clock_ + restart_delay;
    started_at_ = site_.run.now + restart_delay;
    ++orders_to_start_;
  } else if (victim.main_of) {
    maintenance_.killed_commands.emplace_back(clock_ + restart_delay, *victim.main_of);
  } else {
    maintenance_.has_lost_child = true;
    maintenance_.child_lost_at = clock_;
  }
}

void Server::keep_backup(DiskImage files, bool is_of_wipe) {
  if (!damage_.backup || damage_.backup->is_outdated)
    damage_.backup = {std::move(files), !damage_.has_lost_data, is_of_wipe};
  if (!damage_.has_lost_data) damage_.lost_at = site_.run.now;
  damage_.has_lost_data = true;
  damage_.is_corrupt = !is_of_wipe;
}

void Server::lose_disk() {
  if (is_prepared()) keep_backup(computer_.disk().image(), true);
  wipe();
}

// The strike has sent the order to kill first.
void Server::damage_file(const ServerOrder& order) {
  if (!is_prepared()) return note_no_effect(order.key, "it had not finished 'prepare'");
  DiskImage intact = computer_.disk().image(), damaged = intact;
  const Launch fresh = launch_of(site_.scenario, site_.settings, id_, settings_.program);
  const auto what =
      damage_a_file(damaged, order.key == "flip" ? FileDamage::flip : FileDamage::truncate,
                    order.option, fresh.files, fault_random_);
  if (!what) {
    return note_no_effect(order.key,
                          "its server had written no file" +
                              (order.option.empty() ? "" : " like " + in_quotes(order.option)));
  }
  keep_backup(std::move(intact), false);
  computer_.replace_files(damaged);
  note_effect(order.key, text::one_line(*what) + " on " + display_name(id_));
}

// An operator would replace the files of a server that refuses them. Putting back the old ones lets
// the run go on, and needs no knowledge of the server.
void Server::count_refusal(const std::string& what) {
  DiskDamage::Backup& backup = *damage_.backup;
  if (++backup.refusals < refusals_before_repair) return;
  computer_.replace_files(backup.files);
  prepared_ = computer_.launch().prepare.size();
  exits_in_calm_ = 0;
  const std::string name = display_name(id_);
  if (backup.is_of_wipe) {
    fault_record_.has_refused_wipe = true;
    fault_record_.remarks.add(refused_wipe, name + " got its old disk back, because it " + what);
  } else {
    fault_record_.remarks.add(refused_damage,
                              name + " got its undamaged files back, because it " + what);
  }
  tell("repair", "put back the files of " + name);
  // Otherwise the old files lack what the node has promised since.
  const bool is_intact = backup.is_of_intact_disk && !backup.is_outdated;
  damage_ = {.has_lost_data = !is_intact,
             .is_corrupt = !is_intact,
             .backup = {},
             .lost_at = damage_.lost_at};
}

void Server::start_task() {
  const Arguments& words = computer_.launch().tasks.at(maintenance_.tasks.front());
  tell("run", fmt::format("began the task {} on {}", in_quotes(maintenance_.tasks.front()),
                          display_name(id_)));
  maintenance_.task_began = site_.machine_time();
  if (computer_.is_running()) {
    maintenance_.running_task = Task::beside_server;
    return computer_.start_guest(words);
  }
  maintenance_.running_task = Task::alone;
  maintenance_.kill_due = clock_ + settings_.start_timeout;
  computer_.start({words}, true);
}

std::string Server::quoted_log_of_task() const {
  return computer_.log().has_line_since(maintenance_.task_began) ? quoted_log() : "";
}

// Of the first task, which need not have begun.
void Server::end_task(const std::string& how, bool has_worked) {
  const std::string task = std::move(maintenance_.tasks.front());
  maintenance_.tasks.pop_front();
  if (std::exchange(maintenance_.running_task, Task::none) == Task::alone)
    maintenance_.kill_due.reset();
  const std::string subject = fmt::format("the task {} on {}", in_quotes(task), display_name(id_));
  if (has_worked) {
    fault_record_.tasks[task] = true;
    return note_effect("run", subject + " succeeded");
  }
  fault_record_.remarks.add(failed_task, subject + " " + how, task);
  tell("run", subject + " " + how);
}

void Server::abandon_maintenance(const std::string& cause) {
  while (!maintenance_.tasks.empty()) end_task("did not finish before " + cause, false);
  maintenance_ = {};
}

bool Server::can_start_task() const {
  if (maintenance_.tasks.empty() || maintenance_.running_task != Task::none) return false;
  return is_serving() || (!computer_.is_running() && !start_due_);
}

std::optional<Instant> Server::next_due() const {
  if (can_start_task() || (maintenance_.is_start_awaited && !computer_.is_running())) return clock_;
  if (maintenance_.kill_due) return maintenance_.kill_due;
  if (!maintenance_.killed_commands.empty()) return maintenance_.killed_commands.front().first;
  return start_due_;
}

void Server::maintain() {
  if (maintenance_.kill_due && *maintenance_.kill_due <= clock_) {
    const std::string log =
        maintenance_.running_task == Task::alone ? quoted_log_of_task() : quoted_log();
    computer_.stop();
    if (maintenance_.running_task == Task::alone) {
      end_task("was killed after " + to_text(settings_.start_timeout) + log, false);
    } else {
      if (maintenance_.running_task != Task::none) end_task("was killed with the server", false);
      fault_record_.remarks.add(
          slow_shutdown,
          fmt::format("{} was killed, because it still ran {} after SIGTERM{}", display_name(id_),
                      to_text(clock_ - maintenance_.stop_began), log));
      end_stop("was killed");
    }
  }
  for (auto& commands = maintenance_.killed_commands;
       !commands.empty() && commands.front().first <= clock_; commands.pop_front())
    computer_.start_companion(commands.front().second);
  if (can_start_task()) start_task();
  if (!computer_.is_running() && std::exchange(maintenance_.is_start_awaited, false))
    obey({"start"});
}

// Returns whether the step needs no further judgement.
bool Server::follow_maintenance(const supervisor::Step& step) {
  const auto ending = [&](const std::string& how) {
    return fmt::format("{} at {}", how, to_text(site_.run.now));
  };
  if (step.guest_ended && maintenance_.running_task == Task::beside_server)
    end_task(ending(*step.guest_ended) + quoted_log_of_task(), step.guest_succeeded);
  if (step.state == supervisor::Step::State::running) return maintenance_.kill_due.has_value();
  if (maintenance_.running_task == Task::alone) {
    end_task(ending(step.reason) + quoted_log_of_task(), has_succeeded(step));
    return true;
  }
  const std::string what = ending(step.reason) + quoted_log();
  if (maintenance_.running_task != Task::none) end_task("ended with the server", false);
  maintenance_.killed_commands.clear();
  if (maintenance_.kill_due) {
    judge_shutdown(step, what);
  } else {
    if (is_ready_ && site_.run.now - ready_since_ > time_to_accept_files) damage_.backup.reset();
    const bool refuses_files = damage_.backup && !computer_.has_disk_trouble() &&
                               !maintenance_.has_lost_child &&
                               (is_prepared() || !has_succeeded(step));
    judge_end(step);
    if (refuses_files && !has_finished_) count_refusal(what);
  }
  maintenance_.has_lost_child = false;
  return true;
}

// Any exit code is right, and so is SIGTERM itself. Many servers fail an assertion on the way out.
void Server::judge_shutdown(const supervisor::Step& step, const std::string& what) {
  const int signal = step.fatal_crash ? step.fatal_crash->signal : step.exit_signal;
  if (step.state == supervisor::Step::State::stuck ||
      (signal != 0 && signal != SIGTERM && signal != SIGKILL && signal != SIGABRT)) {
    judge_end(step);
    start_due_.reset();
  } else if (signal == SIGABRT || computer_.log().shows_stack_trace(site_.machine_time())) {
    computer_.report_crash(step.fatal_crash.get());
    fault_record_.remarks.add(crashed_shutdown,
                              display_name(id_) + " crashed during a graceful stop: it " + what);
  }
  end_stop("ended");
}

}  // namespace lockstep::sim::programs
