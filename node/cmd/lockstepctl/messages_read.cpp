// `lockstepctl messages read`, `messages watch`: what a member shows, and what comes to it.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "net/driver/alarm.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/commands.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

using MessageJson = nlohmann::ordered_json;
using Stamp = std::pair<std::uint64_t, std::uint64_t>;  // time, node

constexpr auto pause_between_pages = std::chrono::milliseconds(200);
constexpr std::size_t looked_back = 100;  // messages, for what arrives late
constexpr Duration quiet_interval = seconds(2);  // after which the other members are asked

std::string stamp_text(Stamp stamp) { return fmt::format("{}.{}", stamp.first, stamp.second); }

struct MessagesPage {
  std::vector<std::pair<Stamp, MessageJson>> messages;
  bool more = false;
  // Earlier versions send none of these.
  std::string next;
  bool missed = false;
  bool is_final = false;
};

// Throws Stop.
MessagesPage page_in(const Place& place, const Answer& answer) {
  if (answer.status == 0) throw Stop(exit_no_server, place.text() + ": " + answer.error);
  if (answer.status != 200) {
    throw Stop(answer.status == 400 ? exit_usage : exit_refused,
               fmt::format("{} refuses ({}): {}", place.text(), answer.status, reason_in(answer)));
  }
  try {
    const MessageJson json = MessageJson::parse(answer.body);
    MessagesPage page;
    page.more = json.at("more").get<bool>();
    page.next = json.value("next", "");
    page.missed = json.value("missed", false);
    page.is_final = json.value("final", false);
    for (const MessageJson& message : json.at("messages")) {
      (void)message.at("text").get_ref<const std::string&>();
      const MessageJson& stamp = message.at("stamp");
      page.messages.emplace_back(
          Stamp{stamp.at("time").get<std::uint64_t>(), stamp.at("node").get<std::uint64_t>()},
          message);
    }
    return page;
  } catch (const MessageJson::exception&) {
    throw Stop(exit_failed, place.text() + ": its response is not a page of messages");
  }
}

MessagesPage ask_page(const Common& common, const Place& place, const std::string& query) {
  return page_in(place, ask({.place = place, .target = "/v1/messages?" + query}, common.timeout));
}

void print_message(const Common& common, const Stamp& stamp, const MessageJson& message) {
  if (common.json) {
    fmt::print("{}\n", message.dump());
  } else {
    const bool late = message.value("violation", false);
    fmt::print("{:<12} {}{}\n", stamp_text(stamp),
               node::one_line(message["text"].get_ref<const std::string&>()),
               late ? "  (arrived late)" : "");
  }
  if (std::fflush(stdout) != 0)
    throw Stop(exit_cannot_write, "messages cannot be written to stdout");
}

void warn_of_missed(const Place& place, const std::string& after) {
  fmt::print(stderr,
             "lockstepctl: warning: missed messages after {}, which {} has dropped under its "
             "retention limit; to keep them longer, raise messages.keep_bytes or "
             "messages.keep_days\n",
             after, place.text());
}

void warn_of_no_leader(const Place& place) {
  fmt::print(stderr,
             "lockstepctl: warning: {} knows no leader, so it may lack the newest messages; see "
             "lockstepctl status\n",
             place.text());
}

bool lacks_leader_at(const std::vector<Known>& members, const Place& place) {
  return std::ranges::any_of(members, [&place](const Known& one) {
    return one.place == place && one.answers && !one.knows_leader;
  });
}

volatile std::sig_atomic_t interrupted = 0;

// Follows the log by its stamps. While a member of an earlier version runs, a message can appear
// before others, so the watcher then reads the latest ones again.
class MessagesWatcher {
 public:
  MessagesWatcher(const Common& common, std::string after)
      : common_(common), place_(anybody(common)), after_(std::move(after)) {
    if (!after_.empty()) return;
    MessagesPage page = ask_page(common, place_, fmt::format("last={}", looked_back));
    const bool has_more = page.more && !page.messages.empty();
    after_ = has_more ? stamp_text(page.messages.front().first) : "0.0";
    // A page of long messages ends early.
    if (page.is_final && has_more) page = ask_page(common, place_, "last=1");
    for (const auto& [stamp, message] : page.messages) seen_.insert(stamp);
    advance(page);
  }

