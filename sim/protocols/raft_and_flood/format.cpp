#include "sim/protocols/raft_and_flood/format.hpp"

#include <algorithm>

#include "sim/protocols/flood/format.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim {
namespace {

using Read = void (*)(Reader&, std::uint32_t);

void read_sides(Reader& both, std::uint32_t nodes, Read raft, Read flood) {
  Reader of_raft =
      key::object(both, "raft", "The same keys as for the protocol [`raft`](protocols/raft.md).");
  Reader of_flood = key::object(
      both, "flood",
      "The same keys as for the protocol [`flood`](protocols/file_sharing.md#in-the-simulator).");
  raft(of_raft, nodes);
  flood(of_flood, nodes);
  both.finish();
}

}  // namespace

ProtocolFormat raft_and_flood_format() {
  ProtocolFormat both = raft_format();
  const ProtocolFormat flood = flood_format();
  both.name = "raft_and_flood";
  both.read_config = [](Reader& config, std::uint32_t nodes) {
    read_sides(config, nodes, raft_format().read_config, flood_format().read_config);
    if (const auto value = config.object("raft").take("consent_every"))
      value->fail_at_key("only the protocol raft supports this key; leave it out");
  };
  both.read_setup = [](Reader& setup, std::uint32_t nodes) {
    read_sides(setup, nodes, raft_format().read_setup, flood_format().read_setup);
  };
  both.judge_parts = [](const Value& config, const Value& setup, std::uint32_t nodes) {
    flood_format().judge_parts(config.object().object("flood").value(),
                               setup.object().object("flood").value(), nodes);
  };
  for (const char* verb : {"backup", "restore", "recover"}) std::erase(both.verbs, verb);
  both.verbs = united(both.verbs, flood.verbs);
  both.messages = united(both.messages, flood.messages);
  both.witnesses = united(both.witnesses, flood.witnesses);
  add_rules(both, flood.rule_table);
  add_missing(both.figures, flood.figures);
  both.server_keys.clear();
  return both;
}

}  // namespace lockstep::sim
