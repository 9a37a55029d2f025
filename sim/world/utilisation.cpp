#include "sim/world/utilisation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {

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

std::string title_of(const ResourceUse& use) {
  return fmt::format("{} {}", name_of(use.kind), use.name);
}

bool is_doubled(const Scenario& scenario, Resource kind, std::string_view name) {
  return !scenario.doubled.empty() &&
         std::ranges::count(scenario.doubled, fmt::format("{} {}", name_of(kind), name)) > 0;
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

void add_utilisation_figures(const Scenario& scenario, Outcome& outcome) {
  for (const FigureSpec& figure : utilisation_figures_of(scenario)) {
    if (outcome.find_figure(figure.name)) continue;  // a user's protocol has a metric of this name
    double value = std::nan("");
    for (const Resource kind : {Resource::link, Resource::processor, Resource::disk}) {
      if (!outcome.utilisation || !figure.name.starts_with(name_of(kind))) continue;
      const ResourceUse* const use = outcome.utilisation->busiest(kind);
      if (use == nullptr) continue;
      if (figure.kind == FigureKind::share) {
        value = use->utilisation;
      } else if (use->jobs > 0) {
        value = use->mean_wait_ms;
        if (use->has_open_waits) outcome.lower_bounds.emplace_back(figure.name);
      }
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
  use.has_open_waits = has_open_waits_;
  use.mean_wait_ms = jobs_ == 0 ? 0 : total_wait_ns_ / static_cast<double>(jobs_) / 1e6;
  use.max_wait_ms = longest_wait_.milliseconds();
  use.mean_queue = total_wait_ns_ / length_ns;
  use.mean_service_ms = jobs_ == 0 ? 0 : working_.milliseconds() / static_cast<double>(jobs_);
  return use;
}

Meter& Meters::add(Resource kind, std::string name, std::uint32_t cores,
                   std::optional<std::uint32_t> owner) {
  entries_.push_back({kind, std::move(name), cores, Meter(window_), owner});
  return entries_.back().meter;
}

void Meters::count_success(Instant invoked, Instant now, std::uint32_t client, std::uint32_t node) {
  if (now < window_.from || now > window_.to) return;
  ++succeeded_;
  total_latency_ms_ += (now - invoked).milliseconds();
  successes_.resize(std::max<std::size_t>(successes_.size(), std::max(client, node) + 1));
  ++successes_[client];
  ++successes_[node];
}

Utilisation Meters::read(Instant ended) const {
  Utilisation utilisation{{window_.from, std::clamp(ended, window_.from, window_.to)}, {}};
  const auto succeeded = static_cast<double>(succeeded_);
  utilisation.load = {offered_, succeeded_, succeeded_ == 0 ? 0 : total_latency_ms_ / succeeded};
  utilisation.resources.reserve(entries_.size());
  for (const Entry& entry : entries_) {
    ResourceUse& use = utilisation.resources.emplace_back(
        entry.meter.use(utilisation.window.to - window_.from, entry.cores));
    use.kind = entry.kind;
    use.name = entry.name;
    if (entry.owner && *entry.owner < successes_.size())
      use.share_of_operations = static_cast<double>(successes_[*entry.owner]) / succeeded;
  }
  std::stable_sort(
      utilisation.resources.begin(), utilisation.resources.end(),
      [](const ResourceUse& a, const ResourceUse& b) { return a.utilisation > b.utilisation; });
  return utilisation;
}

}  // namespace lockstep::sim
