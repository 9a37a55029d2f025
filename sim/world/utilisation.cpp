#include "sim/world/utilisation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {
namespace {

// A disk that is always syncing is saturated only if writing takes most of that time.
bool is_saturated(const ResourceUse& use) { return use.utilisation >= 0.9 && use.demand >= 0.5; }

std::string title_of(const ResourceUse& use) {
  return fmt::format("{} {}", name_of(use.kind), use.name);
}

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

}  // namespace

TimeWindow measured_window(const Scenario& scenario) {
  const Workload& load = scenario.workload;
  const Instant end = Instant() + scenario.duration;
  const Instant from = std::min(end, load.start + load.warm_up);
  const Instant to = load.window ? from + *load.window : load.stop.value_or(end);
  return {from, std::clamp(to, from, end)};
}

std::string_view name_of(Resource kind) {
  return kind == Resource::link ? "link" : kind == Resource::processor ? "processor" : "disk";
}

std::string_view name_of(Bottleneck::State state) {
  return state == Bottleneck::State::saturated     ? "saturated"
         : state == Bottleneck::State::unsaturated ? "unsaturated"
                                                   : "unlimited";
}

const ResourceUse* Utilisation::busiest(Resource kind) const {
  const auto found = std::find_if(resources.begin(), resources.end(),
                                  [kind](const ResourceUse& use) { return use.kind == kind; });
  return found == resources.end() ? nullptr : &*found;
}

Bottleneck find_bottleneck(const Utilisation& utilisation) {
  const auto rank = [](const ResourceUse& use) { return std::pair(is_saturated(use), use.demand); };
  const ResourceUse* nearest = nullptr;
  std::size_t saturated = 0;
  for (const ResourceUse& use : utilisation.resources) {
    if (use.kind == Resource::disk && use.demand == 0) continue;
    if (is_saturated(use)) ++saturated;
    if (nearest == nullptr || rank(use) > rank(*nearest)) nearest = &use;
  }
  if (nearest == nullptr) {
    const char* none =
        utilisation.omits_links ? "none found" : "none; nothing in the model limits throughput";
    return {Bottleneck::State::unlimited, nullptr, none + remark_on_others(utilisation, nearest)};
  }
  std::string text = fmt::format("{} ({})", title_of(*nearest), load_of(*nearest));
  if (saturated == 0) {
    return {Bottleneck::State::unsaturated, nearest,
            "none; no resource is saturated, and the nearest to its limit is " + text +
                remark_on_others(utilisation, nearest)};
  }
  if (saturated > 1) text += fmt::format("; {} resources are saturated", saturated);
  return {Bottleneck::State::saturated, nearest, text};
}

void add_utilisation_figures(const Scenario& scenario, Outcome& outcome) {
  for (const FigureSpec& figure : utilisation_figures_of(scenario)) {
    if (outcome.find_figure(figure.name)) continue;  // a user's protocol has a metric of this name
    double value = std::nan("");
    for (const Resource kind : {Resource::link, Resource::processor, Resource::disk}) {
      if (!outcome.utilisation || !figure.name.starts_with(name_of(kind))) continue;
      if (const ResourceUse* use = outcome.utilisation->busiest(kind))
        value = figure.kind == FigureKind::share ? use->utilisation : use->mean_wait_ms;
    }
    outcome.figures.emplace_back(figure.name, value);
  }
}

ResourceUse Meter::use(Duration length, std::uint32_t cores) const {
  ResourceUse use;
  if (length <= Duration()) return use;
  const auto length_ns = static_cast<double>(length.ns());
  // Work that was planned ahead may lie beyond the end of a run that stops early.
  const auto share = [&](Duration busy) {
    return std::min(1.0, static_cast<double>(busy.ns()) / length_ns / cores);
  };
  use.utilisation = share(working_ + occupied_);
  use.demand = share(working_);
  use.jobs = jobs_;
  use.mean_wait_ms = jobs_ == 0 ? 0 : total_wait_ns_ / static_cast<double>(jobs_) / 1e6;
  use.max_wait_ms = longest_wait_.milliseconds();
  use.mean_queue = total_wait_ns_ / length_ns;
  return use;
}

Meter& Meters::add(Resource kind, std::string name, std::uint32_t cores) {
  entries_.push_back({kind, std::move(name), cores, Meter(window_)});
  return entries_.back().meter;
}

Utilisation Meters::read(Instant ended) const {
  Utilisation utilisation{{window_.from, std::clamp(ended, window_.from, window_.to)}, {}};
  utilisation.resources.reserve(entries_.size());
  for (const Entry& entry : entries_) {
    ResourceUse& use = utilisation.resources.emplace_back(
        entry.meter.use(utilisation.window.to - window_.from, entry.cores));
    use.kind = entry.kind;
    use.name = entry.name;
  }
  std::stable_sort(
      utilisation.resources.begin(), utilisation.resources.end(),
      [](const ResourceUse& a, const ResourceUse& b) { return a.utilisation > b.utilisation; });
  return utilisation;
}

}  // namespace lockstep::sim
