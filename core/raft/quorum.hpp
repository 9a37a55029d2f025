// Majorities of a set of members.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/checkpoint_access.hpp"
#include "core/raft/configuration.hpp"

namespace lockstep::raft {

// The smallest number of which any two sets share a member.
[[nodiscard]] constexpr std::size_t majority(std::size_t members) { return members / 2 + 1; }

// The largest value that a majority of the members has reached. `value_of(i)` gives member i's.
// Small clusters use an insertion sort without unpredictable branches. REQUIRES: 0 < members.
template <class ValueOf>
[[nodiscard]] auto reached_by_majority(std::size_t members, ValueOf value_of) {
  check(members > 0, "a majority needs members");
  if (std::array<decltype(value_of(0)), 7> descending{}; members <= descending.size()) {
    for (std::size_t i = 0; i < members; ++i) {
      auto value = value_of(i);
      for (std::size_t k = 0; k < i; ++k) {
        const auto other = descending[k];
        descending[k] = other < value ? value : other;
        value = other < value ? other : value;
      }
      descending[i] = value;
    }
    return descending[majority(members) - 1];
  }
  auto reached = value_of(0);
  bool found = false;
  for (std::size_t i = 0; i < members; ++i) {
    const auto value = value_of(i);
    if (found && value <= reached) continue;
    std::size_t holders = 0;
    for (std::size_t k = 0; k < members; ++k) holders += value <= value_of(k) ? 1 : 0;
    if (holders < majority(members)) continue;
    reached = value;
    found = true;
  }
  return reached;
}

// What the members answered a candidate; one counts once however often it answers.
class Votes {
 public:
  explicit Votes(std::size_t members = 0) : answers_(members, Answer::none), folders_(members) {}
  // `folder`: which one the member has. The vote of one does not count for another.
  void grant(std::size_t member, FolderId folder = {}) {
    folders_.at(member) = folder;
    if (granted_by(member)) return;
    answers_[member] = Answer::granted;
    ++count_;
  }
  // What was granted stays granted.
  void refuse(std::size_t member) {
    if (!answered_by(member)) answers_[member] = Answer::refused;
  }
  [[nodiscard]] bool granted_by(std::size_t member) const {
    return answers_.at(member) == Answer::granted;
  }
  [[nodiscard]] FolderId folder_of(std::size_t member) const { return folders_.at(member); }
  [[nodiscard]] bool answered_by(std::size_t member) const {
    return answers_.at(member) != Answer::none;
  }
  [[nodiscard]] bool won() const { return count_ >= majority(answers_.size()); }
  friend bool operator==(const Votes&, const Votes&) = default;

 private:
  friend CheckpointAccess;

  enum class Answer : std::uint8_t { none, refused, granted };
  std::vector<Answer> answers_;
  std::vector<FolderId> folders_;
  std::size_t count_ = 0;  // granted
};

}  // namespace lockstep::raft
