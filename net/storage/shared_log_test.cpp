#include "net/storage/shared_log.hpp"

#include <doctest/doctest.h>

#include <array>

#include "core/base/random.hpp"
#include "net/storage/log_store_for_tests.hpp"

namespace lockstep::net {
namespace {

constexpr std::uint64_t shared_segment = 4096;

StorageOptions guest_log(storage::MachineId machine) {
  StorageOptions options = small_log(shared_segment);
  options.folder = "guest-" + std::to_string(machine);
  return options;
}

// Three machines on one log.
struct Shared {
  Warnings warnings;
  SharedLog log;
  std::array<MachineLog*, 3> of;

  explicit Shared(Files& files)
      : log(files, small_log(shared_segment), warnings),
        of{&log.open(), &log.open(2, guest_log(2)), &log.open(3, guest_log(3))} {}
  void sync() {
    auto batch = log.take();
    log.write(batch);
    log.written(batch);
    log.prepare();
  }
  void rest() {
    while (log.has_work()) sync();
  }
  // The first machine writes so many records, each in place of the one before.
  void churn(int count) {
    for (int i = 0; i < count; ++i) {
      const std::uint64_t newest = of[0]->append(std::string(200, 's'));
      rest();
      of[0]->release(newest);
    }
    rest();
  }
};

TEST_CASE("until format 2 begins each machine has a log that an older version reads") {
  FaultyFiles files;
  Warnings warnings;
  {
    Shared shared(files);
    shared.of[1]->append("of a guest");
    shared.churn(100);
  }
  CHECK(reopened(files, warnings) == Records(100, std::string(200, 's')));
  CHECK(reopened(files, warnings, guest_log(2)) == Records{"of a guest"});
  CHECK(files.list("guest-3").empty());
}

TEST_CASE("a machine's log of format 1 is its beginning, until it is released") {
  FaultyFiles files;
  {
    Shared shared(files);
    shared.of[1]->append("old");
    shared.log.begin_format_2();
    shared.of[1]->append("new");
    shared.rest();
  }
  SUBCASE("released") {
    {
      Shared shared(files);
      CHECK(shared.of[1]->take_recovered() == Records{"old", "new"});
      shared.of[1]->release_oldest(1);
      shared.rest();
    }
    CHECK_FALSE(files.exists("guest-2/segment-00000001"));
    CHECK(Shared(files).of[1]->take_recovered() == Records{"new"});
  }
  SUBCASE("lost") {
    files.remove("guest-2/segment-00000001");
    CHECK_THROWS_WITH_AS(Shared{files}, doctest::Contains("has its record 2 where 1 was expected"),
                         LogDamaged);
  }
}

TEST_CASE("only the records that a machine takes at once must fit into memory") {
  FaultyFiles files;
  const Records many = some_records(200);
  {
    Shared shared(files);
    shared.log.begin_format_2();
    for (const std::string& record : many) shared.of[1]->append(record);
    shared.of[2]->append("few");
    shared.churn(100);
  }
  const auto limited = [](StorageOptions options) {
    options.memory_bytes = 1000;
    return options;
  };
  Warnings warnings;
  SharedLog log(files, limited(small_log(shared_segment)), warnings);
  CHECK(log.open(3, limited(guest_log(3))).take_recovered() == Records{"few"});
  MachineLog& large = log.open(2, limited(guest_log(2)));
  CHECK_THROWS_AS((void)large.take_recovered(), LogTooLarge);
  Records read;
  large.read_recovered([&](std::string_view record) { read.emplace_back(record); });
  CHECK(read == many);
}

TEST_CASE("what a quiet machine needs is copied forward, and the log stays within twice that") {
  for (const std::size_t count : {1U, 200U}) {
    FaultyFiles files;
    const Records quiet = some_records(count);
    {
      Shared shared(files);
      shared.log.begin_format_2();
      for (const std::string& record : quiet) shared.of[1]->append(record);
      const std::uint64_t needed = shared.of[1]->bytes_on_disk();
      std::uint64_t largest = 0;
      for (int turn = 0; turn < 200; ++turn) {
        shared.churn(10);
        largest = std::max(largest, files.used());
      }
      // A tenth more for the ends of such small segments, into which no record fits.
      CHECK(largest <= 2 * needed * 11 / 10 + 3 * shared_segment);
    }
    CHECK(Shared(files).of[1]->take_recovered() == quiet);
    files.remove("data/" + *std::prev(files.list("data").end(),
                                      static_cast<std::ptrdiff_t>(files.used() / shared_segment)));
    if (count > 1)
      CHECK_THROWS_WITH_AS(Shared{files},
                           doctest::Contains("first segments of the log are missing"), LogDamaged);
  }
}

TEST_CASE("copying leaves half a segment to the machines while the next one is being made") {
  FaultyFiles files;
  Shared shared(files);
  shared.log.begin_format_2();
  for (int i = 0; i < 200; ++i) shared.of[1]->append(std::string(100, 'q'));
  shared.churn(50);
  const std::uint64_t before = files.used();
  shared.log.set_eager(true);
  while (shared.log.has_work()) {
    auto batch = shared.log.take();
    shared.log.write(batch);
    shared.log.written(batch);
    REQUIRE(shared.of[0]->has_room());
  }
  shared.log.prepare();
  shared.rest();
  CHECK(files.used() < before);
}

// The naive twin of a machine's log: all that it ever appended.
struct Appended {
  Records all;
  std::size_t durable = 0, released = 0;  // of those
  std::size_t first = 0;                  // that the last opening found

