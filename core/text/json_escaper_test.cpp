#include "core/text/json_escaper.hpp"

#include <doctest/doctest.h>

#include <string>

#include "core/text/json_reader.hpp"

namespace lockstep::text {
namespace {

std::string as_json_string(const JsonEscaper& escaper, std::string_view text) {
  std::string out = "\"";
  escaper.append(text, out);
  CHECK(out.size() == 1 + escaper.escaped_size(text));
  return out + '"';
}

TEST_CASE("a JSON escaper uses the chosen spelling") {
  const std::string_view text = "\b\f\n\r\t\"\\<é";
  CHECK(as_json_string(JsonEscaper("\b\f\n\r\t"), text) == R"("\b\f\n\r\t\"\\<é")");
  CHECK(as_json_string(JsonEscaper("\n", "<"), text) ==
        R"("\u0008\u000c\n\u000d\u0009\"\\\u003cé")");
  CHECK(as_json_string(JsonEscaper(""), "") == R"("")");
}

TEST_CASE("every escaped ASCII character is read back unchanged") {
  for (int code = 0; code < 128; ++code) {
    const std::string text{'a', static_cast<char>(code)};
    const std::string json = as_json_string(JsonEscaper("\b\f\n\r\t", "\x7F"), text);
    JsonReader reader(json, {.depth = 1, .values = 1});
    REQUIRE(reader.next());
    CHECK(reader.text() == text);
  }
}

}  // namespace
}  // namespace lockstep::text
