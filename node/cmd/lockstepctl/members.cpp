// `lockstepctl bootstrap`, `members` and `upgrade`: what makes a cluster, and changes it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <vector>

#include "core/raft/configuration.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

using Json = nlohmann::json;

constexpr auto between_looks = std::chrono::milliseconds(100);

struct MemberWords {
  std::vector<std::string> who;
  std::string old, fresh;
  bool even = false, learner = false, finish = false;
};

Json members_at(const Common& common, const Place& place) {
  const Answer answer = ask({.place = place, .target = "/v1/members"}, common.timeout);
  Json json = Json::parse(answer.body, nullptr, false);
  if (answer.status != 200 || !json.is_object())
    throw Stop(
        answer.status == 404 ? exit_refused : exit_no_server,
        place.text() + (answer.status == 404 ? " runs a version that does not support this command"
                                             : ": " + why_nothing(answer)));
  return json;
}

// "4=10.0.0.4:7100/10.0.0.4:7000", as in the configuration.
Json member_in(const std::string& word) {
  const std::size_t equals = word.find('='), slash = word.find('/');
  const auto id = number_in(word.substr(0, std::min(equals, word.size())));
  if (equals == std::string::npos || slash == std::string::npos || slash < equals || !id)
    throw Stop(
        exit_usage,
        fmt::format(
            "\"{}\" is not a valid member; write ID=PEER/API, as in 4=10.0.0.4:7100/10.0.0.4:7000",
            node::one_line(word)));
  return {{"id", *id},
          {"peer", word.substr(equals + 1, slash - equals - 1)},
          {"api", word.substr(slash + 1)}};
}

// The leader, who knows how far the others are; where there is none, anybody.
Place best_informed(const Common& common) {
  const auto all = discover(common);
  std::vector<Question> questions;
  for (const Known& known : all)
    questions.push_back({.place = known.place, .target = "/v1/status"});
  const auto answers = ask(questions, common.timeout, milliseconds(500));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto status = parse_status(answers[i].body);
    if (status && status->role == "leader") return all[i].place;
  }
  return anybody(common);
}

int show(const Common& common) {
  const Json json = members_at(common, best_informed(common));
  if (common.json) {
    fmt::print("{}\n", json.dump());
    return exit_ok;
  }
  std::vector<std::vector<std::string>> rows{{"ID", "PEER", "API", "BEHIND", "ROLE"}};
  for (const Json& member : json.value("members", Json::array()))
    rows.push_back(
        {fmt::format("{}", member.value("id", 0U)), member.value("peer", std::string()),
         member.value("api", std::string()),
         member.value("behind", Json()).is_number() ? member["behind"].dump() : "?",
         member.value("role", std::string()) +
             (member.value("counts", true) ? ""
                                           : ", catching up after losing its data directory")});
  print_columns(rows);
  std::string wanted;
  for (const Json& id : json.value("wanted", Json::array()))
    wanted += (wanted.empty() ? "; the voters will be " : ", ") + id.dump();
  if (json.value("level", 0U) >= 2)
    fmt::print("latest change: {}{}{}\n", node::one_line(json.value("change", std::string())),
               json.value("committed", true) ? "" : ", not committed yet", wanted);
  for (const char* key : {"change_waits_for", "waits_for"}) {
    if (const Json reason = json.value(key, Json()); reason.is_string())
      fmt::print("waits: {}\n", node::one_line(reason.get<std::string>()));
  }
  return exit_ok;
}

