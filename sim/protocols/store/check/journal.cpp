#include "sim/protocols/store/check/journal.hpp"

#include "core/base/check.hpp"

namespace lockstep::sim::store {

bool Call::is_refused_as(kv::Why why) const {
  const auto* const refused = got<kv::Refused>();
  return refused != nullptr && refused->why == why;
}

bool Call::is_open() const { return !reply || std::holds_alternative<kv::Unknown>(*reply); }

const std::vector<kv::Step>* Call::steps_taken() const {
  const auto* const wish = asks<kv::Transaction>();
  const auto* const committed = got<kv::Committed>();
  if (wish == nullptr || committed == nullptr) return nullptr;
  return committed->succeeded ? &wish->then : &wish->otherwise;
}

std::string named(const Call& call) {
  return "call " + std::to_string(call.number) + " of c" +
         std::to_string(call.client.value() - client_base) + " (" + to_text(call.sent.at) +
         (call.is_open() ? ", no answer" : " to " + to_text(call.ended.at)) + ")";
}

void Journal::sent(Instant now, NodeId client, std::uint64_t number, kv::Authorized asked) {
  waiting_[{client, number}] = calls_.size();
  calls_.push_back({client, number, std::move(asked), {now, ++order_}});
}

void Journal::ended(Instant now, NodeId client, std::uint64_t number, kv::ClientReply reply) {
  const auto waiting = waiting_.extract({client, number});
  check(!waiting.empty(), "a call ends once, after it was sent");
  Call& call = calls_[waiting.mapped()];
  call.ended = {now, ++order_};
  call.reply = std::move(reply);
}

void Journal::sighted(Instant now, kv::LeaseId lease, bool is_alive) {
  sightings_.push_back({lease, is_alive, {now, ++order_}});
}

}  // namespace lockstep::sim::store
