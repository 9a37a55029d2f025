// Session: one connection to one ZooKeeper server, with one operation at a time.
//
// Debian has ZooKeeper's own C client, and it is not used here: libzookeeper-mt runs two threads
// for each session, so 256 of them would measure the scheduler; libzookeeper-st runs none, but as
// with the other, what `bench node` can do would depend on what was installed when it was built,
// while ZooKeeper is looked for when it runs. Here a session is a socket and two strings.
//
// It is for loads that keep it busy: it pings only when an answer takes long, which every client of
// ZooKeeper does sooner or later. ZooKeeper 3.8 sometimes keeps the second of two answers back
// until something else arrives, with sync_and_get() once in some ten thousand; a ping fetches it.
//
// A server that breaks the protocol, or the connection, ends a session; nothing reconnects.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/asio.hpp"
#include "tools/bench/node/zookeeper/wire.hpp"

namespace lockstep::processes::zookeeper {

class Session {
 public:
  // refused: the server answered with an error; the session lives on. broken: it has ended.
  enum class Outcome : std::uint8_t { done, refused, broken };
  using Done = std::function<void(Outcome)>;
  using Hear = std::function<void(const Event&)>;

  // `done` is called once for each of the calls below, later, from a handler of `io`. Not to be
  // destroyed before `io` has run for the last time.
  Session(net::asio::io_context& io, Done done);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // REQUIRES: nothing is under way. open() comes first; after close(), or when broken, nothing
  // does.
  void open(std::uint16_t port);  // on 127.0.0.1
  void create(std::string_view path, std::string_view data);
  void set(std::string_view path, std::string_view data);
  // Both requests at once: ZooKeeper keeps the order of a session, so what is got is at least as
  // recent as the sync. It is done when both answers are there.
  void sync_and_get(std::string_view path);
  void sync_and_list(std::string_view path);  // likewise, for its children
  // One request each, which is refused when any of its parts fails.
  void create_all(Paths paths, std::string_view data);
  void get_all(Paths paths);
  void check_and_set(Paths paths, std::int32_t version, std::string_view data);
  // From here to the answer to close(), `hear` gets every event at and below `path`, and `done` is
  // told of a session that breaks even while nothing is under way.
  void listen(std::string_view path, Hear hear);
  void close();

  // At any time while it is open; `done` is not called. A session that only listens ends without.
  void ping();

  [[nodiscard]] std::size_t got_bytes() const { return got_bytes_; }  // by the latest sync_and_get
  // By the latest sync_and_list, in no order.
  [[nodiscard]] const std::vector<std::string>& children() const { return children_; }
  // Of the latest request of several operations that was done.
  [[nodiscard]] const std::vector<Part>& parts() const { return parts_; }
  // Why the latest outcome was not `done`.
  [[nodiscard]] const std::string& reason() const { return reason_; }

 private:
  // What the last answer of what is under way holds.
  enum class Holds : std::uint8_t { nothing, value, children, parts, farewell };

  void send(const std::string& bytes, std::int32_t requests, Holds holds = Holds::nothing);
  void watch();
  void read();
  void on_read(std::size_t count);
  // What is wrong with a frame; nullptr when nothing is.
  const char* take_welcome(std::string_view body);
  const char* take_answer(std::string_view body);
  const char* take_contents(const Answer& answer);
  const char* take_event(const Answer& answer);
  void refuse(std::int32_t error);
  void break_off(std::string reason);

  net::asio::ip::tcp::socket socket_;
  net::asio::steady_timer timer_;
  Done done_;
  Hear hear_;  // empty unless it listens
  std::array<char, 65536> chunk_;
  std::string unread_;
  std::string reason_;
  std::size_t got_bytes_ = 0;
  std::vector<std::string> children_;
  std::vector<Part> parts_;
  Holds holds_ = Holds::nothing;
  std::int32_t asked_ = 0, answered_ = 0;  // the latest xids; equal when nothing is under way
  bool opened_ = false;
  bool watching_ = false;  // the timer runs
  bool reading_ = false;
  bool refused_ = false;  // an answer of what is under way was an error
};

}  // namespace lockstep::processes::zookeeper
