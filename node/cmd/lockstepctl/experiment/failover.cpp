// `lockstepctl experiment failover`: the leader of the messages dies while a client posts.
//
// All instants are those at which this process heard of something: members' clocks may differ.
#include <fmt/format.h>

#include <algorithm>

#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/experiment/experiments.hpp"
#include "node/cmd/lockstepctl/experiment/load.hpp"
#include "node/cmd/lockstepctl/order.hpp"

namespace lockstep::ctl::experiment {
namespace {

constexpr Duration looks_every = milliseconds(20), posts_every = milliseconds(50);
constexpr Duration margin = milliseconds(500);  // of posts, before the death and after the recovery
constexpr std::size_t most_open_posts = 8;      // as many as a client has connections

// Throws Stop where the leader's death would be the end of the log.
std::vector<LogMember> survivors_of(const Common& common, std::vector<LogMember> members) {
  if (!members[0].has_leaders)
    throw Stop(exit_refused,
               "multicast mode has no leader; this experiment needs messages.mode replicated");
  const Place place = members[0].server.place;
  if (std::erase_if(members, [](const auto& one) { return one.server.id == one.leader; }) == 0)
    throw Stop(exit_no_server, "the leader does not answer here; name its address in --servers");
  const Answer answer = ask({.place = place, .target = "/v1/members"}, common.timeout);
  expect_taken({.place = place, .target = {}}, answer);
  const Json list = Json::parse(answer.body).at("members");
  std::size_t voters = 0, left = 0;
  for (const Json& member : list) {
    if (member.at("role") == "learner") continue;
    ++voters;
    left += std::any_of(members.begin(), members.end(),
                        [&](const auto& one) { return member.at("id") == one.server.id; });
  }
  if (2 * left > voters) return members;
  throw Stop(exit_failed,
             fmt::format("without the leader, only {} of {} voters would be left, which is not a "
                         "majority; nothing was done: start more members",
                         left, voters));
}

class Failover {
 public:
  Failover(const Common& common, const FailoverWords& words, const std::vector<LogMember>& members)
      : common_(common),
        words_(words),
        old_(members[0].leader),
        load_(io_, survivors_of(common, members), 1, words.within) {
    for (const LogMember& member : members) {
      watched_.push_back({member.server, member.server.place.client(io_)});
      saw(watched_.back(), old_);
    }
  }

  void run() {
    for (const Instant end = net::now() + margin; net::now() < end;) turn();
    finish_posts(net::now() + common_.timeout);
    strike();
    while (net::now() < (again_ ? *again_ + margin : *struck_ + words_.within)) turn();
    finish_posts(net::now() + words_.within + seconds(1));
  }

  [[nodiscard]] Result result() const;

 private:
  using View = std::optional<std::uint32_t>;  // whom it follows; 0: nobody; none: it is down
  struct Watched {
    Known server;
    std::unique_ptr<net::HttpClient> http;
    bool asked = false;
    std::vector<std::pair<Instant, View>> views = {};  // each change
  };

  void turn() {
    for (Watched& member : watched_) look_at(member);
    if (net::now() >= next_post_ && load_.open() < most_open_posts) {
      next_post_ = std::max(next_post_ + posts_every, net::now());
      load_.post(0, [this](const Load::Post& post) { answered(post); });
    }
    io_.run_for(std::chrono::nanoseconds(looks_every.ns()));
  }

  void finish_posts(Instant end) {
    while (load_.open() > 0 && net::now() < end)
      io_.run_for(std::chrono::nanoseconds(looks_every.ns()));
  }

  void strike() {
    Watched& leader = *std::find_if(watched_.begin(), watched_.end(),
                                    [&](const Watched& one) { return one.server.id == old_; });
    if (load_.open() > 0 || !works_ || leader.views.back().second != old_)
      throw Stop(exit_failed,
                 "the message log is not stable, so no fault was injected; see `lockstepctl "
                 "messages status`");
    const Json fault =
        words_.pause ? Json{{"pause_ms", words_.pause->ns() / 1'000'000}} : Json{{"crash", true}};
    Order order{.place = leader.server.place, .target = "/v1/admin/faults", .body = fault.dump()};
    const Answer answer = give(common_, order);
    if (answer.status == 400)
      throw Stop(
          exit_refused,
          fmt::format("n{} runs a version without crash injection; upgrade it, or use --pause 20s",
                      old_));
    expect_taken(order, answer);
    struck_ = net::now();
    leader.views.emplace_back(*struck_, std::nullopt);
  }

  void look_at(Watched& member) {
    if (std::exchange(member.asked, true)) return;
    member.http->call({.target = "/v1/lamport"}, seconds(2),
                      [this, &member, asked = net::now()](const net::HttpResult& answer) {
                        member.asked = false;
                        if (asked < member.views.back().first) return;
                        const auto said = read_log_member(member.server, answer.body);
                        saw(member, said ? View(said->leader) : std::nullopt);
                      });
  }

