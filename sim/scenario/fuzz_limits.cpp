#include "sim/scenario/fuzz_limits.hpp"

#include <algorithm>

#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/server_faults.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* default_kinds_word = "default";

std::vector<Value> read_fuzz_list(Reader& fuzz, const std::string& key) {
  const auto value = fuzz.take(key);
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
  FuzzLimits limits;
  for (const Value& item : read_fuzz_list(fuzz, "faults")) {
    const std::string word = read_fuzz_fault(item, format, specs);
    const bool is_all = runs_programs(format) && word == default_kinds_word;
    for (const std::string& kind : is_all ? faults_of_programs(format) : std::vector{word}) {
      if (std::ranges::count(limits.faults, kind) == 0) limits.faults.push_back(kind);
    }
  }
  for (const Value& item : read_fuzz_list(fuzz, "targets"))
    limits.targets.push_back(read_fuzz_target(item, format, nodes));
  if (const auto from = fuzz.take("from")) limits.from = from->duration();
  if (const auto until = fuzz.take("until")) limits.until = until->positive_duration();
  if (const auto longest = fuzz.take("longest")) limits.longest = longest->positive_duration();
  if (runs_programs(format)) (void)read_server_fuzzing(fuzz);
  fuzz.finish();
  return limits;
}

}  // namespace lockstep::sim
