// Draft: a scenario while a generator, the fault model or the shrinker edits its faults.
//
// A fault's kind, times and trigger are typed. The parameters of its action stay in the form that
// the installed FaultSpec generates and reads, so a new kind of fault needs nothing here.
//
// Nothing is lost between a scenario's JSON and its draft: a fault remembers the order of its keys,
// and each spelling that differs from the usual one, such as "1000 ms" or "1..5 s".
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/fault_parameters.hpp"
#include "sim/scenario/fault_type.hpp"

namespace lockstep::sim {

class JsonTextWriter;
struct ParsedAction;

// The keys of a fault, with `length` for "for". If a fault has `random`, then its `times`, `from`
// and `until` are written inside of that key.
enum class FaultKey : std::uint8_t {
  at,
  every,
  after,
  from,
  until,
  length,
  times,
  when,
  random,
  action
};

// "n2 sends vote"
struct DraftTrigger {
  std::string subject;  // a node, a role or "any"
  std::string event;

  [[nodiscard]] std::string text() const { return subject + ' ' + event; }
  friend bool operator==(const DraftTrigger&, const DraftTrigger&) = default;
};

// A key that is set for the first time becomes the last one.
class DraftFault {
 public:
  DraftFault() = default;
  // Takes any JSON. What is too irregular to be a valid fault has no keys, and is written back.
  explicit DraftFault(Json written);
  [[nodiscard]] static DraftFault at(Duration start);
  [[nodiscard]] static DraftFault at(Duration start, FaultType type, Parameters parameters);
  [[nodiscard]] static DraftFault on(DraftTrigger trigger, Duration from);

  [[nodiscard]] bool has(FaultKey key) const { return (present_ & bit(key)) != 0; }
  [[nodiscard]] bool has_only(std::initializer_list<FaultKey> keys) const;
  // Erasing `random` also erases the keys inside of it.
  void erase(FaultKey key);
  // Both do nothing if the key is absent.
  void put_first(FaultKey key);
  void put_last(FaultKey key);

  // These take the keys from `at` to `length`. A length that is random has no value.
  [[nodiscard]] std::optional<Duration> time(FaultKey key) const;
  [[nodiscard]] Duration time_or(FaultKey key, Duration otherwise = {}) const {
    return time(key).value_or(otherwise);
  }
  void set(FaultKey key, Duration time);
  // Keeps the spelling. This also takes `times` and `when`.
  void set_written(FaultKey key, Json written);
  // `at`, or else `from`, or else 0.
  [[nodiscard]] Duration start() const {
    return time_or(has(FaultKey::at) ? FaultKey::at : FaultKey::from);
  }
  // Whether the fault strikes some time after the previous fault of the list.
  [[nodiscard]] bool is_sequel() const { return has(FaultKey::after) && !has(FaultKey::when); }

  [[nodiscard]] std::uint32_t times() const { return has(FaultKey::times) ? times_ : 1; }
  void set_times(std::uint32_t times);
  void set_random(std::uint32_t times, Duration from, Duration until);
  // Empty without `when`.
  [[nodiscard]] const DraftTrigger& trigger() const { return trigger_; }
  void set_trigger(DraftTrigger trigger);

  [[nodiscard]] FaultType type() const { return type_; }
  [[nodiscard]] bool is(FaultType type) const { return type_ == type; }
  // The key of the fault's kind, or the name of the request. Empty without an action.
  [[nodiscard]] std::string_view name() const {
    return type_ == FaultType::request ? std::string_view(request_) : type_->key;
  }
  void set_action(FaultType type, Parameters parameters);
  void set_action(std::string_view name, Parameters parameters);
  [[nodiscard]] const Json& parameters() const { return parameters_; }
  // Do not keep the reference while the fault is read as part of a scenario.
  [[nodiscard]] Json& edit_parameters();
  // The groups, or the lists among `who`, `from` and `to`, or the only list of the action.
  [[nodiscard]] std::vector<Names> targets() const;

  // Whether each key has a value and the usual spelling.
  [[nodiscard]] bool is_plain() const { return spellings_.is_null() && !is_irregular_; }
  // Whether the two would be written alike, apart from their parameters.
  [[nodiscard]] bool equals_but_for_parameters(const DraftFault& other) const;

  [[nodiscard]] Json json() const&;
  [[nodiscard]] Json json() &&;
  // The text of json().
  void write(JsonTextWriter& out) const;

  // What read_draft() has made of the action and the trigger. Each edit of them clears it.
  [[nodiscard]] std::shared_ptr<const ParsedAction>& parsed() const { return parsed_; }

 private:
  static constexpr unsigned bit(FaultKey key) { return 1U << static_cast<unsigned>(key); }

  void add_key(FaultKey key);
  void forget_spelling(FaultKey key);
  [[nodiscard]] bool is_inside_random(FaultKey key) const;
  [[nodiscard]] const Json* spelling(FaultKey key) const;
  void visit_members(auto& visitor, bool inside_random) const;
  [[nodiscard]] Json json_with(Json parameters) const;

  std::array<FaultKey, 10> order_{};  // the first `size_` of them
  std::uint8_t size_ = 0;
  bool is_irregular_ = false;         // then `spellings_` is the whole fault
  unsigned present_ = 0, known_ = 0;  // bits of the keys, and of the times that have a value
  std::uint32_t times_ = 1;
  std::array<Duration, 6> durations_{};
  DraftTrigger trigger_;
  FaultType type_ = FaultType::request;
  std::string request_;
  Json parameters_;
  Json spellings_;  // null, or an object
  mutable std::shared_ptr<const ParsedAction> parsed_;
};

using DraftFaults = std::vector<DraftFault>;

struct Draft {
  // All other keys of the scenario. An empty list under "faults" keeps the place of the faults.
  Json settings = Json::object();
  DraftFaults faults = {};
};

[[nodiscard]] Draft draft_of(Json scenario);
[[nodiscard]] DraftFaults faults_in(const Json& scenario);

// The one way from a draft to a scenario file.
[[nodiscard]] Json written_scenario(Draft draft);
// `scenario` with other faults.
[[nodiscard]] Json with_faults(const Json& scenario, DraftFaults faults);
// `scenario` with another fault at this index.
[[nodiscard]] Json with_fault(Json scenario, std::size_t index, DraftFault fault);
// The same text as written_scenario(draft).dump(), in much less time.
[[nodiscard]] std::string scenario_text(const Draft& draft);

}  // namespace lockstep::sim
