#include "sim/protocols/registry.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <stdexcept>

#include "core/base/check.hpp"
#include "sim/child/program.hpp"
#include "sim/explore/replay.hpp"

// The built-in protocols, in the order in which they are listed. built_in::NAME_protocol() is
// defined in sim/protocols/NAME/protocol.cpp. A user's program may define sim::NAME_protocol().
#define LOCKSTEP_PROTOCOLS(ours)                                                               \
  ours(raft) ours(bully) ours(advanced_bully) ours(lamport) ours(flood) ours(raft_and_flood)   \
      ours(one_leader) ours(store) ours(groups) ours(bracha) ours(two_phase_commit) ours(pbft) \
          ours(hotstuff) ours(fast_bft)

namespace lockstep::sim {

#define LOCKSTEP_DECLARED(name) Protocol name##_protocol();
inline namespace built_in {
LOCKSTEP_PROTOCOLS(LOCKSTEP_DECLARED)
}

namespace {

std::deque<Protocol>& registered() {
#ifdef LOCKSTEP_ONLY_PROTOCOL  // in the small programs of sim/CMakeLists.txt, such as the demo
  static std::deque<Protocol> all{LOCKSTEP_ONLY_PROTOCOL()};
#else
#define LOCKSTEP_LISTED(name) name##_protocol(),
  static std::deque<Protocol> all{LOCKSTEP_PROTOCOLS(LOCKSTEP_LISTED)};
#endif
  return all;
}

std::set<std::string, std::less<>>& added_names() {
  static std::set<std::string, std::less<>> names;
  return names;
}

std::string programs_forbidden;  // the reason

// Programs in different folders may have the same name, which then means the latest one.
Protocol* find_protocol(std::string_view name) {
  auto& all = registered();
  const auto found = std::find_if(all.rbegin(), all.rend(),
                                  [&](const Protocol& one) { return one.format.name == name; });
  return found == all.rend() ? nullptr : &*found;
}

}  // namespace

const std::deque<Protocol>& protocols() { return registered(); }

const Protocol& protocol_named(std::string_view name) {
  const Protocol* const found = find_protocol(name);
  check(found != nullptr, "the scenario reader lets known protocols through only");
  return *found;
}

bool is_built_in(std::string_view name) {
  const Protocol* const found = find_protocol(name);
  return found != nullptr && found->format.program.empty() && !added_names().contains(name);
}

RunFunction runner_of(std::string_view protocol) { return protocol_named(protocol).run; }

Outcome run_scheduled(const Scenario& scenario, [[maybe_unused]] const RunOptions& options) {
#ifdef LOCKSTEP_ONLY_PROTOCOL
  throw ScenarioError(scenario.file, {}, "schedule",
                      "this program cannot follow a schedule; run the file with lockstep");
#else
  return explore::run_schedule(scenario, options);
#endif
}

void add_protocol(Protocol protocol) {
  const ProtocolFormat& format = protocol.format;
  if (format.name.empty() || protocol.run == nullptr || format.read_setup == nullptr ||
      (format.read_config == nullptr && format.definition == nullptr))
    throw std::invalid_argument("protocol '" + format.name +
                                "': its name, run, read_config or read_setup is missing");
  if (added_names().contains(format.name))
    throw std::invalid_argument("protocol '" + format.name +
                                "': it is registered twice; rename one of the two");
  for (const FaultKind& kind : protocol.attacks.value_or(Attacks()).survives) {
    if (kind.draw != nullptr) continue;
    throw std::invalid_argument("protocol '" + format.name + "': the fuzzer cannot generate '" +
                                kind.name +
                                "'; check the name in Attacks::survives, or set FaultKind::draw");
  }
  Protocol& place =
      is_built_in(format.name) ? *find_protocol(format.name) : registered().emplace_back();
  added_names().insert(format.name);
  place = std::move(protocol);
}

void add_built_in(Protocol protocol) {
  if (find_protocol(protocol.format.name) == nullptr) registered().push_back(std::move(protocol));
}

const Protocol& protocol_in(const std::string& path) {
  if (!programs_forbidden.empty()) throw std::runtime_error(programs_forbidden);
  const auto absolute = std::filesystem::absolute(path).lexically_normal();
  for (const Protocol& known : registered()) {
    if (known.format.program == absolute) return known;
  }
#ifdef LOCKSTEP_ONLY_PROTOCOL
  throw std::runtime_error("this program has only one protocol; run " + path + " with lockstep");
#else
  return registered().emplace_back(child::load_program(absolute));
#endif
}

void forbid_programs(std::string reason) { programs_forbidden = std::move(reason); }

}  // namespace lockstep::sim