  void compare(const Records& found) {
    first = found.empty() ? released
                          : static_cast<std::size_t>(
                                std::find(all.begin(), all.end(), found.front()) - all.begin());
    REQUIRE(first <= released);
    REQUIRE(first + found.size() >= durable);
    all.resize(durable = first + found.size());
    REQUIRE(std::equal(found.rbegin(), found.rend(), all.rbegin()));
  }
};

void shared_life(FaultyFiles& files, std::array<Appended, 3>& twins, Random& random) try {
  Shared shared(files);
  for (std::size_t m = 0; m < twins.size(); ++m) twins[m].compare(shared.of[m]->take_recovered());
  const std::size_t busy = random.below(twins.size());
  for (int turn = 0; turn < 60; ++turn) {
    if (random.below(30) == 0) shared.log.begin_format_2();
    for (auto left = random.below(4); left > 0; --left) {
      const std::size_t m = random.below(8) == 0 ? random.below(twins.size()) : busy;
      shared.of[m]->append(twins[m].all.emplace_back(std::string(random.below(400), 'r') +
                                                     std::to_string(random.next())));
    }
    auto batch = shared.log.take();
    shared.log.write(batch);
    Appended& twin = twins[busy];
    twin.released += random.below(twin.durable - twin.released + 1);
    shared.of[busy]->release_oldest(twin.released - twin.first);  // while a batch is out
    shared.log.written(batch);
    for (Appended& each : twins) each.durable = each.all.size();
    if (random.below(3) == 0) shared.log.prepare();
  }
} catch (const LogDamaged& error) {
  FAIL("a crash is no damage: " << std::string(error.what()));
} catch (const StorageFailed&) {
  REQUIRE(files.calls >= files.fail_at);
}

TEST_CASE("whenever the power goes, each machine finds what it has not released") {
  int cut = 0;
  for (std::uint64_t seed = 0; seed < 150; ++seed) {
    CAPTURE(seed);
    FaultyFiles files;
    files.random = Random(mix_seed(seed, 1));
    files.fail_for_good = true;
    Random random(seed);
    std::array<Appended, 3> twins;
    for (int life = 0; life < 12; ++life) {
      files.fail_at = files.calls + 1 + random.below(200);
      shared_life(files, twins, random);
      if (random.below(2) == 0) files.cut_power();
    }
    cut += files.exists("data/segment-00000001") ? 0 : 1;
  }
  CHECK(cut > 140);
}

}  // namespace
}  // namespace lockstep::net
