#include "sim/protocols/one_leader/service_clients.hpp"

#include <string>
#include <variant>

namespace lockstep::sim::one_leader {

void ServiceClients::begin() {
  if (interval_ > Duration(0)) console_.at(console_.now() + interval_, [this] { write(); });
}

// Only a node that takes itself for the elected leader performs the guarded write.
void ServiceClients::write() {
  unacknowledged_.insert(++latest_);
  post(latest_, 0);
  for (std::uint32_t node = 0; node < nodes_; ++node) {
    if (console_.machine(node) != nullptr) console_.request(node, Order{Deed::act_audited});
  }
  begin();
}

// Each attempt goes to the next node, with the same idempotency key and without a Lamport time.
void ServiceClients::post(lamport::Sequence sequence, std::uint32_t attempt) {
  if (attempt == nodes_) unacknowledged_.erase(sequence);
  if (!unacknowledged_.contains(sequence)) return;
  const auto node = static_cast<std::uint32_t>((sequence.value() + attempt) % nodes_);
  const lamport::Post message{
      {}, {lamport::ClientId(1), sequence}, std::to_string(sequence.value())};
  if (console_.machine(node) != nullptr) console_.request(node, Member::of_messages(message));
  console_.at(console_.now() + interval_,
              [this, sequence, attempt] { post(sequence, attempt + 1); });
}

void ServiceClients::hears(std::uint32_t /*node*/, const Member::Alphabet::Reply& reply) {
  const auto* const of_log = std::get_if<1>(std::get_if<1>(std::get_if<0>(&reply)));
  if (const auto* posted = std::get_if<lamport::Posted>(of_log))
    unacknowledged_.erase(posted->sequence);
}

}  // namespace lockstep::sim::one_leader
