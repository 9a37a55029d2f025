// A job: one operation of a workload, as the calls that it makes of the store one after another.
//
// Jobs are values that read no clock and send nothing, so both worlds drive the same ones
// (worker.hpp). Each has begin(hands) and hear(hands, result), which give its next Move.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/random.hpp"
#include "core/kv/client_types.hpp"

namespace lockstep::sim::store {

// Each workload keeps to keys of its own, so that any of them can run together.
namespace folder {
inline constexpr std::string_view registers = "register/", sets = "set/", lists = "list/",
                                  watched = "watch/";
}

// What a scenario's load asks a client for.
struct Wish {
  std::uint64_t id = 0;  // counts the wishes of all clients
  std::string verb, key, value;
  std::optional<std::string> expected = {};  // of a cas
  static constexpr std::string_view name = "wish";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("verb", self.verb);
    visit("key", self.key);
    visit("value", self.value);
    visit("expected", self.expected);
  }
  friend bool operator==(const Wish&, const Wish&) = default;
};

// What all clients of a run agree on.
struct Habits {
  std::uint64_t seed = 0;
  std::uint32_t keys = 1;  // > 0
  Duration ttl = seconds(1);
  kv::TokenId by = kv::anybody;  // the operator, where tokens close the store
  friend bool operator==(const Habits&, const Habits&) = default;
};

// What a client keeps from job to job.
struct Desk {
  Habits habits;
  std::uint32_t client = 0;  // from 1
  std::uint64_t tags = 0;
  std::map<std::string, kv::Revision> followed = {};  // by span: how far it was told everything
  friend bool operator==(const Desk&, const Desk&) = default;
};

struct Ask {
  kv::Authorized call;
  Duration after;  // a pause before it is sent
};
// The next call, or how the operation ended.
using Move = std::variant<Ask, kv::ClientReply>;

// What a job works with during a move.
struct Hands {
  const Wish& wish;
  Random& random;
  Desk& desk;

  [[nodiscard]] Ask ask(kv::Action action, Duration after = {}) const {
    return {{.by = desk.habits.by, .action = std::move(action)}, after};
  }
  // "c2.17": no other is like it.
  [[nodiscard]] std::string tag() const {
    return "c" + std::to_string(desk.client) + "." + std::to_string(++desk.tags);
  }
  [[nodiscard]] std::string some_key() const {
    return "k" + std::to_string(1 + random.below(desk.habits.keys));
  }
  [[nodiscard]] bool one_in(std::uint64_t n) const { return random.below(n) == 0; }
};

[[nodiscard]] inline Move finished(kv::Result result = kv::Done{}) {
  return kv::ClientReply(kv::Finished{std::move(result)});
}
// The store answered what the job has no use for, and has done nothing.
[[nodiscard]] inline Move turned_down() {
  return kv::ClientReply(kv::Failed{kv::Reason::rejected});
}

}  // namespace lockstep::sim::store
