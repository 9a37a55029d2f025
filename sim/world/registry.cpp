#include "sim/world/registry.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <stdexcept>

#include "core/base/check.hpp"

namespace lockstep::sim {
namespace {

constinit LinkedProtocols linked_table;

std::deque<Protocol>& registered() {
  static std::deque<Protocol> all = linked_protocols().built_in();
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

void register_linked_protocols(const LinkedProtocols& linked) { linked_table = linked; }

const LinkedProtocols& linked_protocols() {
  if (linked_table.built_in == nullptr)
    throw std::logic_error(
        "no protocols are registered; link through Lockstep's CMake targets, or add "
        "-Wl,--undefined=lockstep_register_protocols");
  return linked_table;
}

const std::deque<Protocol>& protocols() { return registered(); }

const Protocol& protocol_named(std::string_view name) {
  const Protocol* const found = find_protocol(name);
  check(found != nullptr, "the scenario reader lets known protocols through only");
  if (found->run == nullptr)
    throw std::runtime_error("this program was linked without the protocol " + found->format.name +
                             "; use ./lockstep, or build the target lockstep and use that");
  return *found;
}

bool is_built_in(std::string_view name) {
  const Protocol* const found = find_protocol(name);
  return found != nullptr && found->format.program.empty() && !added_names().contains(name);
}

RunFunction runner_of(std::string_view protocol) { return protocol_named(protocol).run; }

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
  // lockstepd keeps its own protocols, whatever replaces them here.
  if (place.make_server_replay != nullptr) protocol.make_server_replay = place.make_server_replay;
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
  return registered().emplace_back(linked_protocols().load(absolute));
}

void forbid_programs(std::string reason) { programs_forbidden = std::move(reason); }

std::vector<std::string> protocol_names() {
  std::vector<std::string> names;
  for (const Protocol& protocol : registered()) {
    if (protocol.format.program.empty()) names.push_back(protocol.format.name);
  }
  return names;
}

const ProtocolFormat& format_named(std::string_view name) { return protocol_named(name).format; }

const ProtocolFormat& format_of_program(const std::string& path) {
  return protocol_in(path).format;
}

}  // namespace lockstep::sim
