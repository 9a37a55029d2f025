// What the generators of dense runs share: appends faults and requests to a sketch, and answers
// what the protocol tolerates. Each fault has `at`, or `when` with `from` and `until`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/protocol_description.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/protocol.hpp"
#include "sim/world/random_faults/draft_sketch.hpp"

namespace lockstep::sim::guided {

inline constexpr Duration instant(1'000);

using sim::Names;
using FaultTypes = std::vector<FaultType>;

struct Window {
  Duration from, until;  // from < until

  [[nodiscard]] Duration length() const { return until - from; }
};

// Usually gives each kind of machine its default number of nodes. Does nothing without kinds.
void prefer_small_kinds(DraftSketch& sketch);

class FaultWriter {
 public:
  FaultWriter(DraftSketch& sketch, const Protocol& protocol, const Strategies& strategies);

 protected:
  [[nodiscard]] bool allows(FaultType type) const;
  // Those of the kinds that the protocol tolerates.
  [[nodiscard]] FaultTypes allowed(FaultTypes types) const;
  // True once in `rarity` calls, unless the strategy is switched off.
  [[nodiscard]] bool uses(Strategy strategy, std::uint32_t rarity);
  // The most nodes without which the others still form a quorum.
  [[nodiscard]] std::uint32_t minority_size() const;
  // The most nodes of a kind that can be away together while the others go on.
  [[nodiscard]] std::uint32_t spare_nodes(const NodeKind& kind) const;
  [[nodiscard]] std::vector<const DraftFault*> permanent_crashes() const;
  // Whether the protocol can go on after one more permanent crash.
  [[nodiscard]] bool can_lose_node() const;
  // A number that no request of the scenario has as an argument.
  [[nodiscard]] std::uint32_t next_serial();

  // These two return the timing of a fault, as DraftFault::at() does.
  [[nodiscard]] static DraftFault timing_of(Window window);
  [[nodiscard]] static DraftFault trigger(std::string subject, std::string event, Window window);

  [[nodiscard]] Duration draw_time(Window window);
  [[nodiscard]] Names draw_some(Names items, std::size_t most);
  [[nodiscard]] std::vector<std::uint32_t> draw_order_of_nodes();
  [[nodiscard]] Names draw_names(std::size_t most);
  [[nodiscard]] Names draw_types(std::size_t most);

  void add_timed(DraftFault timing, FaultType type, Parameters parameters);
  // For a request, or a kind that is known only by its name.
  void add_timed(DraftFault timing, std::string_view name, Parameters parameters);
  void add(Window window, FaultType type, Parameters parameters);
  // One of the requests that do not come from clients, if the protocol has any.
  void add_request(DraftFault timing, const std::string& node);

  DraftSketch& sketch_;
  const Attacks& attacks_;
  const hosted::Description& description_;
  const Strategies& strategies_;
  Dice& dice_ = sketch_.dice;
  const Duration pace_ = sketch_.stage.beat;  // the typical duration of a fault
  const Duration hop_ = description_.fuzzing.latency;
  const bool restarts_ = allows(FaultType::crash) && allows(FaultType::restart);

 private:
  void append(DraftFault fault);

  std::uint32_t serial_ = 0;  // the latest result of next_serial()
};

}  // namespace lockstep::sim::guided
