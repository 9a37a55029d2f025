// lockstep-serve: the generic node, with the protocols that the program has registered.
#include "sim/hosted/author/main.hpp"
#include "node/cmd/serve/program.hpp"

int main(int argc, char** argv) {
  return lockstep::author::run_main(argc, argv, lockstep::serve::program);
}
