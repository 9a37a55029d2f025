// Underway: the writes that a leader's log holds and the store has not applied, by who asked. One
// that is asked again waits for the entry that is there, in place of another one.
//
// A leader finds those of its predecessors in its log. After a restart nothing is applied until its
// first entry is committed, and the log may be long: it looks at the newest `most_gathered` only. A
// write of before is then in the log twice, which takes effect once as well.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/protocol.hpp"
#include "core/raft/log.hpp"

namespace lockstep::kv {

class Underway {
 public:
  static constexpr std::size_t most_gathered = 65536;

  // Begins anew, with what `log` holds after `applied`.
  void gather(const raft::Log& log, raft::LogIndex applied);
  void add(raft::LogIndex index, const ClientRequest& request);
  void applied(const ClientRequest& request) {
    if (!places_.empty()) places_.erase({request.session, request.serial});
  }
  void clear() { places_.clear(); }
  [[nodiscard]] std::optional<raft::LogIndex> find(const ClientRequest& request) const;

  friend bool operator==(const Underway&, const Underway&) = default;

 private:
  friend CheckpointAccess;

  std::map<std::pair<SessionId, Serial>, raft::LogIndex> places_;
};

}  // namespace lockstep::kv
