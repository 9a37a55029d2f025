#include "sim/scenario/reader.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "core/base/check.hpp"
#include "core/text/parse_number.hpp"
#include "sim/scenario/hints.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

const char* kind_of(const Json& json) {
  switch (json.type()) {
    case Json::value_t::null: return "null";
    case Json::value_t::object: return "an object";
    case Json::value_t::array: return "a list";
    case Json::value_t::string: return "a string";
    case Json::value_t::boolean: return "a boolean";
    default: return "a number";
  }
}

// A text as it was meant: with plain blanks, and none around it.
std::string plain(std::string_view text) {
  const auto is_visible_ascii = [](char c) { return c >= ' ' && c <= '~'; };
  if (!text.starts_with(' ') && !text.ends_with(' ') && std::ranges::all_of(text, is_visible_ascii))
    return std::string(text);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool no_break = text.substr(i, 2) == "\u00A0", thin = text.substr(i, 3) == "\u202F";
    out += no_break || thin || text[i] == '\t' ? ' ' : text[i];
    i += no_break ? 1 : thin ? 2 : 0;
  }
  const std::size_t first = out.find_first_not_of(' ');
  return first == std::string::npos ? "" : out.substr(first, out.find_last_not_of(' ') + 1 - first);
}

bool same_word(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [&](char x, char y) { return lower(x) == lower(y); });
}

// 5 is also written 5.0, 5e0 and "5".
std::optional<std::uint64_t> whole_number(const Json& json) {
  if (json.is_number_unsigned()) return json.get<std::uint64_t>();
  if (json.is_number_integer() && json.get<std::int64_t>() >= 0) return json.get<std::uint64_t>();
  if (json.is_number_float()) {
    constexpr double exact = 9007199254740992;  // doubles below hold every whole number
    const double number = json.get<double>();
    if (number < 0 || number >= exact || std::floor(number) != number) return std::nullopt;
    return static_cast<std::uint64_t>(number);
  }
  if (!json.is_string()) return std::nullopt;
  return text::parse_number<std::uint64_t>(plain(json.get_ref<const std::string&>()));
}

std::string join_paths(const std::string& outer, const std::string& inner) {
  return outer + (outer.empty() || inner.empty() || inner.starts_with('[') ? "" : ".") + inner;
}

// Finds the path from `json` down to `wanted`, if that is within it.
bool find_path(const Json& json, const Json* wanted, std::string& path) {
  if (&json == wanted) return true;
  if (!json.is_structured()) return false;
  std::size_t index = 0;
  for (auto member = json.begin(); member != json.end(); ++member, ++index) {
    std::string below;
    if (!find_path(*member, wanted, below)) continue;
    path = join_paths(json.is_object() ? join_path("", member.key()) : join_path("", index), below);
    return true;
  }
  return false;
}

[[gnu::noinline]] void add_once(std::string_view key, std::vector<std::string>& keys) {
  if (keys.empty()) keys.reserve(16);
  // Longer lists have a key for each node. They repeat no key, and a search would be quadratic.
  constexpr std::size_t most_searched = 256;
  if (keys.size() > most_searched || std::ranges::find(keys, key) == keys.end())
    keys.emplace_back(key);
}

// Of all values that were built in memory.
const Marks no_marks;

const Json& empty_object() {
  static const Json empty = Json::object();
  return empty;
}

}  // namespace

Value::Value(const Document& document) : Value(document.name(), document.json()) {
  marks_ = &document.marks();
}

Value::Value(const std::string& name, const Json& json)
    : file_(&name), root_(&json), json_(&json), marks_(&no_marks), anchor_(nullptr) {}

Value::Value(const Value& around, const Json& json, std::size_t index)
    : file_(around.file_),
      root_(around.root_),
      json_(&json),
      marks_(index < around.marks_->children.size() ? &around.marks_->children[index]
                                                    : around.marks_),
      anchor_(&json) {}

const std::string& Value::path() const {
  if (anchor_ == nullptr) return path_;
  std::string outer;
  check(find_path(*root_, std::exchange(anchor_, nullptr), outer), "a value is in its document");
  return path_ = join_paths(outer, path_);
}

