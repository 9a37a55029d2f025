// lockstep-serve: the generic node, with the protocols that the program has registered.
#include "sim/author/main.hpp"
#include "processes/serve/program.hpp"

int main(int argc, char** argv) {
  return lockstep::author::run_main(argc, argv, lockstep::serve::program);
}
