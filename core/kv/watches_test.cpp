#include "core/kv/watches.hpp"

#include <doctest/doctest.h>

#include <map>

#include "core/base/random.hpp"

namespace lockstep::kv {
namespace {

TEST_CASE("a feed forgets its oldest changes, and says so") {
  Feed feed(300);
  feed.begin_after(Revision(4));
  const Change a{Revision(5), Happened::put, "a"}, b{Revision(7), Happened::put, "b"};
  feed.add(a);
  feed.add(b);
  CHECK(feed.follow({{"", true}, Revision(4)}, Revision(8)) ==
        Result(Followed{Revision(8), {a, b}}));
  CHECK(feed.follow({{"a"}, Revision(5)}, Revision(8)) == Result(Followed{Revision(8)}));
  CHECK(feed.follow({{"a"}, Revision(9)}, Revision(8)) == Result(Followed{Revision(9)}));
  CHECK(feed.follow({{"a"}, Revision(3)}, Revision(8)) == Result(Refused{Why::too_old}));
  feed.add({Revision(9), Happened::erase, "b"});
  CHECK(feed.horizon() == Revision(5));
  CHECK(feed.follow({{"b"}, Revision(4)}, Revision(9)) == Result(Refused{Why::too_old}));
}

TEST_CASE("a page of changes ends between two revisions") {
  Feed feed(4 * page_bytes);
  feed.add({Revision(1), Happened::put, "a", std::string(page_bytes, 'x')});
  feed.add({Revision(1), Happened::put, "b"});
  feed.add({Revision(3), Happened::put, "c"});
  const auto followed = std::get<Followed>(feed.follow({{"", true}, {}}, Revision(3)));
  CHECK(followed.upto == Revision(1));
  CHECK(followed.changes.size() == 2);
}

TEST_CASE("a watch of a quiet key outlives the feed") {
  Feed feed(300);
  Watches watches;
  std::vector<const Change*> changes;
  watches.add(WatchId(1), {"quiet"}, {});
  CHECK(watches.next(WatchId(1), feed, changes) == Watches::Next::nothing);
  for (Revision at(1); at < Revision(20); ++at) {
    feed.add({at, Happened::put, "busy"});
    CHECK(watches.notice(feed, at).empty());
  }
  CHECK(watches.position(WatchId(1)) == Revision(19));
  feed.add({Revision(20), Happened::put, "quiet"});
  CHECK(watches.notice(feed, Revision(20)) == std::vector{WatchId(1)});
  CHECK(watches.next(WatchId(1), feed, changes) == Watches::Next::changes);
  CHECK(watches.next(WatchId(1), feed, changes) == Watches::Next::nothing);
  feed.begin_after(Revision(30));
  CHECK(watches.notice(feed, Revision(30)) == std::vector{WatchId(1)});
  CHECK(watches.next(WatchId(1), feed, changes) == Watches::Next::too_old);
}

// Watches beside a list of all that ever changed.
struct WatchedFeed {
  struct Reader {
    Span span;
    Revision after;
    std::vector<Change> told = {};
    bool is_due = true;
  };

  std::string draw_key() { return std::string("abb").substr(random.below(2), random.below(4)); }
  void write() {
    ++applied;
    for (auto count = random.below(3); count-- > 0;) {
      all.push_back({applied, Happened::put, draw_key()});
      feed.add(all.back());
    }
  }
  void add() {
    const Reader reader{{draw_key(), random.below(2) == 0},
                        Revision(random.below(applied.value() + 3))};
    watches.add(++last, reader.span, reader.after);
    readers.emplace(last, reader);
  }
  void notice() {
    for (const WatchId id : watches.notice(feed, applied))
      CHECK_FALSE(std::exchange(readers.at(id).is_due, true));
  }
  void read(WatchId id) {
    Reader& reader = readers.at(id);
    std::vector<const Change*> changes;
    const Watches::Next next = watches.next(id, feed, changes);
    for (const Change* change : changes) reader.told.push_back(*change);
    std::vector<Change> owed;
    for (const Change& change : all) {
      if (reader.span.has(change.key) && reader.after < change.revision &&
          change.revision <= watches.position(id))
        owed.push_back(change);
    }
    CHECK(reader.told == owed);
    reader.is_due = next == Watches::Next::changes;
    if (next != Watches::Next::too_old) return;
    CHECK(watches.position(id) < feed.horizon());
    watches.remove(id);
    readers.erase(id);
  }
  void read_some() {
    for (WatchId id(1); id <= last; ++id) {
      if (readers.contains(id) && readers.at(id).is_due && random.below(2) == 0) read(id);
    }
  }

  Random random;
  Feed feed{2000};
  Watches watches = {};
  std::vector<Change> all = {};
  std::map<WatchId, Reader> readers = {};
  Revision applied = {};
  WatchId last = {};
};

TEST_CASE("every watch is told what a filter over all changes has, or that it is too old") {
  std::size_t told = 0, too_old = 0;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    CAPTURE(seed);
    WatchedFeed w{Random(seed)};
    for (int step = 0; step < 150; ++step) {
      const auto what = w.random.below(10);
      if (what < 3) w.write();
      if (what == 3) w.add();
      if (what == 4 || what == 5) w.notice();
      if (what > 5) w.read_some();
    }
    w.notice();
    for (WatchId id(1); id <= w.last; ++id) {
      while (w.readers.contains(id) && w.readers.at(id).is_due) w.read(id);
      if (!w.readers.contains(id)) continue;
      CHECK(w.watches.position(id) >= w.applied);
      w.read(id);
      told += w.readers.at(id).told.size();
    }
    too_old += w.last.value() - w.readers.size();
  }
  CHECK(told > 1000);
  CHECK(too_old > 100);
}

}  // namespace
}  // namespace lockstep::kv
