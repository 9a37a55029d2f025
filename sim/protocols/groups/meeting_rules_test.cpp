#include "sim/protocols/groups/meeting_rules.hpp"

#include <doctest/doctest.h>

#include "core/agenda/procedure.hpp"

namespace lockstep::sim::sharded {
namespace {

// Ana has the hall, and Zoe has accepted.
struct Met {
  store::Journal journal;
  std::uint64_t calls = 0;
  const agenda::Notice invited{1, agenda::News::invited, "ana~1", "ana"};

  Met() {
    book("ana", {"zoe"});
    done({0, "zoe", agenda::Reply{"ana~1"}});
  }
  void call(const kv::Action& action, const kv::Result& result) {
    journal.sent(Instant(), NodeId(1), ++calls, {.action = action});
    journal.ended(Instant(), NodeId(1), calls, kv::Finished{result});
  }
  static std::vector<kv::Item> items(const auto& value) {
    std::vector<kv::Item> one(1);
    wire::encode(value, one.front().value);
    return one;
  }
  void done(const agenda::Command& command) {
    call(agenda::procedure_of(command), kv::Committed{{}, true, items(agenda::Outcome())});
  }
  void book(const std::string& who, const std::vector<std::string>& guests) {
    done({0, who, agenda::Save{who + "~1", {.length = 3600, .room = "hall"}, guests}});
  }
  void read_event(agenda::Answer answer) {
    const agenda::Entry entry{1, agenda::Event{.plan = {}, .guests = {{"zoe", answer}}}};
    call(kv::Range{{agenda::entry_key("ana", "ana~1")}}, kv::Page{{}, items(entry)});
  }
  void read_feed(const agenda::Feed& feed) {
    call(kv::Range{{agenda::feed_key("zoe")}}, kv::Page{{}, items(feed)});
  }
  [[nodiscard]] std::string broken() const {
    store::Findings findings;
    check_calls(journal.calls(), findings);
    return findings.violations.empty() ? "" : findings.violations.front().rule;
  }
};

TEST_CASE_FIXTURE(Met, "the rules of meetings take what is right, and name what is not") {
  read_event(agenda::Answer::accepted);
  read_feed({.latest = {invited}});
  read_feed({.dropped = 1});
  CHECK(broken().empty());
  agenda::Notice other = invited;
  std::string rule = "wrong notice";
  SUBCASE("a room twice") {
    book("bob", {});
    rule = "room sold twice";
  }
  SUBCASE("an answer that is gone") {
    read_event(agenda::Answer::open);
    rule = "answer lost";
    CHECK(broken() == "answer lost");
  }
  SUBCASE("a notice that is gone without a word") { read_feed({}); }
  SUBCASE("a notice twice") {
    other.number = 2;
    read_feed({.latest = {invited, other}});
  }
  SUBCASE("a number twice") {
    other.about = "ana~2";
    read_feed({.dropped = 1, .latest = {other}});
  }
  CHECK(broken() == rule);
}

}  // namespace

}  // namespace lockstep::sim::sharded
