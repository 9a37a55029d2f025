// Reading a document with types: a Value is one JSON value with its place, a Reader one object
// whose keys are taken one by one. Every getter refuses a wrong type, unit or bound with a
// ScenarioError at the value; finish() refuses the keys that nobody took. What can be meant in one
// way only is read: 5.0 and "5" as 5, "True" as true, words of a choice in any case.
//
//   Reader& config;
//   raft.heartbeat = config.duration("heartbeat", raft.heartbeat);
//   config.finish();
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/hints.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

class Reader;

// Longer durations are refused, so that sums of them stay far inside int64.
inline constexpr Duration longest_duration = seconds(3600 * 1000);

class Value {
 public:
  // The document outlives its values.
  explicit Value(const Document& document);
  // JSON that was built in memory, and outlives its values, as the name does. Its errors have no
  // positions and suggest no keys.
  Value(const std::string& name, const Json& json);

  [[noreturn]] void fail(const std::string& message) const;
  [[noreturn]] void fail_at_key(const std::string& message) const;

  [[nodiscard]] const Json& json() const { return *json_; }
  [[nodiscard]] const Marks& marks() const { return *marks_; }
  [[nodiscard]] const std::string& path() const;  // searches the document, so it is slow
  [[nodiscard]] const std::string& file() const { return *file_; }

  [[nodiscard]] std::string string() const;
  [[nodiscard]] bool boolean() const;
  [[nodiscard]] std::uint64_t integer(std::uint64_t least, std::uint64_t most) const;
  [[nodiscard]] Duration duration() const;           // 0 .. longest_duration
  [[nodiscard]] Duration positive_duration() const;  // above 0
  [[nodiscard]] Duration signed_duration() const;    // not 0; "-3 s" is as long, backwards
  [[nodiscard]] std::int32_t ppm() const;            // -500000 .. 500000, not 0
  [[nodiscard]] DurationRange range() const;
  [[nodiscard]] Ratio ratio() const;
  [[nodiscard]] Ratio rate() const;  // above 0
  [[nodiscard]] std::uint64_t size() const;
  [[nodiscard]] std::uint64_t bandwidth() const;  // above 0
  [[nodiscard]] Latency latency() const;
  // The place of the text in `words`.
  [[nodiscard]] std::size_t choice(const std::vector<std::string>& words) const;
  [[nodiscard]] std::vector<Value> items() const;                            // of a list
  [[nodiscard]] std::vector<std::pair<std::string, Value>> members() const;  // of an object
  [[nodiscard]] Reader object() const;

 private:
  friend class Reader;
  Value(const Value& around, const Json& json, std::size_t index);
  // The text with plain blanks and none around it, or an error that says what was wanted: "a
  // duration", "150 ms".
  [[nodiscard]] std::string text(Dimension quantity, const char* what, const char* example) const;
  [[noreturn]] void fail_text(Dimension quantity, const char* what, const char* example) const;
  void check_length(Duration duration) const;

  const std::string* file_;
  const Json* root_;
  const Json* json_;
  const Marks* marks_;
  // The path is that of `anchor_` in the document, and then `path_`. Without an anchor it is whole.
  mutable const Json* anchor_;
  mutable std::string path_;
};

class Reader {
 public:
  explicit Reader(const Document& document);  // the top level
  explicit Reader(Value object);              // refuses what is not an object

  [[nodiscard]] bool has(std::string_view key) const;
  // The one key that nobody has taken. Null if there is none, or more than one.
  [[nodiscard]] const std::string* last_key() const;
  // Takes the key: finish() then knows it. Nothing when it is absent.
  std::optional<Value> take(std::string_view key);
  Value need(std::string_view key);  // refuses its absence
  // An absent object reads as an empty one.
  Reader object(std::string_view key);

  std::string string(std::string_view key, std::string otherwise);
  bool boolean(std::string_view key, bool otherwise);
  std::uint64_t integer(std::string_view key, std::uint64_t otherwise, std::uint64_t least,
                        std::uint64_t most);
  Duration duration(std::string_view key, Duration otherwise);
  Duration positive_duration(std::string_view key, Duration otherwise);
  DurationRange range(std::string_view key, DurationRange otherwise);
  Ratio ratio(std::string_view key, Ratio otherwise);
  std::uint64_t size(std::string_view key, std::uint64_t otherwise);
  Latency latency(std::string_view key, Latency otherwise);
  std::size_t choice(std::string_view key, const std::vector<std::string>& words,
                     std::size_t otherwise);

  // The first key that nobody has taken is refused with the nearest one that was.
  void finish() const;
  // An error at the object, or at one of its members where that is there.
  [[noreturn]] void fail(const std::string& message) const { value_.fail(message); }
  [[noreturn]] void fail(std::string_view key, const std::string& message) const;
  [[nodiscard]] const Value& value() const { return value_; }

 private:
  [[nodiscard]] const Json::object_t& members() const;
  [[nodiscard]] std::size_t index_of(std::string_view key) const;  // npos if it is absent
  [[nodiscard]] Value member(std::size_t index) const;

  Value value_;
  std::string is_taken_;            // a flag for each member; few objects need an allocation
  std::vector<std::string> known_;  // the keys that were asked for, to suggest one
};

}  // namespace lockstep::sim
