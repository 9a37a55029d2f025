#include "sim/program/common/progress_log.hpp"

#include <doctest/doctest.h>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/terminal.hpp"

namespace lockstep::sim {
namespace {

struct LoggedWork {
  ScratchFile file{"before\n"};
  int second = 0, asked = 0;

  ProgressLog log_in(const std::string& path) {
    return {path, "sweep", [this] { return ProgressLog::Time(std::chrono::seconds(second)); }};
  }
  ProgressLog log = log_in("/proc/self/fd/" + std::to_string(file.descriptor()));

  void note_at(std::initializer_list<int> seconds) {
    for (const int now : seconds) {
      second = now;
      log.note([this] { return "state " + std::to_string(++asked); });
    }
  }
};

TEST_CASE_FIXTURE(LoggedWork, "work of less than a minute logs nothing") {
  note_at({0, 1, 59});
  log.end("all");
  CHECK(file.content() == "before\n");
}

TEST_CASE_FIXTURE(LoggedWork, "a log gets a line a minute, one for a long pause, and a last one") {
  note_at({59, 61, 62, 119, 120, 600, 601});
  log.end("all");
  CHECK(file.content() ==
        "before\n"
        "1970-01-01T00:01:01Z sweep: state 1\n"
        "1970-01-01T00:02:00Z sweep: state 2\n"
        "1970-01-01T00:10:00Z sweep: state 3\n"
        "1970-01-01T00:10:01Z sweep: ended with all\n");
}

TEST_CASE_FIXTURE(LoggedWork, "a log goes on when the clock is set back") {
  note_at({3600, 10, 70});
  CHECK(file.content().ends_with("1970-01-01T00:01:10Z sweep: state 2\n"));
}

TEST_CASE_FIXTURE(LoggedWork, "a log that cannot be written is tried once") {
  log = log_in("/dev/full");
  note_at({60, 120});
  CHECK(asked == 1);
}

TEST_CASE_FIXTURE(LoggedWork, "progress is logged before the first run is done, and at its end") {
  {
    Progress progress("runs", 8, log);
    second = 60;
    progress.done(0);
    second = 120;
    progress.done(8);
  }
  CHECK(file.content() ==
        "before\n"
        "1970-01-01T00:01:00Z sweep: runs 0/8\n"
        "1970-01-01T00:02:00Z sweep: runs 8/8, 0 s left\n"
        "1970-01-01T00:02:00Z sweep: ended with runs 8/8\n");
}

}  // namespace
}  // namespace lockstep::sim