int change(const Common& common, const Json& body) {
  require_token(common);
  Order order{.place = {}, .target = "/v1/admin/members", .body = body.dump()};
  // A leader that has just died is still named for a moment, and a new one asks for another.
  const auto end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(common.timeout.ns());
  Answer answer;
  for (;; std::this_thread::sleep_for(between_looks)) {
    order.place = best_informed(common);
    answer = give(common, order);
    const bool passes = answer.status == 0 || answer.status == 503;
    if (!passes || std::chrono::steady_clock::now() >= end) break;
  }
  expect_taken(order, answer);
  const Json said = Json::parse(answer.body, nullptr, false);
  if (!said.is_object())
    throw Stop(exit_unknown, order.place.text() + " did not respond like a cluster member");
  if (common.json) {
    fmt::print("{}\n", said.dump());
    return exit_ok;
  }
  fmt::print("begun at {}; run lockstepctl members to see the progress\n", order.place.text());
  for (const Json& member : said.value("join", Json::array()))
    fmt::print("start member {} with this key, which is shown only once:\n  {}\n",
               member.value("id", 0U), node::one_line(member.value("command", std::string())));
  return exit_ok;
}

Json ids_in(const std::vector<std::string>& words) {
  Json ids = Json::array();
  for (const std::string& word : words) {
    const auto id = number_in(word);
    if (!id) throw Stop(exit_usage, fmt::format("\"{}\" is not a member ID", node::one_line(word)));
    ids.push_back(*id);
  }
  return ids;
}

Json members_in(const std::vector<std::string>& words) {
  Json members = Json::array();
  for (const std::string& word : words) members.push_back(member_in(word));
  return members;
}

Json replacement(const MemberWords& words) {
  if (number_in(words.fresh))
    return {{"remove", ids_in({words.old})}, {"promote", ids_in({words.fresh})}};
  return {{"remove", ids_in({words.old})}, {"add", members_in({words.fresh})}};
}

// REQUIRES: raft::naming_level <= level < newest.
std::string brought_between(std::uint32_t level, std::uint32_t newest) {
  std::vector<std::string_view> gains;
  if (level < raft::fencing_level) gains.emplace_back("checks fencing tokens");
  if (level < raft::revisions_level && newest >= raft::revisions_level)
    gains.emplace_back("has versions, lists, watches, leases, transactions and tokens");
  if (level < raft::bound_leases_level && newest >= raft::bound_leases_level)
    gains.emplace_back("ends the lease of a key with a TTL when the key is replaced or deleted");
  if (level < raft::occurrences_level && newest >= raft::occurrences_level)
    gains.emplace_back("supports the calendar's per-occurrence changes, mail addresses and quotas");
  if (level < raft::redundancy_level && newest >= raft::redundancy_level)
    gains.emplace_back("maintains the desired number of replicas when it is sharded");
  if (level < raft::packed_entries_level && newest >= raft::packed_entries_level)
    gains.emplace_back("writes fewer bytes for the calendar and for transactions across groups");
  if (newest > raft::newest_level)
    gains.emplace_back("gains features that this lockstepctl does not know");
  return fmt::format("the store {}", fmt::join(gains, " and "));
}

// Empty if finishing makes nothing slower or less available.
std::string upgrade_cost(const Json& members) {
  const auto level = members.value("level", 0U), newest = members.value("newest_level", level);
  if (!members.value("sharded", false) || level >= newest || level >= raft::redundancy_level)
    return {};
  std::string cost =
      "every write needs the revision clock of the group map: a put takes two round trips, and no "
      "group accepts writes while map has no majority";
  if (newest >= raft::redundancy_level)
    cost +=
        ". The group map grows to up to five voters, so that it survives the loss of any two of "
        "five members. A write then waits for three of those five, which can add latency if they "
        "are far apart. Groups that have fewer than groups.replicas replicas are copied to more "
        "members";
  return cost;
}

