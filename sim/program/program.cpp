#include "sim/program/program.hpp"

#include <fmt/core.h>
#include <malloc.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "sim/program/exit_codes.hpp"
#include "sim/program/interrupts.hpp"
#include "sim/program/run/results.hpp"
#include "sim/program/stats/compared_run.hpp"
#include "sim/program/sweep/engines.hpp"
#include "sim/program/sweep/opened.hpp"
#include "sim/program/words.hpp"
#include "sim/protocols/registry.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* exit_codes = R"(Exit codes:
  0    pass
  1    violated: a rule broke, or a claim did not come true
  2    undecided: neither could be found out
  3    not deterministic: the same run had two digests
  64   the command is wrong
  65   a scenario, or what a run left, is not what it should be
  66   what is to be read is not there
  70   internal error
  73   the results cannot be written
  130  interrupted)";

Word all_words() {
  Word lockstep("lockstep",
                "Distributed algorithms as pure state machines, run from scenario files in a "
                "deterministic simulator.");
  lockstep.words = {run_word(),   validate_word(), list_word(),  show_word(),   sweep_word(),
                    merge_word(), compare_word(),  fuzz_word(),  shrink_word(), replay_word(),
                    bench_word(), lin_word(),      stats_word(), report_word(), bundle_word()};
  lockstep.more = exit_codes;
  return lockstep;
}

int exit_code_of_failure() {
  const auto told = [](const std::exception& error, int code) {
    fmt::print(stderr, "{}\n", error.what());
    return code;
  };
  try {
    throw;
  } catch (const ScenarioError& error) {
    return told(error, exit_bad_scenario);
  } catch (const BrokenRun& error) {
    return told(error, exit_bad_scenario);
  } catch (const NoRun& error) {
    return told(error, exit_no_input);
  } catch (const NoSweep& error) {
    return told(error, exit_no_input);
  } catch (const OutputError& error) {
    return told(error, exit_cannot_create);
  } catch (const EngineError& error) {
    return told(error, exit_internal);
  } catch (const Interrupted&) {
    fmt::print(stderr, "lockstep: interrupted; nothing was finished\n");
    return exit_interrupted;
  } catch (const std::exception& error) {
    fmt::print(stderr, "lockstep: internal error: {}\n", error.what());
    return exit_internal;
  }
}

void end_without_tearing_down(int code, void*) {
  std::fflush(nullptr);
  _exit(code);
}

}  // namespace

int program(int argc, char** argv, std::vector<Protocol> more) {
  // Runs grow and drop large vectors; giving their pages back to the kernel each time costs more
  // than keeping them.
  mallopt(M_MMAP_THRESHOLD, 1 << 30);
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_TOP_PAD, 16 << 20);
  int code = 0;
  try {
    for (Protocol& protocol : more) add_protocol(std::move(protocol));
    code = command_line::start(all_words(), argc, argv);
  } catch (...) {
    code = exit_code_of_failure();
  }
  on_exit(end_without_tearing_down, nullptr);
  return code;
}

}  // namespace lockstep::sim
