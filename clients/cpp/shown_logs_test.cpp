#include "clients/cpp/shown_logs.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

namespace lockstep::node {
namespace {

lamport::Stamp stamped(std::uint64_t time) { return {lamport::LamportTime(time), NodeId(3)}; }

TEST_CASE("each flaw of a log is found, and messages of others are none") {
  using Lines = std::vector<ShownLog::Line>;
  const auto flaws = [](const Lines& one, const Lines& other) {
    const std::vector<Receipt> receipts{{"a", stamped(2), {}}, {"b", stamped(4), stamped(2)}};
    return flaws_in({{{}, one}, {{}, other}}, receipts);
  };
  const ShownLog::Line a{stamped(2), "a"}, b{stamped(4), "b"}, early_b{stamped(1), "b"};
  CHECK(flaws({a, b}, {a, {stamped(3), "foreign"}, b}) == LogFlaws{});
  CHECK(flaws({a}, {a}) == LogFlaws{.lost = 1});
  CHECK(flaws({a, b}, {b}) == LogFlaws{.differ = 1});
  CHECK(flaws({a, b}, {a, {stamped(5), "b"}}) == LogFlaws{.differ = 1});
  CHECK(flaws({a, b}, {a, b, {stamped(5), "b"}}).twice == 1);
  CHECK(flaws({a, b}, {b, a}) == LogFlaws{.out_of_order = 1});
  CHECK(flaws({early_b, a}, {early_b, a}) == LogFlaws{.out_of_order = 1});
}

TEST_CASE("a log is read page by page, and never in circles") {
  const auto page = nlohmann::json::parse(
      R"({"messages":[{"stamp":{"time":7,"node":3},"origin":"1.1"}],"more":true})");
  ShownLog log;
  CHECK(log.add_page(page));
  CHECK(log.next_page() == "/v1/messages?limit=1000&after=7.3");
  CHECK_FALSE(log.add_page(page));
  for (const char* rubbish : {"", "[]", R"({"messages":[{"stamp":1}],"more":false})"})
    CHECK_FALSE(log.add_page(nlohmann::json::parse(rubbish, nullptr, false)));
  CHECK_FALSE(log.whole);
  CHECK(log.add_page(nlohmann::json::parse(R"({"messages":[],"more":false})")));
  CHECK(log.whole);
}

}  // namespace
}  // namespace lockstep::node
