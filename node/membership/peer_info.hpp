// PeerInfo: what members say of themselves when they connect (docs/reference/transport.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"
#include "node/membership/identity.hpp"

namespace lockstep::node {

struct PeerInfo {
  std::uint32_t level = raft::newest_level;  // the newest that it reads
  raft::ClusterId cluster;                   // 0: its log does not name the members
  raft::LogIndex configured;                 // where its newest configuration stands
  Start start;
  bool waits = false;         // its log is empty, and it does not know whether there is a cluster
  std::uint64_t members = 0;  // a digest of the ids and groups in its configuration file
  std::string at;             // "PEER/API", where it is reached
  std::string key;            // that it was added with; empty: none
  static constexpr std::string_view name = "card";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("level", self.level);
    visit("cluster", self.cluster);
    visit("configured", self.configured);
    visit("start", self.start);
    visit("waits", self.waits);
    visit("members", self.members);
    visit("at", self.at);
    visit("key", self.key);
  }
  friend bool operator==(const PeerInfo&, const PeerInfo&) = default;
};

}  // namespace lockstep::node
