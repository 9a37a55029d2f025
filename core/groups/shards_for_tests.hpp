// Two groups that hold keys, without Raft: calls go to them as entries and reads would.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "core/groups/errands.hpp"

namespace lockstep::groups {

inline kv::ClientRequest write_of(std::uint64_t serial, kv::Operation operation) {
  return {kv::SessionId(7), kv::Serial(serial), kv::Serial(1), std::move(operation)};
}

// At first `left` has the keys below "m", and `right` the others.
struct TwoGroups {
  static constexpr GroupId left_id{1}, right_id{2};
  State left{left_id, {}, 4096}, right{right_id, {}, 4096};
  Move out{MapNumber(2), {"c", "f"}, left_id, right_id};
  Move back{MapNumber(5), {"c", "f"}, right_id, left_id};
  std::size_t piece_bytes = 1;

  TwoGroups() {
    left.apply({}, Found{NodeId(1), {{"", "m"}}, {}});
    right.apply({}, Found{NodeId(1), {{"m", ""}}, {}});
  }

  Outcome ask(State& group, const Call& call) const {
    return way_of(call) == Way::entry ? group.apply({}, call) : group.look(call, piece_bytes);
  }
  State& owner_for(const Call& call) {
    const Destination to = destination_of(call);
    if (const auto* key = std::get_if<std::string>(&to))
      return left.shards().serves(*key) ? left : right;
    return std::get<GroupId>(to) == left_id ? left : right;
  }
  // The value, "none", or the name of the refusal.
  std::string get(State& group, const std::string& key) const {
    const Outcome outcome = ask(group, write_of(0, kv::Get{key}));
    const auto* const reply = std::get_if<kv::Reply>(&outcome);
    if (reply == nullptr) return std::string(alternative_name(outcome));
    const auto* const found = std::get_if<kv::Found>(&std::get<kv::Completed>(*reply).result);
    return found != nullptr ? found->value : "none";
  }

  // The group's first errand to its end; the names of its calls. `before` sees each of them.
  std::string run_errand(State& group, GroupId id, const auto& before) {
    const std::vector<Duty> duties = duties_of(id, group, kv::Revision(~std::uint64_t{0}));
    REQUIRE_FALSE(duties.empty());
    Errand errand(duties.front(), group);
    std::string names;
    for (std::optional<Call> call = errand.first(); call;) {
      before(*call);
      names += (names.empty() ? "" : " ") + std::string(alternative_name(*call));
      call = errand.next(ask(owner_for(*call), *call));
    }
    return names;
  }
  std::string run_errand(State& group, GroupId id) {
    return run_errand(group, id, [](const Call& /*call*/) {});
  }
  void carry_out(const Move& move) {
    State& to = move.to == left_id ? left : right;
    REQUIRE(ask(to, Take{move}) == Outcome(Pending{}));
    run_errand(to, move.to);
    REQUIRE(ask(owner_for(Drop{move}), Drop{move}) == Outcome(Done{}));
  }
};

}  // namespace lockstep::groups
