#include "sim/world/random_faults/draft_sketch.hpp"

namespace lockstep::sim {

void DraftSketch::begin_faults() {
  scenario["faults"] = Json::array();
  faults.clear();
  faults.reserve(16);
}

void DraftSketch::take(Draft draft) {
  scenario = std::move(draft.settings);
  faults = std::move(draft.faults);
}

Sketch DraftSketch::written() && {
  scenario = written_scenario(release());
  return std::move(static_cast<Sketch&>(*this));
}

void draft_workload(DraftSketch& sketch, const Attacks& attacks) {
  if (attacks.draw_workload == nullptr) return;
  if (attacks.draw_workload == typed_workload.written) return typed_workload.typed(sketch);
  sketch.scenario = written_scenario(sketch.release());
  attacks.draw_workload(sketch);
  sketch.take(draft_of(std::move(sketch.scenario)));
}

}  // namespace lockstep::sim
