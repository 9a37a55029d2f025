#include "sim/program/fuzz/worker_messages.hpp"

#include <concepts>
#include <set>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/wire/codec.hpp"
#include "sim/program/fuzz/fault_effects.hpp"
#include "sim/scenario/write_json.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

template <class T, class Plain>
concept Is = std::same_as<std::remove_const_t<T>, Plain>;

// Passes all members of a struct to `each`. A binding does not compile if it misses one.
template <class T>
void with_members(T& value, auto& each) {
  if constexpr (Is<T, RunSummary>) {
    auto& [end, digest, steps, delivered, ended, judged, checks, remarks, struck, signs, seen,
           feedback, report, difference] = value;
    each(end, digest, steps, delivered, ended, judged, checks, remarks, struck, signs, seen,
         feedback, report, difference);
  } else if constexpr (Is<T, guided::Recipe>) {
    auto& [seed, method, pace, parent, branch, traits, timeout, is_warm] = value;
    each(seed, method, pace, parent, branch, traits, timeout, is_warm);
  } else if constexpr (Is<T, CheckList::Entry>) {
    auto& [judged, not_judged, reason, remedy, waived, gap, has_other_reasons] = value;
    each(judged, not_judged, reason, remedy, waived, gap, has_other_reasons);
  } else if constexpr (Is<T, RunEnd>) {
    auto& [kind, rule, text, fingerprint, assertion] = value;
    each(kind, rule, text, fingerprint, assertion);
  } else if constexpr (Is<T, Struck>) {
    auto& [first, second, third, fourth] = value;
    each(first, second, third, fourth);
  } else if constexpr (Is<T, NeverSeen::OfRun> || requires { value.second; }) {
    auto& [first, second] = value;
    each(first, second);
  } else {
    auto& [first, second, third] = value;
    each(first, second, third);
  }
}

template <class T>
concept HasWireForm = std::integral<T> || Is<T, std::string> || Is<T, Duration> || Is<T, Instant> ||
    Is<T, std::optional<std::uint64_t>> || Is<T, std::optional<std::string>>;

class MessagePacker {
 public:
  explicit MessagePacker(std::string& out) : writer_(out) {}
  void operator()(const auto&... values) { (pack(values), ...); }

 private:
  template <class T>
  void pack(const T& value) {
    if constexpr (HasWireForm<T>) {
      writer_.put(value);
    } else if constexpr (std::is_enum_v<T>) {
      writer_.put(static_cast<std::uint64_t>(value));
    } else if constexpr (Is<T, Json>) {
      writer_.put(value.is_null() ? std::string() : write_json(value));
    } else if constexpr (requires { value.size(); }) {
      writer_.put(value.size());
      for (const auto& item : value) pack(item);
    } else {
      with_members(value, *this);
    }
  }

  wire::Writer writer_;
};

class MessageUnpacker {
 public:
  explicit MessageUnpacker(std::string_view bytes) : reader_(bytes) {}
  void operator()(auto&... values) { (unpack(values), ...); }
  [[nodiscard]] bool complete() const { return reader_.complete(); }

 private:
  template <class T>
  T next() {
    T value{};
    unpack(value);
    return value;
  }

  template <class T>
  void unpack(T& value) {
    if constexpr (HasWireForm<T>) {
      reader_.get(value);
    } else if constexpr (std::is_enum_v<T>) {
      value = static_cast<T>(next<std::uint64_t>());
    } else if constexpr (Is<T, Json>) {
      if (const auto text = next<std::string>(); !text.empty()) value = Json::parse(text);
    } else if constexpr (requires { value.emplace_back(); }) {
      value.resize(next<std::size_t>());
      for (auto& item : value) unpack(item);
    } else if constexpr (requires { typename T::mapped_type; }) {
      for (auto count = next<std::size_t>(); count > 0; --count)
        unpack(value.try_emplace(value.end(), next<typename T::key_type>())->second);
    } else if constexpr (requires { typename T::key_type; }) {
      for (auto count = next<std::size_t>(); count > 0; --count)
        value.insert(value.end(), next<typename T::key_type>());
    } else {
      with_members(value, *this);
    }
  }

  wire::Reader reader_;
};

std::string packed_message(const auto& value) {
  std::string bytes;
  MessagePacker{bytes}(value);
  return bytes;
}

template <class T>
T unpacked_message(std::string_view bytes) {
  T value;
  MessageUnpacker unpacker(bytes);
  unpacker(value);
  check(unpacker.complete(), "a campaign and its workers use the same encoding");
  return value;
}

}  // namespace

RunSummary summarise_run(const Scenario& scenario, Outcome outcome,
                         const hosted::SeenEvents& events) {
  RunSummary summary;
  summary.end = end_of(outcome, scenario.format);
  if (summary.end.kind != RunEnd::Kind::passed) {  // a protocol's text need not be UTF-8
    for (std::string* text : {&summary.end.rule, &summary.end.text, &summary.end.fingerprint})
      *text = Json::parse(json_text(Json(*text))).get<std::string>();
  }
  summary.digest = outcome.digest;
  summary.steps = outcome.steps;
  summary.delivered = outcome.delivered;
  summary.ended = outcome.ended;
  summary.judged = evidence_of(outcome);
  summary.checks = outcome.checks.entries();
  summary.remarks = outcome.remarks.entries();
  summary.signs = signs_in(outcome);
  summary.seen = NeverSeen::of_run(scenario, outcome, events);
  summary.struck = std::move(outcome.struck);
  return summary;
}

std::string encode_recipe(const guided::Recipe& recipe) { return packed_message(recipe); }
guided::Recipe decode_recipe(std::string_view bytes) {
  return unpacked_message<guided::Recipe>(bytes);
}

std::string encode_summary(const RunSummary& summary) { return packed_message(summary); }
RunSummary decode_summary(std::string_view bytes) { return unpacked_message<RunSummary>(bytes); }

}  // namespace lockstep::sim
