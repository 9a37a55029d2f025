// Single-slot Zyzzyva and FaB in the simulator.
#include "sim/world/protocol.hpp"

#include "core/fast_bft/replica.hpp"
#include "sim/hosted/author/lockstep.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::fast_bft {
inline namespace built_in {
namespace {

byzantine::Position position_of(const Message& message) {
  const View view = std::visit(Overloaded{[](const Status& status) { return status.view; },
                                          [](const auto& other) { return other.ballot.view; }},
                               message);
  const auto* vote = std::get_if<Vote>(&message);
  return {view, vote != nullptr && vote->confirms ? "confirmation" : ""};
}

// Null unless the latest notice has this type.
template <class T>
const T* latest_notice(const Cluster<Replica>& cluster) {
  return cluster.notices.empty() ? nullptr : std::get_if<T>(&cluster.notices.back().value);
}

// Faulty leaders count too. They run the same code, so an honest leader would also be stuck.
std::string leader_can_propose(const Cluster<Replica>& cluster) {
  const auto* stuck = latest_notice<Stuck>(cluster);
  if (stuck == nullptr) return "";
  return concat(cluster.node, " may propose no value in view ", stuck->view,
                ": one value has a certificate, and another has f + 1 votes");
}

sim::RuleTable rule_table() {
  using enum sim::RuleKind;
  return {{"leader can propose",
           liveness,
           "The leader of a new view always finds a value that it may propose.",
           {"view change", {"view_changed"}}}};
}

Protocol<Replica> define_protocol() {
  Protocol<Replica> protocol("fast_bft");
  protocol.optional_members<author::Has::config>();
  protocol.validate([](const Config& config, std::uint32_t) {
    const bool valid =
        config.view_duration >= milliseconds(1) && config.view_duration <= seconds(3600);
    return valid ? "" : "view_duration must be from 1 ms to 1 h; try \"100 ms\"";
  });
  byzantine::Declaration& declaration = protocol.byzantine(position_of);
  declaration.phases = {"confirmation"};
  declaration.progress = byzantine::Progress::once;
  protocol.always("leader can propose", leader_can_propose);
  for (const bool fast : {true, false}) {
    protocol.sometimes(fast ? "fast_path" : "slow_path", [fast](const Cluster<Replica>& cluster) {
      const auto* decided = latest_notice<Decided>(cluster);
      return decided != nullptr && decided->fast == fast;
    });
  }
  protocol.sometimes("view_changed", [](const Cluster<Replica>& cluster) {
    const auto* in = std::get_if<Received<Message>>(&cluster.event);
    return in != nullptr && std::holds_alternative<Status>(in->message);
  });
  protocol.fuzzing().min_nodes = 4;
  protocol.fuzzing().timescale = milliseconds(100);
  return protocol;
}

void describe_config(sim::Reader& config, std::uint32_t) {
  namespace key = sim::key;
  const Config usual;
  key::describe(config, "selection", key::enumerators<Selection>(), usual.selection,
                "How a new leader selects the value to propose.");
  key::describe(config, "view_duration", key::positive_duration, usual.view_duration,
                "Time after which the view changes. From 1 ms to 1 h.");
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::fast_bft

namespace lockstep::sim {
inline namespace built_in {

Protocol fast_bft_protocol() {
  Protocol protocol = author::protocol_of(fast_bft::define_protocol().definition());
  add_rules(protocol.format, fast_bft::rule_table());
  protocol.format.read_config = fast_bft::describe_config;
  return protocol;
}

}  // namespace built_in
}  // namespace lockstep::sim
