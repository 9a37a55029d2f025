// `lockstepctl groups`, `split`, `merge`, `move` and `balance`: the map of a cluster of many groups
// (docs/how-to/shard.md).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/json_bytes.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

using MapJson = node::Json;

struct MapWords {
  std::string key, group;
  std::uint32_t member = 0, count = 0;
  bool detach = false;
};

MapJson ask_of_map(const Common& common, const std::vector<Known>& all, Order order,
                   bool may_lag = false) {
  order.place = anybody(all);
  const Answer answer = give_patiently(common, all, order);
  if (may_lag && answer.status == 404) return {{"number", 0}};  // it is not sharded yet
  if (answer.status == 504) throw Stop(exit_unknown, order.place.text() + ": " + reason_in(answer));
  expect_done(order, answer);
  MapJson said = MapJson::parse(answer.body, nullptr, false);
  if (!said.contains("number"))
    throw Stop(exit_unknown, order.place.text() + " did not respond like a cluster member");
  return said;
}

std::string keys_text(const MapJson& range) {
  const auto to = node::bytes_in(range, "to");
  return fmt::format("{} .. {}", node::in_quotes(node::bytes_in(range, "from").value_or("")),
                     to ? node::in_quotes(*to) : "end");
}

std::string ids_text(const MapJson& ids) {
  return fmt::format("{}", fmt::join(ids.get<std::vector<std::uint32_t>>(), ","));
}

void print_groups(const MapJson& map) {
  std::vector<std::vector<std::string>> rows{
      {"GROUP", "LEADER", "MEMBERS", "KEYS", "BYTES", "STATE"}};
  for (const MapJson& group : map.at("groups")) {
    const auto field = [&](const char* name) {
      return group.value(name, MapJson()).is_null() ? "-" : group[name].dump();
    };
    std::string state = group.at("joined") == true || group.at("name") == "map" ? "" : "spare";
    if (group.at("changing") == true)
      state = "changes its members" +
              (group.contains("voters") ? "; voters " + ids_text(group["voters"]) : "");
    if (group.at("leader").is_null()) state = "no leader answers";
    rows.push_back({group.at("name"), field("leader"), ids_text(group.at("members")), field("keys"),
                    field("bytes"), state});
  }
  print_columns(rows);
  rows = {{"KEYS", "GROUP"}};
  for (const MapJson& shard : map.at("shards")) {
    std::string where = shard.at("group");
    for (const MapJson& move : map.at("moves")) {
      if (node::bytes_in(move, "from") == node::bytes_in(shard, "from"))
        where = fmt::format("{} -> {}, {}", move.value("source", ""), move.value("target", ""),
                            move.value("step", ""));
    }
    rows.push_back({keys_text(shard), where});
  }
  fmt::print("\n");
  print_columns(rows);
}

int show_groups(const Common& common) {
  const MapJson map =
      ask_of_map(common, discover(common), {.place = {}, .target = "/v1/groups", .method = "GET"});
  common.json ? fmt::print("{}\n", node::dumped(map)) : print_groups(map);
  const auto is_led = [](const MapJson& group) { return !group.at("leader").is_null(); };
  return std::all_of(map.at("groups").begin(), map.at("groups").end(), is_led) ? exit_ok
                                                                               : exit_failed;
}

bool has_key(const MapJson& range, const MapJson& wish, const char* field) {
  const std::string key = node::bytes_in(wish, field).value();
  const auto to = node::bytes_in(range, "to");
  return node::bytes_in(range, "from") <= key && (!to || key < *to);
}

std::string owner_of(const MapJson& map, const MapJson& cancellation) {
  for (const MapJson& shard : map.at("shards")) {
    if (has_key(shard, cancellation, "cancel")) return shard.at("group");
  }
  return "";
}

// Of what was begun up to that number, and of what balancing begins after it.
std::string still_to_do(const MapJson& map, const MapJson& wish, std::uint64_t number) {
  if (map.at("number") < number) return "the map is behind";
  const bool balances = wish.contains("balance") || wish.contains("join") || wish.contains("leave");
  for (const MapJson& move : map.at("moves")) {
    if (wish.contains("shard") && move.at("source") == "store")
      return "the keys move to the first group";
    if (node::bytes_in(wish, "cancel") && move.at("step") == "cancelling" &&
        has_key(move, wish, "cancel"))
      return "the move's source has to confirm";
    const std::string target = move.value("target", "");
    const bool is_own = wish.value("to", "") == target && has_key(move, wish, "move");
    if ((balances || is_own) && move.at("step") == "cancelled" && move.at("number") > number)
      throw Stop(balances ? exit_unknown : exit_failed,
                 fmt::format("the move of {} to {} was cancelled; if that group is "
                             "unavailable, start its members or delete the group",
                             keys_text(move), target));
    if (balances || (is_own && move.at("number") <= number))
      return fmt::format("{} move to {}", keys_text(move), target);
  }
  for (const MapJson& group : map.at("groups")) {
    if (group.at("changing") == true && wish.value("create", "") == group.value("name", ""))
      return group.value("name", "") + " is waiting for its members";
    if (group.at("changing") == true &&
        (wish.contains("vacate") || wish.value("of", "") == group.value("name", "")))
      return group.value("name", "") + " changes its members";
  }
  return "";
}

