// Streams: the watches that servers push, driven beside each server as a node drives them
// (node/api/watchers.hpp), with listeners that are slow, lose their server and go on at another.
//
// What a listener is told is held against a store of its own that applies the whole log, and has
// neither snapshots nor a limit on its changes. Nothing here acts on a server.
#pragma once

#include <map>
#include <vector>

#include "core/base/random.hpp"
#include "core/kv/replica.hpp"
#include "core/kv/watches.hpp"
#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/listener.hpp"

namespace lockstep::sim::store {

class Streams {
 public:
  Streams(const kv::Config& config, std::uint64_t seed);

  void stepped(Instant now, NodeId node, const kv::Replica& server);
  void crashed(NodeId node);
  // No position of the old cluster is one of the new, and both may run: nobody listens from here.
  void refounded() { has_ended_ = true; }
  [[nodiscard]] const Findings& findings() const { return findings_; }

 private:
  struct Stream {
    Listener listener;
    std::uint64_t slowness = 1;  // it reads in one of so many steps of its server
    NodeId at = nobody;
    bool is_due = false;
  };

  void follow_log(const kv::Replica& server);
  void open(Stream& stream, kv::WatchId id, NodeId node, const kv::Replica& server);
  // What is wrong, or nothing.
  [[nodiscard]] std::string serve(Instant now, Stream& stream, kv::WatchId id,
                                  const kv::Replica& server);
  [[nodiscard]] bool must_continue(const Listener& listener) const;
  void close(Stream& stream, kv::WatchId id);

  Random random_;
  kv::Store store_;
  kv::Revision applied_;
  std::vector<kv::Change> changes_;
  std::map<NodeId, kv::Watches> watches_;
  std::vector<Stream> streams_;  // a watch's id is the place here
  Findings findings_;
  bool has_ended_ = false;
  std::uint64_t watch_bytes_, deletion_bytes_;
};

}  // namespace lockstep::sim::store
