#include "tools/bench/node/zookeeper/watchers.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <set>
#include <string>

#include "tools/bench/node/zookeeper/stand_in_for_tests.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using namespace stand_in;

std::string event_frame(const std::string& path, std::size_t kind = 3) {
  return framed(std::string(12, '\xff') + int_of(0) + int_of(kind) + int_of(3) + framed(path));
}

// Three watchers and two writers. The last watcher gets of each write what `for_last` says.
struct Watched {
  explicit Watched(const std::function<std::string(const std::string& path)>& for_last)
      : server(5, [this, for_last](const Asked& asked) {
          if (asked.type == set_data)
            server.tell_watchers([&](std::size_t place) {
              return place == 2 ? for_last(asked.path) : event_frame(asked.path);
            });
          return well_done(asked, 0);
        }) {}

  LoadResult run(Duration patience = seconds(60)) {
    const LoadResult result = run_watches(server.port(), {.watchers = 3,
                                                          .window = 2,
                                                          .length = seconds(1),
                                                          .keys = 2,
                                                          .value_bytes = 8,
                                                          .patience = patience,
                                                          .ping_every = milliseconds(20)});
    server.wait();
    return result;
  }

  StandIn server;
};

TEST_CASE("watches: every event of every watcher counts, and sessions are kept alive and closed") {
  Watched watched([](const std::string& path) { return event_frame(path); });
  const LoadResult result = watched.run();
  CHECK(result.errors == 0);
  CHECK(result.p50_ms > 0);
  // It takes a little longer than its length.
  CHECK(counted(result) <= 3 * watched.server.asked(set_data));
  CHECK(counted(result) > 0);
  CHECK(watched.server.asked(add_watch) == 3);
  CHECK(watched.server.paths(add_watch) == std::set<std::string>{"/busy"});
  CHECK(watched.server.paths(set_data) == std::set<std::string>{"/busy/0", "/busy/1"});
  CHECK(watched.server.asked(ping) >= 3);
  CHECK(watched.server.asked(close_session) == 5);
}

TEST_CASE("watches: an event of another kind is an error") {
  Watched watched([](const std::string& path) { return event_frame(path, 2); });
  const LoadResult result = watched.run();
  CHECK(result.errors == watched.server.asked(set_data));
}

TEST_CASE("watches: an event of another child than the others heard of is an error") {
  Watched watched([](const std::string&) { return event_frame("/busy/9"); });
  const LoadResult result = watched.run();
  CHECK(result.errors >= watched.server.asked(set_data));
}

TEST_CASE("watches: no write follows one that a watcher lacks, and that is told of") {
  Watched watched([](const std::string&) { return ""; });
  CHECK(what_is_thrown([&] {
          (void)watched.run(seconds(2));
        }).starts_with("watchers of zookeeper: 0 of 2 changes reached all watchers;"));
}

TEST_CASE("watches: an event too many is told of") {
  Watched watched([](const std::string& path) { return event_frame(path) + event_frame(path); });
  CHECK(
      what_is_thrown([&] {
        (void)watched.run();
      }).starts_with("watchers of zookeeper: a watcher received more changes than were written;"));
}

TEST_CASE("watches: a watcher whose session breaks while it waits is told of") {
  Watched watched([](const std::string&) { return framed(std::string(12, '\xff') + int_of(0)); });
  CHECK(what_is_thrown([&] {
          (void)watched.run();
        }).starts_with("watchers of zookeeper: received a truncated event;"));
}

}  // namespace
}  // namespace lockstep::processes::zookeeper
