#include "sim/program/results/stamps.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <chrono>

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

TEST_CASE("stamps are known by their form, and order folders by when they were begun") {
  CHECK(begun_from("20261218T134154Z-seed1") == Begun{"20261218T134154Z", 1});
  CHECK(begun_from("20261218T134154Z-merged-12") == Begun{"20261218T134154Z", 12});
  CHECK(*begun_from("20261218T134154Z-seed1-10") > *begun_from("20261218T134154Z-seed7-9"));
  CHECK(*begun_from("20261218T134155Z-seed1") > *begun_from("20261218T134154Z-seed1-9"));
  for (const char* other :
       {"", "latest", "20261218T134154Z", "20261218T134154Z-", "20261218T134154Z-seed1.partial",
        "20261218T134154Z-seed1-", "20261218T134154Z-seed1-x", "2026-218T134154Z-seed1", "figures"})
    CHECK_FALSE(begun_from(other));
}

TEST_CASE("one second has as many stamps as are asked for, finished or not") {
  std::string place = fs::temp_directory_path() / "stamps-XXXXXX";
  REQUIRE(mkdtemp(place.data()) != nullptr);
  const StampTime when = std::chrono::sys_days(std::chrono::year(2026) / 12 / 18);
  const fs::path first = claim_stamp(place, "seed1", when);
  CHECK(first.filename() == "20261218T000000Z-seed1");
  CHECK(claim_stamp(place, "seed1", when).filename() == "20261218T000000Z-seed1-2");
  settle(first);
  CHECK(fs::is_directory(first));
  CHECK(claim_stamp(place, "seed5", when).filename() == "20261218T000000Z-seed5-3");
  relink(fs::path(place) / "latest", first.filename());
  relink(fs::path(place) / "latest", "20261218T000000Z-seed1-2.partial");
  CHECK(fs::read_symlink(fs::path(place) / "latest") == "20261218T000000Z-seed1-2.partial");
  fs::remove_all(place);
}

}  // namespace
}  // namespace lockstep::sim
