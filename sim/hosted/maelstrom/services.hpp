// The services that Maelstrom offers to nodes: lin-kv, seq-kv, lww-kv and lin-tso.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/base/random.hpp"
#include "sim/check/maelstrom/message.hpp"

namespace lockstep::sim::maelstrom {

[[nodiscard]] bool is_service(std::string_view name);
// Whether the service knows the message's type. As in Maelstrom, other messages get no answer.
[[nodiscard]] bool is_service_request(const Message& message);

class Services {
 public:
  explicit Services(std::uint64_t seed) : random_(seed) {}
  // REQUIRES: is_service(request.dest).
  [[nodiscard]] Message answer(const Message& request);

 private:
  using Stored = std::optional<std::string>;  // a value as JSON; none if the key does not exist
  struct Stamped {
    std::uint64_t time = 0;
    Stored value;
  };
  struct Replica {
    std::uint64_t clock = 0;
    std::map<std::string, Stamped> values;
    std::set<std::string> unsent;  // keys that the other replica has not merged yet
  };

  // These return the members of the reply.
  std::string sequential(const Message& request, const std::string& key);
  std::string last_write_wins(const Message& request, const std::string& key);

  Random random_;
  std::uint64_t timestamp_ = 0;
  std::map<std::string, Stored> linearizable_;

  std::map<std::string, std::deque<Stamped>> versions_;  // the recent ones of each key of seq-kv
  std::uint64_t latest_ = 0;
  std::map<std::string, std::uint64_t> seen_by_;  // the latest state that each caller has seen

  std::array<Replica, 2> replicas_;
};

}  // namespace lockstep::sim::maelstrom
