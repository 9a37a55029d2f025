#include "node/config/json_file.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

std::string errors_in(std::string_view text) {
  Errors errors;
  const bool read = read_json("F", text, errors).has_value();
  CHECK(read == (errors.count() == 0));
  return errors.text();
}

TEST_CASE(
    "each way to break JSON is told with its place, and nothing that stands there is quoted") {
  const std::string write = "; write a text in double quotes, a number, true or false";
  const std::pair<std::string_view, std::string> cases[] = {
      {"{id: 1}", "F:1:2: not JSON: invalid literal; expected string literal"},
      {"{\"id\": secret}", "F:1:8: not JSON: invalid literal" + write},
      {"{\"id\": 20ms}", "F:1:8: not JSON: invalid literal; expected '}'"},
      {"{\"id\": 01}", "F:1:8: not JSON: unexpected number literal; expected '}'"},
      {"{\"id\": }", "F:1:8: not JSON: unexpected '}'; expected '[', '{', or a literal"},
      {"{\"id\", 1}", "F:1:6: not JSON: unexpected ','; expected ':'"},
      {"{\"id\": [1 2]}", "F:1:11: not JSON: unexpected number literal; expected ']'"},
      {"{} true", "F:1:4: not JSON: unexpected true literal; expected end of input"},
      {"{\"id\": -}", "F:1:8: not JSON: invalid number; expected digit after '-'"},
      {"{\"id\": 1.}", "F:1:8: not JSON: invalid number; expected digit after '.'"},
      {"{\"id\": 1e}",
       "F:1:8: not JSON: invalid number; expected '+', '-', or digit after exponent"},
      {"{\"id\": 1e-}", "F:1:8: not JSON: invalid number; expected digit after exponent sign"},
      {"{\"id\": \"a\tb\"}",
       "F:1:8: not JSON: invalid string: control character U+0009 (HT) must be escaped to \\u0009 "
       "or \\t" +
           write},
      {"{\"id\": \"a", "F:1:8: not JSON: invalid string: missing closing quote" + write},
      {"{\"id\": \"\\x\"}",
       "F:1:8: not JSON: invalid string: forbidden character after backslash" + write},
      {"{\"id\": \"\\u12\"}",
       "F:1:8: not JSON: invalid string: '\\u' must be followed by 4 hex digits" + write},
      {"{\"id\": \"\\udc00\"}",
       "F:1:8: not JSON: invalid string: surrogate U+DC00..U+DFFF must follow U+D800..U+DBFF" +
           write},
      {"{ /* id",
       "F:1:3: not JSON: invalid comment; missing closing '*/'; expected string literal"},
      {"{ / }",
       "F:1:3: not JSON: invalid comment; expecting '/' or '*' after '/'; expected string literal"},
      {"{\"id\": \"\xE4\"}", "F:1:8: is not UTF-8; save the file as UTF-8"}};
  for (const auto& [text, error] : cases) {
    const auto& saved = text;
    CAPTURE(saved);
    CHECK(errors_in(text) == error);
  }
}

TEST_CASE("comments may hold bytes of a code page, and end at either end of a line") {
  CHECK(errors_in("{ // M\xFCller\n \"id\": 1 }").empty());
  CHECK(errors_in("{ // a\r \"id\": 1 }").empty());
}

TEST_CASE("of a key that is there twice the first one stays, with an error for each other") {
  Errors errors;
  const auto root = read_json("F", R"({"a": 1, "b": {"c": 2, "c": 3}, "a": 4, "a": 5})", errors);
  REQUIRE(root.has_value());
  REQUIRE(root->children.size() == 2);
  CHECK(root->children[0].text == "1");
  CHECK(root->children[1].children.size() == 1);
  CHECK(errors.text() ==
        "F:1:29: b.c: this key is there twice; keep one\n"
        "F:1:38: a: this key is there twice; keep one\n"
        "F:1:46: a: this key is there twice; keep one");
}

}  // namespace
}  // namespace lockstep::node
