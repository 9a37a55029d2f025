// An intent is a leader's announcement of a guarded write. A quorum stores it before any member
// stores the value, so that even a value that reached only one member has witnesses
// (gathering.cpp).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.hpp"
#include "core/fencing/resource.hpp"

namespace lockstep::advanced_bully {

struct Intent {
  std::string key;
  fencing::Token token;
  Hash value;
  friend bool operator==(const Intent&, const Intent&) = default;
};

[[nodiscard]] Intent intent_of(const fencing::Action& write);

// Messages and records carry an intent as an action without a token, which no resource accepts.
[[nodiscard]] fencing::Action pack(const Intent& intent);
[[nodiscard]] std::optional<Intent> unpack_intent(const fencing::Action& action);

// Whether the resource has a value of this key with this token or a higher one.
[[nodiscard]] bool covers(const fencing::Resource& resource, const std::string& key,
                          const fencing::Token& token);

// The intents whose writes a member has not received. Losing one can delay a change of members, but
// loses no value.
class Intents {
 public:
  // Beyond either limit, the oldest intent is dropped.
  static constexpr std::size_t max_count = 1024, max_key_bytes = std::size_t{256} * 1024;

  void add(const Intent& intent);
  void drop_covered(const fencing::Resource& resource);
  [[nodiscard]] bool contains(const Intent& intent) const;
  [[nodiscard]] const std::vector<Intent>& all() const { return all_; }
  // The resource's piece and the intents for the same range of keys, sorted by key.
  [[nodiscard]] std::vector<fencing::Action> piece(const fencing::Resource& resource,
                                                   const std::string& from) const;

  friend bool operator==(const Intents&, const Intents&) = default;

 private:
  std::vector<Intent> all_;  // oldest first
};

}  // namespace lockstep::advanced_bully