// The change is accepted, so a failure to read the map is not a refusal of the change.
MapJson read_progress(const auto& read_map) {
  try {
    return read_map();
  } catch (const Stop&) {
    throw Stop(exit_unknown,
               "the change has begun and continues in the background, but the shard map cannot be "
               "read; run lockstepctl groups to see why");
  }
}

int change_map(const Common& common, const MapWords& words, const MapJson& wish) {
  constexpr auto before_a_word = std::chrono::seconds(2);
  require_token(common);
  const std::vector<Known> all = discover(common);
  const auto read_map = [&] {
    return ask_of_map(common, all, {.place = {}, .target = "/v1/groups?map", .method = "GET"},
                      wish.contains("shard"));
  };
  const bool cancels = node::bytes_in(wish, "cancel").has_value();
  const MapJson before = cancels ? read_map() : MapJson();
  const std::string source = cancels ? owner_of(before, wish) : "";
  const std::uint64_t number =
      ask_of_map(common, all,
                 {.place = {}, .target = "/v1/admin/groups", .body = node::dumped(wish)})
          .at("number");
  const auto begun = std::chrono::steady_clock::now();
  for (std::string told; !words.detach;
       std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    const MapJson map = read_progress(read_map);
    const std::string rest = still_to_do(map, wish, number);
    if (rest.empty() && cancels && owner_of(map, wish) != source)
      throw Stop(
          before.value("balancing", false) ? exit_unknown : exit_failed,  // balancing has stopped
          "the move finished before it could be cancelled; move the shard back to " + source);
    if (rest.empty()) break;
    if (rest != told && std::chrono::steady_clock::now() > begun + before_a_word)
      fmt::print(stderr, "lockstepctl: {}; the change continues in the background\n", told = rest);
  }
  const char* const outcome = words.detach ? "begun" : "done";
  fmt::print("{}\n",
             common.json ? node::dumped({{"outcome", outcome}, {"number", number}}) : outcome);
  return exit_ok;
}

// The wish has what is given under these fields, of which each may be null.
struct MapChange {
  const char *word, *help;
  const char *key = nullptr, *group = nullptr, *member = nullptr;
};

Word change_word(const Common& common, const MapChange& change) {
  Word word(change.word, change.help);
  auto& words = word.keep<MapWords>();
  if (change.key != nullptr) word.argument("KEY", words.key, "Key, written as for put");
  if (change.group != nullptr) word.argument("GROUP", words.group, "Group name");
  if (change.member != nullptr)
    word.argument("ID", command_line::within(words.member, 1, 1000), "Member ID");
  word.flag("--detach", words.detach, "Return without waiting for the change to finish");
  asks_servers(word, common, [&common, &words, change] {
    MapJson wish = MapJson::object();
    if (change.key != nullptr) node::put_bytes(wish, change.key, words.key);
    if (change.group != nullptr) wish[change.group] = words.group;
    if (change.member != nullptr) wish[change.member] = words.member;
    if (wish.empty()) wish[change.word] = true;
    return change_map(common, words, wish);
  });
  return word;
}

Word shard_word(const Common& common) {
  Word word("shard", "Convert an unsharded cluster to a sharded one; this cannot be undone");
  auto& words = word.keep<MapWords>();
  word.argument("COUNT", command_line::within(words.count, 1, 4096), "Number of groups");
  word.flag("--detach", words.detach, "Return without waiting for the change to finish");
  asks_servers(word, common, [&common, &words] {
    return change_map(common, words, {{"shard", words.count}});
  });
  return word;
}

Word replicas_word(const Common& common) {
  Word word("replicas", "Set the desired number of replicas; groups grow in the background");
  auto& words = word.keep<MapWords>();
  words.detach = true;
  word.argument("COUNT", command_line::within(words.count, 1, 9), "Replicas of each group");
  asks_servers(word, common, [&common, &words] {
    return change_map(common, words, {{"replicas", words.count}});
  });
  return word;
}

}  // namespace

std::vector<Word> group_words(const Common& common) {
  Word groups(
      "groups",
      "Show or change the Raft groups of a sharded cluster, their members and their shards");
  groups.stands_alone = true;
  asks_servers(groups, common, [&] { return show_groups(common); });
  groups.words = {
      change_word(common, {"create", "Create a spare group", nullptr, "create"}),
      change_word(common, {"delete", "Delete a group that owns no shard", nullptr, "delete"}),
      change_word(common,
                  {"cancel", "Cancel the move of the shard that contains this key", "cancel"}),
      change_word(common,
                  {"add", "Add a replica of a group on a member", nullptr, "of", "add_replica"}),
      change_word(common, {"remove", "Remove a group's replica from a member", nullptr, "of",
                           "remove_replica"}),
      change_word(common, {"vacate", "Move all replicas off a member", nullptr, nullptr, "vacate"}),
      replicas_word(common),
      change_word(common, {"join", "Give a group its share of the shards", nullptr, "join"}),
      change_word(common,
                  {"leave", "Move all of a group's shards to other groups", nullptr, "leave"})};
  return {std::move(groups),
          shard_word(common),
          change_word(common,
                      {"split", "Split a shard so that a new shard begins at this key", "split"}),
          change_word(common,
                      {"merge", "Merge the shard that begins at this key into the previous shard",
                       "merge"}),
          change_word(common,
                      {"move", "Move the shard that contains this key to a group", "move", "to"}),
          change_word(common, {"balance",
                               "Even out the number of shards per group with the fewest moves"})};
}

}  // namespace lockstep::ctl
