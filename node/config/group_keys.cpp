// The keys groups.*.
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <sstream>

#include "node/config/key_kinds.hpp"

namespace lockstep::node {
namespace {

constexpr auto of_groups = [](auto member) {
  return [member](auto& c) -> auto& { return c.groups.*member; };
};

// What a file has as a list or an object; in a word "A,B" or "NAME=A,NAME=B".
std::vector<Value> parts_of(const Value& value, char between, bool named) {
  if (value.kind == Value::Kind::list || value.kind == Value::Kind::object) return value.children;
  std::vector<Value> parts;
  std::istringstream in{std::string(without_line_end(value.text))};
  for (std::string part; std::getline(in >> std::ws, part, between);) {
    const std::size_t at = named ? part.rfind('=') : std::string::npos;
    const std::string text = part.substr(at + 1, part.find_last_not_of(' ') - at);
    parts.push_back({Value::Kind::word,
                     text,
                     value.path,
                     value.place,
                     at == std::string::npos ? "" : part.substr(0, at),
                     {}});
  }
  return parts;
}

void expect_name(const std::string& name, const Value& at, Errors& errors, bool may_be_map) {
  if (!is_group_name(name) || (name == "map" && !may_be_map))
    errors.add(at, in_quotes(name) +
                       " is not a valid group name; use up to 64 letters, digits, _ and -, and "
                       "neither map nor store");
}

std::string shown_list(const std::vector<std::string>& parts) {
  return parts.empty() ? "none" : one_line(fmt::format("{}", fmt::join(parts, ",")));
}

Key shards_key() {
  const auto set = [](Config& c, const Value& v, Errors& e) {
    c.groups.shards.clear();
    for (const Value& part : parts_of(v, ',', true)) {
      expect_name(part.text, part, e, false);
      if (part.name.size() > kv::longest_key ||
          !c.groups.shards.emplace(part.name, part.text).second)
        e.add(part,
              "each shard must begin at a different key of at most 1024 bytes; write "
              "FIRST_KEY=GROUP");
    }
    if (!c.groups.shards.contains(""))
      e.add(v, R"(no shard has the lowest keys; begin with "=GROUP")");
    if (c.groups.shards.size() > 4096) e.add(v, "has more than 4096 shards; split them later");
  };
  const auto show = [](const Config& c) {
    std::vector<std::string> parts;
    for (const auto& [first, group] : c.groups.shards)
      parts.push_back(fmt::format("{}={}", first, group));
    return shown_list(parts);
  };
  return {"groups.shards", "FIRST_KEY=GROUP,…",
          "Initial shards of a sharded cluster: the first key of each range and its group; an "
          "object in a configuration file",
          set, show};
}

Key group_members_key() {
  const auto set = [](Config& c, const Value& v, Errors& e) {
    c.groups.members.clear();
    for (const Value& part : parts_of(v, ',', true)) {
      expect_name(part.name, part, e, true);
      std::vector<NodeId>& ids = c.groups.members[part.name];
      for (const Value& one : parts_of(part, '+', false)) {
        take(one, parse_id(one), ids.emplace_back(), e);
        if (std::count(ids.begin(), ids.end(), ids.back()) > 1)
          e.add(one, "is listed twice; list each only once");
      }
    }
  };
  const auto show = [](const Config& c) {
    std::vector<std::string> parts;
    for (const auto& [group, ids] : c.groups.members) {
      std::string& text = parts.emplace_back(group + "=");
      for (const NodeId id : ids)
        text += fmt::format("{}{}", id == ids.front() ? "" : "+", id.value());
    }
    return shown_list(parts);
  };
  return {"groups.members", "GROUP=ID+ID,…",
          "Initial members of each group, including the group named map; a group without a shard "
          "is a spare; lists in a configuration file",
          set, show};
}

Key hold_key() {
  const auto set = [](Config& c, const Value& v, Errors& e) {
    c.groups.hold.clear();
    for (const Value& part : parts_of(v, ',', false))
      expect_name(c.groups.hold.emplace_back(part.text), part, e, true);
  };
  return {"groups.hold", "GROUP,…",
          "Groups to which this node adds itself as a replica at every start", set,
          [](const Config& c) { return shown_list(c.groups.hold); }};
}

}  // namespace

bool is_group_name(const std::string& name) {
  const auto fits = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-';
  };
  return !name.empty() && name.size() <= 64 && name != "store" &&
         std::all_of(name.begin(), name.end(), fits);
}

std::vector<Key> group_keys() {
  return {
      shards_key(),
      whole_key("groups.count", 0, 4096, of_groups(&GroupsConfig::count),
                "Number of groups to bootstrap, as an alternative to groups.shards; shards "
                "spread over the groups as they grow; 0 keeps the store in one Raft group"),
      whole_key("groups.split_bytes", 4096, std::uint64_t{1} << 30,
                of_groups(&GroupsConfig::split_bytes),
                "Size above which a shard is split automatically; applies with groups.count"),
      whole_key("groups.replicas", 1, 9, of_groups(&GroupsConfig::replicas),
                "Initial desired number of replicas of each group, at most one for each member"),
      group_members_key(),
      hold_key(),
      whole_key("groups.piece_bytes", 1, kv::page_bytes, of_groups(&GroupsConfig::piece_bytes),
                "Size of the pieces in which a moving shard or a group's snapshot is sent"),
      whole_key(
          "groups.move_bytes_per_s", 0, std::uint64_t{1} << 40,
          of_groups(&GroupsConfig::move_bytes_per_s),
          "Maximum rate of each shard move; moves slow down under client load; 0 means unlimited")};
}

}  // namespace lockstep::node
