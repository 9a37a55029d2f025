#include "node/services/agenda/xml.hpp"

#include <doctest/doctest.h>

#include "core/base/mutated_for_tests.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {
namespace {

std::string xml_refusal(std::string_view text) {
  try {
    CHECK_FALSE(xml_in(text).name.empty());
    return "";
  } catch (const ApiError& trouble) {
    return trouble.what();
  }
}

std::string numbered_xml(int count, const char* before, const char* after) {
  std::string text;
  for (int i = 0; i < count; ++i) text.append(before).append(std::to_string(i)).append(after);
  return text;
}

TEST_CASE("XML beyond a limit is refused, and the limit is named") {
  const std::pair<std::string, const char*> cases[]{
      {numbered_xml(33, "<a>", ""), "32 levels"},
      {"<a" + numbered_xml(65, " b", "=''") + "/>", "64 attributes"},
      {"<a" + numbered_xml(10'000, " b", "=''") + "/>", "32768 bytes in one tag"},
      {"<a>" + numbered_xml(32'768, "<b/>", ""), "32768 elements"},
      {"<a xmlns:x='" + std::string(257, 'u') + "'/>", "256 bytes"},
      {"<!DOCTYPE a><a/>", "DOCTYPE"}};
  for (const auto& one : cases) {
    const std::string said = xml_refusal(one.first);
    CHECK_MESSAGE(said.find(one.second) != std::string::npos, said);
  }
}

TEST_CASE("long XML within the limits is read whole") {
  const std::string text(200'000, 'x');
  const Element all = xml_in("<a xmlns='DAV:'>" + numbered_xml(10'000, "<href>", "</href>") + text +
                             "<![CDATA[" + text + "]]></a>");
  REQUIRE(all.inner.size() == 10'000);
  CHECK(all.inner.back().name == "DAV: href");
  CHECK(all.inner.back().text == "9999");
  CHECK(all.text.size() == 2 * text.size());
}

// LOCKSTEP_FUZZ_FRAMES says how many are tried.
TEST_CASE("damaged XML is read or refused") {
  const std::string_view good[]{
      R"(<?xml version="1.0" encoding="utf-8"?><propfind xmlns="DAV:"><allprop/></propfind>)",
      R"(<c:q xmlns:c="urn:c"><!-- é --><c:f name="A" c:b=''>&lt;<![CDATA[x]]></c:f></c:q>)",
      {"\xFF\xFE<\0a\0/\0>\0", 10}};
  const std::string deep = numbered_xml(31, "<a>", "");
  const std::string_view words[]{"<a>",  "</a>",         "<a/>", " xmlns:c=''",
                                 "&#0;", "<!DOCTYPE a>", deep};
  Random random(1);
  const std::uint64_t rounds = mutation::rounds_wanted(2000);
  std::uint64_t accepted = 0;
  for (std::uint64_t round = 0; round < rounds; ++round) {
    const std::string text = mutation::mutated(random, good, words);
    CAPTURE(text);
    REQUIRE_NOTHROW(accepted += mutation::in_exact_memory(text, xml_refusal).empty() ? 1 : 0);
  }
  CHECK(accepted > 0);
  CHECK(accepted < rounds);
}

}  // namespace
}  // namespace lockstep::agenda