void Value::fail(const std::string& message) const {
  throw ScenarioError(marks_->file ? *marks_->file : *file_, marks_->value, path(),
                      message + (marks_->overridden ? " (set by --set)" : ""));
}

void Value::fail_at_key(const std::string& message) const {
  throw ScenarioError(marks_->file ? *marks_->file : *file_, marks_->key, path(),
                      message + (marks_->overridden ? " (set by --set)" : ""));
}

std::string Value::string() const {
  if (!json_->is_string())
    fail(std::string("expected a string in double quotes, not ") + kind_of(*json_));
  return json_->get_ref<const std::string&>();
}

bool Value::boolean() const {
  if (json_->is_string()) {
    const std::string word = plain(json_->get_ref<const std::string&>());
    if (same_word(word, "true") || same_word(word, "false")) return same_word(word, "true");
  }
  if (!json_->is_boolean()) fail(std::string("expected true or false, not ") + kind_of(*json_));
  return json_->get<bool>();
}

std::uint64_t Value::integer(std::uint64_t least, std::uint64_t most) const {
  const std::optional<std::uint64_t> number = whole_number(*json_);
  if (number && *number >= least && *number <= most) return *number;
  const std::string bounds =
      "a whole number from " + std::to_string(least) + " to " + std::to_string(most);
  if (!number && !json_->is_number()) fail("expected " + bounds + ", not " + kind_of(*json_));
  fail(json_->dump() + " is out of bounds; write " + bounds);
}

std::string Value::text(Dimension quantity, const char* what, const char* example) const {
  if (json_->is_number()) {
    const std::string remedy = remedy_for(quantity, json_->dump());
    fail(
        json_->dump() + " has no unit; " +
        (remedy.empty() ? std::string("write ") + what + ", such as \"" + example + "\"" : remedy));
  }
  if (!json_->is_string())
    fail(std::string("expected ") + what + " such as \"" + example + "\", not " + kind_of(*json_));
  return plain(json_->get_ref<const std::string&>());
}

void Value::fail_text(Dimension quantity, const char* what, const char* example) const {
  const std::string& written = json_->get_ref<const std::string&>();
  const std::string remedy = remedy_for(quantity, plain(written));
  fail(in_quotes(written) + " is not " + what + "; " +
       (remedy.empty() ? std::string("write one such as \"") + example + "\"" : remedy));
}

void Value::check_length(Duration duration) const {
  if (duration > longest_duration) fail("longer than 1000 h; write a shorter one");
}

namespace {
constexpr std::int32_t most_ppm = 500'000;
constexpr const char* a_duration = "a duration in ns, us, ms, s, min or h";
}  // namespace

Duration Value::duration() const {
  const auto* const written = json_->get_ptr<const std::string*>();
  auto duration = written != nullptr ? parse_duration(*written) : std::nullopt;
  if (!duration) duration = parse_duration(text(Dimension::duration, a_duration, "150 ms"));
  if (!duration) fail_text(Dimension::duration, a_duration, "150 ms");
  check_length(*duration);
  return *duration;
}

Duration Value::signed_duration() const {
  const std::string written = text(Dimension::duration, a_duration, "-3 s");
  const bool back = written.starts_with('-');
  const auto duration = parse_duration(std::string_view(written).substr(back ? 1 : 0));
  if (!duration) fail_text(Dimension::duration, a_duration, "-3 s");
  check_length(*duration);
  if (*duration == Duration(0)) fail("must not be zero; write it as \"3 s\" or \"-3 s\"");
  return back ? Duration(0) - *duration : *duration;
}

std::int32_t Value::ppm() const {
  const std::string written = text(Dimension::other, "a drift", "200 ppm");
  const auto ppm = parse_ppm(written);
  if (!ppm) fail_text(Dimension::other, "a drift", "200 ppm");
  if (*ppm == 0 || *ppm < -most_ppm || *ppm > most_ppm)
    fail("must be from 1 to " + std::to_string(most_ppm) +
         " ppm (positive for a fast clock, negative for a slow one)");
  return *ppm;
}

Duration Value::positive_duration() const {
  const Duration length = duration();
  if (length <= Duration(0)) fail("must be above zero; write it as \"150 ms\"");
  return length;
}

