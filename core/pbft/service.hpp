// The state that PBFT replicates: the key-value store, and the last reply to each client.
#pragma once

#include "core/base/flat_map.hpp"
#include "core/kv/store.hpp"
#include "core/pbft/messages.hpp"

namespace lockstep::pbft {
inline namespace built_in {

class Service {
 public:
  Service() = default;
  explicit Service(const Snapshot& snapshot);

  // Does nothing if this request, or a later one of its client, has been executed.
  void execute(Sequence sequence, const Request& request);
  [[nodiscard]] bool has_executed(const Request& request) const;
  [[nodiscard]] const LastReply* last_reply(NodeId client) const { return replies_.find(client); }
  [[nodiscard]] const kv::Store& store() const { return store_; }
  [[nodiscard]] Snapshot snapshot() const;

  friend bool operator==(const Service&, const Service&) = default;

 private:
  // Timestamps take the place of the store's sessions, which would not repeat the result of a get.
  kv::Store store_{kv::Limits{.deduplicate = false}};
  FlatMap<NodeId, LastReply> replies_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
