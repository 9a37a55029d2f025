// What a generic node says about data directories when it connects, and the rules by which one
// node objects to another's directory. Both ends of a connection apply the same rules to the same
// two cards, so a node also learns why it is refused.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.hpp"
#include "node/membership/identity.hpp"

namespace lockstep::serve {

struct DirectoryCard {
  NodeId member;
  std::uint64_t layout = 0;  // a digest of the number and the kinds of the nodes
  node::Start start;
  // The directory has records of a version without cards, which did not remember its peers.
  bool is_upgraded = false;
  // The directory has been used by such a version, or together with one.
  bool predates_cards = false;
  std::vector<FolderId> replaces;  // from --replaces; 0 stands for "unknown"
  // The latest start of each node from n1 on, with the folder 0 if none is known. In a large
  // cluster, the list ends where the handshake has no more room.
  std::vector<node::Start> known;
  LOCKSTEP_FIELDS(DirectoryCard, member, layout, start, is_upgraded, predates_cards, replaces,
                  known);
};

// The directories that the node has retired follow the last node in `known`, where earlier versions
// ignore them. They are left out, from the last one on, if the handshake has no room.
[[nodiscard]] std::string encoded_card(DirectoryCard card, const std::vector<FolderId>& retired);
// Removes those directories from a decoded card.
[[nodiscard]] std::vector<FolderId> take_retired(DirectoryCard& card, std::uint32_t nodes);

// Why `judge` does not accept the directory of `subject`, or an empty string.
[[nodiscard]] std::string objection_of(const DirectoryCard& judge, const DirectoryCard& subject,
                                       bool tolerates_wipes);
// A third node for which the two cards name different directories, or nobody.
[[nodiscard]] NodeId disputed_node(const DirectoryCard& one, const DirectoryCard& other);

}  // namespace lockstep::serve
