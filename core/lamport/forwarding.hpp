// Forwarding: the posts that a member has taken, and that wait for a leader's acknowledgement.
//
// They go to the leader in the order of their arrival, as far as a window allows.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/lamport/messages.hpp"
#include "core/lamport/window.hpp"

namespace lockstep::lamport {

class Forwarding {
 public:
  struct Waiting {
    RequestId id;
    std::string text;
    Instant since;
    bool is_sent = false;  // and in the window
    friend bool operator==(const Waiting&, const Waiting&) = default;
  };

  [[nodiscard]] std::size_t size() const { return posts_.size(); }
  [[nodiscard]] bool has_room(const Origin& origin, const Config& config) const;

  // Another attempt of a post that waits replaces the request, and is not sent again.
  void add(Instant now, RequestId id, const Origin& origin, const std::string& text);
  // Returns the request to answer, if the post was still waiting.
  std::optional<RequestId> acknowledge(Instant now, const Config& config, const Origin& origin);
  // Removes and returns the posts that have waited for `config.patience`.
  std::vector<std::pair<Origin, RequestId>> expire(Instant now, const Config& config);
  std::map<Origin, Waiting> take_all();

  // The leader has changed, so nothing counts as sent.
  void restart();
  // Call this regularly while there is a leader.
  void resend_overdue(Instant now, const Config& config);
  // What may be sent to the leader now.
  std::vector<Forward> next(Instant now, const Config& config);

  friend bool operator==(const Forwarding&, const Forwarding&) = default;

 private:
  void take_back();

  std::map<Origin, Waiting> posts_;
  std::uint64_t bytes_ = 0;    // of their texts
  std::deque<Origin> unsent_;  // may also name posts that were answered
  Window window_;
};

}  // namespace lockstep::lamport
