// JsonReader: JSON text, a part at a time, each with the line and column where it stands.
//
//   text::JsonReader reader(text, {.depth = 64, .values = 1'000'000});
//   while (reader.next()) … reader.part(), reader.text(), reader.place() …
//   if (reader.flaw()) …
//
// Comments (// and /* */) are passed over, trailing commas refused. It builds no tree and computes
// no number: whoever takes the parts makes what he needs of them, and a number is its text, so that
// none loses a digit. A flaw says what and where; the words are the caller's, since some may quote
// what stands there and others must not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::text {

// Counted from 1; columns count characters, not bytes.
struct Position {
  std::uint32_t line = 1;
  std::uint32_t column = 1;
  friend bool operator==(Position, Position) = default;
};
// Where one stands who began at `from` and read `text`.
[[nodiscard]] Position position_after(std::string_view text, Position from = {});

struct JsonRules {
  std::size_t depth;                 // so many objects and lists may lie in one another
  std::size_t values;                // so many there may be
  bool return_ends_comment = false;  // a // comment ends at '\r' as well, not at '\n' alone
};

enum class JsonPart : std::uint8_t { object, list, end, key, text, number, truth, null };

struct JsonFlaw {
  enum class Kind : std::uint8_t {
    unexpected,   // not what was expected; `found` is empty where the text ends
    extra_comma,  // before a } or ], which is `found`
    unknown_word,
    open_comment,
    open_text,          // at the end of its line or of all; stands at its beginning
    control_character,  // in a text
    bad_escape,
    bad_hex_digit,
    half_pair,  // of surrogates, written as \uXXXX
    not_utf8,   // in a text; in comments it does not matter
    no_digit,   // where a number needs one
    leading_zero,
    glued_number,  // a number that goes on as a word
    too_deep,
    too_many_values
  };
  enum class Expected : std::uint8_t { value, key, colon, comma, nothing };
  Kind kind{};
  Expected expected{};          // in the place of the part that is wrong
  Position at;                  // of the flaw
  Position part;                // of the part that it is in
  std::size_t offset = 0;       // of `at`, in bytes
  std::string_view found = {};  // the character there, or the whole word
};

class JsonReader {
 public:
  // The text is UTF-8 without a byte order mark (core/text/saved_text.hpp) and outlives its reader.
  JsonReader(std::string_view text, JsonRules rules) : text_(text), rules_(rules) {}

  // To the next part. False at the end, and at a flaw.
  [[nodiscard]] bool next();
  [[nodiscard]] const std::optional<JsonFlaw>& flaw() const { return flaw_; }

  [[nodiscard]] JsonPart part() const { return part_; }
  [[nodiscard]] Position place() const { return place_; }
  // Of a key or a text what it means, of a number and a word the letters. Good until next().
  [[nodiscard]] std::string_view text() const { return read_; }
  // The key stood in its object before.
  [[nodiscard]] bool repeated() const { return repeated_; }

 private:
  using Kind = JsonFlaw::Kind;
  using Expected = JsonFlaw::Expected;
  struct Level {
    bool object = false;
    std::vector<std::string_view> keys;  // in ascending runs
  };

  [[nodiscard]] bool done() const { return at_ >= text_.size(); }
  [[nodiscard]] char peek() const { return done() ? '\0' : text_[at_]; }
  [[nodiscard]] bool starts(std::string_view word) const {
    return text_.substr(at_, word.size()) == word;
  }
  [[nodiscard]] std::string_view word() const;
  Position position_of(std::size_t offset);
  bool fail(Kind kind, std::size_t offset);
  bool fail(Kind kind) { return fail(kind, at_); }

  bool skip_blanks();
  bool skip_comment();
  bool value();
  bool open(bool object);
  bool close();
  bool key();
  bool string();
  bool escape();
  std::optional<std::uint32_t> unit();
  bool number();
  bool digits();
  bool literal();
  bool ended_value(JsonPart part);

  std::string_view text_;
  JsonRules rules_;
  std::size_t at_ = 0;
  std::size_t counted_ = 0;  // position_ is that of this offset
  Position position_;
  Expected expected_ = Expected::value;
  std::vector<Level> levels_;
  std::size_t values_ = 0;

  JsonPart part_ = JsonPart::null;
  Position place_;
  std::string_view read_;
  bool repeated_ = false;
  std::string unescaped_;
  std::deque<std::string> unescaped_keys_;
  std::optional<JsonFlaw> flaw_;
};

// What editors, browsers and keyboards put in the place of a character that JSON wants.
struct LookAlike {
  std::string_view character, code, name, remedy;
};
[[nodiscard]] const LookAlike* look_alike(std::string_view character);

}  // namespace lockstep::text
