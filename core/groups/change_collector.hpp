// ChangeCollector: answers AwaitChanges requests at a coordinator.
//
// It subscribes to all parts of the span at once. When one group answers, the other groups are
// asked to answer too. Groups that are behind the newest change are raised to its revision, so that
// no earlier change can follow. The answer has all changes up to its position, ordered by revision.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/base/machine.hpp"
#include "core/groups/router.hpp"

namespace lockstep::groups {

class ChangeCollector {
 public:
  struct Routing {
    Instant now;
    Router& router;
    Router::Out& out;
  };

  void begin(RequestId id, const AwaitChanges& request, const Routing& routing);
  [[nodiscard]] bool awaits(Ticket ticket) const { return calls_.contains(ticket); }
  // Returns the answer if that call was its request's last. REQUIRES: awaits(ticket).
  [[nodiscard]] std::optional<Answer<Reply>> end_call(Ticket ticket, std::optional<Outcome> outcome,
                                                      const Routing& routing);

  friend bool operator==(const ChangeCollector&, const ChangeCollector&) = default;

 private:
  struct Part {
    KeyRange range;
    kv::Followed followed;
    std::uint64_t bytes = 0;  // of its changes
    friend bool operator==(const Part&, const Part&) = default;
  };
  struct Collection {
    RequestId id;
    AwaitChanges request;
    std::map<std::string, Part> parts = {};   // by their first key
    std::map<Ticket, std::string> open = {};  // the calls, with their part's first key
    kv::Revision target = {};                 // which every part must reach
    bool waits = true, is_target_final = false;
    friend bool operator==(const Collection&, const Collection&) = default;

    [[nodiscard]] Subscribe call_for(const Part& part) const;
    void choose_target();
    [[nodiscard]] kv::Followed take_changes();
  };

  void subscribe(std::uint64_t number, const Part& part, const Routing& routing);
  Answer<Reply> finish(std::uint64_t number, kv::Reply reply, Router& router);

  std::map<std::uint64_t, Collection> collections_;
  std::map<Ticket, std::uint64_t> calls_;  // with the number of their collection
  std::uint64_t last_ = 0;
};

}  // namespace lockstep::groups
