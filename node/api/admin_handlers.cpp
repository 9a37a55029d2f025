// Api, admin: what only an operator may do.
#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <string_view>

#include "node/api/api.hpp"
#include "node/config/json_body.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

constexpr std::int64_t longest_ms = 60'000;
constexpr int exit_killed =
    137;  // as a shell tells SIGKILL, which a container's first process ignores

net::HttpResponse well_done() { return {200, "application/json", R"({"outcome":"done"})", {}}; }

bool is_time(const Json& json) {
  return json.is_number() && json.get<double>() >= 0 &&
         json.get<double>() <= static_cast<double>(longest_ms);
}

std::optional<Ratio> ratio_of(const Json& json) {
  if (!json.is_string()) return std::nullopt;
  const auto text = json.get<std::string>();
  const auto slash = text.find('/');
  Ratio ratio;
  if (slash == std::string::npos) return std::nullopt;
  const auto read = [&](std::size_t from, std::size_t to, std::uint32_t& number) {
    const auto [end, error] = std::from_chars(text.data() + from, text.data() + to, number);
    return error == std::errc() && end == text.data() + to && from < to;
  };
  if (!read(0, slash, ratio.numerator) || !read(slash + 1, text.size(), ratio.denominator) ||
      ratio.denominator == 0 || ratio.numerator > ratio.denominator)
    return std::nullopt;
  return ratio;
}

// None, and `wrong` says which key.
std::optional<net::LinkFault> fault_of(const Json& json, std::string& wrong) {
  net::LinkFault fault;
  for (const auto& [key, value] : json.items()) {
    wrong = key;
    if (key == "peer" || key == "direction") continue;
    if (key == "cut" && value.is_boolean()) {
      fault.cut = value.get<bool>();
    } else if (key == "delay_ms" && is_time(value)) {
      fault.delay = microseconds(static_cast<std::int64_t>(value.get<double>() * 1000));
    } else if (key == "drop" || key == "duplicate") {
      const auto ratio = ratio_of(value);
      if (!ratio) return std::nullopt;
      (key == "drop" ? fault.drop : fault.duplicate) = *ratio;
    } else {
      return std::nullopt;
    }
  }
  return fault;
}

}  // namespace

// A member that a lease binds asks its leader to hand over.
void Api::campaign(Exchange& exchange) {
  gateway_.ask_once(config_.id, kv::Campaign{}, [this](std::optional<kv::Reply>&& reply) {
    const auto* bound = reply ? std::get_if<kv::NotLeader>(&*reply) : nullptr;
    if (bound != nullptr && bound->leader != nobody)
      gateway_.ask_once(bound->leader, kv::TransferLeadership{config_.id}, [](auto&&) {});
  });
  exchange.answer(response_of(kv::CampaignStarted{}));
}

// Any member passes the order on to the leader.
void Api::transfer(Exchange& exchange) {
  if (exchange.request.parameter("groups") != nullptr) return hand_groups_over(exchange);
  const net::HttpAnswer& answer = exchange.answer;
  kv::TransferLeadership wish;
  if (const auto* to = exchange.request.parameter("to")) {
    const auto member =
        std::find_if(driver_.members().begin(), driver_.members().end(),
                     [&](const Member& m) { return std::to_string(m.id.value()) == *to; });
    if (member == driver_.members().end())
      return answer(refused(400, "to must be the ID of a member, and " + *to + " is not"));
    wish.to = member->id;
  }
  const NodeId leader = driver_.raft().leader();
  if (leader == nobody)
    return answer(refused(409, "no leader is known, so there is nothing to hand over"));
  gateway_.ask_once(leader, wish, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply ? response_of(*reply) : answers::unknown("the leader did not answer"));
  });
}

net::HttpResponse Api::set_faults(const Request& request) {
  if (!config_.enable_faults)
    return refused(403, "faults are not enabled; start the node with --enable_faults");
  const Json json = json_of_client(request.body);
  if (!json.is_object())
    return refused(400, "the body is one JSON object; see docs/reference/http_api.md");
  net::LinkFaults& faults = driver_.transport().faults();
  if (json.contains("clear")) {
    faults.clear();
    driver_.delay_disk({});
    events_.add(driver_.raft().term(), "faults", "all injected faults were cleared");
    return well_done();
  }
  if (json.contains("crash")) {
    if (json != Json{{"crash", true}})
      return refused(400, "crash must be true and cannot be combined with other faults");
    // Behind the answer; nothing is handed over, written or closed.
    net::asio::post(ticker_.get_executor(), [] { std::_Exit(exit_killed); });
    return well_done();
  }
  if (json.contains("pause_ms")) {
    const auto& time = json["pause_ms"];
    if (!time.is_number_integer() || time.get<std::int64_t>() < 0 ||
        time.get<std::int64_t>() > longest_ms)
      return refused(400, "pause_ms must be a whole number up to 60000");
    pause_(milliseconds(time.get<std::int64_t>()));
    return well_done();
  }
  if (json.contains("disk_delay_ms")) {
    const auto& time = json["disk_delay_ms"];
    if (!is_time(time)) return refused(400, "disk_delay_ms must be a number up to 60000");
    driver_.delay_disk(microseconds(static_cast<std::int64_t>(time.get<double>() * 1000)));
    const Json fields{{"disk_delay_ms", time}};
    events_.add(driver_.raft().term(), "faults", "the disk is slower: " + dumped(fields), fields);
    return well_done();
  }
  const auto peer = json.value("peer", Json());
  const auto known =
      std::find_if(driver_.members().begin(), driver_.members().end(), [&](const auto& m) {
        return peer.is_number_unsigned() && m.id.value() == peer.get<std::uint64_t>();
      });
  if (known == driver_.members().end() || known->id == config_.id)
    return refused(400, "peer must be the ID of another member");
  const auto direction = json.value("direction", Json("both"));
  if (direction != "in" && direction != "out" && direction != "both")
    return refused(400, "direction must be in, out or both");
  std::string wrong;
  const auto fault = fault_of(json, wrong);
  if (!fault)
    return refused(
        400, wrong + ": not a key of a fault, or a wrong value; see docs/reference/http_api.md");
  if (direction != "out") faults.set(known->id, net::Direction::in, *fault);
  if (direction != "in") faults.set(known->id, net::Direction::out, *fault);
  events_.add(driver_.raft().term(), "faults", "links changed: " + dumped(json), json);
  return well_done();
}

}  // namespace lockstep::node
