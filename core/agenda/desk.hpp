// Desk: the keys that one command was given, as records. What it writes stays here until it is
// done.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/agenda/commands.hpp"
#include "core/agenda/encoding.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::agenda {

// None: the key is absent, or is to be deleted.
using Values = std::map<std::string, std::optional<std::string_view>>;
using Writes = std::map<std::string, std::optional<std::string>>;

class Desk {
 public:
  // Both outlive it.
  Desk(const Command& command, const Values& values) : command_(command), values_(values) {}

  [[nodiscard]] Moment now() const { return command_.now; }
  [[nodiscard]] const std::string& asker() const { return command_.by; }
  [[nodiscard]] bool is_extended() const { return command_.quota.has_value(); }
  [[nodiscard]] Usage quota() const { return command_.quota.value_or(Usage{}); }
  // Whether the person or room is being removed, or has been removed.
  [[nodiscard]] bool is_closed(const std::string& name);

  // A key that was not given seems absent, and so does a damaged one; finish() tells of both.
  template <class Record>
  [[nodiscard]] std::optional<Record> get(const std::string& key) {
    const std::optional<std::string_view> value = value_of(key);
    if (!value) return std::nullopt;
    std::optional<Record> record = decoded<Record>(*value);
    if (record && is_usable(*record)) return record;
    damaged_ = key;
    return std::nullopt;
  }
  void put(const std::string& key, const auto& record) {
    want(key);
    writes_[key] = encoded(record);
  }
  void erase(const std::string& key) {
    want(key);
    writes_[key].reset();
  }
  // So that one refusal names all that are lacking.
  void want(const std::string& key) {
    if (!values_.contains(key)) missing_.insert(key);
  }

  // Gives the notice the next number of that person's calendar. 0: there is no such person.
  std::uint64_t tell(const std::string& person, News news, const std::string& about,
                     Answer answer = Answer::open);

  // Only what is Done with all its keys writes anything.
  [[nodiscard]] std::pair<Outcome, Writes> finish(Outcome outcome) &&;

 private:
  static bool is_usable(const auto& /*record*/) { return true; }
  static bool is_usable(const Entry& entry);
  [[nodiscard]] std::optional<std::string_view> value_of(const std::string& key);

  const Command& command_;
  const Values& values_;
  Writes writes_;
  std::set<std::string> missing_;
  std::string damaged_;
};

}  // namespace lockstep::agenda
