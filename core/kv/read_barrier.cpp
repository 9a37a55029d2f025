#include "core/kv/read_barrier.hpp"

#include <algorithm>

namespace lockstep::kv {

std::optional<Ticket> ReadBarrier::question(Instant now) {
  const bool one_is_out = answered_ < asked_ && now < asked_at_ + ask_again_;
  if (answered_ == last_ || one_is_out) return std::nullopt;
  asked_at_ = now;
  return asked_ = last_;
}

void ReadBarrier::answer(Ticket question, raft::LogIndex index) {
  if (question <= answered_ || question > asked_) return;
  answered_ = question;
  answers_.emplace_back(answered_, index);
}

Ticket ReadBarrier::passed(raft::LogIndex applied) {
  for (; !answers_.empty() && answers_.front().second <= applied; answers_.pop_front())
    passed_ = answers_.front().first;
  return passed_;
}

void ReadBarrier::give_up(Ticket upto) {
  while (!answers_.empty() && answers_.front().first <= upto) answers_.pop_front();
  answered_ = std::max(answered_, upto);
  passed_ = std::max(passed_, upto);
}

}  // namespace lockstep::kv
