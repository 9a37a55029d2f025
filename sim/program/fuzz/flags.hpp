// The command line of `fuzz`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim {

struct FuzzFlags {
  std::string protocol;
  std::string seeds, from, byzzfuzz, budget = "majority";
  std::string out = "results/fuzz";
  std::vector<std::string> settings, ignored;
  std::optional<std::string> junit, corpus, coverage;
  std::optional<double> minutes;
  std::vector<std::string> without;
  unsigned jobs = 1, twice = 5;
  std::uint64_t patience = 60, shrink_seconds = 5;
  std::optional<std::uint64_t> stop_at, print, dies, hangs;
  bool json = false, no_write = false, strict = false, walks = false, verbose = false;

  std::string engine = "local";
  std::uint64_t shards = 4;
  std::string hosts, hosts_file;
  std::vector<std::string> slurm_options;
  std::optional<std::string> shard_result;  // this process runs one shard, and writes this file
  std::vector<std::string> given;           // the names of the flags on the command line
};

// The flags that decide which scenarios a seed generates, each preceded by a space.
[[nodiscard]] std::string generator_flags(const FuzzFlags& flags);

}  // namespace lockstep::sim
