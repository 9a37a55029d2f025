// `lockstepctl experiment regions`: every member pings every other one, and times it itself.
#include <fmt/format.h>

#include <algorithm>
#include <list>
#include <sstream>
#include <thread>

#include "net/driver/alarm.hpp"
#include "net/http/client.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/experiment/experiments.hpp"
#include "node/cmd/lockstepctl/experiment/picture.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/servers.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl::experiment {
namespace {

constexpr std::size_t longest_name = 32;
constexpr std::size_t most_lost_in_a_row = 3;

std::vector<std::string> names_of(const std::vector<node::Server>& servers,
                                  const std::string& given) {
  std::vector<std::string> names;
  if (given.empty()) {
    for (const node::Server& one : servers) names.push_back(fmt::format("n{}", one.id.value()));
    return names;
  }
  std::istringstream list(given);
  for (std::string name; std::getline(list, name, ',');) {
    const auto is_odd = [](unsigned char c) { return c < ' ' || c == '"'; };
    if (name.empty() || name.size() > longest_name || !node::is_utf8(name) ||
        std::any_of(name.begin(), name.end(), is_odd))
      throw Stop(exit_usage, fmt::format("--names: each is a line of 1 to {} bytes without quotes, "
                                         "as in Iowa,Belgium,Taiwan",
                                         longest_name));
    names.push_back(name);
  }
  if (names.size() == servers.size()) return names;
  throw Stop(exit_usage,
             fmt::format("--names: {} for {} members; give one for each, by ascending id",
                         names.size(), servers.size()));
}

// Pings of one member to another, one at a time.
struct Route {
  std::size_t from, to;  // among the members
  Order order;
  std::unique_ptr<net::HttpClient> http;
  net::asio::steady_timer pause;                  // where the token has a rate
  std::vector<std::optional<double>> pings = {};  // ms
  std::size_t lost_in_a_row = 0;
  std::string trouble = {};
  bool over = false;

  // Throws Stop, out of the loop that runs it, where the member refuses.
  void ping(std::size_t count, Duration timeout) {
    over = pings.size() == count || lost_in_a_row == most_lost_in_a_row;
    if (over) return;
    http->call({.target = order.target}, timeout, [this, count, timeout](net::HttpResult heard) {
      const Answer answer{heard.status, std::move(heard.body), std::move(heard.error), {}};
      if (answer.status == 404)
        throw Stop(exit_refused,
                   order.place.text() + " runs a version that does not support pings; upgrade it");
      if (answer.status == 429) return ping_later(count, timeout);
      if (answer.status / 100 == 4) expect_taken(order, answer);
      if (answer.status == 200) {
        pings.emplace_back(Json::parse(answer.body).at("round_trip_ms").get<double>());
        lost_in_a_row = 0;
      } else {
        pings.emplace_back();
        ++lost_in_a_row;
        trouble = answer.status == 0 ? answer.error : reason_in(answer);
      }
      ping(count, timeout);
    });
  }

  void ping_later(std::size_t count, Duration timeout) {
    pause.expires_after(std::chrono::milliseconds(100));
    pause.async_wait([this, count, timeout](net::ErrorCode cancelled) {
      if (!cancelled) ping(count, timeout);
    });
  }
};

// A cluster that was just started learns only with its first leader that all members can ping.
void await_pings(const std::list<Route>& routes, Duration timeout) {
  std::vector<Question> questions;
  for (const Route& one : routes)
    questions.push_back({.place = one.order.place, .target = one.order.target});
  for (const Instant end = net::now() + timeout; net::now() < end;) {
    const std::vector<Answer> heard = ask(questions, timeout, seconds(1));
    if (std::none_of(heard.begin(), heard.end(),
                     [](const Answer& one) { return one.status == 409; }))
      return;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

// Its mean, where a ping came back.
std::optional<double> add_route(const Route& route, const std::vector<std::string>& names,
                                Result& result) {
  const std::string &from = names[route.from], &to = names[route.to];
  std::vector<double> times;
  for (const auto& ms : route.pings) {
    result.samples.push_back(
        {{"from", from}, {"to", to}, {"round_trip_ms", ms ? Json(*ms) : Json()}});
    if (ms) times.push_back(*ms);
  }
  const std::size_t sent = route.pings.size(), lost = sent - times.size();
  Json row{{"from", from}, {"to", to}, {"pings", sent}, {"lost", lost}};
  row.update(figures_of_times(times));
  result.figures.push_back(row);
  if (lost > 0) {
    result.flaws.push_back(fmt::format("{} to {}: {} of {} pings were lost ({})", from, to, lost,
                                       sent, route.trouble));
    result.advice = "`lockstepctl status` shows which members are up and connected";
  }
  return times.empty() ? std::nullopt : std::optional(row["mean_ms"].get<double>());
}

}  // namespace

Result regions(const Common& common, const RegionsWords& words) {
  const std::vector<node::Server> servers = members(common);
  if (servers.size() < 2)
    throw Stop(exit_failed, "measuring round trips needs at least two members; add another");
  const std::vector<std::string> names = names_of(servers, words.names);
  net::asio::io_context io(1);
  std::list<Route> routes;
  for (std::size_t from = 0; from < servers.size(); ++from) {
    const Place place = servers[from].place();
    for (std::size_t to = 0; to < servers.size(); ++to) {
      if (from == to) continue;
      routes.push_back({from,
                        to,
                        {place, fmt::format("/v1/ping?to={}", servers[to].id.value())},
                        place.client(io),
                        net::asio::steady_timer(io)});
    }
  }
  await_pings(routes, common.timeout);
  for (Route& route : routes) route.ping(words.pings, common.timeout);
  for (const Route& route : routes) {
    while (!route.over) io.run_one();
  }

  Result result;
  result.title = fmt::format("Round trips between {} members", servers.size());
  result.why =
      "How far apart are the members? No message is acknowledged faster than a round trip.";
  result.method = fmt::format(
      "Each member sends {} pings to each other one, over the connections that messages take, "
      "and times them by its own clock.",
      words.pings);
  result.figures = Json::array();
  Matrix means(servers.size(), Matrix::value_type(servers.size()));
  for (const Route& route : routes) means[route.from][route.to] = add_route(route, names, result);
  result.picture = draw_heat(result.title, names, means);
  return result;
}

}  // namespace lockstep::ctl::experiment
