// Keeps a node with the wrong data directory out of a cluster of generic nodes
// (docs/how-to/serve_a_protocol.md). As in lockstepd, a node::Identity remembers the directory and
// the latest start of each peer, and the transport's handshake compares them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cmd/serve/directory_card.hpp"
#include "node/cmd/serve/members_file.hpp"
#include "node/cmd/serve/record_store.hpp"

namespace lockstep::serve {

class DirectoryGuard {
 public:
  // Counts a start of the directory that `records` has open. Throws net::StorageFailed.
  DirectoryGuard(const sim::Scenario& scenario, NodeId self, const std::string& directory,
                 const RecordStore& records, std::vector<FolderId> replaces, net::Log& log);

  [[nodiscard]] std::string introduction();  // throws net::StorageFailed
  // Why the peer is refused, or an empty string. An accepted peer is on disk when this returns.
  // The introduction of an older version is empty. Throws net::StorageFailed.
  [[nodiscard]] std::string judge(NodeId peer, const std::string& introduction);
  // Why this node must neither serve clients nor talk to peers, or an empty string. Several nodes
  // that have lost their data could otherwise form a quorum of their own.
  [[nodiscard]] const std::string& exclusion() const { return exclusion_; }

 private:
  struct Objection {
    std::string reason;
    bool is_doubtful = false;  // the peer's own directory is refused, or is a replacement
  };

  [[nodiscard]] DirectoryCard own_card() const;
  [[nodiscard]] std::string objection_to(const DirectoryCard& peer) const;
  void set_objection(NodeId peer, Objection objection);
  void remember(const DirectoryCard& peer);
  void note_older_version();

  const NodeId self_;
  const std::uint32_t nodes_;
  const bool tolerates_wipes_;
  const bool trusts_peers_;  // a Byzantine node could lie about the directories of others
  const std::vector<FolderId> replaces_;
  net::Log& log_;
  MembersFile members_;
  node::Identity identity_;
  std::map<NodeId, Objection> objections_;  // to this node, by each peer's latest card
  std::set<FolderId> returned_;             // retired directories that have connected
  std::string exclusion_;
};

}  // namespace lockstep::serve
