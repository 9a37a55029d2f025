// DraftSketch: a Sketch whose faults are typed. Lockstep's own generators work on this one.
//
// The functions of a protocol's Attacks are installed interfaces, and see the faults as JSON in
// `Sketch::scenario`. The adapters below move the faults between the two forms.
#pragma once

#include <utility>

#include "sim/scenario/draft.hpp"
#include "sim/world/random_faults/attacks.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {

// `scenario` has the settings of a Draft.
struct DraftSketch : Sketch {
  explicit DraftSketch(std::uint64_t seed) : Sketch(seed) {}
  // Takes over the faults that are written in the sketch's scenario.
  explicit DraftSketch(Sketch written) : Sketch(std::move(written)) { take(draft_of(take_json())); }

  // Removes all faults, and gives the key "faults" its place if it has none.
  void begin_faults();
  void take(Draft draft);
  // These leave the sketch without a scenario.
  [[nodiscard]] Draft release() { return {take_json(), std::exchange(faults, {})}; }
  [[nodiscard]] Sketch written() &&;

  DraftFaults faults;

 private:
  Json take_json() { return std::exchange(scenario, {}); }
};

// Lets a typed generator serve an installed interface.
template <class Generator>
void through_draft(Sketch& sketch, const Generator& generate) {
  DraftSketch typed(std::move(sketch));
  generate(typed);
  sketch = std::move(typed).written();
}

// As draw_faults().
void draft_faults(DraftSketch& sketch, const Attacks& attacks);
// Calls `attacks.draw_workload`, if there is one.
void draft_workload(DraftSketch& sketch, const Attacks& attacks);

// The generator of workloads for users' protocols, which is in a higher layer. draft_workload()
// calls its typed form in place of its written one.
struct TypedWorkload {
  void (*written)(Sketch&) = nullptr;
  void (*typed)(DraftSketch&) = nullptr;
};
inline TypedWorkload typed_workload;

}  // namespace lockstep::sim
