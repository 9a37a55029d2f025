// Declares Bracha's broadcast to the simulator, as the author of an outside protocol would.
#include "sim/world/protocol.hpp"

#include "core/bracha/bracha.hpp"
#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::bracha {
inline namespace built_in {
namespace {

// Initial, echo and ready are rounds 1 to 3 of a sender's first broadcast, 4 to 6 of its second.
byzantine::Position position(const Message& message) {
  const std::uint64_t sequence = std::visit([](const auto& m) { return m.slot.sequence; }, message);
  return {3 * sequence + message.index() - 2};
}

Protocol<Bracha> declare() {
  Protocol<Bracha> protocol("bracha");
  protocol.optional_members<>();
  byzantine::Declaration& declaration = protocol.byzantine(position);
  declaration.decision = "delivered";
  declaration.progress = byzantine::Progress::broadcast;
  declaration.reliable_links = true;
  declaration.has_leaders = false;

  hosted::Fuzzing& fuzzing = protocol.fuzzing();
  fuzzing.min_nodes = 4;
  fuzzing.timescale = milliseconds(50);
  fuzzing.recovers_within = seconds(1);
  return protocol;
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::bracha

namespace lockstep::sim {
inline namespace built_in {

Protocol bracha_protocol() { return author::protocol_of(bracha::declare().definition()); }

}  // namespace built_in
}  // namespace lockstep::sim
