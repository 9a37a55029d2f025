#include "sim/program/fuzz/shared_state_sample.hpp"

#include "sim/hosted/isolation/replay.hpp"

namespace lockstep::sim {

SharedStateSample::SharedStateSample(const ProtocolFormat& format) {
  const auto* protocol = dynamic_cast<const hosted::Separable*>(format.definition.get());
  may_share_ = protocol != nullptr && protocol->variables() != hosted::Separable::Variables::none;
}

bool SharedStateSample::includes(std::uint64_t seed, const std::function<std::string()>& scenario) {
  constexpr std::uint64_t first_runs = 4, runs_with_crashes = 6, searched_runs = 256, period = 128;
  if (!may_share_) return false;
  if (++seen_ <= first_runs || seed % period == 1) return true;
  // A variable that survives a crash shows only after a restart, which most runs may lack.
  if (with_crashes_ == runs_with_crashes || seen_ > searched_runs) return false;
  const std::string text = scenario();
  if (text.find(R"("crash":)") == text.npos && text.find(R"("restart":)") == text.npos)
    return false;
  ++with_crashes_;
  return true;
}

}  // namespace lockstep::sim
