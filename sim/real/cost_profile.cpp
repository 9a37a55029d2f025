#include "sim/real/cost_profile.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include "sim/world/encoded_events.hpp"

namespace lockstep::real {
namespace {

std::vector<Timed> kinds_of_steps(const CostProfile& profile) {
  std::vector<Timed> kinds{profile.requests, profile.syncs, profile.other_steps};
  for (const auto& [type, steps] : profile.messages) kinds.push_back(steps);
  std::erase_if(kinds, [](const Timed& kind) { return kind.count == 0; });
  return kinds;
}

Duration times(Duration cost, std::uint64_t count) {
  return cost * static_cast<std::int64_t>(count);
}

Duration per(Duration total, std::uint64_t count) {
  return count == 0 ? Duration() : std::max(total, Duration()) / static_cast<std::int64_t>(count);
}

Duration measured_without_signatures(const CostProfile& profile) {
  const ProcessTimes& processes = profile.processes;
  return processes.total + processes.children - processes.signing.time - processes.verifying.time;
}

// What a simulation would charge for the profile's steps and transfers.
Duration charged_without_signatures(const sim::ProcessorCosts& costs, const CostProfile& profile) {
  Duration total = times(costs.request, profile.requests.count) +
                   times(costs.sync, profile.syncs.count) + times(costs.send, profile.transfers);
  for (const Timed& kind : kinds_of_steps(profile)) total = total + times(costs.step, kind.count);
  for (const auto& [type, steps] : profile.messages) {
    const auto cost = costs.message_types.find(type);
    if (cost != costs.message_types.end()) total = total + times(cost->second, steps.count);
  }
  return total;
}

double as_number(Duration duration) { return static_cast<double>(duration.ns()); }

}  // namespace

void ProfileRecorder::stepped(const Step& step) {
  const auto message = travelling_.extract(step.cause);
  if (step.event.empty()) return;
  Timed* kind = &profile_.other_steps;
  if (message) {
    const std::string& type = message.mapped().type;
    const auto is_it = [&](const sim::MessageFormat& known) { return known.name == type; };
    if (std::any_of(types_.begin(), types_.end(), is_it)) kind = &profile_.messages[type];
    if (!message.mapped().to_itself) {
      ++profile_.transfers;
      profile_.bytes += step.event.size();
    }
  } else if (step.message != 0) {
    kind = &profile_.requests;
    ++profile_.transfers;
    profile_.bytes += step.event.size();
  } else if (step.event.front() == sim::persisted_index) {
    kind = &profile_.syncs;
  }
  *kind += {1, step.cpu_time};
}

void ProfileRecorder::sent(const Fate& fate, std::string_view type, bool to_itself) {
  for (std::size_t copy = 0; copy < fate.due.size(); ++copy)
    travelling_[fate.tag + copy] = {std::string(type), to_itself};
  if (to_itself) return;
  ++profile_.transfers;
  profile_.bytes += fate.bytes;
}

void ProfileRecorder::replied(std::uint64_t replies, std::uint64_t bytes) {
  profile_.transfers += replies;
  profile_.bytes += bytes;
}

void ProfileRecorder::ended(const ProcessTimes& times) {
  ProcessTimes& all = profile_.processes;
  all.total = all.total + times.total;
  all.children = all.children + times.children;
  all.signing += times.signing;
  all.verifying += times.verifying;
  all.syncing += times.syncing;
}

sim::ProcessorCosts costs_of(const CostProfile& profile) {
  const auto mean = [](const Timed& timed) { return per(timed.time, timed.count); };
  sim::ProcessorCosts costs;
  const std::vector<Timed> kinds = kinds_of_steps(profile);
  if (kinds.empty()) return costs;
  Duration cheapest = mean(kinds.front());
  std::uint64_t steps = 0;
  for (const Timed& kind : kinds) {
    cheapest = std::min(cheapest, mean(kind));
    steps += kind.count;
  }
  const auto excess = [&](const Timed& kind) {
    return std::max(mean(kind) - cheapest, Duration());
  };
  const ProcessTimes& processes = profile.processes;
  costs.step = cheapest + per(processes.children, steps);
  costs.request = excess(profile.requests);
  for (const auto& [type, kind] : profile.messages) costs.message_types[type] = excess(kind);
  costs.sync = excess(profile.syncs) + per(processes.syncing.time, profile.syncs.count);
  costs.signature = mean(processes.signing);
  costs.verification = mean(processes.verifying);
  const Duration rest =
      measured_without_signatures(profile) - charged_without_signatures(costs, profile);
  costs.send = costs.receive = per(rest, profile.transfers);
  if (profile.transfers == 0) costs.step = costs.step + per(rest, steps);
  return costs;
}

// Solves  share * charged + per_byte * bytes = measured  for both runs.
sim::ProcessorCosts costs_of(const CostProfile& profile, const CostProfile& resized) {
  sim::ProcessorCosts costs = costs_of(profile);
  const double charged = as_number(charged_without_signatures(costs, profile));
  if (charged == 0 || profile.bytes == 0) return costs;
  const double charged_again = as_number(charged_without_signatures(costs, resized));
  const double density = static_cast<double>(profile.bytes) / charged;
  const double usual_bytes = density * charged_again, bytes = static_cast<double>(resized.bytes);
  if (bytes <= 2 * usual_bytes && 2 * bytes >= usual_bytes) return costs;
  const double more_time = as_number(measured_without_signatures(resized)) - charged_again;
  const double per_byte = std::clamp(more_time / (bytes - usual_bytes), 0.0, 1 / density);
  const auto shrink = [share = 1 - per_byte * density](Duration& cost) {
    cost = Duration(std::llround(as_number(cost) * share));
  };
  for (Duration* cost : {&costs.step, &costs.request, &costs.send, &costs.receive, &costs.sync})
    shrink(*cost);
  for (auto& [type, cost] : costs.message_types) shrink(cost);
  costs.byte_ps = std::llround(per_byte * 1000);
  return costs;
}

}  // namespace lockstep::real
