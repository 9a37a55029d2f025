#include "node/cmd/lockstepctl/order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <nlohmann/json.hpp>
#include <thread>

#include "clients/cpp/member_list.hpp"
#include "net/driver/alarm.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

constexpr int most_redirects = 5;  // leaders change meanwhile, but not that fast

// Whom a redirect names: "http://HOST:PORT/…", or a member by its id, where the address is one for
// clients outside (https), or would lead from HTTPS down to HTTP. Throws Stop.
Place next_place(const Common& common, const Place& from, const Answer& answer) {
  constexpr std::string_view scheme = "http://";
  const std::string& location = answer.location;
  if (location.starts_with(scheme)) {
    const auto named = from.names(location.substr(0, location.find('/', scheme.size())));
    if (named) return *named;
  }
  const auto json = nlohmann::json::parse(answer.body, nullptr, false);
  if (!json.is_object() || !json.contains("leader") || !json["leader"].is_number_unsigned())
    throw Stop(exit_failed, from.text() + " redirected the request without a usable address");
  Place leader = place_of(common, json["leader"].dump());
  leader.https = leader.https || from.https;
  return leader;
}

// From outside the members' network, the address in a redirect may lead nowhere.
bool is_asked_from_outside(const Common& common, const Place& place) {
  const Answer status = ask({.place = place, .target = "/v1/status"}, common.timeout);
  const auto list = node::read_member_list(place, status.body);
  return list && !list->has_all({place});
}

void expect_no_doubt(const Order& order) {
  if (order.doubt.empty()) return;
  throw Stop(exit_unknown, order.doubt + "; the request may have taken effect, or may still do so");
}

}  // namespace

bool is_unknown(const Answer& answer) {
  if (answer.status == 0) return !answer.not_sent;
  return answer.status >= 500 && answer.status != 501 && answer.status != 503 &&
         answer.status != 507;
}

Answer give(const Common& common, Order& order) {
  for (int redirects = 0;; ++redirects) {
    const Question question{.place = order.place,
                            .method = order.method,
                            .target = order.target,
                            .headers = {{"Content-Type", order.type}},
                            .body = order.body};
    Answer answer = ask(question, common.timeout);
    if (order.method != "GET" && is_unknown(answer))
      order.doubt =
          order.place.text() + ": " + (answer.status == 0 ? answer.error : reason_in(answer));
    if (answer.status != 307) return answer;
    if (redirects == most_redirects) expect_no_doubt(order);
    if (redirects == most_redirects)
      throw Stop(exit_failed, "every server redirects to another leader; nothing was done");
    if (!order.target.ends_with("forward=1") && is_asked_from_outside(common, order.place)) {
      order.target += order.target.find('?') == std::string::npos ? "?forward=1" : "&forward=1";
    } else {
      order.place = next_place(common, order.place, answer);
    }
  }
}

Answer give_patiently(const Common& common, const std::vector<Known>& members, Order& order) {
  const Instant end = net::now() + common.timeout;
  for (std::size_t next = 0;; ++next) {
    Answer answer = give(common, order);
    const bool silent = answer.status == 0 || answer.status == 504;
    const bool passes = answer.status == 503 || (silent && order.method == "GET");
    if (!passes || net::now() >= end) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    // Of an order that changes something, silence says nothing: only who was there is asked.
    const Known& other = members[next % members.size()];
    if (other.answers || (order.method == "GET" && (silent || !other.from_outside)))
      order.place = other.place;
  }
}

void expect_taken(const Order& order, const Answer& answer) {
  if (answer.status == 0 || answer.status >= 300) expect_no_doubt(order);
  if (answer.status == 0) throw Stop(exit_no_server, order.place.text() + ": " + answer.error);
  if (answer.status < 300) return;
  expect_admitted(order.place, answer);
  const bool refused = answer.status == 404 || answer.status == 405 || answer.status == 413 ||
                       answer.status == 429 || answer.status == 501 || answer.status == 507;
  const int code = refused ? exit_refused : answer.status == 400 ? exit_usage : exit_failed;
  throw Stop(code, fmt::format("{} refuses ({}): {}", order.place.text(), answer.status,
                               reason_in(answer)));
}

void expect_done(const Order& order, const Answer& answer) {
  if (answer.status != 409) return expect_taken(order, answer);
  expect_no_doubt(order);
  throw Stop(exit_refused,
             fmt::format("{} refuses (409): {}", order.place.text(), reason_in(answer)));
}

int carry_out(const Common& common, Order order, std::string_view word) {
  const Answer answer = give(common, order);
  expect_taken(order, answer);
  return print_outcome(common, word, order.place);
}

int print_outcome(const Common& common, std::string_view word, const Place& place) {
  if (common.json) {
    fmt::print("{{\"outcome\":\"{}\",\"server\":{}}}\n", word, json_text(place.text()));
  } else {
    fmt::print("{} at {}\n", word, place.text());
  }
  return exit_ok;
}

void require_token(const Common& common) {
  if (!common.login.token.empty()) return;
  throw Stop(exit_usage,
             "admin requests need an admin token or the servers' admin.token: pass it with --token "
             "or, to hide it from other users, in LOCKSTEP_TOKEN or LOCKSTEP_ADMIN_TOKEN");
}

std::optional<std::uint32_t> number_in(const std::string& text) {
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

Place place_of(const Common& common, const std::string& target) {
  const auto id = number_in(target);
  if (!id) {
    const auto places = parse_places(common, target);
    if (places.size() != 1) throw Stop(exit_usage, "name one server: an id or HOST:PORT");
    return places.front();
  }
  std::string ids;
  for (const Known& known : discover(common)) {
    if (known.id == *id) return known.place;
    if (known.id != 0) ids += fmt::format("{}{}", ids.empty() ? "" : ", ", known.id);
  }
  throw Stop(exit_usage, fmt::format("{} is not a member; the members are {}", *id, ids));
}

Place anybody(const Common& common) { return anybody(discover(common)); }

Place anybody(const std::vector<Known>& members) {
  // A member without a leader may be cut off.
  for (const Known& known : members) {
    if (known.knows_leader) return known.place;
  }
  for (const Known& known : members) {
    if (known.answers) return known.place;
  }
  throw Stop(exit_no_server, "no server answers");
}

}  // namespace lockstep::ctl
