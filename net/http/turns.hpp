// Turns: costly work that strangers can cause, done a little at a time.
//
// A handshake takes a millisecond of the one thread that also sends heartbeats, so a few hundred at
// once would depose a leader. Here they are done in order, and after each stretch the thread is
// left to everything else for as long as the stretch took.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>

#include "net/asio.hpp"

namespace lockstep::net {

class Turns : public std::enable_shared_from_this<Turns> {
 public:
  explicit Turns(asio::io_context& io) : rest_(io, std::chrono::seconds(0)) {}

  // `work` is done later, unless this is destroyed first.
  void add(std::function<void()> work);

 private:
  void work_after_rest();
  void work_for_a_stretch();

  asio::steady_timer rest_;
  std::deque<std::function<void()>> waiting_;
  bool is_due_ = false;  // a stretch is
};

}  // namespace lockstep::net
