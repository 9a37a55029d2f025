#include "core/text/json_reader.hpp"

#include <doctest/doctest.h>

#include <set>

#include "core/base/mutated_for_tests.hpp"

namespace lockstep::text {
namespace {

using Kind = JsonFlaw::Kind;

std::string at(Position position) {
  return std::to_string(position.line) + ":" + std::to_string(position.column);
}

// "1:1 { 1:2 key a 1:7 5 1:8 end", and where a flaw is.
std::string parts_of(std::string_view text, JsonRules rules = {.depth = 9, .values = 99}) {
  JsonReader reader(text, rules);
  std::string parts;
  while (reader.next()) {
    parts += (parts.empty() ? "" : " ") + at(reader.place()) + " ";
    switch (reader.part()) {
      case JsonPart::object: parts += "{"; break;
      case JsonPart::list: parts += "["; break;
      case JsonPart::end: parts += "end"; break;
      case JsonPart::key: parts += reader.repeated() ? "again " : "key "; [[fallthrough]];
      default: parts += reader.text();
    }
  }
  if (reader.flaw()) parts += " flaw " + at(reader.flaw()->at);
  return parts;
}

JsonFlaw flaw_of(std::string_view text, JsonRules rules = {.depth = 9, .values = 99}) {
  JsonReader reader(text, rules);
  while (reader.next()) {
  }
  REQUIRE(reader.flaw().has_value());
  CHECK_FALSE(reader.next());
  return *reader.flaw();
}

TEST_CASE("every part of a text comes with its place") {
  CHECK(parts_of("{ // a comment\n \"é\": 1, /* two\nlines */ \"l\": [true, null, {}]}\n") ==
        "1:1 { 2:2 key é 2:7 1 3:10 key l 3:15 [ 3:16 true 3:22 null 3:28 { 3:29 end 3:30 end 3:31 "
        "end");
  CHECK(parts_of(" 7 ") == "1:2 7");
  CHECK(position_after("a\nµ€", {3, 5}) == Position{4, 3});
}

TEST_CASE("numbers keep every digit, and texts are what they mean") {
  CHECK(parts_of("[18446744073709551615, -0.10e+400]") ==
        "1:1 [ 1:2 18446744073709551615 1:24 -0.10e+400 1:34 end");
  CHECK(parts_of(R"(["a\"\\\/\n\u00e9\uD834\udd1E.", "\t"])") ==
        "1:1 [ 1:2 a\"\\/\né𝄞. 1:34 \t 1:38 end");
}

TEST_CASE("a key that was there before is told, however it is written") {
  CHECK(parts_of(R"({"a": {"a": 1}, "b": 2, "\u0061": 3, "c": 4, "c": 5})") ==
        "1:1 { 1:2 key a 1:7 { 1:8 key a 1:13 1 1:14 end 1:17 key b 1:22 2 1:25 again a 1:35 3 "
        "1:38 key c 1:43 4 1:46 again c 1:51 5 1:52 end");
}

TEST_CASE("what is wrong is known by its kind and its place") {
  struct Case {
    std::string_view text;
    Kind kind;
    Position at, part;
    std::string_view found;
  };
  const Case cases[] = {{"", Kind::unexpected, {1, 1}, {1, 1}, ""},
                        {"{\"a\"\n 1}", Kind::unexpected, {2, 2}, {2, 2}, "1"},
                        {"[1 “]", Kind::unexpected, {1, 4}, {1, 4}, "“"},
                        {"{} x", Kind::unexpected, {1, 4}, {1, 4}, "x"},
                        {"[1,]", Kind::extra_comma, {1, 4}, {1, 4}, "]"},
                        {"[yes]", Kind::unknown_word, {1, 2}, {1, 2}, "yes"},
                        {"[truer]", Kind::unknown_word, {1, 2}, {1, 2}, "truer"},
                        {"[ /* ]", Kind::open_comment, {1, 3}, {1, 3}, "/"},
                        {"[/]", Kind::unexpected, {1, 2}, {1, 2}, "/"},
                        {"[\"a\n\"]", Kind::open_text, {1, 2}, {1, 2}, "\""},
                        {"[\"a\t\"]", Kind::control_character, {1, 4}, {1, 2}, "\t"},
                        {"[\"a\\x\"]", Kind::bad_escape, {1, 4}, {1, 2}, "\\"},
                        {"[\"\\u00g0\"]", Kind::bad_hex_digit, {1, 7}, {1, 2}, "g"},
                        {"[\"\\ud800\"]", Kind::half_pair, {1, 3}, {1, 2}, "\\"},
                        {"[\"\\ud800\\u0041\"]", Kind::half_pair, {1, 3}, {1, 2}, "\\"},
                        {"[\"\\udc00\"]", Kind::half_pair, {1, 3}, {1, 2}, "\\"},
                        {"[\"ab\xFF\\x\"]", Kind::not_utf8, {1, 5}, {1, 2}, "\xFF"},
                        {"[-]", Kind::no_digit, {1, 3}, {1, 2}, "]"},
                        {"[1.]", Kind::no_digit, {1, 4}, {1, 2}, "]"},
                        {"[1e+]", Kind::no_digit, {1, 5}, {1, 2}, "]"},
                        {"[-01]", Kind::leading_zero, {1, 2}, {1, 2}, "-"},
                        {"[20ms]", Kind::glued_number, {1, 2}, {1, 2}, "2"}};
  for (const Case& one : cases) {
    CAPTURE(one.text);
    const JsonFlaw flaw = flaw_of(one.text);
    CHECK(flaw.kind == one.kind);
    CHECK(flaw.at == one.at);
    CHECK(flaw.part == one.part);
    CHECK(flaw.found == one.found);
  }
}

TEST_CASE("limits hold, whatever is nested") {
  const JsonRules rules{.depth = 3, .values = 5};
  CHECK(parts_of("[[[]]]", rules) == "1:1 [ 1:2 [ 1:3 [ 1:4 end 1:5 end 1:6 end");
  CHECK(flaw_of("[[[[]]]]", rules).kind == Kind::too_deep);
  CHECK(flaw_of(std::string(1'000'000, '['), rules).kind == Kind::too_deep);
  CHECK(parts_of("[1,1,1,1]", rules) == "1:1 [ 1:2 1 1:4 1 1:6 1 1:8 1 1:9 end");
  CHECK(flaw_of("[1,1,1,1,1]", rules).kind == Kind::too_many_values);
}

TEST_CASE("a // comment ends at a line feed, and at a carriage return where the rules say so") {
  JsonRules rules{.depth = 9, .values = 99};
  CHECK(parts_of("[// a \r 1,\n 2]", rules) == "1:1 [ 2:2 2 2:3 end");
  rules.return_ends_comment = true;
  CHECK(parts_of("[// a \r 1,\n 2]", rules) == "1:1 [ 1:9 1 2:2 2 2:3 end");
  CHECK(parts_of("[// \xFF is no UTF-8\n 2]", rules) == "1:1 [ 2:2 2 2:3 end");
}

TEST_CASE("a repeated key is found in an object of any size") {
  Random random(7);
  std::set<std::uint64_t> seen;
  std::vector<bool> expected;
  std::string text = "{";
  for (int i = 0; i < 20'000; ++i) {
    const std::uint64_t key = random.below(15'000);
    expected.push_back(!seen.insert(key).second);
    text += (i == 0 ? "\"" : ",\"") + std::to_string(key) + "\":0";
  }
  text += "}";
  std::vector<bool> repeated;
  JsonReader reader(text, {.depth = 1, .values = text.size()});
  while (reader.next()) {
    if (reader.part() == JsonPart::key) repeated.push_back(reader.repeated());
  }
  CHECK(repeated == expected);
}

TEST_CASE("a damaged text ends, or has a flaw within it") {
  constexpr std::string_view good[] = {
      R"({"a": [1, -2.5e+3, true, null, "\u00e9\ud83d\ude00"], /* so */ "b": {"c": "é"}})"};
  constexpr std::string_view words[] = {"{", "}", "[", ",", "\"", "\\u", "/*", "//", "\xFF", "0"};
  Random random(5);
  std::uint64_t whole = 0;
  const std::uint64_t rounds = mutation::rounds_wanted(5'000);
  for (std::uint64_t round = 0; round < rounds; ++round) {
    const std::string text = mutation::mutated(random, good, words);
    CAPTURE(text);
    mutation::in_exact_memory(text, [&](std::string_view bytes) {
      JsonReader reader(bytes, {.depth = 9, .values = 99});
      std::size_t parts = 0;
      while (reader.next()) ++parts;
      REQUIRE(parts <= bytes.size());
      if (reader.flaw()) REQUIRE(reader.flaw()->offset <= bytes.size());
      whole += reader.flaw() ? 0 : 1;
    });
  }
  CHECK(whole > 0);
  CHECK(whole < rounds);
}

}  // namespace
}  // namespace lockstep::text
