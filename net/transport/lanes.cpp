#include "net/transport/lanes.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::net {
namespace {

constexpr std::size_t express_queue = SendWindow::queue_count;
static_assert(2 * lane_count == express_queue);

constexpr std::size_t bytes_a_turn = 64 * 1024;
// A datagram that would wait behind more than this is too late to be worth sending.
constexpr std::size_t prompt_bytes = 1024 * 1024;

}  // namespace

Lanes::Lanes(std::size_t bound, Clock clock)
    : clock_(std::move(clock)), queues_(express_queue + 1, Outbox(bound)) {}

void Lanes::pace(MakeMark make_mark, std::uint64_t first_mark) {
  make_mark_ = std::move(make_mark);
  window_.emplace(first_mark);
  is_blocked_ = false;
}

void Lanes::stop_pacing() {
  window_.reset();
  is_blocked_ = false;
}

std::size_t Lanes::push(Lane lane, Channel channel, std::string_view message) {
  check(lane < lane_count, "a message is sent in a lane that exists");
  std::size_t queue = std::size_t{2} * lane + (channel == Channel::bulk ? 1 : 0);
  // A datagram keeps its place unless it would wait for a receipt there.
  if (channel == Channel::express || (channel == Channel::datagram && is_blocked_ && waits(queue)))
    queue = express_queue;
  if (channel == Channel::datagram && queues_[queue].bytes() > prompt_bytes) return 1;
  const std::size_t dropped = queues_[queue].push(message);
  if (!queues_[queue].empty()) waiting_ |= 1U << queue;
  return dropped;
}

std::size_t Lanes::take(std::string& out, std::size_t about) {
  out.clear();
  Write write{.out = out, .about = about, .now = window_ ? clock_() : Instant()};
  if (!window_ && std::has_single_bit(waiting_)) {
    move(static_cast<std::size_t>(std::countr_zero(waiting_)), about, write);
    return write.frames;
  }
  is_blocked_ = false;
  if (waits(express_queue)) move(express_queue, about, write);
  for (std::uint32_t left = waiting_ & ~(1U << express_queue); left != 0; left &= left - 1)
    use_allowance(static_cast<std::size_t>(std::countr_zero(left)), write);
  while (!empty() && !waits(express_queue) && take_turn(write)) {
  }
  if (window_) add_mark(window_->mark_at_end(write.now), write);
  return write.frames;
}

// At least one frame. Returns the bytes.
std::size_t Lanes::move(std::size_t queue, std::size_t about, Write& write) {
  const std::size_t before = write.out.size();
  write.frames += queues_[queue].take(write.out, about);
  if (queues_[queue].empty()) waiting_ &= ~(1U << queue);
  return write.out.size() - before;
}

void Lanes::use_allowance(std::size_t queue, Write& write) {
  const std::size_t allowance = window_ ? window_->allowance(queue) : SendWindow::full_allowance;
  if (!waits(queue) || queues_[queue].front_size() > allowance) return;
  const std::size_t bytes = move(queue, allowance, write);
  if (window_) window_->spend(queue, bytes);
}

// False: the write or the window is full.
bool Lanes::take_turn(Write& write) {
  const std::size_t room = window_ ? window_->room() : bytes_a_turn;
  if (room == 0) {
    is_blocked_ = true;
    window_->note_blocked(write.now);
    return false;
  }
  while (!waits(turn_)) turn_ = (turn_ + 1) % express_queue;
  const std::size_t queue = turn_;
  if (!write.out.empty() && write.out.size() + queues_[queue].front_size() > write.about)
    return false;
  turn_ = (turn_ + 1) % express_queue;
  if (!window_) return move(queue, room, write) > 0;
  const std::size_t share = std::has_single_bit(waiting_)
                                ? std::max(bytes_a_turn, std::min(window_->size() / 4, write.about))
                                : bytes_a_turn;
  add_mark(window_->mark_before(write.now), write);
  window_->fill(write.now, move(queue, std::min(room, share), write));
  add_mark(window_->mark_after(write.now), write);
  use_allowance(queue, write);  // for small messages behind a large one
  return true;
}

void Lanes::add_mark(std::optional<std::uint64_t> number, Write& write) const {
  if (!number) return;
  wire::append_frame(make_mark_(*number), write.out);
  ++write.frames;
}

void Lanes::clear() {
  for (Outbox& queue : queues_) queue.clear();
  waiting_ = 0;
  is_blocked_ = false;
}

void Lanes::confirm(std::uint64_t mark) {
  if (window_) window_->confirm(clock_(), mark);
}

void Lanes::remind() {
  if (window_ && is_blocked_) window_->remind(clock_());
}

std::size_t Lanes::bytes() const {
  std::size_t sum = 0;
  for (const Outbox& queue : queues_) sum += queue.bytes();
  return sum;
}

}  // namespace lockstep::net
