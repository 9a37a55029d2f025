// Outgoing: the way to one peer: what waits for it, the connection dialled to it, and when to dial
// again.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "core/base/random.hpp"
#include "net/transport/dial.hpp"
#include "net/transport/handshake.hpp"
#include "net/transport/lanes.hpp"
#include "net/transport/shared.hpp"

namespace lockstep::net {

class Outgoing final : public Dial::Owner {
 public:
  Outgoing(Shared& shared, Member& member);
  ~Outgoing();
  Outgoing(const Outgoing&) = delete;
  Outgoing& operator=(const Outgoing&) = delete;

  // Nothing is told to it any more.
  void close() { dial_->close(); }

  void push(Lane lane, Channel channel, std::string_view message);
  void flush() {
    if (!lanes_.empty() && dial_->idle()) dial_->write(lanes_, member_.status);
  }
  void confirm(std::uint64_t mark);

  // The peer is there: one that waits before its next attempt waits no longer.
  void hurry();

  [[nodiscard]] Member& member() { return member_; }
  [[nodiscard]] std::size_t queued_bytes() const { return lanes_.bytes(); }
  // Where the peer answers; nothing while it is away.
  [[nodiscard]] std::optional<asio::ip::tcp::endpoint> endpoint() const;

  void connected(std::uint32_t protocol) override;
  void older() override;
  void ready() override { flush(); }
  void still_blocked() override;
  void lost(Complaint why) override;

 private:
  void dial(Duration after, std::uint32_t protocol = protocol_version);

  Shared& shared_;
  Member& member_;
  Lanes lanes_;
  Random random_;
  Duration patience_;  // before the next attempt, at most
  std::shared_ptr<Dial> dial_;
};

}  // namespace lockstep::net