  // The leader finishes what it is doing when it is struck: its last answers are no return.
  [[nodiscard]] bool is_failing(std::uint32_t id) const {
    return id == old_ && struck_ && net::now() < *struck_ + words_.pause.value_or(margin) / 2;
  }

  void saw(Watched& member, View view) {
    if (!member.views.empty() && member.views.back().second == view) return;
    if (is_failing(member.server.id)) return;
    const Instant now = net::now();
    member.views.emplace_back(now, view);
    if (!struck_ || !view || *view == old_ || member.server.id == old_) return;
    if (!noticed_) noticed_ = now;
    if (elected_ || *view == 0) return;
    elected_ = now;
    new_ = *view;
  }

  void answered(const Load::Post& post) {
    works_ = post.receipt.has_value();
    if (!works_ || !struck_ || again_ || is_failing(post.receipt->stamp.node.value())) return;
    // The stamp may tell of the next leader before the next look does.
    for (Watched& member : watched_) {
      if (member.server.id == post.receipt->stamp.node.value()) saw(member, member.server.id);
    }
    again_ = net::now();
  }

  [[nodiscard]] double since_strike(Instant at) const { return (at - *struck_).milliseconds(); }
  [[nodiscard]] Json timeline() const;
  [[nodiscard]] static std::string role_of(const Watched& member, View view) {
    return !view ? "down" : *view == 0 ? "elects" : *view == member.server.id ? "leads" : "follows";
  }

  const Common& common_;
  const FailoverWords words_;
  const std::uint32_t old_;
  std::uint32_t new_ = 0;
  net::asio::io_context io_{1};
  net::asio::executor_work_guard<net::asio::io_context::executor_type> busy_{io_.get_executor()};
  Load load_;
  std::vector<Watched> watched_;
  Instant next_post_;
  bool works_ = false;  // the latest post was acknowledged
  std::optional<Instant> struck_, noticed_, elected_, again_;
};

Json Failover::timeline() const {
  std::multimap<Instant, std::string> events;
  for (const Watched& member : watched_) {
    for (const auto& [at, view] : member.views) {
      std::string does = role_of(member, view);
      if (does == "follows" && at == member.views[0].first) continue;
      if (does == "follows") does += fmt::format(" n{}", *view);
      if (!view)
        does = at != struck_ ? "does not answer" : words_.pause ? "is paused" : "is killed";
      events.emplace(at, fmt::format("n{} {}", member.server.id, does));
    }
  }
  if (again_) events.emplace(*again_, "a message is acknowledged again");
  Json rows = Json::array();
  for (const auto& [at, event] : events)
    rows.push_back({{"at_ms", std::lround(since_strike(at))}, {"event", event}});
  return rows;
}

Result Failover::result() const {
  Result result;
  result.title = fmt::format("The leader of {} members is {}", watched_.size(),
                             words_.pause ? "paused for " + to_text(*words_.pause) : "killed");
  result.why = "How long is the log unavailable when its leader fails, and are any messages lost?";
  result.method = fmt::format(
      "A client posts to the other members every {} while fewer than {} posts wait, and all "
      "members are asked every {} whom they follow. Times count from the leader's failure.",
      to_text(posts_every), most_open_posts, to_text(looks_every));
  const auto ms = [&](const std::optional<Instant>& at) {
    return at ? Json(std::lround(since_strike(*at))) : Json();
  };
  result.figures = {{"old_leader", old_},
                    {"new_leader", elected_ ? Json(new_) : Json()},
                    {"noticed_ms", ms(noticed_)},
                    {"elected_ms", ms(elected_)},
                    {"recovered_ms", ms(again_)}};
  result.timeline = timeline();
  if (!elected_) {
    result.flaws.push_back(
        again_ ? fmt::format("n{} came back before a new leader was elected; pause "
                             "it for longer, for example with --pause 20s",
                             old_)
               : fmt::format("no member became leader within {}; allow more time with --within",
                             to_text(words_.within)));
  }
  TimeChart chart = load_.conclude(common_, *struck_, result);
  chart.since = "the leader's failure";
  for (const Watched& member : watched_) {
    auto& lane = chart.lanes.emplace_back();
    lane.name = fmt::format("n{}", member.server.id);
    for (const auto& [at, view] : member.views)
      lane.spans.push_back({std::max(chart.from, since_strike(at)), role_of(member, view)});
    chart.until = std::max(chart.until, lane.spans.back().from);
    if (member.server.id == old_ && !member.views.back().second && !words_.pause)
      result.advice = fmt::format("n{} is down: start it again, unless its service does", old_);
  }
  result.picture = draw_times(result.title, chart);
  return result;
}

}  // namespace

Result failover(const Common& common, const FailoverWords& words) {
  if (words.pause > seconds(60)) throw Stop(exit_usage, "--pause: a member pauses for 60s at most");
  require_token(common);
  Failover experiment(common, words, log_members(common));
  experiment.run();
  return experiment.result();
}

}  // namespace lockstep::ctl::experiment
