// Decides which resource of a run limits its throughput. A saturated resource need not: a quorum
// can leave out a slow node, and a reply need not wait for a write.
#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/world/utilisation.hpp"

namespace lockstep::sim {
namespace {

using ResourceUses = std::vector<const ResourceUse*>;

// A disk that is always syncing is saturated only if writing takes most of that time.
bool is_saturated(const ResourceUse& use) { return use.utilisation >= 0.9 && use.demand >= 0.5; }

std::string load_of(const ResourceUse& use) {
  std::string text = fmt::format("{:.1f} % busy", use.utilisation * 100);
  if (use.demand < use.utilisation) text += fmt::format(", {:.1f} % writing", use.demand * 100);
  return text + fmt::format(", mean wait {:.3f} ms", use.mean_wait_ms);
}

// Explains why the links or a busy disk are not named.
std::string remark_on_others(const Utilisation& utilisation, const ResourceUse* named) {
  if (utilisation.omits_links) return "; links are not measured, because network.queues is off";
  const ResourceUse* disk = utilisation.busiest(Resource::disk);
  if (disk == nullptr || disk == named || disk->utilisation < 0.9) return "";
  return fmt::format("; {} is {:.1f} % busy, but a sync takes all waiting records at once",
                     title_of(*disk), disk->utilisation * 100);
}

std::string with_load(const ResourceUse& use) {
  return fmt::format("{} ({})", title_of(use), load_of(use));
}

std::string list_of_resources(const ResourceUses& uses) {
  constexpr std::size_t most_listed = 16;
  std::string text;
  for (std::size_t i = 0; i < std::min(uses.size(), most_listed); ++i)
    text += (i == 0 ? "" : ", ") + with_load(*uses[i]);
  if (uses.size() <= most_listed) return text;
  return text + fmt::format(" and {} more", uses.size() - most_listed);
}

// The operations are done long before the work that waits for this resource.
bool is_bypassed(const ResourceUse& use, const MeasuredLoad& load) {
  return use.mean_wait_ms > 2 * load.mean_latency_ms;
}

// The resource is never idle, the operations pass its node, and they spend a noticeable part of
// their time at it.
bool holds_up_operations(const ResourceUse& use, const MeasuredLoad& load) {
  const double cycle_ms = load.is_open_loop ? 0 : load.mean_latency_ms + load.think_ms;
  return use.utilisation >= 0.97 && use.share_of_operations >= 0.2 &&
         use.mean_wait_ms <= load.mean_latency_ms &&
         use.mean_wait_ms + use.mean_service_ms >= 0.1 * cycle_ms;
}

bool keeps_up_with_offer(const MeasuredLoad& load) {
  return load.is_open_loop && load.succeeded > 0 && load.succeeded * 100 >= load.offered * 95;
}

Bottleneck choose_among_saturated(const ResourceUses& saturated, const Utilisation& utilisation) {
  const MeasuredLoad& load = utilisation.load;
  // Otherwise the throughput depends on where the window happens to end.
  const bool is_steady =
      2 * load.mean_latency_ms <= (utilisation.window.to - utilisation.window.from).milliseconds();
  Bottleneck result{Bottleneck::State::saturated, nullptr, "", saturated};
  ResourceUses needed, bypassed;
  for (const ResourceUse* use : saturated)
    (is_bypassed(*use, load) ? bypassed : needed).push_back(use);
  if (keeps_up_with_offer(load)) {
    result.text = "none, because the throughput is within 5 % of the offered load; saturated: " +
                  list_of_resources(saturated);
  } else if (is_steady && needed.size() == 1 && holds_up_operations(*needed.front(), load)) {
    result.resource = needed.front();
    result.text = with_load(*result.resource);
    if (!bypassed.empty())
      result.text +=
          "; also saturated, but operations do not wait for: " + list_of_resources(bypassed);
  } else {
    result.text = "a single run cannot tell whether throughput depends on what is saturated: " +
                  list_of_resources(saturated) + "; `lockstep saturate` finds out";
  }
  return result;
}

}  // namespace

Bottleneck find_bottleneck(const Utilisation& utilisation) {
  const ResourceUse* nearest = nullptr;
  ResourceUses saturated;
  for (const ResourceUse& use : utilisation.resources) {
    if (use.kind == Resource::disk && use.demand == 0) continue;
    if (is_saturated(use)) saturated.push_back(&use);
    if (nearest == nullptr || use.demand > nearest->demand) nearest = &use;
  }
  if (!saturated.empty()) return choose_among_saturated(saturated, utilisation);
  const std::string remark = remark_on_others(utilisation, nearest);
  if (nearest == nullptr) {
    const char* none =
        utilisation.omits_links ? "none found" : "none; nothing in the model limits throughput";
    return {Bottleneck::State::unlimited, nullptr, none + remark};
  }
  return {Bottleneck::State::unsaturated, nearest,
          "none; no resource is saturated, and the nearest to its limit is " + with_load(*nearest) +
              remark};
}

}  // namespace lockstep::sim
