// lockstep: runs scenario files in the simulator.
#include "allocator/small_blocks.hpp"
#include "sim/program/program.hpp"

int main(int argc, char** argv) {
  lockstep::allocator::keep_small_blocks();
  lockstep::allocator::keep_freed_pages();
  return lockstep::sim::program(argc, argv);
}
