#include "core/kv/handover.hpp"

#include "core/kv/plain.hpp"
#include "core/kv/store.hpp"

namespace lockstep::kv {

bool touches_keys(const Operation& operation) {
  const auto* const asked = std::get_if<Authorized>(&operation);
  if (asked == nullptr) return plain_kind(operation) != Plain::none;
  if (const auto* write = std::get_if<Transaction>(&asked->action))
    return !write->conditions.empty() || !write->then.empty() || !write->otherwise.empty();
  return only_reads(asked->action) || std::holds_alternative<Procedure>(asked->action);
}

void Store::hand_over(Revision revision, const HandoverStep& asked) {
  constexpr std::size_t keys_per_drop = 128;
  if (const auto* begin = std::get_if<BeginHandover>(&asked.step)) {
    if (!handover_.has_begun()) handover_.bootstrap = begin->bootstrap;
  } else if (std::holds_alternative<FreezeKeys>(asked.step)) {
    if (handover_.is_copying()) handover_.frozen_at = revision;
  } else if (handover_.is_frozen()) {
    handover_.tail = {};
    for (std::size_t left = keys_per_drop; left > 0 && !data_.empty(); --left)
      erase({revision}, std::string(data_.begin()->first), Happened::erase);
  }
}

void Store::save_handover(std::vector<Saved>& pieces) const {
  if (!handover_.has_begun()) return;
  pieces.emplace_back(SavedHandover{handover_.bootstrap, handover_.frozen_at});
  for (const auto& [at, key] : handover_.tail.changes()) pieces.emplace_back(SavedTailKey{key, at});
}

std::optional<Reply> Store::answer_before_freeze(const ClientRequest& request) const {
  if (!handover_.predates_freeze(request.session) || is_read(request.operation))
    return std::nullopt;
  if (!has_session(request.session)) return SessionExpired{request.serial, request.session};
  auto reply = known(request);
  const auto* const completed = reply ? std::get_if<Completed>(&*reply) : nullptr;
  const auto* const committed =
      completed != nullptr ? std::get_if<Committed>(&completed->result) : nullptr;
  // A later answer belongs to the store's part of a sharded write, such as the grant of its lease.
  if (committed != nullptr && committed->revision > handover_.frozen_at) return std::nullopt;
  return reply;
}

}  // namespace lockstep::kv
