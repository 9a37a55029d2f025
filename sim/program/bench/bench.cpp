// bench: how fast things are. `bench node` is a program of its own, since it needs real nodes.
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

Word bench_word() {
  Word bench("bench", "Run a benchmark and compare the result with a baseline.");
  bench.words = {bench_sim_word(),     bench_node_word(),          bench_fuzz_word(),
                 bench_explore_word(), bench_lamport_word(),       bench_flood_word(),
                 bench_predict_word(), bench_advanced_bully_word()};
  return bench;
}

}  // namespace lockstep::sim
