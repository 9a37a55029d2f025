#include "sim/world/load.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

Load::Load(const Scenario& scenario, Endpoints endpoints, std::uint64_t seed)
    : workload_(scenario.workload),
      end_(Instant() + scenario.duration),
      endpoints_(endpoints),
      generator_(scenario.workload, end_, seed),
      seats_(endpoints.clients) {}

// A script alone is a load of no operations.
bool Load::is_closed_loop() const {
  return !workload_.rate && workload_.operations != std::uint64_t{0};
}

std::uint32_t Load::thoughts() const { return is_closed_loop() ? workload_.pipeline : 0; }

std::optional<Instant> Load::next_arrival(Instant now) {
  if (!workload_.rate || seats_.empty()) return std::nullopt;
  return generator_.next_arrival(now);
}

Load::Asked Load::make(std::uint32_t client, Instant now) {
  if (!generator_.may_make(now)) return {client};
  return ask(client, generator_.draw(client), now);
}

Load::Asked Load::arrives(Instant now) {
  return make(std::exchange(next_client_, (next_client_ + 1) % endpoints_.clients), now);
}

Load::Asked Load::thought(std::uint32_t client, Instant now) {
  --seats_[client].thinking;
  return make(client, now);
}

Load::Asked Load::scripted(std::size_t line, Instant now) {
  const Operation& operation = workload_.script[line];
  return ask(operation.client - 1, generator_.scripted(operation), now);
}

// Operations are expensive to move, so the history grows towards its expected final size.
void Load::grow_history(Instant now) {
  const std::int64_t factor = std::clamp<std::int64_t>(end_.ns() / (now.ns() + 1) + 1, 2, 16);
  const std::size_t size = history_.size();
  const std::size_t expected =
      std::clamp<std::size_t>(size * static_cast<std::size_t>(factor), 64, 1 << 18);
  history_.reserve(std::max(expected, 2 * size));
}

// From here on the operation waits for its answer, whether the client works on it or not yet.
Load::Asked Load::ask(std::uint32_t client, HistoryOperation&& operation, Instant now) {
  operation.client = endpoints_.id(endpoints_.nodes + client);
  operation.invoked = now;
  operation.invoked_order = ++next_place_;
  if (history_.size() == history_.capacity()) grow_history(now);
  history_.push_back(std::move(operation));
  const std::size_t place = history_.size() - 1;
  Seat& seat = seats_[client];
  if (seat.open < workload_.pipeline) {
    ++seat.open;
    return {client, true, place};
  }
  seat.waiting.push_back(place);
  return {client, true};
}

Load::Next Load::answered(std::uint32_t client, std::size_t place, Instant now) {
  HistoryOperation& operation = history_[place];
  operation.returned = now;
  operation.returned_order = ++next_place_;
  generator_.learnt(operation);
  Seat& seat = seats_[client];
  --seat.open;
  if (!seat.waiting.empty()) {
    const std::size_t next = seat.waiting.front();
    seat.waiting.pop_front();
    ++seat.open;
    history_[next].invoked_order = ++next_place_;  // see judging::pipeline_send_times()
    return {next, std::nullopt};
  }
  if (!is_closed_loop() || seat.open + seat.thinking >= workload_.pipeline) return {};
  return {std::nullopt, now + workload_.think};
}

void Load::end(Instant now) {
  for (const Seat& seat : seats_) {
    for (const std::size_t place : seat.waiting) {
      HistoryOperation& operation = history_[place];
      operation.outcome = HistoryOperation::Outcome::failed;
      operation.returned = now;
      operation.returned_order = ++next_place_;
      operation.reason = never_sent_reason;
    }
  }
}

}  // namespace lockstep::sim
