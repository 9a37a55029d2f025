// lockstep: runs scenario files in the simulator.
#include "sim/program/program.hpp"
#include "support/allocator/small_blocks.hpp"

int main(int argc, char** argv) {
  lockstep::allocator::keep_small_blocks();
  lockstep::allocator::keep_freed_pages();
  return lockstep::sim::program(argc, argv);
}
