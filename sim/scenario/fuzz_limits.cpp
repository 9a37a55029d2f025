#include "sim/scenario/fuzz_limits.hpp"

#include <algorithm>

#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/server_faults.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* default_kinds_word = "default";

std::vector<Value> read_fuzz_list(const std::optional<Value>& value) {
  if (!value) return {};
  if (!value->json().is_array()) return {*value};
  if (value->json().empty())
    value->fail("is empty; name at least one, or leave the key out to allow all");
  return value->items();
}

std::string read_fuzz_fault(const Value& item, const ProtocolFormat& format,
                            const std::vector<const FaultSpec*>& specs) {
  // This is the name that Maelstrom's nemesis has for a crash.
  if (runs_maelstrom(format) && item.json() == "kill") return "crash";
  std::vector<std::string> known = faults_of_programs(format);
  if (runs_programs(format)) {
    for (std::string& kind : optional_server_faults()) known.push_back(std::move(kind));
    known.emplace_back(default_kinds_word);
  }
  if (known.empty()) {
    for (const FaultSpec* spec : specs) known.emplace_back(spec->key);
    if (format.byzantine) known.emplace_back("forge");
    known.insert(known.end(), format.verbs.begin(), format.verbs.end());
  }
  return known[item.choice(known)];
}

std::string read_fuzz_target(const Value& item, const ProtocolFormat& format, std::uint32_t nodes) {
  std::string name = item.string();
  if (parse_numbered_range(name, 'n')) {
    (void)node_named(name, item, nodes);
    return name;
  }
  std::vector<std::string> known{"all", "n1"};
  for (const char* role : {"leader", "follower", "candidate", "coordinator"}) {
    if (has_role(format, role)) known.emplace_back(role);
  }
  if (runs_programs(format) && nodes == 1) std::erase(known, "follower");
  return known[item.choice(known)];
}

// These keys have other defaults for servers. The catalog keeps the first declaration of a key.
void declare_limits_of_servers(const Reader& fuzz) {
  key::declare_default(fuzz, "faults", "name or list of names",
                       default_faults(FaultTraits::servers),
                       "The kinds of fault. The name `default` stands for the default list. `torn` "
                       "is a [torn `crash`](reference/program_model.md#power-failures). A campaign "
                       "has `stop`, `upgrade`, `kill_process`, `run`, `fail_write`, `wipe`, `flip` "
                       "and `truncate` only if the list names them.");
  key::declare(
      fuzz, "targets", "name or list of names",
      {"The nodes that a fault may hit: names, `leader`, `follower`, and `all`, which allows any "
       "nodes, also several at once. For a network fault, this is the node that is cut off.",
       "all nodes"});
  key::declare(fuzz, "from", key::duration,
               {"The earliest start of a fault.",
                "after a few operations; without clients, a quarter of `duration`"});
  key::declare(fuzz, "until", key::positive_duration,
               {"The time by which every fault has ended.", "`workload.stop`, or `duration`"});
  key::declare(fuzz, "longest", key::positive_duration,
               {"The longest duration of one fault. It should exceed the server's failover time.",
                "two thirds of that window"});
}

}  // namespace

bool runs_maelstrom(const ProtocolFormat& format) {
  return format.name == "maelstrom" && format.program.empty();
}

std::vector<std::string> faults_of_programs(const ProtocolFormat& format) {
  if (runs_programs(format)) return default_faults(FaultTraits::servers);
  if (!runs_maelstrom(format)) return {};
  // Messages list the kinds that servers have too in the same order for both.
  std::vector<std::string> kinds = default_faults(FaultTraits::maelstrom);
  std::stable_partition(kinds.begin(), kinds.end(), [](const std::string& kind) {
    return (fault_traits(kind).given_to & FaultTraits::servers) != 0;
  });
  return kinds;
}

FuzzLimits read_fuzz_limits(Reader fuzz, const ProtocolFormat& format, std::uint32_t nodes,
                            const std::vector<const FaultSpec*>& specs) {
  if (key::recording != nullptr && runs_programs(format)) declare_limits_of_servers(fuzz);
  FuzzLimits limits;
  const auto faults = key::take(fuzz, "faults", "name or list of names",
                                {"The kinds of fault, named as in the [fuzzer "
                                 "settings](reference/python_machines.md#fuzzer-settings). A kind "
                                 "that the protocol does not declare is refused.",
                                 "all that the protocol declares"});
  for (const Value& item : read_fuzz_list(faults)) {
    const std::string word = read_fuzz_fault(item, format, specs);
    const bool is_all = runs_programs(format) && word == default_kinds_word;
    for (const std::string& kind : is_all ? faults_of_programs(format) : std::vector{word}) {
      if (std::ranges::count(limits.faults, kind) == 0) limits.faults.push_back(kind);
    }
  }
  const auto targets = key::take(fuzz, "targets", "name or list of names",
                                 {"The nodes that a fault may hit, by name or role. A disturbed "
                                  "link has a target at one of its ends.",
                                  "all nodes"});
  for (const Value& item : read_fuzz_list(targets))
    limits.targets.push_back(read_fuzz_target(item, format, nodes));
  key::read(fuzz, "from", key::duration, limits.from,
            {"Every fault begins after this time.", "the start of the run"});
  key::read(fuzz, "until", key::positive_duration, limits.until,
            {"Every fault ends before this time.", "the end of the run"});
  key::read(fuzz, "longest", key::positive_duration, limits.longest,
            {"The longest duration of one fault.", "no limit"});
  if (runs_programs(format)) (void)read_server_fuzzing(fuzz);
  fuzz.finish();
  return limits;
}

}  // namespace lockstep::sim