  // True: there are further ones.
  bool poll() {
    // A member that is merely a moment behind gets the next page in time.
    const std::optional<Place> ahead = look_around();
    const MessagesPage page = ask_page(common_, place_, query());
    if (has_news(page)) {
      quiet_since_ = net::now();
    } else if (ahead) {
      fmt::print(stderr, "lockstepctl: {} lacks newer messages; continuing at {}\n", place_.text(),
                 ahead->text());
      place_ = *ahead;
      return true;
    }
    const bool overlaps = !page.messages.empty() && seen_.contains(page.messages.front().first);
    if (page.missed && !overlaps) warn_of_missed(place_, after_);
    for (const auto& [stamp, message] : page.messages) {
      if (seen_.insert(stamp).second) print_message(common_, stamp, message);
    }
    advance(page);
    if (!page.more || page.messages.empty()) return false;
    pass(page.messages.back().first);
    return true;
  }
  void move() { place_ = anybody(common_); }

 private:
  [[nodiscard]] std::string query() const { return "limit=1000&after=" + percent_encoded(after_); }
  [[nodiscard]] bool has_news(const MessagesPage& page) const {
    return std::ranges::any_of(page.messages,
                               [this](const auto& one) { return !seen_.contains(one.first); });
  }

  // A member that is cut off answers like one of a quiet cluster. Returns a member that has news.
  std::optional<Place> look_around() {
    if (net::now() < quiet_since_ + quiet_interval) return std::nullopt;
    std::vector<Known> others = discover(common_, Duration());
    const bool lacks_leader = lacks_leader_at(others, place_);
    if (std::exchange(lacked_leader_, lacks_leader) != lacks_leader && lacks_leader)
      warn_of_no_leader(place_);
    std::erase_if(others, [this](const Known& one) {
      return one.place == place_ || (one.from_outside && !one.answers);
    });
    const std::vector<Heard> heard = ask_everybody(common_, others, "/v1/messages?" + query());
    quiet_since_ = net::now();
    for (const auto& [server, answer] : heard) {
      if (answer.status == 200 && has_news(page_in(server.place, answer))) return server.place;
    }
    return std::nullopt;
  }

  void pass(Stamp stamp) {
    after_ = stamp_text(stamp);
    seen_.erase(seen_.begin(), seen_.upper_bound(stamp));
  }
  void advance(const MessagesPage& page) {
    if (page.is_final && !page.messages.empty()) pass(page.messages.back().first);
    if (page.messages.empty() && !page.next.empty()) after_ = page.next;
    while (seen_.size() > looked_back) pass(*seen_.begin());
  }

  const Common& common_;
  Place place_;
  std::string after_;
  std::set<Stamp> seen_;  // after that stamp
  Instant quiet_since_ = net::now();
  bool lacked_leader_ = false;
};

}  // namespace

int messages_read(const Common& common, const std::string& after) {
  const std::vector<Known> members = discover(common);
  const Place place = anybody(members);
  if (lacks_leader_at(members, place)) warn_of_no_leader(place);
  std::string from = after.empty() ? "0.0" : after;
  for (;;) {
    const MessagesPage page = ask_page(common, place, "limit=1000&after=" + percent_encoded(from));
    if (page.missed && from != "0.0") warn_of_missed(place, from);
    for (const auto& [stamp, message] : page.messages) print_message(common, stamp, message);
    if (!page.more || page.messages.empty()) return exit_ok;
    from = stamp_text(page.messages.back().first);
  }
}

int messages_watch(const Common& common, std::optional<Duration> bound, const std::string& after) {
  std::signal(SIGINT, [](int) { interrupted = 1; });
  std::signal(SIGTERM, [](int) { interrupted = 1; });
  const Instant end = net::now() + bound.value_or(Duration());
  MessagesWatcher watcher(common, after);
  while (interrupted == 0 && (!bound || net::now() < end)) {
    bool more = false;
    try {
      more = watcher.poll();
    } catch (const Stop& stop) {
      if (stop.code != exit_no_server) throw;
      fmt::print(stderr, "lockstepctl: {}\n", stop.what());
      watcher.move();
    }
    if (!more) std::this_thread::sleep_for(pause_between_pages);
  }
  return exit_ok;
}

}  // namespace lockstep::ctl
