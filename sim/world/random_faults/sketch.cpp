#include "sim/world/random_faults/sketch.hpp"

#include <algorithm>

namespace lockstep::sim {

std::string draw_latency_up_to(Dice& dice, Duration longest) {
  const Duration least = std::max(longest / 100, Duration(1'000));
  switch (dice.below(8)) {
    case 0: return "exponential " + dice.span(std::max(least / 8, Duration(1'000)), longest / 8);
    case 1:
      return "lognormal " + dice.span(std::max(least / 8, Duration(1'000)), longest / 8) +
             " sigma 0.5";
    case 2:
    case 3: return "constant " + dice.span(least, longest);
    default: break;
  }
  const Duration high = dice.duration(least, longest);
  return "uniform " + to_text(high / dice.between(2, 10)) + ".." + to_text(high);
}

void draw_noise(Sketch& sketch, Duration reorder_by) {
  Dice& dice = sketch.dice;
  Json& network = sketch.scenario["network"];
  const auto ratio = [&](const char* key, std::initializer_list<const char*> ratios) {
    network[key] = dice.pick(ratios);
    sketch.noisy = true;
  };
  if (dice.one_in(3)) ratio("loss", {"1/1000", "1/100", "1/30", "1/10", "1/4"});
  if (dice.one_in(2)) ratio("duplicate", {"1/100", "1/10", "1/3"});
  // A copy that overtakes nothing says nothing that is not known.
  if (dice.one_in(network.contains("duplicate") ? 2 : 4)) {
    ratio("reorder", {"1/100", "1/10", "1/2"});
    network["reorder_by"] = dice.span(milliseconds(1), reorder_by);
  } else if (dice.one_in(6)) {
    network["ordering"] = "fifo";
  }
  if (dice.one_in(10)) network["bandwidth"] = dice.pick({"100 Mbps", "1 Gbps"});
  if (dice.one_in(20)) network["bulk_from"] = dice.pick({"64 B", "1 KiB"});
}

}  // namespace lockstep::sim
