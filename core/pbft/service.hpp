// The state that PBFT replicates: the key-value store, and the last reply on each lane of each
// client.
#pragma once

#include <map>

#include "core/base/flat_map.hpp"
#include "core/kv/store.hpp"
#include "core/pbft/messages.hpp"
#include "core/quorum/request_schedule.hpp"

namespace lockstep::pbft {
inline namespace built_in {

[[nodiscard]] inline quorum::Lane lane_of(const Request& request) {
  return quorum::lane_of(request.signer, request.timestamp.value());
}

class Service {
 public:
  Service() = default;
  explicit Service(const Snapshot& snapshot);

  // Executes a request or a batch. It skips a request if that request, or a later one of its lane,
  // has been executed.
  void execute(Sequence sequence, const Request& request);
  [[nodiscard]] bool has_executed(const Request& request) const;
  // Null if there is none.
  [[nodiscard]] const LastReply* last_reply(quorum::Lane lane) const;
  [[nodiscard]] const LastReply* last_reply(NodeId client) const { return last_reply({client, 0}); }
  [[nodiscard]] const kv::Store& store() const { return store_; }
  [[nodiscard]] Snapshot snapshot() const;

  friend bool operator==(const Service&, const Service&) = default;

 private:
  void apply(kv::Revision revision, const Request& request);

  // Timestamps take the place of the store's sessions, which would not repeat the result of a get.
  kv::Store store_{kv::Limits{.deduplicate = false}};
  std::map<quorum::Lane, LastReply> replies_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
