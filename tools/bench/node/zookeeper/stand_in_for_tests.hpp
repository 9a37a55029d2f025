// A server that stands in for ZooKeeper in tests. It shares no code with wire.cpp.
#pragma once

#include <chrono>
#include <cmath>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "net/asio.hpp"
#include "tools/bench/node/load_result.hpp"

namespace lockstep::processes::zookeeper::stand_in {

using std::string_literals::operator""s;
using tcp = net::asio::ip::tcp;

constexpr char create = 1, get_data = 4, set_data = 5, sync = 9, ping = 11, close_session = -11;
constexpr char get_children = 8, multi = 14, multi_read = 22, add_watch = 106;

inline std::string int_of(std::size_t value) {
  std::string bytes;
  for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(value >> shift & 0xff);
  return bytes;
}

inline std::string framed(const std::string& body) { return int_of(body.size()) + body; }

struct Asked {
  std::string xid, path;
  char type = 0;
  std::string rest = {};  // behind xid and type
};

inline std::string answer_with(const Asked& asked, const std::string& rest) {
  return framed(asked.xid + std::string(12, '\0') + rest);
}

// The pieces of an answer to several operations.
inline std::string part_head(char type) { return "\0\0\0"s + type + "\0\0\0\0\0"s; }
inline std::string failed_part(int error) {
  const std::string code = int_of(static_cast<std::size_t>(error));
  return "\xff\xff\xff\xff\0"s + code + code;
}
inline std::string parts_end() { return "\xff\xff\xff\xff\1\xff\xff\xff\xff"s; }
inline std::string stat_with(std::size_t version) {
  return std::string(32, '\7') + int_of(version) + std::string(32, '\7');
}

// Answers that connections get from a server that does as it should.
inline std::string well_done(const Asked& asked, std::size_t value_bytes) {
  std::string body = asked.xid + std::string(12, '\0');
  if (asked.type == get_data)
    body += "\0\0\0"s + static_cast<char>(value_bytes) + std::string(value_bytes, 'x') +
            std::string(68, '\0');
  return framed(body);
}

// One that stands in for ZooKeeper: takes as many connections as it is told, a thread for each, and
// answers what `answer` says, bytes or none; where that is nothing it hangs up. It answers one
// request at a time.
class StandIn {
 public:
  using AnswerTo = std::function<std::optional<std::string>(const Asked&)>;

  StandIn(unsigned connections, AnswerTo answer, std::string session_timeout = "\0\0\x75\x30"s)
      : answer_(std::move(answer)), timeout_(std::move(session_timeout)) {
    acceptor_.listen();
    accepting_ = std::thread([this, connections] {
      for (unsigned i = 0; i < connections; ++i)
        serving_.emplace_back([this, &socket = sockets_.emplace_back(acceptor_.accept())] {
          serve(socket);
          const std::lock_guard lock(mutex_);
          socket.close();
        });
    });
  }
  // Ends when the clients have gone.
  ~StandIn() { wait(); }
  void wait() {
    if (accepting_.joinable()) accepting_.join();
    for (auto& thread : serving_)
      if (thread.joinable()) thread.join();
  }

  [[nodiscard]] std::uint16_t port() const { return acceptor_.local_endpoint().port(); }
  // From `answer`: sends to each connection that has added a watch what `bytes_for` its place says.
  void tell_watchers(const std::function<std::string(std::size_t)>& bytes_for) {
    net::ErrorCode ignored;
    for (std::size_t place = 0; place < watchers_.size(); ++place)
      net::asio::write(*watchers_[place], net::asio::buffer(bytes_for(place)), ignored);
  }
  // After wait().
  [[nodiscard]] std::size_t asked(char type) const {
    std::size_t count = 0;
    for (const Asked& each : asked_) count += each.type == type ? 1 : 0;
    return count;
  }
  [[nodiscard]] std::set<std::string> paths(char type) const {
    std::set<std::string> found;
    for (const Asked& each : asked_)
      if (each.type == type) found.insert(each.path);
    return found;
  }

 private:
  void serve(tcp::socket& socket) try {
    socket.set_option(tcp::no_delay(true));
    (void)read_frame(socket);
    write(socket, framed("\0\0\0\0"s + timeout_ + std::string(8, '\1') + "\0\0\0\0"s));
    for (;;) {
      const std::string body = read_frame(socket);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));  // a load need not fill a core
      Asked asked{body.substr(0, 4), body.size() > 12 ? body.substr(12) : "", body.at(7),
                  body.substr(8)};
      if (!asked.path.empty()) asked.path.resize(static_cast<unsigned char>(body.at(11)));
      const std::lock_guard lock(mutex_);
      if (asked.type == add_watch) watchers_.push_back(&socket);
      const auto answer = answer_(asked);
      asked_.push_back(asked);
      if (!answer) return;
      write(socket, *answer);
    }
  } catch (const boost::system::system_error&) {  // the client has gone
  }
  static void write(tcp::socket& socket, const std::string& bytes) {
    net::asio::write(socket, net::asio::buffer(bytes));
  }
  static std::string read_frame(tcp::socket& socket) {
    unsigned char length[4];
    net::asio::read(socket, net::asio::buffer(length));
    std::string body(static_cast<std::size_t>(length[2]) << 8 | length[3], '\0');
    net::asio::read(socket, net::asio::buffer(body));
    return body;
  }

  AnswerTo answer_;
  std::string timeout_;
  net::asio::io_context io_;
  tcp::acceptor acceptor_{io_, {net::asio::ip::address_v4::loopback(), 0}};
  std::deque<tcp::socket> sockets_;
  std::mutex mutex_;
  std::vector<tcp::socket*> watchers_;
  std::vector<Asked> asked_;
  std::vector<std::thread> serving_;
  std::thread accepting_;
};

// Of a load of one second.
inline std::size_t counted(const LoadResult& result) {
  return static_cast<std::size_t>(std::lround(result.per_s));
}

inline std::string what_is_thrown(const std::function<void()>& call) {
  try {
    call();
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  return "nothing";
}

}  // namespace lockstep::processes::zookeeper::stand_in
