#include "sim/scenario/parse_targets.hpp"

#include <algorithm>

#include "core/text/parse_number.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

using Kind = Target::Kind;

struct Word {
  std::string_view name;
  Kind kind;
  bool role;  // only where the protocol has it
};
constexpr Word words[] = {
    {"leader", Kind::leader, true},       {"follower", Kind::follower, true},
    {"candidate", Kind::candidate, true}, {"coordinator", Kind::coordinator, true},
    {"random", Kind::random, false},      {"any", Kind::any, false},
    {"majority", Kind::majority, false},  {"minority", Kind::minority, false},
    {"rest", Kind::rest, false},          {"all", Kind::all, false},
    {"clients", Kind::clients, false},
};

// "n3" as 3 where the letter is 'n'; 0 when it is not of that form.
std::uint32_t number_after(char letter, const std::string& name) {
  if (name.size() < 2 || name[0] != letter || name[1] < '1' || name[1] > '9') return 0;
  return text::parse_number<std::uint32_t>(std::string_view(name).substr(1)).value_or(0);
}

std::vector<std::string> known_targets(const ParseContext& context) {
  const ProtocolFormat& format = context.format;
  std::vector<std::string> known{"n1", "n1..n3", "20 %"};
  if (context.kinds != nullptr) {
    for (const NodeKind& kind : *context.kinds) known.push_back("kind " + kind.name);
  }
  if (format.has_clients) known.push_back("c1");
  for (const Word& word : words) {
    if (!word.role || has_role(format, word.name)) known.emplace_back(word.name);
  }
  return known;
}

bool looks_numbered(const std::string& name, char letter) {
  return name.size() > 1 && name[0] == letter &&
         std::all_of(name.begin() + 1, name.end(), is_digit);
}

Target read_target(const Value& value, const ParseContext& context) {
  const std::string name = value.string();
  if (looks_numbered(name, 'n')) return Target{Kind::node, read_node(value, context.nodes)};
  if (name.ends_with('\''))
    return {Kind::node, node_named(name.substr(0, name.size() - 1), value, context.nodes), true};
  if (looks_numbered(name, 'c'))
    return Target{Kind::client, NodeId(client_base + read_client(value, context))};
  if (name == "it" && !context.has_event)
    value.fail("'it' means the node that triggered an event; give the fault 'when' or 'after'");
  if (name == "it") return Target{Kind::it, nobody};
  for (const Word& word : words) {
    if (name != word.name) continue;
    if (word.role && !has_role(context.format, name)) {
      value.fail("the protocol " + context.format.name + " has no " + name + "; " +
                 suggestion(name, context.format.roles));
    }
    if (word.kind == Kind::clients && context.clients == 0)
      value.fail("there are no clients; set workload.clients");
    return Target{word.kind, nobody};
  }
  value.fail(in_quotes(name) + " is not a target; " +
             suggestion(name, known_targets(context)));
}

std::vector<Target> numbered_targets(Kind kind, std::uint32_t first, std::uint32_t last) {
  std::vector<Target> targets;
  for (std::uint32_t n = first; n <= last; ++n)
    targets.push_back({kind, NodeId(kind == Kind::client ? client_base + n : n)});
  return targets;
}

std::vector<Target> targets_in_region(const std::string& name, const Value& place,
                                      const ParseContext& context, std::uint32_t clients) {
  if (context.network == nullptr || !context.network->regions)
    place.fail("there are no regions; name a file in network.regions");
  const Regions& regions = *context.network->regions;
  if (std::find(regions.names.begin(), regions.names.end(), name) == regions.names.end())
    place.fail(in_quotes(name) + " is not a region; " + suggestion(name, regions.names));
  std::vector<Target> targets = numbered_targets(Kind::node, 1, context.nodes);
  for (const Target& client : numbered_targets(Kind::client, 1, clients)) targets.push_back(client);
  std::erase_if(targets, [&](const Target& t) { return regions.names[regions.of(t.id)] != name; });
  if (targets.empty()) place.fail("no node or client is in this region; see network.placement");
  return targets;
}

