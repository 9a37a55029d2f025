#include "core/groups/shards.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overloaded.hpp"

namespace lockstep::groups {
namespace {

Outcome completed(const kv::ClientRequest& request, kv::Result result) {
  return kv::Reply(kv::Completed{request.serial, std::move(result)});
}

// The budget of a write that was refused for needing more than its leader had allowed, or null.
const kv::Budget* overrun_budget(const kv::ClientRequest& request, const kv::Reply& reply) {
  const auto* const refused = std::get_if<kv::Refused>(&std::get<kv::Completed>(reply).result);
  if (refused == nullptr ||
      (refused->why != kv::Why::store_full && refused->why != kv::Why::over_quota))
    return nullptr;
  const auto& budget = std::get<kv::Authorized>(request.operation).budget;
  return budget && budget->growth ? &*budget : nullptr;
}

}  // namespace

std::string_view name_of(Stage stage) {
  switch (stage) {
    case Stage::absent: return "absent";
    case Stage::arriving: return "arriving";
    case Stage::serving: return "serving";
    case Stage::leaving: return "leaving";
    case Stage::frozen: return "frozen";
  }
  return "?";
}

Shards::Shards(GroupId self, SessionLimits limits)
    : self_(self), limits_(limits), store_({.deduplicate = false}) {}

std::optional<Outcome> Shards::refusal(const std::string& key) const {
  const Holding holding = tables_.holdings.at(key);
  if (holding.is_served()) return std::nullopt;
  if (holding.stage == Stage::arriving) return Later{Delay::moving};
  return Elsewhere{tables_.holdings.around(key), {holding.to, holding.number}};
}

bool Shards::serves_all(const std::vector<std::string>& keys) const {
  return std::all_of(keys.begin(), keys.end(), [this](const auto& key) { return serves(key); });
}

std::optional<Outcome> Shards::settled(const Call& call) const {
  if (const auto* request = std::get_if<kv::ClientRequest>(&call)) return settled_write(*request);
  if (const auto* end = std::get_if<EndLease>(&call)) return settled_end(end->lease);
  const Destination destination = destination_of(call);
  const auto* const key = std::get_if<std::string>(&destination);
  if (key == nullptr) return settled_step(call);
  if (auto refused = refusal(*key)) return refused;
  if (const auto* asked = std::get_if<AskWrites>(&call)) return answer(*asked);
  const auto* const raise = std::get_if<Raise>(&call);
  if (raise != nullptr && raise->to <= tables_.revision) return Done{};
  const auto* const prepare = std::get_if<Prepare>(&call);
  if (prepare != nullptr && !may_lock(prepare->id, *key)) return Later{Delay::locked};
  return std::nullopt;
}

std::optional<Outcome> Shards::settled_write(const kv::ClientRequest& request) const {
  const std::vector<std::string> keys = keys_of(request.operation);
  if (keys.empty()) return completed(request, kv::Refused{kv::Why::malformed});
  if (auto refused = refusal(keys.front())) return refused;
  if (auto known = tables_.belongings.sessions.recall(request)) return *std::move(known);
  // Even where its keys have all come here meanwhile.
  if (const TransactionId* const id = underway(request, keys.front())) return Underway{*id};
  const auto is_locked = [this](const auto& key) { return tables_.belongings.locks.contains(key); };
  if (serves_all(keys) && std::any_of(keys.begin(), keys.end(), is_locked))
    return Later{Delay::locked};
  return std::nullopt;
}

Outcome Shards::look(const Call& call, std::size_t bytes, const Feed& feed) const {
  if (const auto* request = std::get_if<kv::ClientRequest>(&call)) return read(*request);
  if (const auto* asked = std::get_if<ReadPiece>(&call)) return piece(*asked, bytes, feed);
  if (const auto* asked = std::get_if<Scan>(&call)) return scan(*asked, feed);
  if (const auto* asked = std::get_if<Weigh>(&call)) return weigh(*asked);
  if (const auto* asked = std::get_if<AskUsage>(&call)) return usage_of(*this, *asked);
  // The node completes this reply with State::answer_cut().
  if (const auto* asked = std::get_if<CutCall>(&call)) return CutReply{*asked};
  const TransactionId& id = std::get<Inquire>(call).id;
  if (auto refused = refusal(id.home)) return *std::move(refused);
  return tables_.belongings.transactions.contains(id) ? Outcome(Pending{}) : Gone{};
}

Outcome Shards::read(const kv::ClientRequest& request) const {
  const std::vector<std::string> keys = keys_of(request.operation);
  if (keys.empty()) return completed(request, kv::Refused{kv::Why::malformed});
  if (auto refused = refusal(keys.front())) return *std::move(refused);
  // Its transaction may be decided, and seen elsewhere.
  if (tables_.belongings.locks.contains(keys.front())) return Later{Delay::locked};
  const auto* const asked = std::get_if<kv::Authorized>(&request.operation);
  if (asked == nullptr) return completed(request, store_.read(keys.front()));
  return completed(request, store_.page(std::get<kv::Range>(asked->action), tables_.revision));
}

Outcome Shards::apply(const Call& call, Feed& feed) {
  if (auto outcome = settled(call)) return *std::move(outcome);
  return std::visit(
      [&](const auto& one) -> Outcome {
        if constexpr (requires { this->perform(one, feed); })
          return this->perform(one, feed);
        else if constexpr (requires { this->perform(one); })
          return this->perform(one);
        else
          return Done{};
      },
      call);
}

Outcome Shards::perform(const Found& found) {
  store_.apply(++tables_.revision, kv::BeginRevisions{});
  for (const KeyRange& range : found.ranges)
    tables_.holdings.assign(range, {Stage::serving, MapNumber(1), self_});
  return Done{};
}

Outcome Shards::perform(const kv::ClientRequest& request, Feed& feed) {
  const std::vector<std::string> keys = keys_of(request.operation);
  if (!serves_all(keys) || granted_fence_of(request.operation) != nullptr) {
    const TransactionId id{keys.front(), self_, ++tables_.revision};
    tables_.belongings.transactions.insert(id, {request});
    return Underway{id};
  }
  kv::Reply reply = apply_unjudged(store_, ++tables_.revision, request, &feed);
  if (const kv::Budget* const budget = overrun_budget(request, reply)) {
    if (!budget->refusal) return Later{Delay::locked};
    reply = kv::Completed{request.serial, kv::Refused{*budget->refusal}};
  }
  for (const std::string& key : keys) changed(key);
  remember(request, keys.front(), std::get<kv::Completed>(reply).result);
  return reply;
}

void Shards::write(Row row, kv::Feed* feed) {
  write_unjudged(store_, row.revision,
                 row.value ? kv::Step{kv::Verb::put, row.key, *std::move(row.value), row.lease}
                           : kv::Step{kv::Verb::erase, row.key},
                 feed, row.owner);
  changed(row.key);
}

void Shards::changed(const std::string& key) {
  if (tails_.empty()) return;
  const Holding holding = tables_.holdings.at(key);
  if (holding.stage == Stage::leaving) tails_[holding.number].note(key, tables_.revision);
}

void Shards::remember(const kv::ClientRequest& request, const std::string& key,
                      const kv::Result& result) {
  Sessions& sessions = tables_.belongings.sessions;
  const std::uint64_t limit = limits_.answer_bytes;
  const bool may_drop = may_drop_results(request);
  const bool is_too_large = may_drop && weight_of(key, result) > limit;
  sessions.remember(request,
                    {key, is_too_large ? kv::Result(DroppedResult{}) : kv::Result(result)});
  // Well below the limit, so that the next write need not look at every answer again.
  if (may_drop && sessions.bytes > limit) sessions.drop_results(limit - limit / 4);
  sessions.trim(limits_);
}

Shards::SavedTails Shards::tails() const {
  SavedTails saved;
  for (const auto& [move, tail] : tails_)
    saved[move].assign(tail.changes().begin(), tail.changes().end());
  return saved;
}

void Shards::restore(Tables tables, const SavedTails& tails) {
  tables_ = std::move(tables);
  for (const auto& [move, changes] : tails) {
    Tail& tail = tails_[move];
    for (const auto& [at, key] : changes) tail.note(key, at);
  }
}

}  // namespace lockstep::groups
