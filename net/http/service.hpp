// What the connections of one server share, and the set of them.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/http/allowance.hpp"
#include "net/http/channel.hpp"
#include "net/http/server.hpp"

namespace lockstep::net {

inline Clock::duration to_clock(Duration duration) {
  return std::chrono::nanoseconds(duration.ns());
}

struct Client {
  std::string address;
  bool loopback = false;
};

// One open connection, whatever it speaks.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session() = default;
  virtual ~Session() = default;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  virtual void sweep(Clock::time_point now) = 0;  // ends itself where its time is over
  virtual void drain() = 0;                       // ends itself when what is under way is done
  virtual void close() = 0;                       // at once
  [[nodiscard]] virtual const HttpChannel& channel() const = 0;
  // Since when it has been waiting for the first byte of a request, if it is.
  [[nodiscard]] virtual std::optional<Clock::time_point> idle_since() const { return std::nullopt; }
  [[nodiscard]] virtual std::size_t unsent_bytes() const { return channel().backlog(); }

  std::shared_ptr<void> seat;  // HttpRequest::seat

 private:
  friend struct Service;
  std::size_t place_ = 0;                                  // in Service::sessions
  std::optional<std::list<Session*>::iterator> standing_;  // in Service::standing
};

struct Service {
  Service(HttpOptions o, HttpServer::Handler h, Log& l)
      : options(std::move(o)), handler(std::move(h)), log(l) {}

  void add(std::shared_ptr<Session> session);
  void remove(Session& session);
  // `next` gets the place, the seat and the age of `session`.
  void replace(Session& session, std::shared_ptr<Session> next);
  // After its seat may have changed: whether it can be closed to make room.
  void look_at_seat(Session& session);
  // Closes the oldest session without a seat, if the options want that, or else an idle one.
  [[nodiscard]] bool make_room();
  // Considers the sessions without a seat, and takes time in their number. False: none was closed.
  [[nodiscard]] bool close_longest_idle();
  // To options.unsent_bytes. Takes time in the number of sessions.
  void bound_unsent();
  void each(const std::function<void(Session&)>& visit);  // which may remove the one it is given

  const HttpOptions options;
  const HttpServer::Handler handler;
  Log& log;
  const std::shared_ptr<Allowance> allowance = std::make_shared<Allowance>(options.in_flight_bytes);
  HttpCounters counters;
  bool draining = false;
  bool gone = false;  // the server is destroyed, and perhaps whoever it would call
  std::vector<std::shared_ptr<Session>> sessions;
  std::list<Session*> standing;   // those with an empty seat, the oldest first
  std::function<void()> emptied;  // the last session was removed
};

}  // namespace lockstep::net
