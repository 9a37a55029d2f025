#include "net/http/allowance.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::net {

Allowance::Share::Share(std::shared_ptr<Allowance> of, std::size_t bytes,
                        std::function<void()> on_grant)
    : of_(std::move(of)),
      bytes_(bytes),
      on_grant_(std::move(on_grant)),
      is_granted_(!of_->has_queue() && of_->take(bytes)) {
  if (!is_granted_) place_ = of_->queue_.insert(of_->queue_.end(), this);
}

Allowance::Share::~Share() {
  if (is_granted_) {
    of_->used_ -= bytes_;
  } else {
    of_->queue_.erase(place_);
  }
  of_->grant_waiting();
}

bool Allowance::take(std::size_t bytes) {
  if (used_ != 0 && bytes > limit_ - std::min(limit_, used_)) return false;
  used_ += bytes;
  return true;
}

void Allowance::grant_waiting() {
  while (has_queue() && take(queue_.front()->bytes_)) {
    Share& next = *queue_.front();
    queue_.pop_front();
    next.is_granted_ = true;
    next.on_grant_();
  }
}

}  // namespace lockstep::net
