#include "tools/bench/node/zookeeper/load.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "tools/bench/node/zookeeper/keys.hpp"
#include "tools/bench/node/zookeeper/stand_in_for_tests.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using namespace stand_in;

Traffic traffic(unsigned connections, bool writes) {
  return {.connections = connections,
          .writes = writes,
          .length = seconds(1),
          .keys = 5,
          .value_bytes = 8};
}

TEST_CASE("puts: every answer in time counts, over all keys, and sessions are closed") {
  StandIn server(3, [](const Asked& asked) { return well_done(asked, 8); });
  const LoadResult result = run_load(server.port(), traffic(3, true));
  server.wait();
  CHECK(result.errors == 0);
  CHECK(result.p50_ms > 0);
  CHECK(result.p50_ms < 1000);
  // At the end each connection may have had one under way.
  CHECK(server.asked(set_data) >= counted(result));
  CHECK(server.asked(set_data) <= counted(result) + 3);
  CHECK(server.paths(set_data).size() == 5);
  CHECK(server.asked(close_session) == 3);
  CHECK(server.asked(stand_in::sync) + server.asked(get_data) == 0);
}

TEST_CASE("gets: a sync and the getData behind it are one operation") {
  StandIn server(2, [](const Asked& asked) { return well_done(asked, 8); });
  const LoadResult result = run_load(server.port(), traffic(2, false));
  server.wait();
  CHECK(result.errors == 0);
  CHECK(server.asked(stand_in::sync) == server.asked(get_data));
  CHECK(server.asked(get_data) >= counted(result));
  CHECK(server.asked(get_data) <= counted(result) + 2);
  CHECK(server.paths(stand_in::sync) == server.paths(get_data));
  CHECK(server.asked(set_data) == 0);
}

TEST_CASE("answers that say no, and values of another size, are counted as errors") {
  for (const bool writes : {true, false}) {
    CAPTURE(writes);
    StandIn server(1, [](const Asked& asked) {
      if (asked.type != set_data) return well_done(asked, 7);
      return framed(asked.xid + std::string(8, '\0') + "\xff\xff\xff\x9b"s);
    });
    const LoadResult result = run_load(server.port(), traffic(1, writes));
    server.wait();
    CHECK(counted(result) > 0);
    CHECK(result.errors == counted(result));
    CHECK(server.asked(close_session) == 1);
  }
}

TEST_CASE("a connection that breaks is an error, and the others go on") {
  std::atomic<int> sets = 0;
  StandIn server(2, [&](const Asked& asked) -> std::optional<std::string> {
    if (asked.type == set_data && ++sets == 1) return std::nullopt;
    return well_done(asked, 8);
  });
  const LoadResult result = run_load(server.port(), traffic(2, true));
  server.wait();
  CHECK(result.errors == 1);
  CHECK(server.asked(close_session) == 1);
}

TEST_CASE("an answer that is kept back is fetched with a ping") {
  std::string kept;
  StandIn server(1, [&](const Asked& asked) -> std::string {
    if (asked.type == ping) return std::exchange(kept, "") + well_done(asked, 0);
    if (asked.type != get_data) return well_done(asked, 8);
    kept = well_done(asked, 8);
    return "";
  });
  const LoadResult result = run_load(
      server.port(),
      {.connections = 1, .writes = false, .length = seconds(1), .keys = 5, .value_bytes = 8});
  server.wait();
  CHECK(result.errors == 0);
  CHECK(result.per_s >= 1);
  CHECK(server.asked(ping) >= server.asked(get_data));
  CHECK(server.asked(close_session) == 1);
}

TEST_CASE("an answer to another request ends the session") {
  StandIn server(1, [](const Asked& asked) {
    return well_done({"\0\0\0\x63"s, asked.path, asked.type}, 8);
  });
  CHECK(what_is_thrown([&] { (void)run_load(server.port(), traffic(1, true)); }) ==
        "ZooKeeper answered nothing: received a response that matches no request");
}

TEST_CASE("a server that gives no session is told of") {
  StandIn server(
      1, [](const Asked& asked) { return well_done(asked, 8); }, "\0\0\0\0"s);
  CHECK(what_is_thrown([&] { (void)run_load(server.port(), traffic(1, true)); }) ==
        "ZooKeeper opened 0 of 1 sessions: the server refuses a session");
}

TEST_CASE("every key is created once") {
  StandIn server(1, [](const Asked& asked) { return well_done(asked, 8); });
  create_keys(server.port(), 3, 8);
  server.wait();
  CHECK(server.asked(create) == 3);
  CHECK(server.paths(create) == std::set<std::string>{"/key-0", "/key-1", "/key-2"});
  CHECK(server.asked(close_session) == 1);
}

TEST_CASE("a key that cannot be created is told of") {
  StandIn server(1, [](const Asked& asked) {
    return framed(asked.xid + std::string(8, '\0') + "\xff\xff\xff\x92"s);
  });
  CHECK(what_is_thrown([&] { create_keys(server.port(), 3, 8); }) ==
        "ZooKeeper has not created all of 3 znodes: error -110");
}

TEST_CASE("items are created a hundred at once, and the one to blame is told of") {
  std::size_t requests = 0;
  StandIn server(2, [&](const Asked& asked) {
    if (asked.type != multi) return well_done(asked, 0);
    if (++requests <= 3) return answer_with(asked, part_head(create) + framed("/p") + parts_end());
    return answer_with(asked, failed_part(0) + failed_part(-110) + failed_part(-2) + parts_end());
  });
  create_items(server.port(), 150, 50, 8);
  CHECK(what_is_thrown([&] { create_items(server.port(), 150, 50, 8); }) ==
        "ZooKeeper has not created all of 202 znodes: error -110");
  server.wait();
  CHECK(server.asked(multi) == 4);
}

}  // namespace
}  // namespace lockstep::processes::zookeeper
