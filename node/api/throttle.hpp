// Throttle: costly requests, a few at a time.
//
// A page of keys takes the working thread a millisecond or more, and a leader answers all reads of
// one round in one step: a few hundred at once would keep it from its heartbeats. As many
// copies of a large value would take its memory.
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

  // Nothing begins while what is under way weighs so much, or what began in this burst. Who has
  // waited for `patience` is answered 503.
  Throttle(std::size_t most, Duration patience) : most_(most), patience_(patience) {}

  // `work` is called at once or later, in the order of these calls.
  void add(Instant now, const net::HttpAnswer& answer, Work work, std::size_t weight = 1);
  // Whether it has begun something: another burst is due then.
  [[nodiscard]] bool end_of_burst(Instant now);

 private:
  struct Waiting {
    Instant until;
    net::HttpAnswer answer;
    Work work;
    std::size_t weight = 0;
  };

  [[nodiscard]] bool has_room() const;
  void begin(const net::HttpAnswer& answer, const Work& work, std::size_t weight);

  std::size_t most_;
  Duration patience_;
  // Shared with the answers, which may outlive this.
  std::shared_ptr<std::size_t> under_way_ = std::make_shared<std::size_t>(0);
  std::size_t begun_ = 0;  // in this burst
  std::deque<Waiting> waiting_;
};

}  // namespace lockstep::node
