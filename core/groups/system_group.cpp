#include "core/groups/system_group.hpp"

#include "core/groups/shards.hpp"

namespace lockstep::groups {
namespace {

Outcome handover_outcome(const kv::Replica& system, const Call& call, std::size_t piece_bytes) {
  const kv::Handover& handover = system.store().handover();
  if (system.raft().role() != raft::RoleName::leader) return NotLeader{system.raft().leader()};
  if (!handover.has_begun()) return Later{Delay::moving};
  if (std::holds_alternative<Lend>(call)) return Done{};
  if (const auto* read = std::get_if<ReadPiece>(&call)) {
    Piece piece = next_piece(system.store(), handover.tail, system.applied(), *read, piece_bytes);
    if (piece.caught_up && handover.is_frozen()) {
      piece.last.emplace();  // the sessions stay; see kv::Store::answer_before_freeze()
      piece.history = system.feed().history_of({}, history_bytes);
    }
    return piece;
  }
  if (!handover.is_frozen()) return Later{Delay::moving};
  if (std::holds_alternative<Freeze>(call)) return Done{};
  if (!std::holds_alternative<Drop>(call)) return Gone{};
  return system.store().data().empty() ? Outcome(Done{}) : Pending{};
}

}  // namespace

bool is_for_system_group(const Message& message) {
  const auto* const ask = std::get_if<Ask>(&message);
  return ask != nullptr ? ask->group == system_group
                        : std::holds_alternative<LeaseInquiry>(message);
}

Outcome answer_to(const CheckFence& call, const kv::Fences& fences) {
  if (const auto refusal = fences.refusal(call.fence))
    return kv::Reply(kv::Completed{{}, *refusal});
  return Done{};
}

void begin_with_conversion(ShardMap& map) {
  map.shards.erase(std::next(map.shards.begin()), map.shards.end());
  map.moves = {{{MapNumber(1), {}, system_group, map.shards.begin()->second.group}}};
}

std::optional<kv::HandoverStep> handover_step_for(const kv::Replica& system, const Call& call) {
  const kv::Handover& handover = system.store().handover();
  if (std::holds_alternative<Freeze>(call) && handover.is_copying())
    return kv::HandoverStep{kv::FreezeKeys{}};
  if (std::holds_alternative<Drop>(call) && handover.is_frozen())
    return kv::HandoverStep{kv::DropKeys{}};
  return std::nullopt;
}

Told answer_of_system_group(const kv::Replica& system, const Ask& ask, std::size_t piece_bytes,
                            const std::optional<kv::Reply>& step_reply) {
  if (step_reply && std::holds_alternative<kv::Busy>(*step_reply))
    return {ask.ticket, system_group, Later{Delay::busy}};
  return {ask.ticket, system_group, handover_outcome(system, ask.word, piece_bytes)};
}

}  // namespace lockstep::groups
