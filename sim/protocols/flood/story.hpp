// FloodStory: searches and transfers in words, the same for simulated peers and for real ones.
//
// Each call gives what follows the peer's name in a line of the story, or nothing. Many orders of
// one instant are a crowd: only their ends are told, and with the last one how they all fared.
// The requests of a workload would fill the story, and are left out.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/protocols/flood/format.hpp"

namespace lockstep::sim {

class FloodStory {
 public:
  using Peers = std::set<std::uint64_t>;  // ids
  struct Times {
    Instant ordered, ended;
  };

  explicit FloodStory(const FloodSetup& setup);

  [[nodiscard]] bool has_workload() const { return !generated_.empty(); }
  [[nodiscard]] std::string ordered(Instant at, const flood::Request& request) const;
  [[nodiscard]] std::string found(Times times, const std::string& text, const Peers& owners);
  [[nodiscard]] std::string fetched(Times times, const std::string& title, std::uint64_t size,
                                    const Peers& senders);
  [[nodiscard]] std::string gave_up(Times times, const std::string& what, const std::string& why);
  [[nodiscard]] static std::string offers(std::uint64_t files);
  [[nodiscard]] static std::string neighbour(std::uint64_t peer, bool joined);
  [[nodiscard]] static std::string names(const Peers& peers);  // "n1 n3"

 private:
  struct Crowd {
    std::int64_t size = 0, ended = 0, succeeded = 0;
    Duration waited;  // by all together
  };
  [[nodiscard]] std::string count(Times times, bool succeeded);

  std::map<Instant, Crowd> crowds_;
  std::set<Instant> generated_;  // the times of the workload's requests
};

}  // namespace lockstep::sim
