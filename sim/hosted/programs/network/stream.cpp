#include "sim/hosted/programs/network/stream.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace lockstep::sim::programs {
namespace {

// After a time-out only a small segment is repeated, so that a slow link does not fill with copies.
constexpr std::uint64_t large_segment = 32 << 10, small_segment = 1460;
constexpr Duration acknowledgement_delay = milliseconds(40);
constexpr Duration least_retry_delay = milliseconds(200), greatest_retry_delay = seconds(1);
constexpr Duration connect_timeout = seconds(127), send_timeout = seconds(924);
constexpr Duration fin_timeout = seconds(60);

void keep_earlier(std::optional<Instant>& kept, std::optional<Instant> other) {
  if (other && (!kept || *other < *kept)) kept = other;
}

}  // namespace

void ByteQueue::pop(std::size_t count) {
  head_ += count;
  if (head_ < size()) return;
  bytes_.erase(0, std::exchange(head_, 0));
  if (bytes_.empty() && bytes_.capacity() > large_segment) bytes_.shrink_to_fit();
}

TcpStream::TcpStream(Instant now, NodeId peer, bool is_local, Packet header,
                     const SocketOptions& options)
    : peer_(peer),
      is_local_(is_local),
      header_(std::move(header)),
      options_(&options),
      phase_(header_.receiver == 0 ? Phase::syn_sent : Phase::syn_received),
      retry_at_(now),
      waiting_since_(now),
      heard_at_(now) {}

std::size_t TcpStream::write(std::string_view bytes) {
  bytes = bytes.substr(0, options_->send_buffer - std::min(options_->send_buffer, out_.size()));
  out_.push(bytes);
  written_ += bytes.size();
  return bytes.size();
}

void TcpStream::abandon(Instant now) {
  abandoned_until_ = now + fin_timeout;
  in_.size() > 0 || options_->resets_on_close ? abort() : finish();
}

void TcpStream::end(int failure) {
  phase_ = Phase::ended;
  failure_ = failure;
  out_ = {};
  early_.clear();
}

void TcpStream::deliver(Instant now, const Packet& packet) {
  if (phase_ == Phase::ended) return;
  if (packet.kind == PacketKind::reset) return take_reset(now, packet);
  heard_at_ = now;
  probes_ = 0;
  peer_limit_ = std::max(peer_limit_, packet.limit);
  if (packet.kind == PacketKind::syn) {
    if (phase_ != Phase::syn_received) return;
    header_.echo = packet.sent;
    retry_at_ = now;
    return;
  }
  if (phase_ != Phase::open) {
    phase_ = Phase::open;
    header_.receiver = packet.sender;
    round_trip_ = std::clamp(now - packet.echo, Duration(), greatest_retry_delay);
    retry_at_.reset();
    retries_ = 0;
  }
  if (packet.kind == PacketKind::syn_ack) header_.echo = packet.sent;
  if (packet.kind == PacketKind::syn_ack || packet.kind == PacketKind::probe) acknowledge_at_ = now;
  take_acknowledgement(now, packet);
  if (packet.kind == PacketKind::data || packet.kind == PacketKind::fin) take_bytes(now, packet);
}

void TcpStream::take_reset(Instant now, const Packet& packet) {
  if (phase_ == Phase::syn_sent) return end(ECONNREFUSED);
  // It has overtaken bytes. The answer to this acknowledgement decides (RFC 5961, section 3.2).
  if (phase_ == Phase::open && packet.sequence > received_)
    return keep_earlier(acknowledge_at_, now);
  // After both FINs, the peer has only forgotten the connection.
  end(!peer_has_finished() ? ECONNRESET : finishing_ ? 0 : EPIPE);
}

void TcpStream::take_acknowledgement(Instant now, const Packet& packet) {
  if (packet.acknowledged > acknowledged_ && packet.acknowledged <= sent_) {
    out_.pop(std::min<std::size_t>(packet.acknowledged - acknowledged_, out_.size()));
    acknowledged_ = packet.acknowledged;
    const Duration sample = std::clamp(now - packet.echo, Duration(), greatest_retry_delay);
    round_trip_ = (round_trip_ * 7 + sample) / 8;
    waiting_since_ = now;
    retries_ = 0;
    retry_at_.reset();
    // An older echo shows that the original had arrived (RFC 3522). Else the next hole follows.
    if (packet.echo < repeated_at_) repair_until_ = 0;
    if (acknowledged_ < sent_)
      retry_at_ = acknowledged_ < repair_until_ ? now : now + retry_delay();
    if (abandoned_until_) abandoned_until_ = now + fin_timeout;
  }
  if (acknowledged_ == sent_) {
    // A peer with a closed window is alive, but TCP_USER_TIMEOUT limits that wait too.
    if (options_->user_timeout == Duration()) waiting_since_ = now;
  } else if (packet.gap && packet.acknowledged == acknowledged_ &&
             now - repeated_at_ > round_trip_) {
    keep_earlier(retry_at_, now + round_trip_);  // the segment may only have been overtaken
  }
}

void TcpStream::take_bytes(Instant now, const Packet& packet) {
  const std::uint64_t until = packet.sequence + packet.bytes.size();
  if (packet.sequence > header_.limit || until > header_.limit) return;  // damaged on its way
  if (abandoned_until_ && until > received_ && !packet.bytes.empty()) return abort();
  if (packet.sequence <= received_ && !acknowledge_at_) header_.echo = packet.sent;
  const bool is_next = packet.sequence == received_ && early_.empty();
  if (!peer_has_finished()) {
    if (packet.kind == PacketKind::fin) fin_at_ = until;
    if (Bytes& kept = early_[packet.sequence]; kept.size() < packet.bytes.size())
      kept = packet.bytes;
    for (; !early_.empty() && early_.begin()->first <= received_; early_.erase(early_.begin())) {
      const auto& [from, bytes] = *early_.begin();
      if (from + bytes.size() <= received_) continue;
      in_.push(bytes.view().substr(received_ - from));
      received_ = from + bytes.size();
    }
    if (fin_at_ == received_) ++received_;
  }
  const std::uint64_t enough = std::min(2 * large_segment, options_->receive_buffer / 2);
  const bool may_wait = is_next && !is_local_ && received_ - header_.acknowledged < enough;
  keep_earlier(acknowledge_at_, may_wait ? now + acknowledgement_delay : now);
}

