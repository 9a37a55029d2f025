#include "node/config/json_file.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "core/text/json_reader.hpp"
#include "core/text/saved_text.hpp"

namespace lockstep::node {
namespace {

using Part = text::JsonPart;
using Flaw = text::JsonFlaw;

std::string unescaped_character(char c) {
  constexpr std::string_view names[] = {"NUL", "SOH", "STX", "ETX", "EOT", "ENQ", "ACK", "BEL",
                                        "BS",  "HT",  "LF",  "VT",  "FF",  "CR",  "SO",  "SI",
                                        "DLE", "DC1", "DC2", "DC3", "DC4", "NAK", "SYN", "ETB",
                                        "CAN", "EM",  "SUB", "ESC", "FS",  "GS",  "RS",  "US"};
  const std::size_t letter = std::string_view("\b\t\n\f\r").find(c);
  return fmt::format(
      "invalid string: control character U+{0:04X} ({1}) must be escaped to \\u{0:04X}{2}", int{c},
      names[static_cast<std::size_t>(c)],
      letter == std::string_view::npos ? "" : fmt::format(" or \\{}", "btnfr"[letter]));
}

std::string missing_digit(std::string_view before) {
  const char last = before.back();
  const bool in_exponent = before.size() > 1 && (before[before.size() - 2] | 0x20) == 'e';
  if (last == '.' || (last == '-' && !in_exponent))
    return fmt::format("invalid number; expected digit after '{}'", last);
  return last == '-' || last == '+' ? "invalid number; expected digit after exponent sign"
                                    : "invalid number; expected '+', '-', or digit after exponent";
}

// The kind of the token with which `rest` begins, if it is one of JSON's.
std::optional<std::string> json_token_at(std::string_view rest) {
  for (const std::string_view word : {"true", "false", "null"}) {
    if (rest.starts_with(word)) return fmt::format("{} literal", word);
  }
  const char first = rest.front();
  if (first == '"') return "string literal";
  if (first == '-' || (first >= '0' && first <= '9')) return "number literal";
  if (std::string_view("{}[]:,").find(first) == std::string_view::npos) return std::nullopt;
  return fmt::format("'{}'", first);
}

// What comes at the wrong place, by its kind.
std::string unexpected(std::string_view rest) {
  if (const auto token = json_token_at(rest)) return "unexpected " + *token;
  return rest.front() == '/' ? "invalid comment; expecting '/' or '*' after '/'"
                             : "invalid literal";
}

// What stands in the file stays out of the message: it may be a secret.
std::string problem_of(const Flaw& flaw, std::string_view text) {
  const std::string_view rest = text.substr(flaw.offset);
  switch (flaw.kind) {
    case Flaw::Kind::unexpected: return unexpected(rest);
    case Flaw::Kind::open_comment: return "invalid comment; missing closing '*/'";
    case Flaw::Kind::open_text:
      return rest.find('\n') == std::string_view::npos ? "invalid string: missing closing quote"
                                                       : unescaped_character('\n');
    case Flaw::Kind::control_character: return unescaped_character(rest.front());
    case Flaw::Kind::bad_escape: return "invalid string: forbidden character after backslash";
    case Flaw::Kind::bad_hex_digit: return "invalid string: '\\u' must be followed by 4 hex digits";
    case Flaw::Kind::half_pair:
      return std::string_view("89abAB").find(rest[3]) != std::string_view::npos
                 ? "invalid string: surrogate U+D800..U+DBFF must be followed by U+DC00..U+DFFF"
                 : "invalid string: surrogate U+DC00..U+DFFF must follow U+D800..U+DBFF";
    case Flaw::Kind::no_digit: return missing_digit(text.substr(0, flaw.offset));
    case Flaw::Kind::leading_zero: return "unexpected number literal";
    default: return "invalid literal";
  }
}

// What reader reports, as a tree of values.
class Builder {
 public:
  Builder(std::string file, std::string_view text, Errors& errors)
      : file_(std::move(file)),
        text_(text),
        reader_(text,
                {.depth = deepest_nesting, .values = most_values, .return_ends_comment = true}),
        errors_(errors) {}

  [[nodiscard]] std::optional<Value> build() {
    while (reader_.next()) {
      if (!take()) return std::nullopt;
    }
    if (reader_.flaw()) {
      fail(reader_.flaw()->part, message_for(*reader_.flaw()));
      return std::nullopt;
    }
    if (root_.kind == Value::Kind::object) return std::move(root_);
    errors_.add(root_.place, "", "a configuration is one JSON object { … }");
    return std::nullopt;
  }

 private:
  struct Open {
    Value* value;
    std::vector<std::size_t> repeated;  // children whose key was there before
  };

  [[nodiscard]] std::string place(text::Position at) const {
    return fmt::format("{}:{}:{}", file_, at.line, at.column);
  }
  void fail(text::Position at, const std::string& message) { errors_.add(place(at), "", message); }

  bool take() {
    switch (reader_.part()) {
      case Part::key: name_ = reader_.text(); return true;
      case Part::end: close(); return true;
      case Part::object: open_.push_back({&add(Value::Kind::object), {}}); return true;
      case Part::list: open_.push_back({&add(Value::Kind::list), {}}); return true;
      case Part::text: add(Value::Kind::text).text = reader_.text(); return true;
      case Part::truth: add(Value::Kind::boolean).text = reader_.text(); return true;
      case Part::null: add(Value::Kind::null).text = "null"; return true;
      case Part::number: break;
    }
    Value& number = add(Value::Kind::number);
    number.text = reader_.text();
    if (std::isfinite(std::strtod(number.text.c_str(), nullptr))) return true;
    fail(reader_.place(), "not JSON: a number is too large; write a smaller one");
    return false;
  }

