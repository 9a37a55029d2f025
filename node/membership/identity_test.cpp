#include "node/membership/identity.hpp"

#include <doctest/doctest.h>

#include "net/storage/faulty_files_for_tests.hpp"
#include "net/storage/log_store_for_tests.hpp"

namespace lockstep::node {
namespace {

using net::FaultyFiles;
using net::Warnings;

Start start_of(std::uint64_t folder, std::uint64_t number, std::vector<std::uint32_t> marks) {
  return {raft::FolderId(folder), number, std::move(marks)};
}

// A start in which the node meets a peer.
Start shown_start(net::Files& files, net::Log& log) {
  Identity identity(files, "data", 77, false, log);
  identity.record_start();
  return identity.start();
}

TEST_CASE("a start on an older copy is known by its past") {
  const Start known = start_of(7, 5, {50});
  CHECK_FALSE(is_of_older_copy(known, start_of(7, 5, {50, 40})));      // the same start
  CHECK_FALSE(is_of_older_copy(known, start_of(7, 6, {60, 50, 40})));  // the next one
  CHECK_FALSE(is_of_older_copy(known, start_of(7, 8, {80, 70, 60, 50})));
  CHECK(is_of_older_copy(known, start_of(7, 4, {40, 30})));
  CHECK(is_of_older_copy(known, start_of(7, 5, {51, 40})));  // a second copy, started once more
  CHECK(is_of_older_copy(known, start_of(7, 7, {71, 61, 51, 40})));
  CHECK_FALSE(is_of_older_copy(known, start_of(8, 1, {10})));         // another folder
  CHECK_FALSE(is_of_older_copy(known, start_of(7, 90, {900, 890})));  // nobody can tell
}

TEST_CASE("starts are counted and marked, and belong to one log") {
  FaultyFiles files;
  Warnings log;
  const Start first = Identity(files, "data", 77, false, log).start();
  CHECK(first.folder == raft::FolderId(77));
  CHECK(first.number == 1);
  CHECK(first.marks.size() == 1);
  Start last = first;
  for (std::uint64_t number = 2; number <= 40; ++number) {
    const Start next = shown_start(files, log);
    CHECK(next.number == number);
    CHECK_FALSE(is_of_older_copy(last, next));
    last = next;
  }
  CHECK(last.marks.size() == kept_marks);
  CHECK(Identity(files, "data", 78, false, log).start().number == 1);
}

TEST_CASE("starts that meet no peer push out no mark") {
  FaultyFiles files;
  Warnings log;
  const Start first = shown_start(files, log);
  for (std::size_t start = 0; start < 2 * kept_marks; ++start) {
    const Identity alone(files, "data", 77, false, log);
  }
  const Start next = shown_start(files, log);
  CHECK(next.number == 2);
  CHECK(next.marks.back() == first.marks.front());
}

TEST_CASE("a start that cannot be recorded is not shown") {
  FaultyFiles files;
  Warnings log;
  const Start first = shown_start(files, log);
  Identity identity(files, "data", 77, false, log);
  files.error = ENOSPC;
  files.fail_at = files.calls + 1;
  files.fail_for_good = true;
  identity.record_start();
  CHECK(identity.start() == first);
}

TEST_CASE("a refused copy stays refused, however often it starts") {
  FaultyFiles files;
  Warnings log;
  const NodeId peer(2);
  const Start much_later = start_of(9, 90, {901, 891});
  {
    Identity identity(files, "data", 77, false, log);
    identity.remember(peer, start_of(9, 3, {30}));
    CHECK_FALSE(identity.refuses(peer, much_later));
    CHECK(identity.refuses(peer, start_of(9, 3, {31})));
    identity.save();
  }
  Identity identity(files, "data", 77, false, log);
  CHECK(identity.refuses(peer, much_later));
  CHECK_FALSE(identity.refuses(peer, start_of(9, 4, {40, 30})));  // the original returns
  identity.remember(peer, start_of(9, 4, {40, 30}));
  CHECK(identity.refuses(peer, much_later));
  identity.remember(peer, start_of(10, 1, {10}));  // an empty directory
  CHECK_FALSE(identity.refuses(peer, start_of(10, 90, {900})));
}

TEST_CASE("who goes by a list does so after a crash, and remembers whom it met") {
  FaultyFiles files;
  Warnings log;
  {
    Identity identity(files, "data", 77, false, log);
    CHECK_FALSE(identity.goes_by_list());
    identity.go_by_list(false);
    identity.remember(NodeId(2), start_of(9, 3, {30, 20}));
    identity.save();
    identity.remember(NodeId(3), start_of(8, 1, {10}));  // not saved
  }
  files.cut_power();
  Identity identity(files, "data", 77, false, log);
  CHECK(identity.goes_by_list());
  CHECK_FALSE(identity.is_older());
  REQUIRE(identity.latest_of(NodeId(2)) != nullptr);
  CHECK(*identity.latest_of(NodeId(2)) == start_of(9, 3, {30}));
  CHECK(identity.latest_of(NodeId(3)) == nullptr);
}

TEST_CASE("a log of before there were identities goes by the list") {
  FaultyFiles files;
  Warnings log;
  const Identity identity(files, "data", 77, true, log);
  CHECK(identity.goes_by_list());
  CHECK(identity.is_older());
}

TEST_CASE("a full disk keeps nobody from starting, a broken one does") {
  FaultyFiles files;
  Warnings log;
  { const Identity identity(files, "data", 77, false, log); }
  files.error = ENOSPC;
  files.fail_at = files.calls + 2;  // it is read, and not written
  files.fail_for_good = true;
  {
    const Identity identity(files, "data", 77, false, log);
    CHECK(identity.start().number == 1);
    CHECK(log.messages.size() == 1);
  }
  files.error = EIO;
  CHECK_THROWS_AS(Identity(files, "data", 77, false, log), net::StorageFailed);
}

TEST_CASE("whatever a crash leaves is an identity") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    FaultyFiles files;
    files.random = Random(seed);
    Warnings log;
    { const Identity identity(files, "data", 77, false, log); }
    files.fail_at = files.calls + 1 + seed % 14;
    files.fail_for_good = true;
    try {
      shown_start(files, log);
    } catch (const net::StorageFailed&) {
    }
    files.fail_at = 0;
    files.fail_for_good = false;
    files.cut_power();
    const std::uint64_t number = Identity(files, "data", 77, false, log).start().number;
    CHECK(number >= 2);
    CHECK(number <= 3);
  }
}

TEST_CASE("a file that is none of ours is refused") {
  FaultyFiles files;
  Warnings log;
  files.create("data/identity")->write(0, "{\"version\":1,\"folder\":77}");
  CHECK_THROWS_AS(Identity(files, "data", 77, false, log), net::LogDamaged);
  files.remove("data/identity");
  files.create("data/identity")->write(0, "{\"version\":9}");
  CHECK_THROWS_AS(Identity(files, "data", 77, false, log), net::LogForeign);
}

}  // namespace
}  // namespace lockstep::node