void TcpStream::emit(Instant now, std::vector<OutgoingPacket>& out) {
  if (phase_ != Phase::ended) run_timers(now, out);
  if (phase_ == Phase::open) {
    const std::uint64_t until =
        finishing_ && written_ <= peer_limit_ ? written_ + 1 : std::min(written_, peer_limit_);
    if (sent_ == acknowledged_ && sent_ < until) retry_at_.reset();
    while (sent_ < until)
      sent_ = send_segment(now, sent_, std::min(until, sent_ + large_segment), out);
    if (!retry_at_ && acknowledged_ < written_ + (finishing_ ? 1 : 0)) {
      retries_ = 0;
      retry_at_ = now + retry_delay();
      waiting_since_ = sent_ == acknowledged_ ? *retry_at_ : now;  // from the first probe
    }
    const bool is_done = acknowledged_ > written_ && peer_has_finished();
    const bool window_opened = limit() - header_.limit >= options_->receive_buffer / 2;
    const bool is_due = acknowledge_at_ && (*acknowledge_at_ <= now || is_done);
    if (!aborting_ && (is_due || window_opened)) send(now, PacketKind::ack, out);
    if (is_done) end(0);
  }
  if (aborting_ && phase_ != Phase::ended) {
    if (phase_ != Phase::syn_sent) send(now, PacketKind::reset, out);
    end(failure_ != 0 ? failure_ : ECONNABORTED);
  }
}

void TcpStream::run_timers(Instant now, std::vector<OutgoingPacket>& out) {
  if (abandoned_until_) {
    if (phase_ == Phase::syn_sent || (acknowledged_ > written_ && *abandoned_until_ <= now))
      return end(0);
  }
  if (const auto due = keep_alive_due(); due && *due <= now) {
    const bool has_limit = options_->user_timeout > Duration();
    if (has_limit ? probes_ > 0 && now - heard_at_ >= patience()
                  : probes_ >= options_->keep_count) {
      send(now, PacketKind::reset, out);
      return end(ETIMEDOUT);
    }
    // After a pause of the host, the probes still get their time.
    if (++probes_ == 1) heard_at_ = now - options_->keep_idle;
    send(now, PacketKind::probe, out);
  }
  if (!retry_at_ || std::min(*retry_at_, waiting_since_ + patience()) > now) return;
  if (now - waiting_since_ >= patience()) return end(ETIMEDOUT);
  if (phase_ != Phase::open) {
    send(now, phase_ == Phase::syn_sent ? PacketKind::syn : PacketKind::syn_ack, out);
  } else if (acknowledged_ == sent_) {
    send(now, PacketKind::probe, out);
  } else {
    const std::uint64_t size = retries_ == 0 ? large_segment : small_segment;
    send_segment(now, acknowledged_, std::min(sent_, acknowledged_ + size), out);
    repair_until_ = sent_;
    repeated_at_ = now;
  }
  ++retries_;
  retry_at_ = now + retry_delay();
}

void TcpStream::send(Instant now, PacketKind kind, std::vector<OutgoingPacket>& out) {
  header_.kind = kind;
  header_.sequence = sent_;
  header_.acknowledged = received_;
  header_.limit = limit();
  header_.gap = !early_.empty();
  header_.sent = now;
  acknowledge_at_.reset();
  out.push_back({peer_, header_});
}

// Returns `until`.
std::uint64_t TcpStream::send_segment(Instant now, std::uint64_t from, std::uint64_t until,
                                      std::vector<OutgoingPacket>& out) {
  send(now, until > written_ ? PacketKind::fin : PacketKind::data, out);
  out.back().packet.sequence = from;
  out.back().packet.bytes = out_.view().substr(from - acknowledged_, until - from);
  out.back().is_repeated = from < sent_;
  return until;
}

std::uint64_t TcpStream::limit() const {
  return std::max(header_.limit, received_ - in_.size() + options_->receive_buffer);
}

Duration TcpStream::retry_delay() const {
  if (phase_ != Phase::open) return greatest_retry_delay;
  const Duration first = least_retry_delay + round_trip_ * 2;
  return std::min(first * (1 << std::min(retries_, 3)), greatest_retry_delay);
}

Duration TcpStream::patience() const {
  if (options_->user_timeout > Duration()) return options_->user_timeout;
  return phase_ == Phase::open ? send_timeout : connect_timeout;
}

std::optional<Instant> TcpStream::keep_alive_due() const {
  if (!options_->keep_alive || phase_ != Phase::open || retry_at_) return std::nullopt;
  return heard_at_ + options_->keep_idle + options_->keep_interval * probes_;
}

std::optional<Instant> TcpStream::deadline() const {
  if (phase_ == Phase::ended) return std::nullopt;
  std::optional<Instant> next = keep_alive_due();
  keep_earlier(next, acknowledge_at_);
  if (retry_at_) keep_earlier(next, std::min(*retry_at_, waiting_since_ + patience()));
  if (acknowledged_ > written_) keep_earlier(next, abandoned_until_);
  return next;
}

}  // namespace lockstep::sim::programs
