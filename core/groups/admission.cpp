#include "core/groups/admission.hpp"

#include <algorithm>

#include "core/groups/key_holders.hpp"

namespace lockstep::groups {
namespace {

using kv::Amount;

// A store that is less than half full and has this much room is not checked.
constexpr std::uint64_t ample_room = std::uint64_t{128} * 1024 * 1024;
constexpr std::uint64_t any_growth = std::uint64_t{1} << 48;

const kv::Authorized* write_in(const Call& call, const Shards& shards) {
  const auto* request = std::get_if<kv::ClientRequest>(&call);
  if (const auto* decision = std::get_if<Decide>(&call)) {
    const OpenTransaction* const open = shards.tables().belongings.transactions.find(decision->id);
    if (open != nullptr && open->decision.empty()) request = &open->request;
  }
  if (request == nullptr || kv::is_read(request->operation)) return nullptr;
  return std::get_if<kv::Authorized>(&request->operation);
}

Amount limits_of(const kv::Authorized& write, std::uint64_t local_bytes) {
  const bool is_ample = write.capacity >= local_bytes + std::max(local_bytes, ample_room);
  return {is_ample ? 0 : write.capacity, write.budget ? write.budget->quota : 0};
}

Amount where_limited(Amount amount, Amount limits, std::uint64_t otherwise = 0) {
  return {limits.store == 0 ? otherwise : amount.store,
          limits.token == 0 ? otherwise : amount.token};
}

Amount growth_of(const Decide& decision) {
  Amount added, freed;
  for (const Intent& intent : decision.intents) {
    added = added + Amount{intent.charge.added, intent.charge.added};
    freed = freed + intent.charge.freed;
  }
  return added - freed;
}

// The most common write, without copying any value.
Amount growth_of(const kv::Step& step, kv::TokenId by, const kv::Store& store) {
  if (step.verb != kv::Verb::put && step.verb != kv::Verb::append) return {};
  std::uint64_t added = kv::weight_of(step.key, step.value.size());
  const auto old = store.data().find(step.key);
  if (old == store.data().end()) return {added, added};
  if (step.verb == kv::Verb::append) added += old->second.size();
  const std::uint64_t freed = kv::weight_of(step.key, old->second.size());
  return Amount{added, added} - Amount{freed, store.stamps().of(step.key).owner == by ? freed : 0};
}

// If the call were applied now. A transaction over groups pays when it is decided.
Amount growth_of(const Call& call, const State& state) {
  if (state.settled(call)) return {};
  if (const auto* decision = std::get_if<Decide>(&call)) return growth_of(*decision);
  const auto& request = std::get<kv::ClientRequest>(call);
  if (granted_fence_of(request.operation) != nullptr) return {};
  const auto& write = std::get<kv::Authorized>(request.operation);
  const kv::Store& store = state.shards().store();
  if (const auto* one = std::get_if<kv::Transaction>(&write.action);
      one != nullptr && one->conditions.empty() && !one->fence && one->then.size() == 1)
    return growth_of(one->then.front(), write.by, store);
  kv::ClientRequest without_gets = request;  // their values may be large, and add nothing
  kv::Action& action = std::get<kv::Authorized>(without_gets.operation).action;
  if (auto* const transaction = std::get_if<kv::Transaction>(&action)) {
    for (auto* const steps : {&transaction->then, &transaction->otherwise})
      std::erase_if(*steps, [](const kv::Step& step) { return step.verb == kv::Verb::get; });
  }
  std::vector<LockedKey> keys;
  std::uint64_t at_most = kv::bytes_in(write.action);
  for (const std::string& key : keys_of(request.operation)) {
    if (!state.shards().serves(key)) return {};
  }
  for (const std::string& key : keys_of(without_gets.operation)) {
    keys.push_back(
        {store.item(key), state.shards().tables().revision, 0, store.stamps().of(key).owner});
    keys.back().item.key = key;
    at_most += kv::weight_of(key, keys.back().item.value.size());
  }
  const Decide trial = decide({}, std::move(without_gets), std::move(keys), true);
  // One group accepts some transactions that are too large for a decision.
  const bool is_too_large = trial.result == kv::Result(kv::Refused{kv::Why::too_large});
  return is_too_large ? Amount{at_most, at_most} : growth_of(trial);
}

// Null for a decision.
kv::Budget* budget_in(Call& call) {
  auto* const request = std::get_if<kv::ClientRequest>(&call);
  if (request == nullptr) return nullptr;
  std::optional<kv::Budget>& budget = std::get<kv::Authorized>(request->operation).budget;
  return budget ? &*budget : &budget.emplace();
}

// The refusal goes through the log, so that a repeated request gets the same answer.
void refuse_growth(Call& call, Amount limits, kv::Why why) {
  if (kv::Budget* const budget = budget_in(call))
    *budget = {budget->quota, where_limited({}, limits, any_growth), why};
  else
    refuse(std::get<Decide>(call), why);
}

std::optional<kv::Why> exceeded_limit(Amount growth, Amount limits, Amount used) {
  const Amount excess = growth - (limits - used);
  if (excess == Amount{}) return std::nullopt;
  return excess.store > 0 ? kv::Why::store_full : kv::Why::over_quota;
}

}  // namespace

bool Admission::submit(Context& context, NodeId from, const Ask& ask, kv::Revision floor) {
  if (std::holds_alternative<Take>(ask.word) && !context.replica.state().settled(ask.word))
    cancel_credit(ask.group);
  const kv::Authorized* const write = write_in(ask.word, context.replica.state().shards());
  if (write == nullptr || !context.replica.leads()) return false;
  if (!write->budget && context.level < one_store_level) return false;
  const Amount limits = limits_of(*write, context.local_bytes);
  if (limits == Amount{}) return false;
  const AccountId id{ask.group, limits.token == 0 ? kv::anybody : write->by};
  if (!open_.try_emplace({ask.group, {from, ask.ticket}}, id.second, Amount{}).second) return true;
  Waiting one{{from, ask, floor}, limits, {}, context.now + context.config.patience()};
  budget_in(one.write.ask.word);
  one.growth = where_limited(growth_of(one.write.ask.word, context.replica.state()), limits);
  Account& account = accounts_[id];
  if (try_admit(context, id, one)) return true;
  account.waiting.push_back(std::move(one));
  if (account.rounds.empty()) begin_survey(context, id);
  return true;
}

bool Admission::try_admit(Context& context, AccountId id, Waiting& one) {
  Account& account = accounts_.at(id);
  // The write's limits may be lower than those under which the credit was taken.
  if (exceeded_limit(one.growth, account.credit, account.limits - one.limits)) return false;
  account.credit = account.credit - one.growth;
  open_[{id.first, {one.write.from, one.write.ask.ticket}}] = {id.second, one.growth};
  if (kv::Budget* const budget = budget_in(one.write.ask.word))
    budget->growth = where_limited(one.growth, one.limits, any_growth);
  context.admitted.push_back(std::move(one.write));
  return true;
}

// Writes that are probably too large reserve nothing, so that they do not hold up other groups.
void Admission::begin_survey(Context& context, AccountId id) {
  Account& account = accounts_.at(id);
  const bool is_repeated = account.waiting.front().surveys > 0;
  account.limits = account.waiting.front().limits;
  account.credit = {};
  for (Waiting& one : account.waiting) {
    ++one.surveys;
    if (!exceeded_limit(one.growth, one.limits, account.used + account.needed))
      account.needed = account.needed + one.growth;
  }
  const Amount left = account.limits - account.used - account.needed;
  const std::uint64_t shares = 4 * std::max<std::uint64_t>(members_.size(), 1);
  account.spare = {left.store / shares, left.token / shares};
  account.question = {.group = {},
                      .token = id.second,
                      .is_exact = is_repeated,
                      .asker = id.first,
                      .checks_store = account.limits.store != 0,
                      .has_writes = account.needed != Amount{}};
  const std::int64_t repeats = account.waiting.front().surveys - 1;
  begin_round(context, id, context.config.raft.heartbeat / 50 * repeats);
}

void Admission::begin_round(Context& context, AccountId id, Duration after) {
  Account& account = accounts_.at(id);
  account.rounds.emplace_back();
  const auto call = [&](Call question) {
    const Ticket ticket =
        context.router.call(context.now, std::move(question), context.routed, after);
    account.awaited.insert(ticket);
    tickets_[ticket] = id;
  };
  account.moved = map_.moved;
  call(ReadMap{map_.number, true});
  for (const auto& [group, nodes] : groups_to_ask(context, id)) {
    account.question.group = group;
    call(account.question);
  }
}

Admission::Members Admission::groups_to_ask(const Context& context, AccountId id) const {
  if (context.level < raft::redundancy_level) return members_;
  const auto* const scope =
      accounts_.at(id).limits.store == 0 ? scopes_.ranges.find(id.second) : nullptr;
  const std::vector<KeyRange> all_keys{KeyRange{}};
  const std::set<GroupId> holders = holders_of(map_, scope != nullptr ? *scope : all_keys);
  Members asked;
  for (const auto& [group, nodes] : members_) {
    if (group == id.first || holders.contains(group)) asked.insert(group, nodes);
  }
  return asked;
}

// Until a shard arrives, other leaders may have left this group and its credit out of their sums.
void Admission::cancel_credit(GroupId group) {
  for (auto one = accounts_.lower_bound({group, {}});
       one != accounts_.end() && one->first.first == group; ++one)
    one->second.credit = one->second.needed = one->second.spare = {};
}

std::optional<GroupId> Admission::group_of(Ticket ticket) const {
  const auto found = tickets_.find(ticket);
  return found == tickets_.end() ? std::nullopt : std::optional(found->second.first);
}

void Admission::hear(Context& context, Ticket ticket, std::optional<Outcome> outcome) {
  const AccountId id = tickets_.extract(ticket).mapped();
  Account& account = accounts_.at(id);
  account.awaited.erase(ticket);
  if (!outcome) {
    estimates_ += account.limits.store == 0 ? 0 : 1;
    const TotalUsage estimate{{context.local_bytes, 0},
                              {context.local_bytes, account.limits.token}};
    return end_survey(context, id, estimate, true);
  }
  if (const auto* usage = std::get_if<Usage>(&*outcome))
    account.rounds.back()[usage->asked.group] = *usage;
  if (const auto* map = std::get_if<ShardMap>(&*outcome);
      map != nullptr && map->number > map_.number) {
    const Members before = groups_to_ask(context, id);
    map_ = *map;
    members_.clear();
    for (const auto& [group, one] : map->groups) {
      if (group != map_group && !one.members.empty() && !map->is_forming(group))
        members_[group] = one.members;
    }
    if (groups_to_ask(context, id) != before)
      return end_survey(context, id, {account.used, account.limits}, false);
  }
  if (!account.awaited.empty()) return;
  if (account.rounds.size() == 1) return begin_round(context, id, {});
  const Members asked = groups_to_ask(context, id);
  if (!is_stable(account, asked))
    return end_survey(context, id, {account.used, account.limits}, false);
  end_survey(context, id, total_usage(account.rounds[0], account.rounds[1], asked),
             account.question.is_exact);
}

bool Admission::is_stable(const Account& account, const Members& asked) const {
  const std::vector<Usages>& rounds = account.rounds;
  // A group that is left out may have had a shard during the survey.
  if (asked.size() < members_.size() &&
      (account.moved != map_.moved || rounds[1].size() != asked.size()))
    return false;
  return std::all_of(asked.begin(), asked.end(), [&](const auto& group) {
    const Usage* const first = rounds[0].find(group.first);
    const Usage* const second = rounds[1].find(group.first);
    return first != nullptr && second != nullptr && first->holdings == second->holdings;
  });
}

void Admission::end_survey(Context& context, AccountId id, TotalUsage total, bool may_refuse) {
  Account& account = accounts_.at(id);
  account.used = total.at_least;
  account.credit = min_of(account.needed + account.spare, account.limits - total.at_most);
  cancel_survey(account, context.router);
  for (Waiting& one : std::exchange(account.waiting, {})) {
    if (try_admit(context, id, one)) continue;
    Call& call = one.write.ask.word;
    const auto why = exceeded_limit(one.growth, one.limits, total.at_least);
    if (why && may_refuse && one.surveys > 0) {
      refuse_growth(call, one.limits, *why);
      context.admitted.push_back(std::move(one.write));
    } else if (context.now < one.expires) {
      account.waiting.push_back(std::move(one));
    } else if (const auto* decision = std::get_if<Decide>(&call)) {
      call = Abort{decision->id};  // others need its locks
      context.admitted.push_back(std::move(one.write));
    } else {
      open_.erase({id.first, {one.write.from, one.write.ask.ticket}});  // its router has given up
    }
  }
  if (!account.waiting.empty()) begin_survey(context, id);
}

void Admission::cancel_survey(Account& account, Router& router) {
  for (const Ticket ticket : std::exchange(account.awaited, {})) {
    router.cancel(ticket);
    tickets_.erase(ticket);
  }
  account.rounds.clear();
  account.needed = account.spare = {};
}

void Admission::answered(GroupId group, Replica::Asker asker, Outcome& outcome) {
  if (accounts_.empty()) return;
  open_.erase({group, asker});
  if (auto* const usage = std::get_if<Usage>(&outcome)) add_reservations(group, *usage);
}

void Admission::add_reservations(GroupId group, Usage& usage) {
  const AskUsage& asked = usage.asked;
  const AccountId asker{asked.asker, asked.token};
  const auto add = [&](kv::TokenId token, Amount amount) {
    usage.reserved = usage.reserved + Amount{amount.store, token == asked.token ? amount.token : 0};
  };
  for (auto one = open_.lower_bound({group, {}}); one != open_.end() && one->first.first == group;
       ++one)
    add(one->second.first, one->second.second);
  for (auto one = accounts_.lower_bound({group, {}});
       one != accounts_.end() && one->first.first == group; ++one) {
    auto& [id, account] = *one;
    if (id == asker) continue;
    if (asked.is_exact && (asked.checks_store || id.second == asked.token)) {
      account.credit = account.spare = {};
      if (asked.has_writes && asker < id) account.needed = {};
    }
    add(id.second, account.credit + account.needed + account.spare);
  }
}

void Admission::forget(GroupId group, Router& router) {
  if (accounts_.empty()) return;
  for (auto one = accounts_.lower_bound({group, {}});
       one != accounts_.end() && one->first.first == group; one = accounts_.erase(one))
    cancel_survey(one->second, router);
  open_.erase(open_.lower_bound({group, {}}), open_.lower_bound({group.next(), {}}));
}

}  // namespace lockstep::groups