DurationRange Value::range() const {
  constexpr const char* what = "a range of durations";
  const auto range = parse_range(text(Dimension::duration, what, "150..300 ms"));
  if (!range) fail_text(Dimension::duration, what, "150..300 ms");
  check_length(range->high);
  check_length(range->low);
  if (range->low > range->high)
    fail("the low end " + to_text(range->low) + " is above the high end " + to_text(range->high) +
         "; swap them");
  return *range;
}

Ratio Value::ratio() const {
  constexpr const char* what = "a ratio from 0/1 to 1/1";
  const auto ratio = parse_ratio(text(Dimension::ratio, what, "1/1000"));
  if (!ratio) fail_text(Dimension::ratio, what, "1/1000");
  return *ratio;
}

Ratio Value::rate() const {
  constexpr const char* what = "a rate in /s or /min";
  const auto rate = parse_rate(text(Dimension::rate, what, "50 /s"));
  if (!rate) fail_text(Dimension::rate, what, "50 /s");
  if (rate->never()) fail("must be above zero; leave the key out for closed-loop clients");
  if (std::uint64_t{rate->numerator} > std::uint64_t{rate->denominator} * 1'000'000'000)
    fail("above 1000000000 /s; write a lower one");
  return *rate;
}

std::uint64_t Value::size() const {
  constexpr const char* what = "a size in B, kB, MB, GB, KiB, MiB or GiB";
  const auto size = parse_size(text(Dimension::size, what, "64 KiB"));
  if (!size) fail_text(Dimension::size, what, "64 KiB");
  return *size;
}

std::uint64_t Value::bandwidth() const {
  constexpr const char* what = "a bandwidth in bps, kbps, Mbps or Gbps";
  const auto bandwidth = parse_bandwidth(text(Dimension::bandwidth, what, "1 Gbps"));
  if (!bandwidth) fail_text(Dimension::bandwidth, what, "1 Gbps");
  if (*bandwidth == 0) fail("must be above zero; leave the key out for unlimited");
  return *bandwidth;
}

Latency Value::latency() const {
  constexpr const char* what =
      "a latency (a duration, \"uniform 1..5 ms\", \"exponential 5 ms\" or \"lognormal 5 ms sigma "
      "0.5\")";
  const auto latency = parse_latency(text(Dimension::duration, what, "uniform 1..5 ms"));
  if (!latency) fail_text(Dimension::duration, what, "uniform 1..5 ms");
  check_length(latency->high);
  check_length(latency->low);
  if (latency->low > latency->high)
    fail("the low end " + to_text(latency->low) + " is above the high end " +
         to_text(latency->high) + "; swap them");
  return *latency;
}

std::size_t Value::choice(const std::vector<std::string>& words) const {
  const std::string word = plain(string());
  const auto it = std::find_if(words.begin(), words.end(),
                               [&](const std::string& known) { return same_word(word, known); });
  if (it == words.end()) fail(in_quotes(word) + " is not known; " + suggestion(word, words));
  return static_cast<std::size_t>(it - words.begin());
}

std::vector<Value> Value::items() const {
  if (!json_->is_array()) fail(std::string("expected a list [ … ], not ") + kind_of(*json_));
  std::vector<Value> values;
  values.reserve(json_->size());
  for (const Json& item : *json_->get_ptr<const Json::array_t*>())
    values.push_back(Value(*this, item, values.size()));
  return values;
}

std::vector<std::pair<std::string, Value>> Value::members() const {
  if (!json_->is_object()) fail(std::string("expected an object { … }, not ") + kind_of(*json_));
  std::vector<std::pair<std::string, Value>> values;
  values.reserve(json_->size());
  for (const auto& [key, member] : *json_->get_ptr<const Json::object_t*>())
    values.emplace_back(key, Value(*this, member, values.size()));
  return values;
}

Reader Value::object() const { return Reader(*this); }

Reader::Reader(const Document& document) : Reader(Value(document)) {}

Reader::Reader(Value object) : value_(std::move(object)) {
  if (!value_.json_->is_object())
    value_.fail(std::string("expected an object { … }, not ") + kind_of(*value_.json_));
  if (!members().empty()) is_taken_.resize(members().size());
}

const Json::object_t& Reader::members() const {
  return *value_.json_->get_ptr<const Json::object_t*>();
}

std::size_t Reader::index_of(std::string_view key) const {
  std::size_t index = 0;
  for (const auto& [name, member] : members()) {
    // Most keys differ in their length or first letter, which saves the call of memcmp().
    if (name.size() == key.size() && (key.empty() || name[0] == key[0]) && name == key)
      return index;
    ++index;
  }
  return std::string::npos;
}

Value Reader::member(std::size_t index) const {
  return {value_, members().data()[index].second, index};
}

bool Reader::has(std::string_view key) const { return index_of(key) != std::string::npos; }

const std::string* Reader::last_key() const {
  const std::string* last = nullptr;
  for (std::size_t i = 0; i < is_taken_.size(); ++i) {
    if (is_taken_[i] != 0) continue;
    if (last != nullptr) return nullptr;
    last = &members().data()[i].first;
  }
  return last;
}

std::optional<Value> Reader::take(std::string_view key) {
  if (value_.marks_ != &no_marks) add_once(key, known_);
  const std::size_t index = index_of(key);
  if (index == std::string::npos) return std::nullopt;
  is_taken_[index] = 1;
  return member(index);
}

Value Reader::need(std::string_view key) {
  auto value = take(key);
  if (value) return *std::move(value);
  for (const auto& [name, member] : value_.members()) {
    if (nearest(name, {std::string(key)}) == key)  // misspelt is likelier than missing
      member.fail_at_key("unknown key " + in_quotes(name) + "; did you mean '" + std::string(key) +
                         "'?");
  }
  fail("the key '" + std::string(key) + "' is missing; add it");
}

Reader Reader::object(std::string_view key) {
  if (auto value = take(key)) return Reader(*std::move(value));
  Value absent = value_;
  absent.json_ = &empty_object();
  absent.path_ = join_path(absent.path_, key);
  return Reader(std::move(absent));
}

std::string Reader::string(std::string_view key, std::string otherwise) {
  const auto value = take(key);
  return value ? value->string() : std::move(otherwise);
}
bool Reader::boolean(std::string_view key, bool otherwise) {
  const auto value = take(key);
  return value ? value->boolean() : otherwise;
}
std::uint64_t Reader::integer(std::string_view key, std::uint64_t otherwise, std::uint64_t least,
                              std::uint64_t most) {
  const auto value = take(key);
  return value ? value->integer(least, most) : otherwise;
}
Duration Reader::duration(std::string_view key, Duration otherwise) {
  const auto value = take(key);
  return value ? value->duration() : otherwise;
}
Duration Reader::positive_duration(std::string_view key, Duration otherwise) {
  const auto value = take(key);
  return value ? value->positive_duration() : otherwise;
}
DurationRange Reader::range(std::string_view key, DurationRange otherwise) {
  const auto value = take(key);
  return value ? value->range() : otherwise;
}
Ratio Reader::ratio(std::string_view key, Ratio otherwise) {
  const auto value = take(key);
  return value ? value->ratio() : otherwise;
}
std::uint64_t Reader::size(std::string_view key, std::uint64_t otherwise) {
  const auto value = take(key);
  return value ? value->size() : otherwise;
}
Latency Reader::latency(std::string_view key, Latency otherwise) {
  const auto value = take(key);
  return value ? value->latency() : otherwise;
}
std::size_t Reader::choice(std::string_view key, const std::vector<std::string>& words,
                           std::size_t otherwise) {
  const auto value = take(key);
  return value ? value->choice(words) : otherwise;
}

void Reader::finish() const {
  for (std::size_t i = 0; i < is_taken_.size(); ++i) {
    if (is_taken_[i] != 0) continue;
    const std::string& key = members().data()[i].first;
    member(i).fail_at_key("unknown key " + in_quotes(key) + "; " + suggestion(key, known_));
  }
}

void Reader::fail(std::string_view key, const std::string& message) const {
  if (const std::size_t index = index_of(key); index != std::string::npos)
    member(index).fail(message);
  value_.fail(message);
}

}  // namespace lockstep::sim
