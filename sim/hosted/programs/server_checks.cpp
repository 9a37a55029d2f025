#include "sim/hosted/programs/server_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "core/text/to_text.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr RemarkKind excused_exit{"excused_exit", Severity::note};
constexpr RemarkKind crashed_start{"crashed_start"};
constexpr RemarkKind late_crash{"late_crash"};
constexpr RemarkKind lost_process{"lost_process", Severity::note};

// Quotes one end of that kind, and counts those of all servers. Empty if there is none.
std::string excused_ends_text(const std::deque<Server>& servers, ExcusedEnds ServerRecord::*kind,
                              const char* lead_in) {
  std::string text;
  std::uint32_t number = 0, count = 0;
  for (const Server& server : servers) {
    const ExcusedEnds& ends = server.record().*kind;
    ++number;
    if (count == 0 && ends.count > 0)
      text = fmt::format("{} {}{}", display_name(NodeId(number)), lead_in, ends.first);
    count += ends.count;
  }
  return count > 1 ? fmt::format("{} (one of {} such cases in the run)", text, count) : text;
}

void add_excused_ends(const std::deque<Server>& servers, Remarks& remarks) {
  const auto add = [&](const RemarkKind& remark, ExcusedEnds ServerRecord::*kind,
                       const char* lead_in, const char* advice) {
    if (const std::string text = excused_ends_text(servers, kind, lead_in); !text.empty())
      remarks.add(remark, text + advice);
  };
  add(excused_exit, &ServerRecord::exits, "was started again after it ", "");
  add(crashed_start, &ServerRecord::crashed_starts, "was started again after it ",
      "; a crash during a restart is excused, so check that the server means to fail there");
  add(lost_process, &ServerRecord::lost_processes, "", "");
}

}  // namespace

void list_server_checks(const std::deque<Server>& servers, const Settings& settings,
                        bool has_ended_faults, Outcome& outcome) {
  bool has_run = false, has_restarted = false, may_crash = false, may_exit = false;
  for (std::uint32_t number = 0; const Server& server : servers) {
    const ServerRecord& record = server.record();
    const bool is_judged = settings.node(NodeId(++number)).on_exit != NodeSettings::OnExit::restart;
    has_run = has_run || record.has_run;
    has_restarted = has_restarted || record.has_restarted;
    may_crash = may_crash || (is_judged && record.has_run);
    may_exit = may_exit || (is_judged && record.has_run_without_fault);
  }
  // A scenario does not ask for these rules, so one that did not apply is not listed.
  const auto list = [&](const char* rule, bool has_applied) {
    if (has_applied || std::ranges::count(outcome.violations, rule, &Violation::rule) > 0) {
      outcome.checks.judged(rule);
    } else {
      outcome.checks.remove(rule);
    }
  };
  list(stuck_rule, has_run);
  list(crashed_rule, may_crash);
  list(exited_rule, may_exit);
  list(restart_rule, has_restarted && has_ended_faults);
  add_excused_ends(servers, outcome.remarks);
  if (const std::string late = excused_ends_text(servers, &ServerRecord::late_crashes, "");
      !late.empty()) {
    outcome.remarks.add(late_crash, late);
    outcome.checks.skipped("cause of a late crash",
                           "a server crashed long after the fault that excuses it",
                           "read its stack, or run the scenario without that fault");
  }
}

}  // namespace lockstep::sim::programs
