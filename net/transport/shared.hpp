// Shared: what the parts of one Transport have in common. Lives exactly as long as the Transport;
// an answer that comes later finds its part closed, and touches nothing of this.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/asio.hpp"
#include "net/transport/links.hpp"
#include "net/transport/stream.hpp"
#include "net/transport/tls.hpp"
#include "net/transport/transport.hpp"

namespace lockstep::net {

struct Member {
  Peer peer;
  bool gone = false;  // no peer any more
  PeerStatus status;
  std::uint64_t incarnation = 0;  // the one it last introduced itself with; 0: not yet
};

inline constexpr std::string_view not_a_message = "a frame that holds no message";

// What went wrong: `kind` is a literal that names it in the log, and is not repeated within
// `silence`, nor within half a minute for the same `reason`, which is the sentence.
struct Complaint {
  Level level = Level::warning;
  std::string_view kind;
  std::string reason;
  std::chrono::milliseconds silence{1000};
};

class Shared {
 public:
  Shared(asio::io_context& context, TransportOptions given, Transport::Deliver deliver, Log& log,
         Links::Pass pass);

  [[nodiscard]] Member* find(NodeId id);  // null: not a member, or this node itself
  [[nodiscard]] std::unique_ptr<Stream> stream(asio::ip::tcp::socket socket);
  // OpenSSL keeps the old context for as long as a stream uses it.
  void renew_tls(const TlsFiles& files) { tls_ = std::make_unique<Tls>(files); }

  // A message came; the faults of its link decide when, and whether, deliver() follows. False where
  // it did, and said so.
  [[nodiscard]] bool received(Member& from, Channel channel, std::string_view message);
  [[nodiscard]] bool deliver(NodeId from, std::string_view message) {
    return deliver_(from, message);
  }

  void received_part(const Member& from) const;

  // As the options have it; without them nobody says anything, and all are welcome.
  [[nodiscard]] std::string own_card() const;
  [[nodiscard]] std::optional<std::string> judge(NodeId from,
                                                 const std::optional<std::string>& card) const;

  void complain(NodeId peer, const std::string& address, const Complaint& complaint);

  asio::io_context& io;
  const TransportOptions options;
  Log& log;
  std::map<NodeId, Member> members;  // those who are gone stay, since connections refer to them
  Links links;
  Transport::OnPart on_part;

 private:
  Transport::Deliver deliver_;
  std::unique_ptr<Tls> tls_;
  struct Said {
    std::chrono::steady_clock::time_point at;
    std::string reason;
  };
  std::map<std::pair<NodeId, std::string_view>, Said> said_;
};

[[nodiscard]] std::string to_text(const asio::ip::tcp::endpoint& endpoint);

}  // namespace lockstep::net