int upgrade(const Common& common, bool finish) {
  // Only the leader's own machine may be let in.
  const Place place = finish ? best_informed(common) : anybody(common);
  if (finish) require_token(common);
  const Json members = members_at(common, place);
  const std::string cost = upgrade_cost(members);
  if (finish) {
    if (!cost.empty()) fmt::print(stderr, "lockstepctl: after this upgrade, {}\n", cost);
    return carry_out(common, {.place = place, .target = "/v1/admin/upgrade"}, "started");
  }
  const auto level = members.value("level", 0U);
  if (common.json) {
    fmt::print("{{\"level\":{}{}}}\n", level, cost.empty() ? "" : ",\"cost\":" + json_text(cost));
  } else if (level < 2) {
    fmt::print(
        "level {}: every member can still be downgraded to the previous version. With --finish the "
        "membership is stored in the log, and downgrading becomes impossible\n",
        level);
  } else if (const auto newest = members.value("newest_level", level); level < newest) {
    fmt::print(
        "level {}: every member can still be downgraded to the previous version. With --finish {}, "
        "and downgrading becomes impossible\n",
        level, brought_between(level, newest));
    if (!cost.empty()) fmt::print("cost: after --finish, {}\n", cost);
  } else {
    fmt::print("level {}: nothing to finish\n", level);
  }
  return exit_ok;
}

Word with_even(Word word, MemberWords& words) {
  word.flag("--even", words.even,
            "Allow an even number of voters. Four voters tolerate only one failure, like three.");
  return word;
}

}  // namespace

std::vector<Word> member_words(const Common& common) {
  Word bootstrap("bootstrap",
                 "Bootstrap a new cluster; run this once, when all its members are running");
  asks_servers(bootstrap, common, [&] {
    const Place place = anybody(common);
    require_token(common);
    return carry_out(common, {.place = place, .target = "/v1/admin/bootstrap"}, "started");
  });

  Word members("members", "Show or change the cluster's membership");
  Word list("list", "List the members and any membership change in progress");
  asks_servers(list, common, [&] { return show(common); });
  asks_servers(members, common, [&] { return show(common); });
  members.stands_alone = true;
  auto& words = members.keep<MemberWords>();
  Word adds("add", "Add voters; each joins as a learner and votes once it has caught up");
  adds.argument("ID=PEER/API…", words.who,
                "New members, written as in the members configuration key");
  adds.flag("--learner", words.learner, "Add learners, which do not vote until they are promoted");
  asks_servers(adds, common, [&] {
    return change(
        common, {{"add", members_in(words.who)}, {"learner", words.learner}, {"even", words.even}});
  });
  Word removes("remove", "Remove members");
  removes.argument("ID…", words.who, "IDs of the members to remove");
  asks_servers(removes, common, [&] {
    return change(common, {{"remove", ids_in(words.who)}, {"even", words.even}});
  });
  Word replaces("replace", "Replace a member, which may be down, with a new one");
  replaces.argument("OLD", words.old, "ID of the member to replace");
  replaces.argument("NEW", words.fresh, "New member as ID=PEER/API, or the ID of a learner");
  asks_servers(replaces, common, [&] { return change(common, replacement(words)); });
  Word promotes("promote", "Promote learners to voters as soon as they have caught up");
  promotes.argument("ID…", words.who, "IDs of the learners to promote");
  asks_servers(promotes, common, [&] {
    return change(common, {{"promote", ids_in(words.who)}, {"even", words.even}});
  });
  Word address("address", "Update the addresses of members that have moved");
  address.argument("ID=PEER/API…", words.who,
                   "Members with their new addresses, written as in the members configuration key");
  asks_servers(address, common, [&] {
    return change(common, {{"address", members_in(words.who)}});
  });
  Word cancel(
      "cancel",
      "Cancel a change that is waiting for its learners to catch up, and remove those learners");
  asks_servers(cancel, common, [&] { return change(common, {{"cancel", true}}); });
  members.words = {std::move(list),
                   with_even(std::move(adds), words),
                   with_even(std::move(removes), words),
                   std::move(replaces),
                   with_even(std::move(promotes), words),
                   std::move(address),
                   std::move(cancel)};

  Word upgrades("upgrade",
                "Show the cluster feature level, or raise it once all members run a new version");
  upgrades.flag("--finish", words.finish,
                "Raise the feature level; no member can be downgraded afterwards");
  asks_servers(upgrades, common, [&] { return upgrade(common, words.finish); });
  std::vector<Word> all;
  all.push_back(std::move(bootstrap));
  all.push_back(std::move(members));
  all.push_back(std::move(upgrades));
  return all;
}

}  // namespace lockstep::ctl