// "kind store". Null if the name is something else.
const NodeKind* named_node_kind(const std::string& name, const Value& place,
                                const ParseContext& context) {
  constexpr std::string_view prefix = "kind ";
  const bool has_prefix = name.starts_with(prefix);
  if (context.kinds == nullptr || context.kinds->empty()) {
    if (has_prefix) place.fail("the protocol has only one kind of machine; name nodes instead");
    return nullptr;
  }
  if (!has_prefix) {
    if (!has_role(context.format, name) && find_node_kind(*context.kinds, name) != nullptr)
      place.fail(in_quotes(name) + " is a kind of machine; write " + in_quotes("kind " + name));
    return nullptr;
  }
  const std::string own = name.substr(prefix.size());
  if (const NodeKind* kind = find_node_kind(*context.kinds, own)) return kind;
  std::vector<std::string> known;
  for (const NodeKind& kind : *context.kinds) known.push_back(kind.name);
  place.fail(in_quotes(own) + " is not a kind of machine; " + suggestion(own, known));
}

// The members of a range, a region or a kind are known before the run. Nothing for other names.
std::optional<std::vector<Target>> named_group(const std::string& name, const Value& place,
                                               const ParseContext& context, std::uint32_t clients) {
  constexpr std::string_view region = "region ";
  if (name.starts_with(region))
    return targets_in_region(name.substr(region.size()), place, context, clients);
  if (const NodeKind* kind = named_node_kind(name, place, context))
    return numbered_targets(Kind::node, kind->first, kind->first + kind->count - 1);
  if (name.find("..") == std::string::npos) return std::nullopt;
  const bool of_clients = name.starts_with('c');
  const auto range = parse_numbered_range(name, of_clients ? 'c' : 'n');
  if (!range) place.fail(in_quotes(name) + " is not a range; write it as \"n2..n9\", lowest first");
  if (const std::uint32_t count = of_clients ? context.clients : context.nodes;
      range->second > count) {
    place.fail(in_quotes(name) + " goes beyond the " + std::to_string(count) +
               (of_clients ? " clients" : " nodes") + "; end the range earlier");
  }
  return numbered_targets(of_clients ? Kind::client : Kind::node, range->first, range->second);
}

// "20 %", "20 % of n1..n100" or "2 of kind store". A share above zero is at least one node.
Target read_some_nodes(const Value& value, const ParseContext& context) {
  constexpr std::string_view of = " of ";
  const std::string name = value.string();
  const std::size_t split = name.find(of);
  const std::string amount = name.substr(0, split);
  const std::string group = split == std::string::npos ? "all" : name.substr(split + of.size());
  Target some{Kind::some, nobody};
  if (group != "all") {
    for (const Target& one : named_group(group, value, context, 0).value_or(std::vector<Target>()))
      some.among.push_back(one.id);
    if (some.among.empty() || is_client(some.among.front()))
      value.fail(in_quotes(group) + " is no group of nodes; name a range, kind, region or 'all'");
  }
  const std::uint64_t size = some.among.empty() ? context.nodes : some.among.size();
  const auto count = text::parse_number<std::uint32_t>(amount);
  if (const auto share = count ? std::nullopt : parse_ratio(amount)) {
    const std::uint64_t whole = share->denominator;
    const std::uint64_t nearest = (size * share->numerator + whole / 2) / whole;
    some.count = static_cast<std::uint32_t>(nearest == 0 && !share->never() ? 1 : nearest);
  } else if (!count || split == std::string::npos) {
    value.fail(in_quotes(name) + R"( is not a target; write "n3", "20 %" or "3 of all")");
  } else if (*count > size) {
    value.fail("the group has only " + std::to_string(size) + " nodes; choose fewer");
  } else {
    some.count = *count;
  }
  return some;
}

void add_targets(const Value& value, const ParseContext& context, std::uint32_t clients,
                 std::vector<Target>& targets) {
  const std::string name = value.string();
  if (!name.empty() && is_digit(name.front()))
    return targets.push_back(read_some_nodes(value, context));
  const auto group = named_group(name, value, context, clients);
  if (!group) return targets.push_back(read_target(value, context));
  if (group->empty()) value.fail("no node is of this kind; give it some in 'kinds'");
  targets.insert(targets.end(), group->begin(), group->end());
}

// `clients`: how many of them regions have a share of.
std::vector<Target> read_list(const Value& value, const ParseContext& context,
                              std::uint32_t clients) {
  std::vector<Target> targets;
  if (!value.json().is_array()) {
    add_targets(value, context, clients, targets);
  } else {
    for (const Value& item : value.items()) add_targets(item, context, clients, targets);
  }
  if (targets.empty()) value.fail("is empty; name at least one target");
  return targets;
}

