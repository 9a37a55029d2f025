#include "core/flood/pace.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <set>

namespace lockstep::flood {
namespace {

// A source behind a link that sends one chunk after another.
struct SlowLink {
  Duration per_chunk, latency;
  Pace pace{TransferConfig{.window = 16}};
  Instant now = {}, free = {};
  std::deque<std::pair<Instant, std::uint32_t>> coming = {};
  std::set<std::uint32_t> missing = {};  // and not asked for
  std::uint32_t sent = 0;

  // Returns the time that it took.
  Duration transfer(std::uint32_t chunks) {
    const Instant began = now;
    std::set<std::uint32_t> here;
    for (std::uint32_t number = 0; number < chunks; ++number) missing.insert(number);
    while (here.size() < chunks) {
      while (pace.has_room() && !missing.empty()) ask(missing.extract(missing.begin()).value());
      if (const auto due = pace.due(); due && *due < coming.front().first) {
        now = *due;
        for (const Pace::Asked& late : pace.take_late(now).chunks) {
          if (!here.contains(late.number)) missing.insert(late.number);
        }
        continue;
      }
      const auto [at, number] = coming.front();
      coming.pop_front();
      now = at;
      here.insert(number);
      missing.erase(number);
      for (const Pace::Asked& revived : pace.arrived(now, {}, number, true))
        missing.erase(revived.number);
    }
    return now - began;
  }
  void ask(std::uint32_t number) {
    pace.asked(now, {}, number);
    free = std::max(free, now + latency) + per_chunk;
    coming.emplace_back(free + latency, number);
    ++sent;
  }
};

TEST_CASE("few chunks are sent twice and the link stays busy, however slow it is") {
  for (const int ms : {1, 50, 500, 2500, 10'000, 40'000}) {
    CAPTURE(ms);
    SlowLink link{milliseconds(ms), milliseconds(1)};
    CHECK(link.transfer(200) <= milliseconds(ms) * 215);
    CHECK(link.sent <= 210);
  }
}

TEST_CASE("few chunks wait on a slow link, and many are in flight on a long one") {
  SlowLink slow{milliseconds(50), milliseconds(1)};
  (void)slow.transfer(100);
  CHECK(slow.pace.window() <= 4);
  SlowLink distant{microseconds(500), milliseconds(50)};
  CHECK(distant.transfer(1000) < seconds(3));
  CHECK(distant.pace.window() == 64);
}

TEST_CASE("the window recovers when the path becomes longer") {
  SlowLink link{microseconds(500), microseconds(100)};
  (void)link.transfer(500);
  link.latency = milliseconds(200);
  (void)link.transfer(500);
  CHECK(link.pace.window() == 64);
}

TEST_CASE("a chunk that others have overtaken is lost, which does not slow the rest down") {
  Pace pace{TransferConfig{}};
  const Instant start;
  pace.asked(start, {}, 0);
  pace.asked(start, {}, 1);
  (void)pace.arrived(start + milliseconds(1), {}, 1, true);
  const Pace::Late late = pace.take_late(pace.due().value());
  CHECK(late.chunks.size() == 1);
  CHECK_FALSE(late.is_silence);
  CHECK(pace.timeout() == seconds(2));
}

}  // namespace
}  // namespace lockstep::flood
