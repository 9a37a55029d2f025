// GroupTable: a value for each of some groups, as a std::map has them, but found without a search.
// A write looks its group up eight times, each time at another place than the write before.
//
// Promises ascending order, and that references hold until their group is erased.
#pragma once

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/groups/keys.hpp"

namespace lockstep::groups {

template <class Value>
class GroupTable {
 public:
  GroupTable() = default;
  GroupTable(const GroupTable& other) : values_(other.values_) {
    for (auto& [group, value] : values_) point(group, &value);
  }
  GroupTable(GroupTable&&) noexcept = default;
  GroupTable& operator=(const GroupTable& other) {
    if (this != &other) *this = GroupTable(other);
    return *this;
  }
  GroupTable& operator=(GroupTable&&) noexcept = default;
  ~GroupTable() = default;

  [[nodiscard]] std::size_t size() const { return values_.size(); }
  [[nodiscard]] auto begin() { return values_.begin(); }
  [[nodiscard]] auto end() { return values_.end(); }
  [[nodiscard]] auto begin() const { return values_.begin(); }
  [[nodiscard]] auto end() const { return values_.end(); }

  // Null: the group has none.
  [[nodiscard]] Value* find(GroupId group) { return find_in(*this, group); }
  [[nodiscard]] const Value* find(GroupId group) const { return find_in(*this, group); }
  [[nodiscard]] bool contains(GroupId group) const { return find(group) != nullptr; }
  // REQUIRES: contains(group).
  [[nodiscard]] Value& at(GroupId group) {
    Value* const value = find(group);
    check(value != nullptr, "a group that is asked for is in its table");
    return *value;
  }
  Value& operator[](GroupId group) {
    Value* const value = find(group);
    return value != nullptr ? *value : insert(group, {});
  }

  // A value that is there stays.
  Value& insert(GroupId group, Value value) {
    Value& kept = values_.try_emplace(group, std::move(value)).first->second;
    point(group, &kept);
    return kept;
  }
  void erase(GroupId group) {
    point(group, nullptr);
    values_.erase(group);
  }

  friend bool operator==(const GroupTable& a, const GroupTable& b) {
    return a.values_ == b.values_;
  }

 private:
  // Groups are numbered from 0, but a message may name any: higher ones are searched for.
  static constexpr GroupId highest_indexed{4096};

  static auto find_in(auto& self, GroupId group) -> decltype(&self.values_.at(group)) {
    if (group.value() < self.index_.size()) return self.index_[group.value()];
    const auto found = self.values_.find(group);
    return found == self.values_.end() ? nullptr : &found->second;
  }
  void point(GroupId group, Value* value) {
    if (group > highest_indexed) return;
    if (group.value() >= index_.size()) index_.resize(group.value() + 1);
    index_[group.value()] = value;
  }

  std::map<GroupId, Value> values_;
  std::vector<Value*> index_;  // into those, by the group's number
};

}  // namespace lockstep::groups
