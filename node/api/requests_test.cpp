#include "node/api/requests.hpp"

#include <doctest/doctest.h>

#include "core/base/mutated_for_tests.hpp"
#include "node/api/responses.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::node {
namespace {

const ETags ours(raft::ClusterId(0xAB));

std::string refusal_of(const auto& read) {
  try {
    (void)read();
    return "none";
  } catch (const BadRequest& bad) {
    return bad.what();
  }
}

TEST_CASE("a mark names cluster, group and index; another's is no index of ours") {
  CHECK(ours.text(kv::Revision(130)) == "00000000000000ab-0-130");
  CHECK(ours.index_in("00000000000000ab-0-130") == 130);
  CHECK(ours.index_in("\"00000000000000ab-0-130\"") == 130);
  for (const char* other : {"00000000000000ac-0-130", "00000000000000ab-1-130", "ab-0-0"})
    CHECK_MESSAGE(ours.index_in(other) == ETags::foreign, other);
  for (const char* none : {"", "\"", "130", "ab-0", "ab-0-", "ab-0-1-", "ab-0--1", "W/\"ab-0-1\"",
                           "ab-0-99999999999999999999"})
    CHECK_MESSAGE(ours.index_in(none) == std::nullopt, none);
}

TEST_CASE("times to live") {
  CHECK(ttl_in("30") == seconds(30));
  CHECK(ttl_in("1.5") == milliseconds(1500));
  CHECK(ttl_in("1500 ms") == milliseconds(1500));
  CHECK(ttl_in("365d") == kv::longest_ttl);
  for (const char* bad : {"", "0", "999ms", "-3", "366d", "nan", "inf", "1e99", "3 weeks", "s"})
    CHECK_MESSAGE(refusal_of([&] { return ttl_in(bad); }).starts_with("ttl is 1 to"), bad);
}

TEST_CASE("a transaction is read whole") {
  const auto wish = transaction_in(R"({"ttl": 2,
      "if": [{"key":"a","etag":"ab-0-7"}, {"key":"a","etag":"rubbish"}, {"key":"b","absent":false},
             {"key_base64":"/w==","value":"v"}, {"key":"d","lease":"ab-0-9"}],
      "then": [{"put":"a","value_base64":"//4=","lease":"ab-0-9"}, {"append":"b","value":""}],
      "else": [{"get":"a"}, {"delete":"b"}]})",
                                   ours);
  CHECK(wish ==
        kv::Transaction{{{"a", kv::Test::revision_is, 7},
                         {"a", kv::Test::revision_is, ETags::foreign},
                         {"b", kv::Test::revision_is_not, 0},
                         {"\xFF", kv::Test::value_is, 0, "v"},
                         {"d", kv::Test::lease_is, 9}},
                        {{kv::Verb::put, "a", "\xFF\xFE", kv::LeaseId(9)}, {kv::Verb::append, "b"}},
                        {{kv::Verb::get, "a"}, {kv::Verb::erase, "b"}},
                        {},
                        seconds(2)});
}

TEST_CASE("what is wrong with a transaction is said with its place") {
  const std::pair<const char*, const char*> cases[] = {
      {"[", "a transaction is not a JSON object"},
      {R"({"if":[{"key":"a","absent":true}],"if":[]})",
       "a transaction repeats a field within one object; write each field once"},
      {R"({"iff":[]})", R"(a transaction has an unexpected field "iff")"},
      {R"({"if":{}})", "a transaction needs a list"},
      {R"({"if":[{"key":"a"}]})", "if[0] needs one of"},
      {R"({"if":[{"key":"a","absent":true,"value":""}]})", "if[0] needs one of"},
      {R"({"if":[{"key":"a","absent":"yes"}]})", "if[0] needs true or false"},
      {R"({"then":[{"get":"a"},{"put":"a"}]})", "then[1] needs a text"},
      {R"({"then":[{"put":"a","value":"","value_base64":""}]})", "then[0] has an unexpected field"},
      {R"({"then":[{"put":"a","value":"","delete":"b"}]})", "then[0] has an unexpected field"},
      {R"({"else":[{"get":""}]})", "else[0] has no key"},
      {R"({"else":[7]})", "else[0] is not one of"},
      {R"({"ttl":[]})", "ttl is"}};
  for (const auto& one : cases) {
    const std::string said = refusal_of([&] { return transaction_in(one.first, ours); });
    CHECK_MESSAGE(said.starts_with(one.second), said);
  }
}

TEST_CASE("objects that would take long to read are refused, and texts are not looked into") {
  std::string wide = "{";
  for (int i = 0; i < 65; ++i) wide += "\"" + std::to_string(i) + "\":0,";
  CHECK(refusal_of([&] { return json_of_client(wide); }).starts_with("the body has more"));
  CHECK(refusal_of([&] { return json_of_client(std::string(65, '[')); }) != "none");
  CHECK(json_of_client("\"\\\"" + std::string(99, '[') + "\"").is_string());
}

TEST_CASE("a damaged body is read as the JSON library reads it") {
  const std::string_view good[]{
      R"({"a":[1,-2,3.5e2,true,false,null,{},[]],"b":{"c":"\u00e9\ud800\udf48\n","c":0},"":"é"})",
      "\xEF\xBB\xBF[18446744073709551615,18446744073709551616,-9223372036854775809,-0,1e-999]"};
  const std::string_view words[]{"{", "}", "[", "]", ",", "\"", "e999", "0", "\\u0000", " "};
  Random random(1);
  for (std::uint64_t round = 0; round < mutation::rounds_wanted(2000); ++round) {
    const std::string body = mutation::mutated(random, good, words);
    CAPTURE(body);
    Json read;
    // The library takes a zero byte for the end of the text.
    if (refusal_of([&] { return read = json_of_client(body); }) == "none" &&
        body.find('\0') == body.npos)
      REQUIRE(read.dump() == Json::parse(body, nullptr, false, true).dump());
  }
}

TEST_CASE("whatever bytes a field has come out as they went in") {
  for (int byte = 0; byte < 256; ++byte) {
    const std::string bytes = "é" + std::string(1, static_cast<char>(byte));
    for (const std::string& value : {bytes, bytes.substr(2)}) {
      std::string text = "{";
      append_field("v", value, text);
      CHECK(bytes_in(Json::parse(text + "}"), "v") == value);
    }
  }
}

TEST_CASE("an answer that was kept for another transaction is not told as this one's") {
  const Outline outline(kv::Transaction{.then = {{kv::Verb::put, "a"}, {kv::Verb::get, "b"}}});
  CHECK(transaction_response({kv::Revision(3), true, {{}}}, outline, ours).body ==
        R"({"outcome":"done","succeeded":true,"position":"00000000000000ab-0-3",)"
        R"("results":[{"outcome":"done"},{"outcome":"missing"}]})");
  CHECK(transaction_response({kv::Revision(3)}, outline, ours).status == 409);
}

}  // namespace
}  // namespace lockstep::node
