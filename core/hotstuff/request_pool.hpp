// The verified requests of clients that a replica has not executed yet: the latest of each lane.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/machine.hpp"
#include "core/quorum/request_schedule.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

class RequestPool {
 public:
  struct Entry {
    quorum::Lane lane;
    std::uint64_t timestamp = 0;
    std::string command;
    RequestId asked;                  // the client's latest attempt
    std::optional<Hash> digest = {};  // of the command, if proposals name it that way
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  // An entry replaces that of its lane and keeps the place in the queue. Under overload, a client
  // that gives up and sends its next request therefore still gets a turn.
  void put(Entry entry);
  void erase(quorum::Lane lane);

  // Both return null if there is no such entry.
  [[nodiscard]] const Entry* find(quorum::Lane lane) const;
  [[nodiscard]] const Entry* find(const Hash& digest) const;
  [[nodiscard]] std::vector<quorum::Lane> lanes() const;

  // The oldest commands that are not `proposed`. The first one may exceed `bytes`.
  [[nodiscard]] std::vector<std::string> batch(const std::set<std::string_view>& proposed,
                                               std::size_t count, std::size_t bytes) const;

  friend bool operator==(const RequestPool&, const RequestPool&) = default;

 private:
  using Place = std::uint64_t;

  std::map<Place, Entry> queue_;  // oldest first
  std::map<quorum::Lane, Place> by_lane_;
  std::map<Hash, Place> by_digest_;
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
