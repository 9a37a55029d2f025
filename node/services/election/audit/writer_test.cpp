#include "node/services/election/audit/writer.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <set>
#include <thread>

#include "node/services/election/audit/reader.hpp"
#include "node/services/election/audit/trails_for_tests.hpp"

namespace lockstep::node {
namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

// What a writer tells.
class Told {
 public:
  AuditWriter::Tell teller() {
    return [this](std::string_view sentence) {
      const std::lock_guard lock(mutex_);
      sentences_.emplace_back(sentence);
      more_.notify_all();
    };
  }
  bool hears(const std::string& part) {
    std::unique_lock lock(mutex_);
    return more_.wait_for(lock, 60s, [&] {
      for (const std::string& sentence : sentences_)
        if (sentence.find(part) != std::string::npos) return true;
      return false;
    });
  }
  std::size_t count() {
    const std::lock_guard lock(mutex_);
    return sentences_.size();
  }

 private:
  std::mutex mutex_;
  std::condition_variable more_;
  std::vector<std::string> sentences_;
};

bool written_upto(const AuditWriter& writer, std::uint64_t sequence) {
  const auto deadline = Clock::now() + 60s;
  while (writer.status().written != audit::Sequence(sequence)) {
    if (Clock::now() > deadline) return false;
    std::this_thread::sleep_for(1ms);
  }
  return true;
}

std::uint64_t whole_upto(const std::string& file) {
  const AuditVerdict verdict = AuditReader(file).verify(std::nullopt);
  CHECK_MESSAGE(verdict.wrong.empty(), verdict.sentence);
  return verdict.last.value();
}

std::vector<audit::Event> part(const std::vector<audit::Event>& events, std::size_t from,
                               std::size_t upto) {
  return {events.begin() + static_cast<std::ptrdiff_t>(from),
          events.begin() + static_cast<std::ptrdiff_t>(upto)};
}

// Somebody else's write lock on the file.
struct Lock {
  explicit Lock(const std::string& file) : other(file, Sqlite::Access::write, seconds(1)) {
    other.run("BEGIN IMMEDIATE");
  }
  Sqlite other;
};

bool comes_true(const std::function<bool()>& condition) {
  const auto deadline = Clock::now() + 60s;
  while (!condition()) {
    if (Clock::now() > deadline) return false;
    std::this_thread::sleep_for(1ms);
  }
  return true;
}

// How often this thread has gone to sleep.
long times_blocked() {
  rusage usage{};
  REQUIRE(::getrusage(RUSAGE_THREAD, &usage) == 0);
  return usage.ru_nvcsw;
}

std::set<std::string> running_threads() {
  std::set<std::string> ids;
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task"))
    ids.insert(task.path().string());
  return ids;
}

// A writer that has written 1500 of 1600 events.
struct BusyWriter {
  BusyWriter() {
    std::filesystem::create_directory(data);
    writer.emplace(AuditDatabase(file, test_owner),
                   AuditWriter::Options{.retry = milliseconds(20), .patience = seconds(60)},
                   told.teller());
    REQUIRE(writer->catch_up(part(events, 0, 1500)).empty());
    REQUIRE(comes_true([&] { return writer->holds(audit::Sequence(1500)); }));
  }
  void record_the_rest() {
    for (const audit::Event& event : part(events, 1500, 1600)) writer->record(event);
  }

