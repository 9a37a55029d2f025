#include "core/leadership/token_agent.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::leadership {

bool store_guards(const raft::Raft& raft) {
  return raft.configuration().level >= raft::fencing_level;
}

std::optional<kv::Fence> fence_of(const kv::Replica& store, const fencing::Token& token) {
  if (token.none()) return std::nullopt;
  const kv::Granted is = store.store().fences().granted(election_issuer);
  if (is.holder != store.raft().self() || is.first.epoch != token.epoch) return std::nullopt;
  return kv::Fence{election_issuer, is.first};
}

std::optional<kv::Operation> TokenAgent::next(Instant now, const kv::Replica& store,
                                              const fencing::Token& token,
                                              const fencing::Resource& resource) {
  const raft::Raft& raft = store.raft();
  if (busy_ || raft.level() < raft::fencing_level || raft.leader() == nobody) return std::nullopt;
  std::optional<kv::Operation> wish;
  if (!token.none() && !fence_of(store, token) &&
      store.store().fences().granted(election_issuer).newest.epoch <= token.epoch) {
    wish = kv::Grant{{election_issuer, token}, raft.self()};
  } else {
    wish = bring(store, resource);
  }
  // This member's store may not show yet what was done.
  if (!wish || (wish == last_ && now < ended_ + pause_)) return std::nullopt;
  pause_ = raft.config().election_timeout_high * 2;
  busy_ = true;
  return last_ = std::move(wish);
}

void TokenAgent::ended(Instant now, const kv::ClientReply& reply) {
  busy_ = false;
  ended_ = now;
  if (std::holds_alternative<kv::TakeOver>(last_.value()) &&
      std::holds_alternative<kv::Finished>(reply))
    from_ = upto_;
}

std::optional<kv::TakeOver> TokenAgent::bring(const kv::Replica& store,
                                              const fencing::Resource& resource) {
  const kv::GuardedValues& values = store.store().guarded();
  if (values.taken_over().ended) return std::nullopt;
  // A leader that learns of the level later than this member has written to it since.
  if (std::exchange(brought_, resource.durable()) != resource.durable()) from_.clear();

  kv::TakeOver piece{store.raft().self(), resource.piece(from_), {}};
  upto_ = piece.values.empty() ? from_ : piece.values.back().key + '\0';
  if (!piece.values.empty()) {
    std::erase_if(piece.values, [&](const fencing::Action& one) { return !values.lacks(one); });
    if (!piece.values.empty()) return piece;
    from_ = upto_;  // one piece a call: the node has other work
    return std::nullopt;
  }

  const raft::Configuration& members = store.raft().configuration();
  for (const Seats& list : {members.voters, members.outgoing}) {
    for (const Seat& seat : list) piece.voters.push_back(seat.node);
  }
  const auto is_done = [&from = values.taken_over().from](NodeId id) {
    return std::binary_search(from.begin(), from.end(), id);
  };
  // Said again where the last one that was waited for is no member any more.
  if (is_done(piece.member) && !std::all_of(piece.voters.begin(), piece.voters.end(), is_done))
    return std::nullopt;
  return piece;
}

}  // namespace lockstep::leadership