// One that means the same node or nodes wherever it stands.
bool is_fixed(Kind kind) {
  return kind == Kind::node || kind == Kind::client || kind == Kind::rest || kind == Kind::all ||
         kind == Kind::clients;
}

std::string name_of_fixed(const Target& target) {
  switch (target.kind) {
    case Kind::node: return "n" + std::to_string(target.id.value());
    case Kind::client: return "c" + std::to_string(target.id.value() - client_base);
    case Kind::rest: return "rest";
    case Kind::all: return "all";
    default: return "clients";
  }
}

}  // namespace

std::optional<std::pair<std::uint32_t, std::uint32_t>> parse_numbered_range(const std::string& text,
                                                                            char letter) {
  const std::size_t dots = text.find("..");
  const std::uint32_t first = number_after(letter, text.substr(0, dots));
  const std::uint32_t last =
      dots == std::string::npos ? first : number_after(letter, text.substr(dots + 2));
  if (first == 0 || last < first) return std::nullopt;
  return std::pair(first, last);
}

std::vector<NodeId> read_nodes_if_present(const Value& value, const ParseContext& context) {
  std::vector<NodeId> nodes;
  for (const Value& item : value.json().is_array() ? value.items() : std::vector{value}) {
    const std::string name = item.string();
    const auto range = parse_numbered_range(name, 'n');
    const auto group =
        range ? numbered_targets(Kind::node, range->first, std::min(range->second, context.nodes))
              : named_group(name, item, context, 0);
    if (!group || (!group->empty() && group->front().kind != Kind::node))
      item.fail(in_quotes(name) + " names no fixed node; write a node, range, kind or region");
    for (const Target& target : *group) nodes.push_back(target.id);
  }
  return nodes;
}

void NoneTwice::add(const Value& at, const std::vector<Target>& targets) {
  for (const Target& target : targets) {
    if (is_fixed(target.kind) && !target.second && !seen_.insert({target.kind, target.id}).second)
      at.fail(in_quotes(name_of_fixed(target)) + " is named twice in one fault; name it once");
  }
}

std::pair<std::vector<Target>, std::vector<Target>> read_ends(Reader& reader,
                                                              const ParseContext& context) {
  NoneTwice none_twice;
  const Value from = key::need(reader, "from", "targets", "The sending ends of the links.");
  const Value to = key::need(reader, "to", "targets", "The receiving ends of the links.");
  auto ends = std::pair(read_targets(from, context), read_targets(to, context));
  none_twice.add(from, ends.first);
  none_twice.add(to, ends.second);
  return ends;
}

NodeId read_node(const Value& value, std::uint32_t nodes) {
  return node_named(value.string(), value, nodes);
}

NodeId node_named(const std::string& name, const Value& place, std::uint32_t nodes) {
  const std::uint32_t number = number_after('n', name);
  if (number == 0 || number > nodes) {
    place.fail(in_quotes(name) + " is not a node here; write n1" +
               (nodes > 1 ? " to n" + std::to_string(nodes) : ""));
  }
  return NodeId(number);
}

std::uint32_t read_client(const Value& value, const ParseContext& context) {
  const std::string name = value.string();
  const std::uint32_t number = number_after('c', name);
  if (context.clients == 0) value.fail("there are no clients; set workload.clients");
  if (number == 0 || number > context.clients) {
    value.fail(in_quotes(name) + " is not a client here; write c1" +
               (context.clients > 1 ? " to c" + std::to_string(context.clients) : ""));
  }
  return number;
}

std::vector<Target> read_targets(const Value& value, const ParseContext& context) {
  return read_list(value, context, context.clients);
}

std::vector<Target> read_nodes(const Value& value, const ParseContext& context) {
  std::vector<Target> targets = read_list(value, context, 0);
  for (const Target& target : targets) {
    if (target.kind == Kind::client || target.kind == Kind::clients)
      value.fail("this can happen to nodes only, not to clients; name nodes");
    if (target.kind == Kind::rest)
      value.fail("'rest' is allowed only in a fault with two sides; name the nodes");
  }
  NoneTwice().add(value, targets);
  return targets;
}

}  // namespace lockstep::sim
