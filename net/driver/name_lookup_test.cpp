#include "net/driver/name_lookup.hpp"

#include <doctest/doctest.h>

#include <future>

namespace lockstep::net {
namespace {

// A name server that does not respond until it is released or destroyed.
struct StalledNames {
  std::promise<void> release;
  NameLookup::Resolve resolve = [released = release.get_future().share()](const std::string&,
                                                                          ErrorCode& error) {
    released.wait();
    error = asio::error::host_not_found;
    return NameLookup::Endpoints();
  };
};

TEST_CASE("a stalled name delays neither another name nor the shutdown") {
  const StalledNames names;
  asio::io_context io;
  NameLookup stalled(io);
  stalled.start(
      "stalled", 1, [](auto, auto) { FAIL("it has no result"); }, names.resolve);
  NameLookup::Endpoints found;
  NameLookup(io).start("localhost", 7100, [&](auto, auto endpoints) { found = endpoints; });
  io.run_one_for(std::chrono::seconds(30));
  REQUIRE(!found.empty());
  CHECK(found.front().address().is_loopback());
  CHECK(found.front().port() == 7100);
  SUBCASE("while it is awaited") { CHECK_FALSE(io.stopped()); }
  SUBCASE("after it is cancelled") {
    stalled.cancel();
    io.poll();
    CHECK(io.stopped());
  }
}

TEST_CASE("a retry receives the result of the lookup that is still running") {
  StalledNames names;
  asio::io_context io;
  NameLookup lookup(io);
  lookup.start(
      "localhost", 1, [](auto, auto) { FAIL("it was cancelled"); }, names.resolve);
  lookup.cancel();
  ErrorCode result;
  lookup.start("localhost", 1, [&](auto error, auto) { result = error; });
  names.release.set_value();
  io.run();
  CHECK(result == asio::error::host_not_found);
}

}  // namespace
}  // namespace lockstep::net
