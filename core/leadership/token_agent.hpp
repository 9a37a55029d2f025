// TokenAgent: what a member's election has to bring into the store: the grant of its token when it
// leads, and the guarded values that it kept by itself below raft::fencing_level.
//
// It only decides. Its driver runs each operation through a kv::Client, and asks again whenever one
// of the machines may have changed. It keeps nothing over a restart: the store says what is done.
#pragma once

#include <optional>
#include <string>

#include "core/fencing/resource.hpp"
#include "core/kv/client_types.hpp"
#include "core/kv/replica.hpp"

namespace lockstep::leadership {

inline constexpr const char* election_issuer = "election";

// By the newest configuration, committed or not: a member that has just started knows no commit
// index, and must not go back to a resource that was taken over.
[[nodiscard]] bool store_guards(const raft::Raft& raft);

// What this member acts under. `token` is the election's while its lease holds, else none. Nothing:
// its store does not show that as granted, or no longer.
[[nodiscard]] std::optional<kv::Fence> fence_of(const kv::Replica& store,
                                                const fencing::Token& token);

class TokenAgent {
 public:
  // One at a time: nothing until ended(). REQUIRES: no action on the resource is under way.
  [[nodiscard]] std::optional<kv::Operation> next(Instant now, const kv::Replica& store,
                                                  const fencing::Token& token,
                                                  const fencing::Resource& resource);
  void ended(Instant now, const kv::ClientReply& reply);

  friend bool operator==(const TokenAgent&, const TokenAgent&) = default;

 private:
  [[nodiscard]] std::optional<kv::TakeOver> bring(const kv::Replica& store,
                                                  const fencing::Resource& resource);

  bool busy_ = false;
  Instant ended_;
  Duration pause_;  // after that, before the same is asked again
  std::optional<kv::Operation> last_;
  fencing::Token brought_;   // the resource's newest when the latest pass over it began
  std::string from_, upto_;  // keys before these are in the store, and on their way
};

}  // namespace lockstep::leadership