  AuditFolder folder;
  std::string data = folder.path() / "data", file = data + "/audit.db";
  std::vector<audit::Event> events = events_for_tests(1600);
  Told told;
  std::optional<AuditWriter> writer;
};

TEST_CASE_FIXTURE(BusyWriter, "files that are taken away are written again with the whole trail") {
  namespace fs = std::filesystem;
  SUBCASE("all are deleted") {
    for (const char* suffix : {"-shm", "-wal", ""}) fs::remove(file + suffix);
  }
  SUBCASE("the database is deleted") { fs::remove(file); }
  SUBCASE("the -wal file is deleted") { fs::remove(file + "-wal"); }
  SUBCASE("the -shm file is deleted") { fs::remove(file + "-shm"); }
  SUBCASE("the database is renamed") {
    fs::rename(file, file + ".old");
    REQUIRE(told.hears("written the whole trail there again"));
    CHECK(whole_upto(file + ".old") == 1500);
  }
  SUBCASE("another file takes its place") {
    std::ofstream(file + ".other") << "notes";
    fs::rename(file + ".other", file);
    REQUIRE(told.hears("is now " + file + ".found-1"));
    CHECK(fs::file_size(file + ".found-1") == 5);
  }
  record_the_rest();
  CHECK(told.hears("written the whole trail there again"));
  REQUIRE(comes_true([&] { return writer->holds(audit::Sequence(1600)); }));
  CHECK(writer->status().restored > 0);
  CHECK(writer->status().problem.empty());
  CHECK(whole_upto(file) == 1600);
  writer.reset();
  CHECK(whole_upto(file) == 1600);
}

TEST_CASE_FIXTURE(BusyWriter, "without its directory the writer holds nothing, and waits") {
  std::filesystem::rename(data, data + ".old");
  CHECK(!writer->holds(audit::Sequence(1)));
  std::filesystem::create_directory(data);
  REQUIRE(told.hears("the directory of " + file));
  record_the_rest();
  CHECK(!writer->status().problem.empty());
  CHECK(std::filesystem::is_empty(data));
  std::filesystem::rename(data + ".old", data);
  REQUIRE(comes_true([&] { return writer->holds(audit::Sequence(1600)); }));
  CHECK(whole_upto(file) == 1600);
}

TEST_CASE_FIXTURE(BusyWriter, "another program may merge the -wal file, but not empty the files") {
  Sqlite(file, Sqlite::Access::write, seconds(5)).run("PRAGMA wal_checkpoint(TRUNCATE)");
  REQUIRE(comes_true([&] { return writer->holds(audit::Sequence(1500)); }));
  CHECK(writer->status().restored == 0);
  std::filesystem::resize_file(file, 0);
  CHECK(!writer->holds(audit::Sequence(1)));
  REQUIRE(told.hears("another program has overwritten it"));
  CHECK(!writer->holds(audit::Sequence(1)));
}

AuditDatabase impatient(const std::string& file) {
  return {file, test_owner, {.patience = milliseconds(1)}};
}

TEST_CASE("events are in the file soon, and all of them at the end") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(2000);
  {
    AuditWriter writer(AuditDatabase(folder.file(), test_owner), {.patience = seconds(60)},
                       told.teller());
    CHECK(writer.next() == audit::Sequence(1));
    writer.record(events[0]);
    CHECK(written_upto(writer, 1));
    for (const audit::Event& event : events) writer.record(event);
    CHECK(writer.next() == audit::Sequence(2001));
    const auto status = writer.status();
    CHECK(status.dropped == 0);
    CHECK_FALSE(status.behind);
  }
  CHECK(told.count() == 0);
  CHECK(whole_upto(folder.file()) == 2000);
}

TEST_CASE("while another process holds a lock events wait, and nobody else does") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(500);
  AuditWriter writer(impatient(folder.file()), {.retry = milliseconds(1)}, told.teller());
  {
    const Lock lock(folder.file());
    const long before = times_blocked();
    for (const audit::Event& event : events) writer.record(event);
    CHECK(times_blocked() - before < 250);
    CHECK(told.hears("cannot be written: database is locked"));
    const auto status = writer.status();
    CHECK(status.written == audit::Sequence(0));
    CHECK(status.waiting == 500);
    CHECK(status.problem == "database is locked");
  }
  CHECK(told.hears("has resumed"));
  CHECK(written_upto(writer, 500));
  CHECK(writer.status().problem == "");
  CHECK(whole_upto(folder.file()) == 500);
}

TEST_CASE("what finds the queue full is dropped and counted, and caught up on later") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(300);
  AuditWriter writer(impatient(folder.file()), {.most_events = 100, .retry = milliseconds(1)},
                     told.teller());
  {
    const Lock lock(folder.file());
    for (std::size_t i = 0; i < 150; ++i) writer.record(events[i]);
    CHECK(told.hears("behind from event 101 on"));
    CHECK(writer.status().dropped == 50);
    CHECK(told.count() <= 2);  // the lock, and once for all fifty
    CHECK(writer.status().behind);
    CHECK(writer.next() == audit::Sequence(101));
  }
  CHECK(written_upto(writer, 100));
  // There is room again, but no gap is written.
  writer.record(events[150]);
  CHECK(writer.status().dropped == 51);
  CHECK(whole_upto(folder.file()) == 100);

  CHECK(writer.catch_up(part(events, 0, 151)) == "");
  CHECK_FALSE(writer.status().behind);
  for (std::size_t i = 151; i < 200; ++i) writer.record(events[i]);
  CHECK(writer.status().dropped == 51);
  CHECK(written_upto(writer, 200));
  CHECK(whole_upto(folder.file()) == 200);
}

