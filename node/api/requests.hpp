// What clients write in addresses, headers and bodies, as actions of the store
// (docs/reference/keys_api.md).
//
// Each of these throws BadRequest where it is not what the page says. A field that is not known is
// refused and never skipped: a misspelt condition would be none.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/kv/actions.hpp"
#include "net/http/server.hpp"
#include "node/api/etags.hpp"
#include "node/config/json_body.hpp"

namespace lockstep::node {

// Seconds, or with a unit: "30", "1.5", "1500ms", "10m", "2h", "7d".
[[nodiscard]] Duration time_in(std::string_view text, std::string_view what, Duration least,
                               Duration most);
[[nodiscard]] Duration ttl_in(std::string_view text);
[[nodiscard]] kv::LeaseId lease_in(std::string_view text, const ETags& etags);
// ETags::foreign where it is of another cluster.
[[nodiscard]] kv::Revision position_in(std::string_view text, const ETags& etags);
// The key of the lock with that name.
[[nodiscard]] std::string lock_key(std::string_view name);

// Whether a write has If-Match, If-None-Match, ?lease or ?ttl; and those, into its transaction.
[[nodiscard]] bool has_terms(const net::HttpRequest& request);
void add_terms(const net::HttpRequest& request, const ETags& etags, kv::Transaction& write);

[[nodiscard]] kv::Range range_in(const net::HttpRequest& request);
[[nodiscard]] kv::Transaction transaction_in(std::string_view body, const ETags& etags);
// Without its hash.
[[nodiscard]] kv::Token token_in(std::string_view body);

struct WatchRequest {
  std::string name = {};
  std::optional<kv::Span> span = {};       // none: the watch is cancelled
  std::optional<kv::Revision> after = {};  // none: from the present
};
// A message of a WebSocket. `wish` has its name as soon as that is known.
void read_watch(std::string_view message, const ETags& etags, WatchRequest& wish);

}  // namespace lockstep::node
