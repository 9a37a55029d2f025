// Lanes: the queues that wait for one peer, and the order in which they get the connection.
//
// Every lane has a queue for reliable messages and one for bulk, each in order and with a bound of
// its own. A write starts with the express messages, continues with what fits into each queue's
// allowance, and is then shared in turns. If the peer returns receipts, a SendWindow limits those
// turns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "net/transport/outbox.hpp"
#include "net/transport/send_window.hpp"
#include "net/transport/transport.hpp"

namespace lockstep::net {

class Lanes {
 public:
  using MakeMark = std::function<std::string(std::uint64_t number)>;
  using Clock = std::function<Instant()>;

  // `bound` is the most bytes in one queue.
  Lanes(std::size_t bound, Clock clock);

  // For a new connection, with or without receipts. See SendWindow for `first_mark`.
  void pace(MakeMark make_mark, std::uint64_t first_mark);
  void stop_pacing();

  // Returns the number of messages that were dropped, which may include this one.
  std::size_t push(Lane lane, Channel channel, std::string_view message);
  // Replaces `out` with the frames of the next write: roughly `about` bytes at most, and possibly
  // none. Returns the number of frames.
  std::size_t take(std::string& out, std::size_t about);
  void clear();

  void confirm(std::uint64_t mark);
  void remind();  // regularly while is_blocked()

  [[nodiscard]] bool empty() const { return waiting_ == 0; }
  // The latest take() left messages behind that wait for a receipt.
  [[nodiscard]] bool is_blocked() const { return is_blocked_; }
  [[nodiscard]] std::size_t bytes() const;

 private:
  struct Write {
    std::string& out;
    std::size_t about;
    Instant now;
    std::size_t frames = 0;
  };

  [[nodiscard]] bool waits(std::size_t queue) const { return (waiting_ >> queue & 1U) != 0; }
  std::size_t move(std::size_t queue, std::size_t about, Write& write);
  void use_allowance(std::size_t queue, Write& write);
  bool take_turn(Write& write);
  void add_mark(std::optional<std::uint64_t> number, Write& write) const;

  Clock clock_;
  std::vector<Outbox> queues_;  // two for each lane, then the express queue
  std::uint32_t waiting_ = 0;   // a bit for each queue that is not empty
  std::size_t turn_ = 0;        // the queue that is next
  bool is_blocked_ = false;
  std::optional<SendWindow> window_;
  MakeMark make_mark_;
};

}  // namespace lockstep::net
