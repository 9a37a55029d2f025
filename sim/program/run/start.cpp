#include "sim/program/run/start.hpp"

#include <fmt/core.h>
#include <malloc.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <new>
#include <utility>

#include "sim/base/debugger.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/program/sweep/opened.hpp"
#include "sim/real/run.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* exit_codes = R"(Exit codes:
  0    pass
  1    violated: an invariant was violated, or an assertion failed
  2    undecided: the checks reached no verdict
  3    not deterministic: the same run gave two digests
  64   invalid command line
  65   invalid scenario or result files
  66   an input file or folder does not exist
  70   internal error
  73   the results cannot be written
  130  interrupted)";

void end_without_tearing_down(int code, void*) {
  std::fflush(nullptr);
  _exit(code);
}

}  // namespace

int exit_code_of_failure() {
  const auto report = [](const std::exception& error, int code) {
    fmt::print(stderr, "{}\n", error.what());
    return code;
  };
  try {
    throw;
  } catch (const ScenarioError& error) {
    return report(error, exit_bad_scenario);
  } catch (const BrokenRun& error) {
    return report(error, exit_bad_scenario);
  } catch (const NoRun& error) {
    return report(error, exit_no_input);
  } catch (const NoSweep& error) {
    return report(error, exit_no_input);
  } catch (const OutputError& error) {
    return report(error, exit_cannot_create);
  } catch (const EngineError& error) {
    return report(error, exit_internal);
  } catch (const real::RunFailed& error) {
    return report(error, exit_internal);
  } catch (const DebuggerQuit&) {
    return exit_interrupted;
  } catch (const Interrupted&) {
    fmt::print(stderr, "lockstep: interrupted; nothing was finished\n");
    return exit_interrupted;
  } catch (const std::bad_alloc&) {
    std::fputs(
        "lockstep: out of memory; use fewer nodes, a shorter duration or a smaller workload "
        "(clients, pipeline, rate, value_bytes), keep less of the trace "
        "(--trace-steps, or --no-write --quiet), or raise the memory limit (ulimit -v)\n",
        stderr);
    return exit_internal;
  } catch (const std::exception& error) {
    fmt::print(stderr, "lockstep: internal error: {}\n", error.what());
    return exit_internal;
  }
}

int start_program(int argc, char** argv, std::vector<Word> (*subcommands)(),
                  std::vector<Protocol> more) {
  // Runs grow and drop large vectors; giving their pages back to the kernel each time costs more
  // than keeping them.
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_TOP_PAD, 16 << 20);
  int code = 0;
  try {
    for (Protocol& protocol : more) add_protocol(std::move(protocol));
    Word lockstep("lockstep",
                  "Run distributed protocols from scenario files in a deterministic simulator.");
    lockstep.words = subcommands();
    lockstep.more = exit_codes;
    code = command_line::start(lockstep, argc, argv);
  } catch (...) {
    code = exit_code_of_failure();
  }
  on_exit(end_without_tearing_down, nullptr);
  return code;
}

}  // namespace lockstep::sim
