#include "sim/protocols/groups/meeting_figures.hpp"

#include <algorithm>
#include <cmath>

#include "core/agenda/procedure.hpp"

namespace lockstep::sim::sharded {
namespace {

bool asks_for_meeting(const store::Call& call) {
  const auto* const procedure = call.asks<kv::Procedure>();
  if (procedure == nullptr) return false;
  const auto command = agenda::decoded<agenda::Command>(procedure->command);
  return command && std::holds_alternative<agenda::Save>(command->wish);
}

}  // namespace

void add_meeting_figures(const Workload& workload, const std::vector<store::Call>& calls,
                         Instant ended, std::vector<std::pair<std::string, double>>& figures) {
  const Instant from = workload.start + workload.warm_up;
  const Instant to =
      std::min(ended, workload.window ? from + *workload.window : workload.stop.value_or(ended));
  struct Count {
    double in_run = 0, in_window = 0;
  } booked, refused;
  bool was_asked = false;
  for (const store::Call& call : calls) {
    if (!asks_for_meeting(call)) continue;
    was_asked = true;
    const auto* const committed = call.got<kv::Committed>();
    const auto outcome = committed != nullptr ? agenda::outcome_in(*committed) : std::nullopt;
    if (!outcome) continue;
    // After any other outcome, the client adds a key, a person or a room, and asks again.
    const auto* const refusal = std::get_if<agenda::Refusal>(&*outcome);
    const bool is_refused = refusal != nullptr && refusal->why == agenda::Why::room_taken;
    if (!is_refused && !std::holds_alternative<agenda::Done>(*outcome)) continue;
    Count& count = is_refused ? refused : booked;
    ++count.in_run;
    if (from <= call.ended.at && call.ended.at < to) ++count.in_window;
  }
  const double none = std::nan("");
  const auto rate_of = [&](const Count& count) {
    return was_asked && from < to ? count.in_window / (to - from).seconds() : none;
  };
  figures.emplace_back("meetings_booked", was_asked ? booked.in_run : none);
  figures.emplace_back("meetings_refused", was_asked ? refused.in_run : none);
  figures.emplace_back("booked_per_s", rate_of(booked));
  figures.emplace_back("refused_per_s", rate_of(refused));
}

}  // namespace lockstep::sim::sharded
