// A newcomer's login: from the body of POST /v1/directory/login (docs/reference/services_api.md) to
// a member.
//
// Promises that the same login twice means the same member, and that none takes another's id.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "node/config/config.hpp"

namespace lockstep::node {

struct Login {
  Member member;
  bool is_known = false;   // it is a member already, at that address
  bool wants_key = false;  // another one, since it has lost its own
};
struct LoginRefused {
  unsigned status = 0;  // of HTTP
  std::string reason;
};

// Who names no id gets the lowest that is free.
[[nodiscard]] std::variant<LoginRefused, Login> login_in(const std::string& body,
                                                         const std::vector<Member>& members);

}  // namespace lockstep::node
