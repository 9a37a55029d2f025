// Calendars: a cache of them that is never old. Each use reads the calendar's feed, and then what
// that says has changed; all of it where it says too little.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/services/agenda/calendar.hpp"
#include "node/services/agenda/cluster.hpp"

namespace lockstep::agenda {

class Calendars {
 public:
  using Then = std::function<void(const Calendar&)>;  // which is good during the call

  explicit Calendars(Cluster& cluster) : cluster_(cluster) {}

  // With all that was acknowledged before. That of a room has no entries.
  void get(const std::string& owner, Fail fail, Then then);

 private:
  using Waiting = std::vector<std::pair<Fail, Then>>;
  using Changes = std::map<std::string, Listed>;
  struct Held {
    std::shared_ptr<Calendar> calendar = std::make_shared<Calendar>();
    bool is_whole = false, is_read = false;  // it has been, and is being
    Waiting next = {};                       // came during that, and need a read that begins later
    std::uint64_t used = 0, bytes = 0;
  };
  struct Turn;

  void begin(Held& held);
  void read_entries(const std::shared_ptr<Turn>& turn);
  void read_events(const std::shared_ptr<Turn>& turn);
  void end(Turn& turn, const ApiError* trouble);
  void make_room();

  Cluster& cluster_;
  std::map<std::string, Held> held_;
  std::uint64_t uses_ = 0, bytes_ = 0;
};

}  // namespace lockstep::agenda
