// One end of a TCP connection: the handshake, ordered delivery, flow control and time-outs.
//
// The times are those of Linux, except that retransmissions are at most a second apart. A longer
// back-off would make a healthy cluster seem unavailable after a long cut. There is no congestion
// control, and no Nagle's algorithm.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/programs/network/transport.hpp"

namespace lockstep::sim::programs {

class ByteQueue {
 public:
  [[nodiscard]] std::string_view view() const { return std::string_view(bytes_).substr(head_); }
  [[nodiscard]] std::size_t size() const { return bytes_.size() - head_; }
  void push(std::string_view bytes) { bytes_ += bytes; }
  void pop(std::size_t count);

 private:
  std::string bytes_;
  std::size_t head_ = 0;
};

class TcpStream {
 public:
  enum class Phase : std::uint8_t { syn_sent, syn_received, open, ended };

  // `header` has the addresses and numbers of all packets; its `receiver` is 0 at the end that
  // opens the connection. `options` must outlive the stream.
  TcpStream(Instant now, NodeId peer, bool is_local, Packet header, const SocketOptions& options);

  void deliver(Instant now, const Packet& packet);
  // Acts on the timers that are due, and appends what there is to send.
  void emit(Instant now, std::vector<OutgoingPacket>& out);
  [[nodiscard]] std::optional<Instant> deadline() const;

  std::size_t write(std::string_view bytes);  // returns how many fitted
  [[nodiscard]] std::string_view unread() const { return in_.view(); }
  void consume(std::size_t count) { in_.pop(count); }
  void finish() { finishing_ = true; }  // the FIN follows the bytes that were written
  void abandon(Instant now);            // nobody will read or write again
  void abort() { aborting_ = true; }    // the next emit() ends with a reset

  [[nodiscard]] Phase phase() const { return phase_; }
  [[nodiscard]] NodeId peer() const { return peer_; }
  [[nodiscard]] std::uint64_t peer_number() const { return header_.receiver; }
  [[nodiscard]] int failure() const { return failure_; }  // why it ended, as an errno, or 0
  [[nodiscard]] bool is_finishing() const { return finishing_; }
  [[nodiscard]] bool peer_has_finished() const { return fin_at_ && received_ > *fin_at_; }
  [[nodiscard]] bool has_room() const { return out_.size() * 3 <= options_->send_buffer * 2; }
  [[nodiscard]] std::size_t unacknowledged() const { return out_.size(); }
  [[nodiscard]] std::uint64_t received() const { return received_; }

 private:
  void take_reset(Instant now, const Packet& packet);
  void take_acknowledgement(Instant now, const Packet& packet);
  void take_bytes(Instant now, const Packet& packet);
  void run_timers(Instant now, std::vector<OutgoingPacket>& out);
  void send(Instant now, PacketKind kind, std::vector<OutgoingPacket>& out);
  std::uint64_t send_segment(Instant now, std::uint64_t from, std::uint64_t until,
                             std::vector<OutgoingPacket>& out);
  void end(int failure);
  [[nodiscard]] std::uint64_t limit() const;
  [[nodiscard]] Duration retry_delay() const;
  [[nodiscard]] Duration patience() const;
  [[nodiscard]] std::optional<Instant> keep_alive_due() const;

  NodeId peer_;
  bool is_local_;  // packets take no time and are never lost
  Packet header_;
  const SocketOptions* options_;
  Phase phase_;
  int failure_ = 0;
  bool finishing_ = false, aborting_ = false;
  std::optional<Instant> abandoned_until_;

  ByteQueue out_;                              // from `acknowledged_` on
  std::uint64_t written_ = 0;                  // the sequence number of the FIN
  std::uint64_t acknowledged_ = 0, sent_ = 0;  // acknowledged_ <= sent_ <= written_ + 1
  std::uint64_t peer_limit_ = 0;
  std::uint64_t repair_until_ = 0;  // `sent_` at the latest time-out
  std::optional<Instant> retry_at_;
  Instant waiting_since_, repeated_at_;
  Duration round_trip_;
  int retries_ = 0;  // since the latest progress

  ByteQueue in_;
  std::uint64_t received_ = 0;
  std::map<std::uint64_t, Bytes> early_;  // segments after a gap
  std::optional<std::uint64_t> fin_at_;
  std::optional<Instant> acknowledge_at_;
  Instant heard_at_;
  int probes_ = 0;  // of keep-alive, since then
};

}  // namespace lockstep::sim::programs
