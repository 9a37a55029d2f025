#include "sim/hosted/programs/rounds.hpp"

#include <algorithm>

namespace lockstep::sim::programs {

Rounds::Rounds(const std::vector<Break>& breaks, std::vector<Fault>& faults) : breaks_(breaks) {
  for (Fault& fault : faults) {
    const auto round =
        std::ranges::count_if(breaks, [&](const Break& one) { return one.until <= fault.from; });
    if (round == 0 || (fault.when != Fault::When::at && fault.when != Fault::When::event)) continue;
    waiting_.push_back({static_cast<std::size_t>(round), &fault, fault.when, fault.times});
    if (fault.when == Fault::When::at) fault.when = Fault::When::random;
    fault.times = 0;
  }
}

void Rounds::begin_next(FaultInjector& injector) {
  ++round_;
  for (const Waiting& one : waiting_) {
    if (one.round != round_) continue;
    one.fault->when = one.when;
    one.fault->times = one.times;
    if (one.when == Fault::When::at)
      injector.at(one.fault->from, [&injector, fault = one.fault] { injector.strike(*fault); });
  }
}

}  // namespace lockstep::sim::programs