  Value& add(Value::Kind kind) {
    Value* value = &root_;
    if (!open_.empty()) {
      // Only the innermost object or list grows, so pointers to those around it stay good.
      Value& around = *open_.back().value;
      const bool in_list = around.kind == Value::Kind::list;
      if (!in_list && reader_.repeated()) open_.back().repeated.push_back(around.children.size());
      value = &around.children.emplace_back();
      value->name = in_list ? fmt::format("[{}]", around.children.size() - 1) : std::move(name_);
      value->path = around.path + (in_list || around.path.empty() ? "" : ".") + value->name;
    }
    value->kind = kind;
    value->place = place(reader_.place());
    return *value;
  }

  // Of a key that is there twice the first one stays.
  void close() {
    auto& children = open_.back().value->children;
    const auto& repeated = open_.back().repeated;
    for (const std::size_t i : repeated)
      errors_.add(children[i], "this key is there twice; keep one");
    for (auto i = repeated.rbegin(); i != repeated.rend(); ++i)
      children.erase(children.begin() + static_cast<std::ptrdiff_t>(*i));
    open_.pop_back();
  }

  [[nodiscard]] std::string message_for(const Flaw& flaw) const {
    switch (flaw.kind) {
      case Flaw::Kind::too_deep:
        return fmt::format("nested deeper than {} levels; flatten it", deepest_nesting);
      case Flaw::Kind::too_many_values:
        return fmt::format("more than {} values; is this a configuration?", most_values);
      case Flaw::Kind::extra_comma:
        return fmt::format("a comma before '{}' is one too many; remove it", flaw.found);
      case Flaw::Kind::not_utf8: return "is not UTF-8; save the file as UTF-8";
      default: break;
    }
    if (flaw.kind == Flaw::Kind::unexpected && flaw.found.empty()) {
      return root_.place.empty() ? "the file is empty; a configuration is one JSON object { … }"
                                 : "the file ends too early; close every {, [ and \"";
    }
    const text::LookAlike* const known = text::look_alike(flaw.found);
    if (flaw.kind == Flaw::Kind::unexpected && known != nullptr)
      return fmt::format("not JSON: {}{}", known->name, known->remedy);
    const std::string problem = problem_of(flaw, text_);
    if (flaw.kind == Flaw::Kind::no_digit) return "not JSON: " + problem;
    return "not JSON: " + problem + remedy_for(flaw);
  }

  [[nodiscard]] const char* remedy_for(const Flaw& flaw) const {
    const bool misplaced =
        flaw.kind == Flaw::Kind::unexpected && json_token_at(text_.substr(flaw.offset));
    const bool after_number =
        flaw.kind == Flaw::Kind::leading_zero || flaw.kind == Flaw::Kind::glued_number;
    switch (after_number ? Flaw::Expected::comma : flaw.expected) {
      case Flaw::Expected::value:
        return misplaced ? "; expected '[', '{', or a literal"
                         : "; write a text in double quotes, a number, true or false";
      case Flaw::Expected::key: return "; expected string literal";
      case Flaw::Expected::colon: return "; expected ':'";
      case Flaw::Expected::nothing: return "; expected end of input";
      case Flaw::Expected::comma: break;
    }
    if (open_.empty()) return "; expected end of input";
    return open_.back().value->kind == Value::Kind::object ? "; expected '}'" : "; expected ']'";
  }

  std::string file_;
  std::string_view text_;
  text::JsonReader reader_;
  Errors& errors_;
  Value root_;
  std::vector<Open> open_;
  std::string name_;
};

}  // namespace

std::optional<Value> read_json(const std::string& file, std::string_view bytes, Errors& errors) {
  if (bytes.size() > largest_file) {
    errors.add(file, "", "larger than 1 MiB; a configuration is a short text");
    return std::nullopt;
  }
  // Where that fails, the reader finds the place; in a comment it does not matter.
  const text::Utf8 read = text::to_utf8(bytes);
  const std::string_view text = read.flaw.empty() ? read.text : text::without_marks(bytes);
  if (text.find('\0') != std::string_view::npos) {
    errors.add(file, "", "holds a zero byte; is this a text file?");
    return std::nullopt;
  }
  return Builder(file, text, errors).build();
}

std::optional<Value> read_json_file(const std::string& file, Errors& errors) {
  std::error_code code;
  const auto status = std::filesystem::status(file, code);
  if (status.type() == std::filesystem::file_type::not_found) {
    errors.add(file, "", "there is no such file; check the path");
    return std::nullopt;
  }
  if (std::filesystem::is_directory(status)) {
    errors.add(file, "", "this is a folder; name a file in it");
    return std::nullopt;
  }
  errno = 0;
  std::ifstream in(file, std::ios::binary);
  std::string text(largest_file + 1, '\0');
  if (in) in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (in.bad() || !(in || in.eof())) {
    errors.add(file, "",
               fmt::format("cannot be read ({}); check its permissions", std::strerror(errno)));
    return std::nullopt;
  }
  text.resize(static_cast<std::size_t>(in.gcount()));
  return read_json(file, text, errors);
}

}  // namespace lockstep::node
