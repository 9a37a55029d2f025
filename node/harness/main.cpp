// lockstep-processes: the subcommand `run` with lockstepd as its backend. It is a separate program
// so that the simulator does not link the network code.
#include "node/harness/world.hpp"
#include "sim/program/run/run.hpp"
#include "sim/program/run/start.hpp"
#include "support/command_line/word.hpp"

int main(int argc, char** argv) {
  using namespace lockstep;
  try {
    command_line::Word program("lockstep-processes",
                               "Runs a scenario against lockstepd processes on this machine.");
    program.words = {sim::lockstepd_run_word(processes::run_on_lockstepd)};
    return command_line::start(program, argc, argv);
  } catch (...) {
    return sim::exit_code_of_failure();
  }
}
