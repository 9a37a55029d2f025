// Joining: a member that is configured with `join` asks there who the members are.
//
// The answer is kept as `joined` in its data folder (docs/reference/storage.md) and serves later
// starts at which that address does not answer, or is another cluster's. With `join_as` a newcomer
// logs in there first, and keeps the key that it is given as `join_key`.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>

#include "net/http/tls.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

// As the keys of these names take them.
struct Joined {
  std::string cluster, members;
  std::string key{};  // empty: it did not log in by itself
};

// Nobody answers there, yet.
struct NobodyToJoin : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The certificates with which this member calls the API of another one. Nothing without HTTPS.
[[nodiscard]] std::optional<net::ClientTrust> trust_in_members(const Config& config);

// Blocks for some seconds at most. Throws NobodyToJoin, net::FileError, and ConfigError where that
// cluster has no member of this id, or refuses the login.
// REQUIRES: config.join.
[[nodiscard]] Joined join(const Config& config);

// For a coordinator: the id that its address has in that cluster, or a free one above 500. Throws
// likewise, and where the cluster has no groups.
[[nodiscard]] NodeId id_to_join_with(const Config& config);

}  // namespace lockstep::node
