// The store's leader asks all members whether their election and message log consent to the next
// step of a membership change. This follows node/services/registry.cpp and
// node/membership/consent.cpp, for members that all run both services with the same settings.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "core/raft/raft.hpp"

namespace lockstep::sim::one_leader {

struct ServiceConsent {
  bool election = false, messages = false;
  friend bool operator==(const ServiceConsent&, const ServiceConsent&) = default;
};

class ConsentPoll {
 public:
  // The step about which all members must be asked now, if any.
  [[nodiscard]] std::optional<raft::Consent> question(Instant now, const raft::Raft& store) {
    if (now < asked_ + interval) return std::nullopt;
    asked_ = now;
    if (auto step = store.wants_consent(now); step != step_) {
      step_ = std::move(step);
      answers_.clear();
    }
    return step_;
  }

  // Returns true if this answer completes the consent.
  [[nodiscard]] bool answered(NodeId from, const raft::Consent& step, ServiceConsent answer,
                              const Roster& roster) {
    if (step != step_) return false;
    answers_[from] = answer;
    const auto is_ready = [&](const Seat& seat) {
      return is_among(roster.voters, seat) || answers_.contains(seat.node);
    };
    if (!std::ranges::all_of(step.voters, is_ready) ||
        std::ranges::none_of(answers_, [](const auto& one) { return one.second.election; }) ||
        std::ranges::none_of(answers_, [](const auto& one) { return one.second.messages; }))
      return false;
    step_.reset();
    return true;
  }

  friend bool operator==(const ConsentPoll&, const ConsentPoll&) = default;

 private:
  static constexpr Duration interval = milliseconds(40);

  Instant asked_;
  std::optional<raft::Consent> step_;
  std::map<NodeId, ServiceConsent> answers_;
};

}  // namespace lockstep::sim::one_leader
