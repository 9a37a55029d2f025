// The list of protocols, and that the schema and the page of scenario files say of each what its
// record says.
#include "sim/world/registry.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <stdexcept>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace {

std::string text_of(const char* path) {
  std::ifstream file(path);
  REQUIRE(file.good());
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

// Every word that a part of the schema allows, wherever it refers to.
void collect_words(const Json& schema, const Json& part, std::set<std::string>& words) {
  if (part.contains("$ref")) {
    const std::string place = part["$ref"].get<std::string>().substr(1);
    return collect_words(schema, schema.at(Json::json_pointer(place)), words);
  }
  for (const Json& word : part.value("enum", Json::array())) words.insert(word);
  for (const Json& other : part.value("anyOf", Json::array())) collect_words(schema, other, words);
}

std::set<std::string> words_at(const Json& schema, const Json& then, const char* place) {
  std::set<std::string> words;
  collect_words(schema, then.at(Json::json_pointer(place)), words);
  return words;
}

std::set<std::string> set_of(const std::vector<std::string>& words) {
  return {words.begin(), words.end()};
}

TEST_CASE("the schema knows each protocol with its witnesses and rules, and no other") {
  const Json schema = Json::parse(text_of("scenarios/scenario.schema.json"));
  std::set<std::string> names;
  for (const Protocol& protocol : protocols()) {
    const ProtocolFormat& format = protocol.format;
    CAPTURE(format.name);
    names.insert(format.name);
    const Json* then = nullptr;
    for (const Json& rule : schema["allOf"]) {
      if (rule["if"]["properties"]["protocol"]["const"] == format.name) then = &rule["then"];
    }
    REQUIRE(then != nullptr);
    CHECK(words_at(schema, *then, "/properties/expect/properties/sometimes/items") ==
          set_of(format.witnesses));
    CHECK(words_at(schema, *then, "/properties/expect/properties/violates") ==
          set_of(format.rules));
  }
  CHECK(words_at(schema, schema, "/properties/protocol") == names);
}

TEST_CASE(
    "the pages of scenario files and of protocols name each protocol, and its verbs, witnesses "
    "and rules") {
  std::string pages = text_of("docs/reference/scenarios.md") + text_of("docs/reference/rules.md");
  for (const auto& page : std::filesystem::directory_iterator("docs/protocols")) {
    pages += text_of(page.path().c_str());
  }
  for (char& c : pages) c = c == '\n' ? ' ' : c;  // a rule may be broken between two lines
  const auto stands = [&](const std::string& word) {
    return pages.find("`" + word + "`") != std::string::npos;
  };
  for (const Protocol& protocol : protocols()) {
    CHECK_MESSAGE(stands(protocol.format.name), protocol.format.name);
    for (const auto* words :
         {&protocol.format.verbs, &protocol.format.witnesses, &protocol.format.rules}) {
      for (const std::string& word : *words) CHECK_MESSAGE(stands(word), word);
    }
  }
}

TEST_CASE("an added protocol replaces a built-in one once, and has all that a run needs") {
  const std::size_t before = protocols().size();
  Protocol copy = protocol_named("bully");
  CHECK(is_built_in("bully"));
  add_protocol(copy);
  CHECK_FALSE(is_built_in("bully"));
  CHECK_THROWS_AS(add_protocol(copy), std::invalid_argument);
  copy.format.name = "";
  CHECK_THROWS_AS(add_protocol(copy), std::invalid_argument);
  copy.format.name = "added_by_a_test";
  copy.run = nullptr;
  CHECK_THROWS_AS(add_protocol(copy), std::invalid_argument);
  CHECK(protocols().size() == before);
}

}  // namespace
}  // namespace lockstep::sim
