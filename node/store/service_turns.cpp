#include "node/store/service_turns.hpp"

namespace lockstep::node {
namespace {

// A large message is not worth a copy: one read brings only a few of them, and the sender's window
// follows the time that they take here.
constexpr std::size_t largest_to_defer = 16 * 1024;

std::size_t memory_of_deferred(std::string_view message) {
  return sizeof(std::string) + message.size();
}

}  // namespace

bool ServiceTurns::deliver(ServiceId service, NodeId from, std::string_view message) {
  const auto found = services_.find(service);
  if (found == services_.end()) return true;
  // The groups are the store, whose messages share a sync and never wait.
  if (service == ServiceId::groups) return found->second(from, message);
  Flow& flow = flows_[{service, from}];
  flow.service = service;
  flow.from = from;
  if (flow.waiting.empty() && (flow.used < slice || message.size() > largest_to_defer))
    return deliver_now(flow, message);
  flow.waiting.emplace_back(message);
  flow.waiting_bytes += memory_of_deferred(message);
  while (flow.waiting_bytes > most_waiting_bytes) deliver_oldest(flow);
  return true;
}

bool ServiceTurns::deliver_now(Flow& flow, std::string_view message) {
  const Instant begun = clock_();
  const bool is_valid = services_.at(flow.service)(flow.from, message);
  flow.used = flow.used + (clock_() - begun);
  if (flow.used >= slice) queue_turn(flow);
  return is_valid;
}

void ServiceTurns::deliver_oldest(Flow& flow) {
  const std::string message = std::move(flow.waiting.front());
  flow.waiting.pop_front();
  flow.waiting_bytes -= memory_of_deferred(message);
  if (!deliver_now(flow, message)) reject_(flow.from);
}

// Messages wait only while the slice is used up, so a turn is always due for them.
void ServiceTurns::queue_turn(Flow& flow) {
  if (std::exchange(flow.has_turn_due, true)) return;
  net::asio::post(io_, [this, &flow] {
    flow.has_turn_due = false;
    flow.used = Duration();
    while (!flow.waiting.empty() && flow.used < slice) deliver_oldest(flow);
  });
}

}  // namespace lockstep::node
