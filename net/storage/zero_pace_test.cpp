#include "net/storage/zero_pace.hpp"

#include <doctest/doctest.h>

#include "net/storage/faulty_files_for_tests.hpp"
#include "net/storage/folder.hpp"

namespace lockstep::net::storage {
namespace {

TEST_CASE("zeros trickle while records come and leave them the time") {
  const ZeroPace::Clock::time_point now(std::chrono::seconds(1));
  ZeroPace pace(1000, 500);
  CHECK_FALSE(pace.trickles(now, 100, 500));
  CHECK(pace.trickles(now, 100, 490));
  CHECK(pace.trickles(now + ZeroPace::rest, 100, 490));
  SUBCASE("not when those have ended") {
    CHECK_FALSE(pace.trickles(now + ZeroPace::quiet, 100, 490));
  }
  SUBCASE("not when they gain on them") {
    CHECK_FALSE(pace.trickles(now, 400, 400));
    CHECK(pace.trickles(now, 401, 400));
    CHECK_FALSE(pace.trickles(now, 999, 250));
  }
}

TEST_CASE("a segment that is made in small and whole steps is all there after a power cut") {
  FaultyFiles files;
  std::vector<std::uint64_t> kibibytes;
  const Pause pause = [&](std::uint64_t made) {
    kibibytes.push_back(made / 1024);
    return kibibytes.size() < 3;
  };
  CHECK(make_segment(files, "data", 2, 800'000, "", pause).size() == 800'000);
  CHECK(kibibytes == std::vector<std::uint64_t>{260, 276, 292, 516, 772});
  files.cut_power();
  CHECK(files.at("data/segment-00000002").durable == std::string(800'000, '\0'));
}

}  // namespace
}  // namespace lockstep::net::storage
