#include "node/cmd/lockstepctl/experiment/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "net/true_random.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl::experiment {
namespace {

constexpr auto between_looks = std::chrono::milliseconds(100);

bool agree(const std::vector<LogMember>& members) {
  return std::all_of(members.begin(), members.end(), [&](const LogMember& one) {
    return !one.has_leaders || (one.leader != 0 && one.leader == members[0].leader);
  });
}

// Not whole where the member stops answering.
node::ShownLog read_log(const Common& common, const Place& place, lamport::Stamp after) {
  node::ShownLog log{after};
  while (!log.whole) {
    const Answer answer = ask({.place = place, .target = log.next_page()}, common.timeout);
    if (!log.add_page(nlohmann::json::parse(answer.body, nullptr, false))) break;
  }
  return log;
}

}  // namespace

std::optional<LogMember> read_log_member(const Known& server, const std::string& status) {
  try {
    const auto json = nlohmann::json::parse(status);
    return LogMember{
        .server = server,
        .has_leaders = json.at("mode") != "multicast",
        .leader = json.at("leader").is_null() ? 0 : json.at("leader").get<std::uint32_t>(),
        .violations = json.at("violations").get<std::uint64_t>(),
        .last = node::stamp_in({{"stamp", json.at("log").at("last")}}).value_or(lamport::Stamp{})};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;  // callers say whose answer it was
  }
}

std::vector<LogMember> log_members(const Common& common) {
  for (const Instant end = net::now() + common.timeout; net::now() < end;) {
    std::vector<LogMember> members;
    std::string others;
    for (const auto& [server, answer] : ask_everybody(common, "/v1/lamport")) {
      if (const auto member = read_log_member(server, answer.body); member && server.id != 0)
        members.push_back(*member);
      else
        others += fmt::format("\n  {}: {}", server.place.text(),
                              answer.status >= 400 ? reason_in(answer) : why_nothing(answer));
    }
    if (members.empty()) throw Stop(exit_refused, "no member reports a message log:" + others);
    if (agree(members)) {
      if (!others.empty()) fmt::print(stderr, "lockstepctl: continuing without{}\n", others);
      return members;
    }
    std::this_thread::sleep_for(between_looks);
  }
  throw Stop(exit_failed,
             "the members do not agree on a leader of the message log, so nothing was done; see "
             "`lockstepctl messages status`, or wait longer with --timeout");
}

Load::Load(net::asio::io_context& io, std::vector<LogMember> members, std::size_t clients,
           Duration patience)
    : members_(std::move(members)) {
  std::vector<node::Server> servers;
  for (const LogMember& one : members_)
    servers.push_back(node::server_at(NodeId(one.server.id), one.server.place));
  const lamport::ClientConfig config{.attempt_timeout = seconds(2),
                                     .timeout = patience,
                                     .pause_low = milliseconds(10),
                                     .pause_high = milliseconds(30)};
  // One seed and a list that turns: the clients begin at the members in turn.
  for (std::size_t i = 0; i < clients; ++i) {
    clients_.push_back(std::make_unique<node::PostingClient>(
        io, servers, config, lamport::ClientId(net::true_random() | 1), 1));
    std::rotate(servers.begin(), servers.begin() + 1, servers.end());
  }
}

void Load::post(std::size_t client, std::function<void(const Post&)> then) {
  const std::size_t place = posts_.size();
  posts_.push_back({client, net::now(), {}, {}});
  ++open_;
  clients_[client]->post(
      fmt::format("experiment: message {}, of client {}", place + 1, client + 1),
      [this, client, place, next = std::move(then)](const std::optional<node::Receipt>& receipt) {
        --open_;
        if (!receipt) trouble_ = clients_[client]->trouble();
        const Post over{client, posts_[place].asked, net::now(), receipt};
        posts_[place] = over;
        next(over);
      });
}

TimeChart Load::conclude(const Common& common, Instant zero, Result& result) const {
  TimeChart chart;
  chart.from = chart.until = (posts_.front().asked - zero).milliseconds();
  std::vector<double> times;
  for (const auto& [client, asked, answered, receipt] : posts_) {
    const double at = (asked - zero).milliseconds(), took = (answered - asked).milliseconds();
    chart.posts.push_back({at, took, receipt.has_value()});
    chart.until = std::max(chart.until, at + took);
    if (receipt) times.push_back(took);
    result.samples.push_back(
        {{"message", chart.posts.size()},
         {"client", client + 1},
         {"asked_ms", at},
         {"latency_ms", took},
         {"outcome", receipt ? "done" : "unknown"},
         {"lamport_time", receipt ? Json(receipt->stamp.time.value()) : Json()},
         {"stamped_by", receipt ? Json(receipt->stamp.node.value()) : Json()}});
  }
  const double length = (chart.until - chart.from) / 1000;
  Json& figures = result.figures;
  figures.update({{"posted", posts_.size()},
                  {"acknowledged", times.size()},
                  {"seconds", rounded(length)},
                  {"throughput_per_s", rounded(static_cast<double>(times.size()) / length)}});
  figures.update(figures_of_times(times));
  if (!times.empty()) {
    chart.levels = {{"mean", figures["mean_ms"].get<double>()},
                    {"p95", figures["p95_ms"].get<double>()}};
  }
  if (times.size() < posts_.size()) {
    result.flaws.push_back(
        fmt::format("{} of {} posts were not acknowledged ({}); see `lockstepctl messages status`",
                    posts_.size() - times.size(), posts_.size(),
                    trouble_.empty() ? "no answer in time" : trouble_));
  }
  check_order(common, result);
  return chart;
}

void Load::check_order(const Common& common, Result& result) const {
  std::vector<node::Receipt> receipts;
  for (const Post& post : posts_) {
    if (post.receipt) receipts.push_back(*post.receipt);
  }
  lamport::Stamp before = members_[0].last;
  for (const LogMember& member : members_) before = std::min(before, member.last);
  node::LogFlaws flaws;
  for (const Instant end = net::now() + common.timeout;;) {
    std::vector<node::ShownLog> logs;
    for (const LogMember& one : members_)
      logs.push_back(read_log(common, one.server.place, before));
    flaws = node::flaws_in(logs, receipts);
    if (flaws.lost + flaws.differ == 0 || net::now() >= end) break;
    std::this_thread::sleep_for(between_looks);
  }
  result.figures["logs_compared"] = members_.size();
  const auto count = [&](const char* name, std::uint64_t messages, const char* what) {
    result.figures[name] = messages;
    if (messages > 0) result.flaws.push_back(fmt::format("{} messages {}", messages, what));
  };
  count("lost", flaws.lost,
        "are missing on every member; check whether messages.keep_bytes drops them");
  count("differ", flaws.differ,
        "still differ between members; check for a member that is partitioned or slower than "
        "--timeout");
  count("twice", flaws.twice, "appear twice");
  count("out_of_order", flaws.out_of_order, "appear out of order");
  std::uint64_t violations = 0;
  for (const LogMember& was : members_) {
    const Answer answer = ask({.place = was.server.place, .target = "/v1/lamport"}, common.timeout);
    if (const auto is = read_log_member(was.server, answer.body))  // a restart counts from 0
      violations += is->violations - (is->violations < was.violations ? 0 : was.violations);
    else
      result.flaws.push_back(was.server.place.text() + " is gone: " + why_nothing(answer));
  }
  result.figures["violations"] = violations;
}

}  // namespace lockstep::ctl::experiment
