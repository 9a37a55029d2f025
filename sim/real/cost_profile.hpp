// Adds up the CPU time that generic nodes report for a run, and derives a scenario's processor
// costs from it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "sim/real/control.hpp"
#include "sim/scenario/processors.hpp"

namespace lockstep::real {

// The totals of all nodes.
struct CostProfile {
  // Steps of the state machines, without the time of signatures and verifications.
  Timed requests, syncs, other_steps;
  std::map<std::string, Timed> messages;  // by type
  std::uint64_t transfers = 0;            // messages, requests and replies, sent or received
  std::uint64_t bytes = 0;                // of those
  ProcessTimes processes;
};

// Sorts the steps of one run into a profile.
class ProfileRecorder {
 public:
  // `types` are the message types that a scenario can name. Both arguments must outlive this.
  ProfileRecorder(CostProfile& profile, const std::vector<sim::MessageFormat>& types)
      : profile_(profile), types_(types) {}

  void stepped(const Step& step);
  void sent(const Fate& fate, std::string_view type, bool to_itself);
  void replied(std::uint64_t replies, std::uint64_t bytes);
  void ended(const ProcessTimes& times);

 private:
  struct Travelling {
    std::string type;
    bool to_itself = false;
  };

  CostProfile& profile_;
  const std::vector<sim::MessageFormat>& types_;
  std::map<std::uint64_t, Travelling> travelling_;  // by tag
};

// The costs with which a simulation of the same steps takes the same CPU time. What no step, sync
// or signature accounts for, such as the kernel's work on sockets, is divided among the transfers.
// A byte costs nothing.
[[nodiscard]] sim::ProcessorCosts costs_of(const CostProfile& profile);

// As above, but moves the part that is due to bytes into their own cost. That part follows from a
// second run with other message sizes, if the bytes per unit of work differ at least twofold.
[[nodiscard]] sim::ProcessorCosts costs_of(const CostProfile& profile, const CostProfile& resized);

}  // namespace lockstep::real
