// Whole fetches among a few peers: slots, cancelling, changing files and full disks.
#include <doctest/doctest.h>

#include <deque>
#include <map>
#include <set>
#include <string>

#include "core/flood/flood_for_tests.hpp"

namespace lockstep::flood {
namespace {

// Peers 1 to 3, all neighbours. A message takes a millisecond, and so does a record.
class Trio {
 public:
  explicit Trio(const Config& config = quiet()) {
    for (std::uint32_t n = 1; n <= 3; ++n)
      peers_.push_back(linked(n, {n % 3 + 1, (n + 1) % 3 + 1}, config, {}, n));
  }

  void share(std::uint32_t node, const std::string& title, char letter, std::size_t chunks) {
    const std::string content(chunks * chunk_size, letter);
    letters_[id_of(manifest_of(content))] = letter;
    ask(node, Share{title, manifest_of(content)});
    run(milliseconds(2));
  }
  std::uint64_t ask(std::uint32_t node, Request what) {
    take(node, request(++requests_, std::move(what)));
    return requests_;
  }
  void fill_disk(std::uint32_t node, bool is_full) {
    take(node, Sampled{Vitals{.disk_latency = {}, .disk_full = is_full}});
  }
  void run(Duration time) {
    const Instant end = now_ + time;
    while (!events_.empty() && events_.begin()->first <= end) {
      const auto next = events_.extract(events_.begin());
      now_ = next.key();
      take(next.mapped().first, next.mapped().second);
    }
    now_ = end;
  }
  void run_until_chunks(std::size_t count) {
    for (int ms = 0; ms < 10'000 && chunks_sent < count; ++ms) run(milliseconds(1));
    REQUIRE(chunks_sent >= count);
  }
  [[nodiscard]] const Transfers& of(std::uint32_t node) const {
    return peers_[node - 1].transfers();
  }
  [[nodiscard]] char letter_at(std::uint32_t node, const std::string& title) const {
    const Listing* const listing = of(node).index().find(title);
    return listing == nullptr ? '-' : letters_.at(listing->file);
  }

  std::set<std::uint32_t> mute, hung;  // their messages are lost; their records wait
  std::map<std::uint64_t, Reply> replies;
  std::map<std::uint32_t, std::vector<Record>> logs;
  std::size_t chunks_sent = 0;

 private:
  void take(std::uint32_t node, const Event<Alphabet>& event) {
    const Instant soon = now_ + milliseconds(1);
    for (auto& effect : step(peers_[node - 1], now_, event)) {
      if (auto* sent = std::get_if<Send<Message>>(&effect); sent && !mute.contains(node)) {
        if (auto* chunk = std::get_if<Chunk>(&sent->message)) {
          chunk->content.bytes = std::string(chunk_size, letters_.at(chunk->file));
          ++chunks_sent;
        }
        events_.insert({soon, {sent->to.value(), from(node, sent->message)}});
      } else if (const auto* timer = std::get_if<SetTimer<Timer>>(&effect)) {
        events_.insert({timer->at, {node, fired(timer->timer, timer->epoch.value())}});
      } else if (const auto* written = std::get_if<Persist<Record>>(&effect)) {
        logs[node].insert(logs[node].end(), written->records.begin(), written->records.end());
        if (!hung.contains(node)) events_.insert({soon, {node, durable(logs[node].size())}});
      } else if (const auto* given = std::get_if<Answer<Reply>>(&effect)) {
        CHECK(replies.emplace(given->id.value(), given->reply).second);
      }
    }
  }

  std::vector<Flood> peers_;
  std::multimap<Instant, std::pair<std::uint32_t, Event<Alphabet>>> events_;
  std::map<FileId, char> letters_;
  Instant now_;
  std::uint64_t requests_ = 0;
};

Config with_one_slot() {
  Config config = quiet();
  config.transfer.max_fetches = 1;
  return config;
}

TEST_CASE("a fetch without a source holds no slot, and goes on when the source returns") {
  Trio trio(with_one_slot());
  trio.share(1, "film", 'f', 12);
  trio.share(2, "note", 'n', 1);
  trio.ask(3, Fetch{"film"});
  trio.run_until_chunks(4);
  trio.mute.insert(1);
  trio.ask(3, Fetch{"note"});
  trio.run(seconds(3));
  CHECK(trio.letter_at(3, "note") == 'n');
  trio.run(seconds(20));
  trio.mute.clear();
  trio.run(seconds(5));
  CHECK(trio.letter_at(3, "film") == 'f');
  CHECK(trio.chunks_sent == 13);
}

TEST_CASE("two peers that have the same part of a file are no source for each other") {
  Trio trio;
  trio.share(1, "film", 'f', 40);
  const auto second = trio.ask(2, Fetch{"film"});
  trio.run_until_chunks(8);
  trio.mute.insert(1);
  const auto third = trio.ask(3, Fetch{"film"});
  trio.run(seconds(200));
  CHECK(trio.replies.at(second) == Reply(Refused{"nobody has it"}));
  CHECK(trio.replies.at(third) == Reply(Refused{"nobody has it"}));
}

TEST_CASE("a cancelled fetch is answered, and is not there after a restart") {
  Trio trio(with_one_slot());
  trio.share(1, "film", 'f', 40);
  const auto film = trio.ask(3, Fetch{"film"});
  const auto queued = trio.ask(3, Fetch{"other"});
  trio.run_until_chunks(8);
  const auto first = trio.ask(3, Unshare{"other"});
  const auto second = trio.ask(3, Unshare{"film"});
  CHECK_FALSE(trio.replies.contains(second));  // not durable yet
  trio.run(seconds(10));
  for (const auto id : {film, queued})
    CHECK(trio.replies.at(id) == Reply(Refused{std::string(Refused::cancelled)}));
  for (const auto id : {first, second}) CHECK(trio.replies.at(id) == Reply(Done{}));
  CHECK(linked(3, {1}, quiet(), trio.logs[3]).transfers().fetching().empty());
}

TEST_CASE("the records of a cancelled fetch do not count for the next one") {
  Trio trio;
  trio.share(1, "film", 'f', 12);
  trio.hung.insert(3);
  trio.ask(3, Fetch{"film"});
  trio.run(seconds(2));
  trio.ask(3, Unshare{"film"});
  trio.ask(3, Fetch{"film"});
  trio.run_until_chunks(14);
  trio.hung.clear();
  trio.run(seconds(2));
  CHECK(trio.letter_at(3, "film") == 'f');
  CHECK(flaw_in(trio.logs[3]).empty());
}

TEST_CASE("a fetch takes the new version of a file that its source has changed") {
  Trio trio;
  trio.share(1, "draft", 'a', 40);
  const auto fetch = trio.ask(3, Fetch{"draft"});
  trio.run_until_chunks(4);
  SUBCASE("once") {
    trio.share(1, "draft", 'b', 3);
    trio.run(seconds(6));
    CHECK(trio.letter_at(3, "draft") == 'b');
  }
  SUBCASE("but not for ever") {
    for (const char letter : {'b', 'c', 'd', 'e'}) {
      trio.share(1, "draft", letter, 40);
      trio.run(milliseconds(100));
      if (letter != 'e') trio.run_until_chunks(trio.chunks_sent + 4);
    }
    trio.run(seconds(6));
    CHECK(std::get<Refused>(trio.replies.at(fetch)).why.starts_with("the file keeps changing"));
  }
  SUBCASE("and not another peer's file of that name while its source is away") {
    trio.mute.insert(1);
    trio.share(2, "draft", 'x', 1);
    trio.run(seconds(30));
    trio.mute.clear();
    trio.run(seconds(10));
    CHECK(trio.letter_at(3, "draft") == 'a');
  }
  CHECK(flaw_in(trio.logs[3]).empty());
}

TEST_CASE("a peer with a full disk asks for nothing, and gives nothing up") {
  Trio trio;
  trio.share(1, "film", 'f', 40);
  trio.ask(3, Fetch{"film"});
  trio.run_until_chunks(4);
  trio.fill_disk(3, true);
  trio.run(seconds(1));
  const std::size_t sent = trio.chunks_sent;
  trio.run(seconds(600));
  CHECK(trio.chunks_sent == sent);
  trio.fill_disk(3, false);
  trio.run(seconds(1));
  CHECK(trio.letter_at(3, "film") == 'f');
  CHECK(trio.chunks_sent == 40);
}

}  // namespace
}  // namespace lockstep::flood
