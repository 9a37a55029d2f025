// An operator's change of members: from the body of POST /v1/admin/members
// (docs/reference/http_api.md) to what the machine is asked.
//
// The machine keeps every change safe. Refused here is what is safe and most likely a mistake.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "core/raft/alphabet.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

struct MemberChange {
  std::vector<Member> add, address;
  std::vector<NodeId> remove, promote;
  bool learner = false, even = false, cancel = false;
};

// Or what is wrong with it. An id that is removed and added stays, at the new address.
[[nodiscard]] std::variant<std::string, MemberChange> change_in(const std::string& body);

// Why it is not made, with what to do; empty: it is. `members`: those that `is` names; `reached`:
// who is connected, this member too.
[[nodiscard]] std::string objection_to(const MemberChange& change, const raft::Configuration& is,
                                       const std::vector<Member>& members,
                                       const std::vector<NodeId>& reached);

// `keys`: one for each of change.add. Members of which the log has no address get theirs.
[[nodiscard]] raft::ChangeMembers request_for(const MemberChange& change,
                                              const std::vector<std::string>& keys,
                                              const raft::Configuration& is,
                                              const std::vector<Member>& members);

}  // namespace lockstep::node
