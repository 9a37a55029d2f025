#include "core/base/disk_watch.hpp"

#include <doctest/doctest.h>

namespace lockstep {
namespace {

TEST_CASE("a disk is stalled while its oldest write has waited for the timeout") {
  const Instant start;
  DiskWatch disk;
  CHECK(disk.is_usable(start + seconds(100), seconds(1)));
  disk.wrote(start, RecordSeq(1));
  disk.wrote(start + milliseconds(500), RecordSeq(2));
  CHECK_FALSE(disk.is_stalled(start + milliseconds(999), seconds(1)));
  CHECK(disk.is_stalled(start + seconds(1), seconds(1)));
  disk.persisted(RecordSeq(1));
  CHECK_FALSE(disk.is_stalled(start + seconds(1), seconds(1)));
  CHECK(disk.is_stalled(start + milliseconds(1500), seconds(1)));
  disk.persisted(RecordSeq(2));
  CHECK(disk == DiskWatch());
}

TEST_CASE("a large write gets more time, and a full disk is not usable") {
  const Instant start;
  DiskWatch disk;
  disk.wrote(start, RecordSeq(1), std::uint64_t{16} << 20U);
  CHECK(disk.is_usable(start + milliseconds(2023), seconds(1)));
  CHECK_FALSE(disk.is_usable(start + milliseconds(2024), seconds(1)));
  disk.persisted(RecordSeq(1));
  disk.set_full(true);
  CHECK_FALSE(disk.is_usable(start, seconds(1)));
}

}  // namespace
}  // namespace lockstep
