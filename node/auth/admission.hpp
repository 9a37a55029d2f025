// Admission: in whose name a request is let in, by its token (docs/how-to/secure.md).
//
// A member may lag, so what it knows of tokens may be old. Operations on keys are judged again by
// the leader's store. For anything else that matters the verdict is `confirm`: the caller waits
// until this member has applied all that was acknowledged before the request came, and asks again.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/kv/tokens.hpp"
#include "core/raft/configuration.hpp"
#include "net/http/server.hpp"
#include "node/auth/caller.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

// What a member knows when it is asked.
struct Knowledge {
  const kv::Tokens& tokens;
  const raft::Configuration& configuration;
  bool expects_tokens = false;  // its log adds one that it has not applied
  bool is_new = false;          // it began empty, and has not caught up with its cluster yet
  bool can_confirm = false;     // it knows a leader that would say how far it has to be
  bool is_current = false;      // it has, for this request
};

struct Admission {
  enum class Verdict : std::uint8_t { pass, confirm, refuse };
  Verdict verdict = Verdict::pass;
  kv::TokenId by = kv::anybody;  // with `confirm` as well, where the token is known
  bool is_admin = false;
  net::HttpResponse refusal = {};
};

[[nodiscard]] bool is_closed(const Config& config, const Knowledge& known);
[[nodiscard]] Admission admission_of(const net::HttpRequest& request, Caller caller,
                                     const Config& config, const Knowledge& known);
// Why that request is not an admin's in an open cluster.
[[nodiscard]] net::HttpResponse no_admin(const net::HttpRequest& request, const Config& config);

// 256 bits of the kernel's chance, as text.
[[nodiscard]] std::string make_secret();

}  // namespace lockstep::node
