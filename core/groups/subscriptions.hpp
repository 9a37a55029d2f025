// Subscriptions: the Subscribe calls that wait at the leader of one group.
//
// A call is answered in the step that applies a change of its range. An idle call keeps up with the
// group at no cost, so changes of other keys do not make it too old. No ReadIndex is needed,
// because the changes up to a position are final in every state that has reached the position.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "core/groups/state.hpp"

namespace lockstep::groups {

class Subscriptions {
 public:
  using Asker = std::pair<NodeId, Ticket>;
  struct Out {
    std::vector<std::pair<Asker, Outcome>> answers;
    std::optional<Raise> raise;  // to be proposed
    std::uint64_t bytes = 0;     // of the changes in the answers
  };

  explicit Subscriptions(GroupId group) : group_(group) {}

  [[nodiscard]] bool empty() const { return all_.empty(); }
  // Replaces an earlier call of the same asker. REQUIRES, here and in expire(): update() has seen
  // this state.
  void add(Asker asker, const Subscribe& call, Instant until, const State& state, Out& out);
  // To be called whenever the state may have changed. `applied` is the index of its last entry.
  void update(raft::LogIndex applied, const State& state, Out& out);
  // Answers the calls whose time is over, or all calls if no time is given.
  void expire(std::optional<Instant> now, const State& state, Out& out);

  friend bool operator==(const Subscriptions&, const Subscriptions&) = default;

 private:
  struct Subscription {
    Subscribe call;
    Instant until;
    kv::Revision quiet;  // the range has no change from call.after up to here
    friend bool operator==(const Subscription&, const Subscription&) = default;
  };

  void wake(Asker asker);
  void wake_for(std::string_view key);
  void remove(Asker asker);
  void examine(Asker asker, bool must_answer, const State& state, Out& out);
  [[nodiscard]] Outcome last_answer(const Subscription& one, const State& state) const;

  GroupId group_;
  std::map<Asker, Subscription> all_;
  // These are examined after every entry. The others have no lock, and no change up to revision_.
  std::set<Asker> awake_;
  std::map<std::size_t, std::map<std::string, std::set<Asker>, std::less<>>> by_length_and_prefix_;
  kv::Revision raising_to_;

  // Of the state that update() saw last.
  raft::LogIndex applied_;
  kv::Revision revision_;
  Intervals<Holding> holdings_;
};

}  // namespace lockstep::groups
