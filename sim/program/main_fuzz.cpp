// lockstep-fuzz-PROTOCOL: the subcommands `fuzz` and `shrink` for one protocol, for planted bugs.
#include "sim/program/run/start.hpp"
#include "support/allocator/small_blocks.hpp"

int main(int argc, char** argv) {
  using namespace lockstep::sim;
  lockstep::allocator::keep_small_blocks();
  lockstep::allocator::keep_freed_pages();
  return start_program(argc, argv, [] { return std::vector<Word>{fuzz_word(), shrink_word()}; });
}
