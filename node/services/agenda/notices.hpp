// Notices: what has happened to a person since a number, once or on a WebSocket as it happens. The
// number is the calendar's own, so a client goes on with it at any coordinator.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "net/http/server.hpp"
#include "node/config/json.hpp"
#include "node/services/agenda/authenticator.hpp"
#include "node/services/agenda/calendars.hpp"

namespace lockstep::agenda {

// Without a number: none, and the number of the present.
[[nodiscard]] node::Json notices_json(const Calendar& calendar, std::optional<std::uint64_t> after);

class Notices {
 public:
  Notices(net::asio::io_context& io, Authenticator& authenticator, Calendars& calendars)
      : authenticator_(authenticator), calendars_(calendars), timer_(io) {}

  // Its first message has the token: a browser sets no header on a WebSocket.
  void serve(const std::shared_ptr<net::HttpStream>& stream);

 private:
  struct Listener {
    std::shared_ptr<net::HttpStream> stream;
    Instant heard;  // when it came, or was last told anything
    std::string token = {};
    std::optional<std::uint64_t> after = {};
    bool is_asked = false, is_told = false;
  };

  void tick();
  void look_for(const std::shared_ptr<Listener>& listener);

  Authenticator& authenticator_;
  Calendars& calendars_;
  net::asio::steady_timer timer_;
  std::list<std::shared_ptr<Listener>> listeners_;  // the timer runs while there are any
};

}  // namespace lockstep::agenda
