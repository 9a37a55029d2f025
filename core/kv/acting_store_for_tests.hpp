// A store whose revisions have begun, with a feed, a session, and short words for actions.
#pragma once

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/sha256.hpp"
#include "core/kv/store.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::kv {

struct ActingStore {
  ActingStore() {
    session = std::get<SessionOpened>(apply(OpenSession{})).session;
    apply(ClientRequest{session, ++serial, {}, Put{"old", "0"}});
    apply(BeginRevisions{});
  }

  Reply apply(const Command& command) { return store.apply(++index, command, &feed); }
  Result run(Operation operation) {
    return std::get<Completed>(apply(ClientRequest{session, ++serial, {}, std::move(operation)}))
        .result;
  }
  Result act(Action action, TokenId by = anybody) {
    return run(Authorized{by, false, capacity, std::move(action)});
  }
  Result put(std::string key, std::string value, LeaseId lease = {}, TokenId by = anybody) {
    return act(Transaction{.then = {{Verb::put, std::move(key), std::move(value), lease}}}, by);
  }
  LeaseId grant(Duration ttl, TokenId by = anybody) {
    return LeaseId(std::get<Committed>(act(GrantLease{ttl}, by)).revision.value());
  }
  TokenId add_token(const std::string& label, Roles roles, std::uint64_t bytes = 0) {
    const Token token{label, sha256(label), std::move(roles), 0, 0, bytes};
    return TokenId(std::get<Committed>(act(AddToken{token}, the_operator)).revision.value());
  }
  void tick(Duration elapsed) { apply(Tick{elapsed, {}, UINT64_MAX}); }
  [[nodiscard]] Result done() const { return Committed{index}; }
  [[nodiscard]] std::vector<Change> changes_after(Revision revision) const {
    return {feed.after(revision), feed.end()};
  }

  Store store;
  Feed feed{1 << 20};
  raft::LogIndex index{10};
  SessionId session;
  Serial serial;
  std::uint64_t capacity = 0;
};

// The rest of a scan that has begun, through its encoding; `meanwhile` comes between two parts.
inline Store restored_from(Store& store, const auto& meanwhile) {
  Store restored;
  for (auto part = store.next_part(1); !part.empty(); part = store.next_part(1)) {
    std::string bytes;
    wire::encode(part, bytes);
    restored.restore(wire::decode<std::vector<Saved>>(bytes).value());
    meanwhile();
  }
  store.end_scan();
  return restored;
}

}  // namespace lockstep::kv
