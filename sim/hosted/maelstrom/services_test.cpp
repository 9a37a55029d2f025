#include "sim/hosted/maelstrom/services.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::maelstrom {

namespace {

Body call_service(Services& services, const char* node, const char* service, const Body& request) {
  return Body::parse(services.answer({node, service, request.dump()}).body);
}

TEST_CASE("maelstrom: seq-kv gives stale reads, but none older than the caller has seen") {
  Services services(1);
  const Body read{{"type", "read"}, {"key", 0}};
  int seen = 0, stale = 0;
  for (int value = 1; value <= 100; ++value) {
    call_service(services, "n0", "seq-kv", {{"type", "write"}, {"key", 0}, {"value", value}});
    CHECK(call_service(services, "n0", "seq-kv", read)["value"] == value);
    const int found = call_service(services, "n1", "seq-kv", read).value("value", 0);
    CHECK(found >= std::exchange(seen, found));
    stale += found < value ? 1 : 0;
  }
  CHECK(stale > 10);
  call_service(services, "n2", "seq-kv", {{"type", "write"}, {"key", 1}, {"value", 1}});
  CHECK(call_service(services, "n2", "seq-kv", read)["value"] == 100);
}

TEST_CASE("maelstrom: the replicas of lww-kv converge") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Services services(seed);
    for (const int value : {1, 2, 3})
      call_service(services, "n0", "lww-kv", {{"type", "write"}, {"key", 0}, {"value", value}});
    std::set<int> late_reads;
    for (int count = 0; count < 60; ++count) {
      const Body reply = call_service(services, "n0", "lww-kv", {{"type", "read"}, {"key", 0}});
      if (count >= 50) late_reads.insert(reply.at("value").get<int>());
    }
    CHECK(late_reads.size() == 1);
  }
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
