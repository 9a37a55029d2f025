// Meetings: what one client does for each `meet` of a workload, in both worlds. Somebody books a
// room for the hour that everybody wants just then, its guests answer, and an earlier meeting is
// looked at again. People and rooms are enrolled when the agenda turns out not to know them.
// Some meetings are short series, in which one occurrence has its own room and guests.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/agenda/commands.hpp"
#include "core/kv/client_types.hpp"
#include "sim/protocols/groups/teams.hpp"
#include "sim/protocols/store/jobs/job.hpp"

namespace lockstep::sim {
class Remarks;
struct Workload;
}  // namespace lockstep::sim

namespace lockstep::sim::sharded {

// Names the first scripted meeting whose hour is not a whole number.
void warn_of_invalid_hours(const Workload& workload, Remarks& remarks);

class Meetings {
 public:
  // Its number is unique among the client's, and above those of wishes.
  struct Call {
    std::uint64_t number = 0;
    kv::Authorized asked;
    friend bool operator==(const Call&, const Call&) = default;
  };

  // With teams, each team has that many people and rooms.
  Meetings(std::uint32_t people, std::uint32_t rooms, Teams teams = {})
      : people_(people), rooms_(rooms), teams_(teams) {}

  // A wish of a script names the organizer and the hour, and gets the first room and no guests.
  [[nodiscard]] Call begin(const store::Wish& wish);
  // Nothing: that reply is the wish's. REQUIRES: it is that to the wish's latest call.
  [[nodiscard]] std::optional<Call> next(std::uint64_t wish, const kv::ClientReply& reply);

  friend bool operator==(const Meetings&, const Meetings&) = default;

 private:
  using Step = std::variant<agenda::Command, std::string>;  // or a key to read
  struct Story {
    std::deque<Step> steps;  // the first is under way
    kv::Action asked = {};
    friend bool operator==(const Story&, const Story&) = default;
  };

  [[nodiscard]] Call ask(Story& story);
  void go_on(Story& story, const agenda::Outcome& outcome);

  std::uint32_t people_, rooms_;
  std::map<std::uint64_t, Story> stories_;
  std::vector<agenda::Save> held_;
  std::uint64_t calls_ = std::uint64_t{1} << 40;
  Teams teams_;
};

}  // namespace lockstep::sim::sharded
