// `bench node` is a program of its own, since it needs real nodes.
#include "sim/base/process/programs.hpp"
#include "sim/program/bench/words.hpp"

namespace lockstep::sim {

Word bench_node_word() {
  Word word("node",
            "Benchmark real nodes, and compare with etcd and ZooKeeper if they are installed. See "
            "bench node --help.");
  auto& words = word.keep<std::vector<std::string>>();
  word.rest = &words;
  word.runs([&] {
    words.insert(words.begin(), "lockstep-bench-node");
    return become_sibling(words);
  });
  return word;
}

}  // namespace lockstep::sim