TEST_CASE("a disk that fills up: dropped, told, and caught up on at the next start") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(3000);
  std::uint64_t there = 0;
  {
    AuditWriter writer(AuditDatabase(folder.file(), test_owner, {.most_bytes = 12 * 4096}),
                       {.most_events = 200, .retry = milliseconds(1), .patience = seconds(60)},
                       told.teller());
    for (const audit::Event& event : events) {
      writer.record(event);
      if (event.sequence.value() % 50 != 0) continue;
      // The queue must not overflow before the disk is full.
      REQUIRE(comes_true([&] {
        const auto status = writer.status();
        return status.waiting == 0 || !status.problem.empty();
      }));
    }
    CHECK(told.hears("database or disk is full"));
    CHECK(writer.status().dropped > 0);
    there = writer.status().written.value();
  }
  CHECK(whole_upto(folder.file()) >= there);
  AuditWriter writer(AuditDatabase(folder.file(), test_owner), {.most_events = 10}, told.teller());
  CHECK(writer.catch_up(events) == "");
  CHECK(written_upto(writer, 3000));
  CHECK(writer.status().dropped == 0);
  CHECK(whole_upto(folder.file()) == 3000);
}

TEST_CASE("records that do not continue the file leave it as it is") {
  AuditFolder folder;
  const auto events = events_for_tests(20);
  { AuditDatabase(folder.file(), test_owner).append(part(events, 0, 10)); }
  AuditWriter writer(AuditDatabase(folder.file(), test_owner), {}, nullptr);
  CHECK(writer.next() == audit::Sequence(11));
  CHECK(writer.catch_up({}) == "the file ends with event 10, which the node's records do not have");
  CHECK(writer.catch_up(part(events, 0, 9)) ==
        "the file ends with event 10, which the node's records do not have");
  CHECK(writer.catch_up(part(events, 10, 20)) ==
        "the file ends with event 10, which the node's records do not have");
  auto other = events;
  other[9].at = Instant(-77);
  CHECK(writer.catch_up(other) == "event 10 in the file differs from the node's records");
  other = events;
  other.erase(other.begin() + 15);
  CHECK(writer.catch_up(other) == "event 17 of the node's records does not follow event 15");
  CHECK(writer.next() == audit::Sequence(11));
  CHECK(writer.catch_up(part(events, 9, 20)) == "");
  CHECK(written_upto(writer, 20));
  CHECK(whole_upto(folder.file()) == 20);
}

TEST_CASE("an event of another trail is not written") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(5);
  AuditWriter writer(AuditDatabase(folder.file(), test_owner), {.patience = seconds(60)},
                     told.teller());
  writer.record(events[0]);
  audit::Event foreign = events[1];
  foreign.previous = sha256("x");
  writer.record(foreign);
  CHECK(told.hears("behind from event 2 on"));
  CHECK(writer.status().dropped == 1);
  writer.record(events[1]);
  CHECK(written_upto(writer, 2));
}

TEST_CASE("the end does not wait for a lock that stays") {
  AuditFolder folder;
  Told told;
  const auto events = events_for_tests(5);
  AuditDatabase database(folder.file(), test_owner, {.patience = seconds(3)});
  const auto threads_before = running_threads();
  {
    const Lock lock(folder.file());
    const auto start = Clock::now();
    {
      AuditWriter writer(std::move(database), {.patience = milliseconds(100)}, told.teller());
      writer.record(events[0]);
    }
    CHECK(Clock::now() - start >= 100ms);
    // The thread that was left behind fails later, and tells nobody. A destructor that had waited
    // for the thread would have let it report the lock.
    REQUIRE(comes_true([&] {
      const auto threads = running_threads();
      return std::includes(threads_before.begin(), threads_before.end(), threads.begin(),
                           threads.end());
    }));
    CHECK(told.count() == 0);
  }
  CHECK(whole_upto(folder.file()) == 0);
}

TEST_CASE("the end tries once more, and then gives up") {
  AuditFolder folder;
  const auto events = events_for_tests(5);
  const Lock lock = [&] {
    AuditDatabase made(folder.file(), test_owner);
    return Lock(folder.file());
  }();
  const auto start = Clock::now();
  const AuditWriter::Options options{.retry = seconds(120), .patience = seconds(120)};
  { AuditWriter(impatient(folder.file()), options, nullptr).record(events[0]); }
  CHECK(Clock::now() - start < 120s);
}

}  // namespace
}  // namespace lockstep::node
