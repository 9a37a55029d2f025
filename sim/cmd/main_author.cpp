// The simulator of an author's project: lockstep, with the protocols that the project registers.
#include "sim/hosted/author/main.hpp"
#include "sim/program/program.hpp"

int main(int argc, char** argv) {
  return lockstep::author::run_main(argc, argv, lockstep::sim::program);
}
