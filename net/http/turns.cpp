#include "net/http/turns.hpp"

#include <chrono>
#include <utility>

namespace lockstep::net {

void Turns::add(std::function<void()> work) {
  waiting_.push_back(std::move(work));
  if (!std::exchange(is_due_, true)) work_after_rest();
}

void Turns::work_after_rest() {
  rest_.async_wait([weak = weak_from_this()](ErrorCode) {
    if (const auto self = weak.lock()) self->work_for_a_stretch();
  });
}

void Turns::work_for_a_stretch() {
  constexpr auto stretch = std::chrono::microseconds(500);
  const auto begun = std::chrono::steady_clock::now();
  auto now = begun;
  for (; !waiting_.empty() && now - begun < stretch; now = std::chrono::steady_clock::now()) {
    const auto work = std::move(waiting_.front());
    waiting_.pop_front();
    work();
  }
  rest_.expires_at(now + (now - begun));
  is_due_ = !waiting_.empty();
  if (is_due_) work_after_rest();
}

}  // namespace lockstep::net
