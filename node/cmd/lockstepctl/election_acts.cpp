// `lockstepctl election start`, `hand-over`, `guard` and `vitals`: what makes members act.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/commands.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"

namespace lockstep::ctl {
namespace {

int print_unknown(const Common& common, const Order& order, const Answer& answer) {
  const std::string why =
      answer.status == 0 ? answer.error : fmt::format("({}) {}", answer.status, reason_in(answer));
  if (common.json) fmt::print("{{\"outcome\":\"unknown\",\"reason\":{}}}\n", json_text(why));
  fmt::print(stderr, "lockstepctl: unknown: {}: {}; it may have been done, or may yet\n",
             order.place.text(), why);
  return exit_unknown;
}

// {"outcome":"done","token":{"epoch":3,"number":7}}
int print_guarded(const Common& common, const Order& order, const Answer& answer) {
  const auto json = nlohmann::ordered_json::parse(answer.body, nullptr, false);
  const nlohmann::json::json_pointer epoch("/token/epoch"), number("/token/number");
  if (!json.is_object() || !json.contains(epoch) || !json.contains(number))
    throw Stop(exit_unknown, order.place.text() + ": its response contains no token");
  if (common.json) {
    fmt::print("{}\n", json.dump());
  } else {
    fmt::print("done under token {}.{} at {}\n", json[epoch].dump(), json[number].dump(),
               order.place.text());
  }
  return exit_ok;
}

// {"cpu":0.9,"load":null} of "cpu=0.9" and "load=null". The server knows the keys and their ranges.
std::string vitals_json(const std::vector<std::string>& words) {
  auto json = nlohmann::ordered_json::object();
  for (const std::string& word : words) {
    const std::size_t sign = std::min(word.find('='), word.size());
    const std::string key = word.substr(0, sign);
    const auto value =
        nlohmann::ordered_json::parse(word.substr(std::min(sign + 1, word.size())), nullptr, false);
    if (key.empty() || !(value.is_number() || value.is_null()))
      throw Stop(exit_usage, fmt::format("\"{}\" is not a health metric override; write cpu=0.9, "
                                         "or cpu=null to return to the measured value",
                                         word));
    if (json.contains(key)) throw Stop(exit_usage, "\"" + key + "\" is given twice");
    json[key] = value;
  }
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

}  // namespace

int election_start(const Common& common, const std::string& target) {
  return carry_out(common, {.place = place_of(common, target), .target = "/v1/election/start"},
                   "started");
}

int election_hand_over(const Common& common) {
  require_token(common);
  return carry_out(common, {.place = anybody(common), .target = "/v1/admin/hand_over"}, "started");
}

int election_guard(const Common& common, const std::string& key,
                   const std::optional<std::string>& value) {
  if (key.empty()) throw Stop(exit_usage, "the key must not be empty");
  Order order{.place = anybody(common),
              .target = "/v1/guarded/" + percent_encoded(key),
              .body = value.value_or(""),
              .type = "application/octet-stream",
              .method = value ? "POST" : "DELETE"};
  const Answer answer = give(common, order);
  if (is_unknown(answer)) return print_unknown(common, order, answer);
  expect_taken(order, answer);
  return print_guarded(common, order, answer);
}

int election_vitals(const Common& common, const std::string& target,
                    const std::vector<std::string>& vitals) {
  require_token(common);
  const std::string body = vitals_json(vitals);
  return carry_out(common,
                   {.place = place_of(common, target), .target = "/v1/admin/vitals", .body = body},
                   "done");
}

}  // namespace lockstep::ctl
