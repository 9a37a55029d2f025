// Throttle: costly requests, a few at a time.
//
// A page of keys takes the working thread a millisecond or more, and a leader answers all reads of
// one round in one step: a few hundred at once would keep it from its heartbeats.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>

#include "core/base/time.hpp"
#include "net/http/server.hpp"

namespace lockstep::node {

class Throttle {
 public:
  // It is under way until the answer that it is given, and every copy of that, is gone.
  using Work = std::function<void(const net::HttpAnswer&)>;

  // So many are under way at most, and so many begin in one burst. Who has waited for `patience`
  // is answered 503.
  Throttle(std::size_t most, Duration patience) : most_(most), patience_(patience) {}

  // `work` is called at once or later, in the order of these calls.
  void add(Instant now, const net::HttpAnswer& answer, Work work);
  // Whether it has begun something: another burst is due then.
  [[nodiscard]] bool end_of_burst(Instant now);

 private:
  struct Waiting {
    Instant until;
    net::HttpAnswer answer;
    Work work;
  };

  [[nodiscard]] bool has_room() const;
  void begin(const net::HttpAnswer& answer, const Work& work);

  std::size_t most_;
  Duration patience_;
  std::shared_ptr<int> ticket_ = std::make_shared<int>();  // each one under way has a copy
  std::size_t begun_ = 0;                                  // in this burst
  std::deque<Waiting> waiting_;
};

}  // namespace lockstep::node
