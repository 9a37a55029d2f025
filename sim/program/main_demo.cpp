// lockstep-demo: the subcommand `run` for Raft alone. It builds in a fraction of the time.
#include "sim/program/run/start.hpp"
#include "support/allocator/small_blocks.hpp"

int main(int argc, char** argv) {
  using namespace lockstep::sim;
  lockstep::allocator::keep_small_blocks();
  return start_program(argc, argv, [] { return std::vector<Word>{run_word()}; });
}
