// The simulator of an author's project: lockstep, with the protocols that the project registers.
#include "sim/hosted/author/main.hpp"
#include "sim/program/program.hpp"
#include "support/allocator/small_blocks.hpp"

int main(int argc, char** argv) {
  // The allocator is in the same archive as this file. The linker takes it only if nothing else has
  // defined operator new, such as the library of a sanitizer.
  for (const auto tune :
       {lockstep::allocator::keep_small_blocks, lockstep::allocator::keep_freed_pages}) {
    if (tune != nullptr) tune();
  }
  return lockstep::author::run_main(argc, argv, lockstep::sim::program);
}
