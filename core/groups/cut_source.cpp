#include "core/groups/cut_source.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

// Each decision gets a part of its own, because it can be as large as a message.
std::vector<std::string> table_parts(const Tables& tables) {
  std::vector<std::string> parts(1);
  for (const auto& [id, transaction] : tables.belongings.transactions) {
    if (transaction.decision.empty()) continue;
    Tables one;
    one.belongings.transactions[id].decision = transaction.decision;
    wire::encode(one, parts.emplace_back());
  }
  Tables rest;
  rest.revision = tables.revision;
  rest.holdings = tables.holdings;
  rest.belongings.locks = tables.belongings.locks;
  wire::encode(rest, parts.emplace_back());
  return parts;
}

}  // namespace

Outcome CutSource::answer(const Context& context, CutCall call, Shards& shards) {
  if (call.step == CutStep::probe) return CutReply{call, !open_};
  if (call.step == CutStep::pause) return pause(context, call, shards);
  if (call.step != CutStep::resume && call.holder != nobody && call.holder != context.self)
    return NotLeader{call.holder};
  if (!open_ || open_->cut != call.cut) return CutReply{call, false};
  Open& open = *open_;
  if (call.step == CutStep::resume && context.applied == call.index) open.is_confirmed = true;
  if (call.step == CutStep::end || !open.is_confirmed || open.index != call.index) {
    end(shards);
    return CutReply{call, false};
  }
  open.expires = context.now + context.config.backup_timeout;
  if (call.step != CutStep::read) return CutReply{call};
  // Each part costs the reader a round trip.
  if (call.part == open.parts)
    open.advance(shards, std::min<std::uint64_t>(32 * context.config.piece_bytes, kv::page_bytes));
  return call.part + 1 == open.parts ? CutReply{call, true, open.last_part} : CutReply{call, false};
}

Outcome CutSource::pause(const Context& context, CutCall call, Shards& shards) {
  if (!open_) open_ = Open{call.cut, context.now + context.config.patience() / 2};
  Open& open = *open_;
  if (open.cut != call.cut) return CutReply{call, false};
  if (!open.index) {
    if (!context.is_idle) return Later{Delay::locked};
    open.index = context.applied;
    open.tables = table_parts(shards.tables());
    shards.scanned_store().begin_scan(kv::Store::for_backup);
  }
  call.holder = context.self;
  call.index = *open.index;
  return CutReply{call};
}

void CutSource::Open::advance(Shards& shards, std::uint64_t bytes) {
  ++parts;
  if (!tables.empty()) {
    last_part = std::move(tables.back());
    tables.pop_back();
    return;
  }
  last_part.clear();
  const auto part = shards.scanned_store().next_part(bytes, kv::Store::for_backup);
  if (!part.empty()) wire::encode(part, last_part);
}

void CutSource::expire(Instant now, Shards& shards) {
  if (open_ && open_->expires <= now) end(shards);
}

void CutSource::end(Shards& shards) {
  open_.reset();
  shards.scanned_store().end_scan(kv::Store::for_backup);
}

}  // namespace lockstep::groups
