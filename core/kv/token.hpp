// An access token: whose it is, what it may do, and how much. The log has the hash of its secret.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.hpp"
#include "core/base/strong.hpp"

namespace lockstep::kv {

// The log index at which the token was added, or one of these, at which none can be.
using TokenId = Strong<struct TokenIdTag>;
inline constexpr TokenId anybody{0};       // shows none: enough until the first token is added
inline constexpr TokenId the_operator{1};  // a member vouches for it by its own configuration
inline constexpr TokenId the_members{2};   // owns the sessions that members share among clients

struct Roles {
  bool admin = false;  // everything
  bool messages = false;
  bool files = false;
  bool metrics = false;
  std::vector<std::string> read = {};   // prefixes of keys
  std::vector<std::string> write = {};  // likewise; who writes may read
  static constexpr std::string_view name = "roles";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("admin", self.admin);
    visit("messages", self.messages);
    visit("files", self.files);
    visit("metrics", self.metrics);
    visit("read", self.read);
    visit("write", self.write);
  }
  friend bool operator==(const Roles&, const Roles&) = default;

  // Of a key, and so of all keys that begin with it.
  [[nodiscard]] bool may_read(std::string_view key) const;
  [[nodiscard]] bool may_write(std::string_view key) const;
};

// A limit of 0 is none.
struct Token {
  std::string label;  // no other token has it
  Hash hash;          // SHA-256 of the secret
  Roles roles;
  std::uint32_t rate = 0;         // requests a second, at each member
  std::uint32_t connections = 0;  // at each member
  std::uint64_t bytes = 0;        // of the keys that it wrote last, and of its leases
  static constexpr std::string_view name = "token";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("label", self.label);
    visit("hash", self.hash);
    visit("roles", self.roles);
    visit("rate", self.rate);
    visit("connections", self.connections);
    visit("bytes", self.bytes);
  }
  friend bool operator==(const Token&, const Token&) = default;
};

}  // namespace lockstep::kv
