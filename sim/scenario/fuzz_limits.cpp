#include "sim/scenario/fuzz_limits.hpp"

namespace lockstep::sim {
namespace {

// All of `known` if the key is absent.
std::vector<std::string> read_fuzz_choices(Reader& fuzz, const std::string& key,
                                           const std::vector<std::string>& known) {
  const auto value = fuzz.take(key);
  if (!value) return known;
  std::vector<std::string> chosen;
  for (const Value& item : value->json().is_array() ? value->items() : std::vector{*value})
    chosen.push_back(known[item.choice(known)]);
  if (chosen.empty()) value->fail("is empty; name at least one, or leave the key out to allow all");
  return chosen;
}

}  // namespace

FuzzLimits read_fuzz_limits(Reader fuzz, std::uint32_t nodes) {
  FuzzLimits limits;
  limits.faults = read_fuzz_choices(fuzz, "faults",
                                    {"partition", "lose", "delay", "pause", "clock", "kill",
                                     "crash", "torn", "slow_disk", "stall_disk", "full_disk"});
  std::vector<std::string> targets{"leader", "all"};
  if (nodes > 1) targets.emplace_back("follower");
  for (std::uint32_t n = 1; n <= nodes; ++n) targets.push_back("n" + std::to_string(n));
  limits.targets = read_fuzz_choices(fuzz, "targets", targets);
  if (const auto from = fuzz.take("from")) limits.from = from->duration();
  if (const auto until = fuzz.take("until")) limits.until = until->positive_duration();
  if (const auto longest = fuzz.take("longest")) limits.longest = longest->positive_duration();
  fuzz.finish();
  return limits;
}

}  // namespace lockstep::sim
