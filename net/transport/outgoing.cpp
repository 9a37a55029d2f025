#include "net/transport/outgoing.hpp"

#include <algorithm>

#include "net/address.hpp"
#include "net/driver/alarm.hpp"

namespace lockstep::net {

Outgoing::Outgoing(Shared& shared, Member& member)
    : shared_(shared),
      member_(member),
      lanes_(shared.options.queue_bytes, now),
      random_(mix_seed(shared.options.self.id.value(), shared.options.incarnation, 1,
                       member.peer.id.value())),
      patience_(shared.options.retry_low) {
  dial({});
}

Outgoing::~Outgoing() { dial_->close(); }

void Outgoing::push(Lane lane, Channel channel, std::string_view message) {
  std::uint64_t& dropped = member_.status.dropped_messages;
  if (message.size() > shared_.options.largest_message) {
    ++dropped;
    return shared_.complain(member_.peer.id, member_.peer.host,
                            {Level::error, "dropped a message that is too large",
                             std::to_string(message.size()) + " bytes; the largest is " +
                                 std::to_string(shared_.options.largest_message)});
  }
  if (channel == Channel::datagram && !dial_->connected()) {
    ++dropped;
    return;
  }
  dropped += lanes_.push(lane, channel, message);
}

void Outgoing::confirm(std::uint64_t mark) {
  lanes_.confirm(mark);
  if (lanes_.is_blocked()) flush();
}

void Outgoing::still_blocked() {
  if (!dial_->idle()) return;  // the socket is full, and written() continues
  lanes_.remind();
  flush();
}

std::optional<asio::ip::tcp::endpoint> Outgoing::endpoint() const {
  if (!dial_->connected()) return std::nullopt;
  return dial_->remote();
}

void Outgoing::connected(std::uint32_t protocol) {
  // What waits may be in words that an older version does not know.
  if (protocol < member_.status.protocol) lanes_.clear();
  const std::optional<Receipts>& receipts = shared_.options.receipts;
  if (receipts && receipts->is_supported(member_.peer.id))
    lanes_.pace(receipts->make_mark, random_.next() / 4);
  else
    lanes_.stop_pacing();
  member_.status.protocol = protocol;
  member_.status.connected = true;
  ++member_.status.connects;
  patience_ = shared_.options.retry_low;
  shared_.log.info("connected to a peer",
                   {{"peer", member_.peer.id}, {"address", to_text(dial_->remote())}});
  flush();
}

void Outgoing::lost(Complaint why) {
  member_.status.connected = false;
  shared_.complain(member_.peer.id, address_text(member_.peer.host, member_.peer.port), why);
  dial(random_.between(patience_ / 2, patience_));
  patience_ = std::min(patience_ * 2, shared_.options.retry_high);
}

void Outgoing::older() { dial({}, oldest_protocol); }

void Outgoing::hurry() {
  if (!dial_->waiting()) return;
  patience_ = shared_.options.retry_low;
  dial_->close();
  dial({});
}

void Outgoing::dial(Duration after, std::uint32_t protocol) {
  dial_ = std::make_shared<Dial>(shared_, member_.peer, *this, protocol);
  dial_->start(after);
}

}  // namespace lockstep::net
