#include "tools/bench/node/zookeeper/keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "tools/bench/node/zookeeper/session.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using Outcome = Session::Outcome;

// Opens a session, creates the znodes, `at_once` in each request, closes it.
class KeyMaker {
 public:
  KeyMaker(std::uint16_t port, std::vector<std::string> paths, std::size_t at_once,
           unsigned value_bytes)
      : paths_(std::move(paths)), at_once_(at_once), value_(value_bytes, 'x') {
    session_.open(port);
    io_.run_for(std::chrono::seconds(30));
    const std::string& why = session_.reason();
    if (!closed_)
      throw std::runtime_error(fmt::format("ZooKeeper has not created all of {} znodes: {}",
                                           paths_.size(), why.empty() ? "no answer in time" : why));
  }

 private:
  void on_done(Outcome outcome) {
    if (outcome != Outcome::done || next_ > paths_.size()) {
      closed_ = outcome == Outcome::done;
    } else if (next_ == paths_.size()) {
      ++next_;
      session_.close();
    } else if (at_once_ == 1) {
      session_.create(paths_[next_++], value_);
    } else {
      const Paths some = Paths(paths_).subspan(next_, std::min(at_once_, paths_.size() - next_));
      next_ += some.size();
      session_.create_all(some, value_);
    }
  }

  net::asio::io_context io_{1};
  Session session_{io_, [this](Outcome outcome) { on_done(outcome); }};
  std::vector<std::string> paths_;
  std::size_t at_once_, next_ = 0;
  std::string value_;
  bool closed_ = false;
};

}  // namespace

std::string path_of(unsigned key) { return fmt::format("/key-{}", key); }

void create_keys(std::uint16_t port, unsigned keys, unsigned value_bytes) {
  std::vector<std::string> paths;
  for (unsigned key = 0; key < keys; ++key) paths.push_back(path_of(key));
  KeyMaker(port, std::move(paths), 1, value_bytes);
}

std::vector<std::string> item_paths(unsigned count) {
  std::vector<std::string> paths;
  for (unsigned i = 0; i < count; ++i) paths.push_back(fmt::format("{}/{:05}", item_parent, i));
  return paths;
}

std::vector<std::string> busy_paths(unsigned count) {
  std::vector<std::string> paths;
  for (unsigned i = 0; i < count; ++i) paths.push_back(fmt::format("{}/{}", busy_parent, i));
  return paths;
}

void create_items(std::uint16_t port, unsigned items, unsigned busy_keys, unsigned value_bytes) {
  std::vector<std::string> paths{item_parent, busy_parent};
  for (std::string& path : item_paths(items)) paths.push_back(std::move(path));
  for (std::string& path : busy_paths(busy_keys)) paths.push_back(std::move(path));
  constexpr std::size_t at_once = 100;
  KeyMaker(port, std::move(paths), at_once, value_bytes);
}

}  // namespace lockstep::processes::zookeeper
