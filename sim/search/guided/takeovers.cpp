#include "sim/search/guided/takeovers.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/target.hpp"
#include "sim/search/guided/probes.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

Names members_of(const NodeKind& kind) {
  Names names;
  for (std::uint32_t n = 0; n < kind.count; ++n) names.push_back(node_name(kind.first + n));
  return names;
}

// Empty if the protocol has none.
std::string leader_role(const Attacks& attacks) {
  for (const std::string_view role : attacks.roles) {
    if (plays(role, "leader")) return std::string(role);
  }
  return {};
}

class Takeovers : FaultWriter {
 public:
  explicit Takeovers(const FaultWriter& writer) : FaultWriter(writer), probes_(writer) {}

  Duration add_all() {
    now_ = dice_.duration(pace_ * 3 / 2, pace_ * 2);  // the first election
    if (dice_.one_in(2)) write();
    for (int count = dice_.pick({1, 1, 2}); count > 0; --count) add_takeover();
    return now_;
  }

 private:
  void add_takeover() {
    const Window window{now_, now_ + pace_ * 2};
    // A kind that can spare no node probably watches the leader, and the others store its data.
    NodeKinds kinds = sketch_.stage.kinds;
    std::erase_if(kinds, [](const NodeKind& kind) { return kind.count == 0; });
    dice_.shuffle(kinds);
    if (!dice_.one_in(4)) {
      std::stable_partition(kinds.begin(), kinds.end(),
                            [&](const NodeKind& kind) { return spare_nodes(kind) == 0; });
    }
    // Unlike the kind itself, a share of it leaves out the leader.
    add(window, FaultType::partition,
        Parameters::separating(FaultType::partition, leader_,
                               "100 % of kind " + kinds.front().name));
    thin_out_quorums(window, kinds.back());
    if (allows(FaultType::clog))
      add(window, FaultType::clog, Parameters().from(leader_).to("1 of kind " + kinds.back().name));
    // The held messages arrive as the successor takes over, or in some step before that.
    const Names types = draw_types(dice_.one_in(4) ? 1 : 0);
    const std::string event = types.empty() ? "becomes " + leader_ : "sends " + types.front();
    add_timed(trigger("any", event, window), FaultType::heal, Parameters::only("all"));

    now_ = now_ + instant;
    write();
    now_ = window.until;
    write();
    probes_.read(now_, draw_names(sketch_.stage.nodes));
    now_ = now_ + hop_ * 5;
  }

  // Each type of message reaches its own bare quorum, so two phases share as few nodes as possible.
  void thin_out_quorums(Window window, const NodeKind& kind) {
    if (spare_nodes(kind) == 0 || !allows(FaultType::lose)) return;
    for (const std::string& type : draw_types(16)) {
      if (dice_.one_in(8)) continue;
      const Names missed = draw_some(members_of(kind), spare_nodes(kind));
      add(window, FaultType::lose, Parameters().messages(type).to(missed).ratio("1/1"));
    }
  }

  void write() {
    probes_.write(now_, draw_names(sketch_.stage.nodes));
    now_ = now_ + hop_ * 5;
  }

  Probes probes_;
  const std::string leader_ = leader_role(attacks_);
  Duration now_;
};

}  // namespace

bool suits_takeovers(const Protocol& protocol) {
  return protocol.format.definition->description().kinds.size() > 1 &&
         !leader_role(*protocol.attacks).empty() &&
         find_kind(*protocol.attacks, FaultType::partition->key) != nullptr;
}

Duration add_takeovers(const FaultWriter& writer) { return Takeovers(writer).add_all(); }

}  // namespace lockstep::sim::guided
