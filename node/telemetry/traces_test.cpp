#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "node/config/json.hpp"
#include "node/telemetry/entry_spans.hpp"

namespace lockstep::node {
namespace {

constexpr TraceContext parent{0x4bf92f3577b34da6, 0xa3ce929d0e0e4736, 0x00f067aa0ba902b7};
const std::string ids = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-";

Instant at(std::int64_t ms) { return Instant() + milliseconds(ms); }

Span span_of(const char* name, std::int64_t from, std::int64_t to, std::uint64_t index,
             std::uint64_t peer = 0, const char* error = "") {
  Span span{parent, name, at(from), at(to), {{"raft.index", index}}, error};
  if (peer != 0) span.attributes.emplace_back("raft.peer", peer);
  return span;
}

LogMarks leading(std::uint64_t last, std::uint64_t durable, std::uint64_t commit,
                 std::uint64_t second, std::uint64_t third) {
  return {last, durable, commit, true, {{NodeId(2), second}, {NodeId(3), third}}};
}

TEST_CASE("a traceparent is read as it is written, and that of a later version too") {
  CHECK(traceparent_of(parent) == "00" + ids + "01");
  for (const std::string& header : {"00" + ids + "01", "00" + ids + "03", "cc" + ids + "01-more"})
    CHECK(sampled_context(header) == parent);
}

TEST_CASE("one that is malformed or not sampled begins no span") {
  const std::string zeros(16, '0'), good = "00" + ids + "01";
  for (const std::string& header :
       {"00" + ids + "00", "00" + ids + "02", "ff" + ids + "01", good + "-more",
        "cc" + ids + "01more", "00-" + zeros + zeros + "-00f067aa0ba902b7-01",
        good.substr(0, 36) + zeros + "-01", "00-4BF" + good.substr(6)})
    CHECK_MESSAGE(!sampled_context(header), header);
  for (std::size_t place = 0; place < good.size(); ++place) {
    CHECK_FALSE(sampled_context(good.substr(0, place)));
    CHECK_FALSE(sampled_context(std::string(good).replace(place, 1, "g")));
  }
}

TEST_CASE("spans as OTLP has them") {
  Span span{parent, "PUT /v1/kv/{key}", at(1), at(3), {{"n", std::uint64_t{7}}}, "503", true, 0x2a};
  CHECK(Json::parse(otlp_json({{"service.name", "x"}}, {span}, seconds(1))) == Json::parse(R"(
    {"resourceSpans":[{
      "resource":{"attributes":[{"key":"service.name","value":{"stringValue":"x"}}]},
      "scopeSpans":[{"scope":{"name":"lockstep"},"spans":[{
        "traceId":"4bf92f3577b34da6a3ce929d0e0e4736","spanId":"000000000000002a",
        "parentSpanId":"00f067aa0ba902b7","name":"PUT /v1/kv/{key}","kind":2,
        "startTimeUnixNano":"1001000000","endTimeUnixNano":"1003000000",
        "attributes":[{"key":"n","value":{"intValue":"7"}}],
        "status":{"code":2,"message":"503"}}]}]}]})"));
}

TEST_CASE("a leader tells of an entry when the last member has it") {
  EntrySpans entries;
  entries.look(at(0), leading(4, 4, 4, 4, 4));
  entries.look(at(10), leading(6, 4, 4, 4, 4));
  entries.look(at(11), leading(6, 6, 4, 4, 4));
  entries.look(at(30), leading(7, 6, 6, 6, 4));
  REQUIRE(entries.follow(at(30), parent, 5));
  CHECK(entries.take(at(31)).empty());
  entries.look(at(90), leading(7, 7, 7, 7, 7));
  CHECK((entries.take(at(95)) ==
         std::vector{span_of("append", 10, 11, 5), span_of("commit", 10, 30, 5),
                     span_of("replicate", 10, 30, 5, 2), span_of("replicate", 10, 90, 5, 3)}));
  CHECK(entries.take(at(96)).empty());
}

TEST_CASE("a member that does not acknowledge is an error in the trace") {
  EntrySpans entries;
  entries.look(at(0), leading(4, 4, 4, 4, 1));
  entries.look(at(10), leading(5, 5, 5, 5, 1));
  REQUIRE(entries.follow(at(10), parent, 5));
  CHECK(entries.take(at(5009)).empty());
  CHECK((entries.take(at(5010)).back() ==
         span_of("replicate", 10, 5010, 5, 3, "not acknowledged yet")));
}

TEST_CASE("a follower tells of the entry that was committed, not of one that it replaced") {
  EntrySpans entries;
  entries.look(at(0), {3, 3, 3});
  entries.look(at(10), {6, 6, 3});
  REQUIRE(entries.follow(at(15), parent, 5));
  REQUIRE(entries.follow(at(15), parent, 4));
  CHECK(entries.take(at(16)).empty());
  entries.look(at(20), {4, 4, 3});
  entries.look(at(30), {5, 4, 3});
  entries.look(at(32), {5, 5, 5});
  CHECK((entries.take(at(40)) ==
         std::vector{span_of("append", 30, 32, 5), span_of("append", 10, 10, 4)}));
}

TEST_CASE("an entry from before the start, from long ago or that never comes has no span") {
  EntrySpans entries;
  entries.look(at(0), {3, 3, 3});
  entries.look(at(10), {4, 4, 4});
  entries.look(at(60'000), {5, 5, 5});
  for (const std::uint64_t index : {3U, 4U, 9U}) REQUIRE(entries.follow(at(60'000), parent, index));
  CHECK(entries.take(at(70'000)).empty());
  for (std::size_t i = 0; i < EntrySpans::most_waiting; ++i)
    REQUIRE(entries.follow(at(70'000), parent, 9));
  CHECK_FALSE(entries.follow(at(70'000), parent, 9));
}

}  // namespace
}  // namespace lockstep::node
