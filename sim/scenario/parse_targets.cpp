#include "sim/scenario/parse_targets.hpp"

#include <algorithm>

#include "core/text/parse_number.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

using Kind = Target::Kind;

struct Word {
  const char* name;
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
  return text::parse_number<std::uint32_t>(name.substr(1)).value_or(0);
}

std::vector<std::string> known_targets(const ProtocolFormat& format) {
  std::vector<std::string> known{"n1"};
  if (format.has_clients) known.push_back("c1");
  for (const Word& word : words) {
    if (!word.role || has_role(format, word.name)) known.push_back(word.name);
  }
  return known;
}

bool looks_numbered(const std::string& name, char letter) {
  return name.size() > 1 && name[0] == letter &&
         name.find_first_not_of("0123456789", 1) == std::string::npos;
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
             suggestion(name, known_targets(context.format)));
}

// Those who stand in a region are known before the run.
void add_targets(const Value& value, const ParseContext& context, std::uint32_t clients,
                 std::vector<Target>& targets) {
  constexpr std::string_view prefix = "region ";
  if (!value.string().starts_with(prefix)) return targets.push_back(read_target(value, context));
  if (context.network == nullptr || !context.network->regions)
    value.fail("there are no regions; name a file in network.regions");
  const Regions& regions = *context.network->regions;
  const std::string name = value.string().substr(prefix.size());
  if (std::find(regions.names.begin(), regions.names.end(), name) == regions.names.end())
    value.fail(in_quotes(name) + " is not a region; " + suggestion(name, regions.names));
  const std::size_t before = targets.size();
  const auto add = [&](Kind kind, std::uint32_t base, std::uint32_t count) {
    for (std::uint32_t i = 0; i < count; ++i) {
      if (regions.names[regions.placement[i % regions.placement.size()]] == name)
        targets.push_back({kind, NodeId(base + i + 1)});
    }
  };
  add(Kind::node, 0, context.nodes);
  add(Kind::client, client_base, clients);
  if (targets.size() == before)
    value.fail("no node or client is in this region; see network.placement");
}

// `clients`: how many of them regions have a share of.
std::vector<Target> read_list(const Value& value, const ParseContext& context,
                              std::uint32_t clients) {
  std::vector<Target> targets;
  for (const Value& item : value.json().is_array() ? value.items() : std::vector{value})
    add_targets(item, context, clients, targets);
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

void NoneTwice::add(const Value& at, const std::vector<Target>& targets) {
  for (const Target& target : targets) {
    if (is_fixed(target.kind) && !target.second && !seen_.insert({target.kind, target.id}).second)
      at.fail(in_quotes(name_of_fixed(target)) + " is named twice in one fault; name it once");
  }
}

std::pair<std::vector<Target>, std::vector<Target>> read_ends(Reader& reader,
                                                              const ParseContext& context) {
  NoneTwice none_twice;
  const Value from = reader.need("from"), to = reader.need("to");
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
      value.fail("'rest' is allowed only in partition, cut and slow_link; name the nodes");
  }
  NoneTwice().add(value, targets);
  return targets;
}

}  // namespace lockstep::sim
