// Runs the parts of requests whose cost grows with a file or a calendar on other threads, so that
// the node's thread keeps serving Raft. Each account has one job running at a time.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <deque>
#include <functional>
#include <map>
#include <string>

#include "net/asio.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {

class Background {
 public:
  // Work runs on another thread, and may only read shared data. It returns the next step, which
  // runs on the node's thread. Both are destroyed on the node's thread after that step.
  using Step = std::function<void()>;
  using Work = std::function<Step()>;

  explicit Background(net::asio::io_context& io) : io_(io) {}
  ~Background() { threads_.stop(); }
  Background(const Background&) = delete;
  Background& operator=(const Background&) = delete;

  void run(const std::string& account, Fail fail, Work work);

 private:
  struct Task {
    Fail fail;
    Work work;
    Step next = {};
  };
  using Queues = std::map<std::string, std::deque<Task>>;

  void start(Queues::iterator queue);

  net::asio::io_context& io_;
  Queues queues_;  // the first task of each is running
  net::asio::thread_pool threads_{2};
};

}  // namespace lockstep::agenda
