#include "sim/world/fabric/simgrid_trial.hpp"

#include <sys/resource.h>

#include <csignal>

#include "sim/base/process/programs.hpp"

namespace lockstep::sim {
namespace {

// The first line that says something.
std::string first_line(const std::string& text) {
  const std::size_t from = text.find_first_not_of(" \t\r\n");
  if (from == std::string::npos) return "crashes the process that reads it";
  return text.substr(from, text.find_first_of("\r\n", from) - from);
}

}  // namespace

std::string failure_of(const std::function<void()>& attempt) {
  const ScratchFile said;
  const auto try_it = [&] {
    const rlimit no_core{0, 0};
    setrlimit(RLIMIT_CORE, &no_core);
    std::signal(SIGABRT, SIG_DFL);
    attempt();
  };
  Child child(try_it, {.out = said.descriptor(), .err = said.descriptor()});
  return child.wait() == End{} ? "" : first_line(said.content());
}

}  // namespace lockstep::sim
