// Coordinator: size limits and backups, which span the system group and the data groups.
#include <algorithm>
#include <utility>

#include "core/groups/key_holders.hpp"
#include "net/true_random.hpp"
#include "node/store/coordinator.hpp"
#include "node/store/sharded_backup.hpp"

namespace lockstep::node {
namespace {

// A limit of 0 is none, so the remainder of any other limit is at least 1.
std::uint64_t remainder_of(std::uint64_t limit, std::uint64_t used) {
  return limit == 0 ? 0 : limit - std::min(limit - 1, used);
}

// After a plain cluster is sharded, the system group still has copies of keys for a moment.
bool has_copies(const kv::Store& system) {
  return system.handover().is_frozen() && !system.data().empty();
}

}  // namespace

bool Coordinator::has_one_store_level() const {
  return driver_.raft().level() >= groups::one_store_level;
}

// The groups get what the leases in the system group leave of each limit.
void Coordinator::limit_write(kv::Operation& operation) const {
  auto* const write = std::get_if<kv::Authorized>(&operation);
  if (write == nullptr || kv::is_read(operation) || !has_one_store_level()) return;
  const kv::Store& system = driver_.replica().store();
  write->capacity = remainder_of(write->capacity, system.leases().size() * kv::lease_weight);
  const kv::Token* const token = system.tokens().all().find(write->by);
  const std::uint64_t quota = token != nullptr ? token->bytes : 0;
  write->budget =
      kv::Budget{remainder_of(quota, has_copies(system) ? 0 : system.stamps().weight(write->by))};
}

bool Coordinator::is_grant(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return asked != nullptr && std::holds_alternative<kv::GrantLease>(asked->action);
}

// The system group refuses the grant itself, because only it can recognise a repeated request.
void Coordinator::limit_grant(kv::Authorized grant, const Then<kv::Authorized>& then,
                              bool is_exact) {
  const kv::Store& system = driver_.replica().store();
  if (has_copies(system)) return then(std::move(grant));  // the copies stand in for the groups
  kv::Authorized limited = grant;
  limited.capacity = remainder_of(grant.capacity, part_.key_bytes(ample_key_bytes(grant)));
  const kv::Token* const token = system.tokens().all().find(grant.by);
  if (token == nullptr || token->bytes == 0 || !has_one_store_level())
    return then(std::move(limited));
  const std::uint64_t needed = system.stamps().weight(grant.by) + kv::lease_weight;
  const std::vector<groups::KeyRange> scope = groups::scope_of(token->roles);
  const auto quota = token->bytes;
  read_bytes_in_groups(scope, is_exact, [=, this](TokenBytes&& keys) mutable {
    if (!keys.is_complete) return then(std::nullopt);
    const std::uint64_t left = remainder_of(quota, keys.used[grant.by]);
    // An exact count walks over the moving shards, so only a refusal is worth one.
    if (left < needed && !is_exact) return limit_grant(std::move(grant), then, true);
    limited.budget = kv::Budget{left};
    then(std::move(limited));
  });
}

void Coordinator::grant_lease(kv::Authorized grant, const Perform& perform, Gateway::Done done) {
  limit_grant(std::move(grant),
              [perform, then = std::move(done)](std::optional<kv::Authorized>&& limited) mutable {
                if (!limited) return then(kv::Failed{kv::Reason::never_sent});
                perform(At::store, *std::move(limited), std::move(then));
              });
}

std::uint64_t Coordinator::local_bytes() const {
  return driver_.replica().store().leases().size() * kv::lease_weight + part_.key_bytes(UINT64_MAX);
}

void Coordinator::read_token_bytes(std::function<void(TokenBytes&&)> then) {
  if (!has_one_store_level()) return KeyValueService::read_token_bytes(std::move(then));
  const std::vector<groups::KeyRange> all_keys(1);
  read_bytes_in_groups(all_keys, true, [this, next = std::move(then)](TokenBytes&& sums) {
    const kv::Store& system = driver_.replica().store();
    if (!has_copies(system)) {
      for (const auto& [token, bytes] : system.stamps().weights()) sums.used[token] += bytes;
    }
    next(std::move(sums));
  });
}

void Coordinator::read_bytes_in_groups(const std::vector<groups::KeyRange>& scope, bool is_exact,
                                       const std::function<void(TokenBytes&&)>& then) {
  read_map(true, [this, scope, is_exact, then](std::optional<groups::ShardMap>&& map) {
    if (!map) return then({{}, false});
    const std::set<groups::GroupId> asked = groups::holders_of(*map, scope);
    const auto sums = std::make_shared<TokenBytes>();
    const auto awaited = std::make_shared<std::size_t>(asked.size());
    const auto add = [sums, awaited, then](groups::Reply&& reply) {
      if (const auto* usage = std::get_if<groups::Usage>(&reply)) {
        for (const auto& [token, bytes] : usage->of_tokens) sums->used[token] += bytes;
      } else {
        sums->is_complete = false;
      }
      if (--*awaited == 0) then(std::move(*sums));
    };
    for (const groups::GroupId id : asked)
      ask_groups(groups::AskUsage{id, kv::the_members, is_exact}, add);
  });
}

void Coordinator::read_backup(const kv::ReadBackup& asked, Gateway::DoneOnce done) {
  if (asked.part == 0) {
    if (backup_ && backup_->is_active(net::now())) return done(kv::Busy{});
    const std::uint64_t cut = net::true_random();
    const auto ask = [this](groups::Request&& request, GroupsService::Then then) {
      ask_groups(std::move(request), std::move(then));
    };
    const auto read_system = [this, cut, after = asked.after](std::uint64_t part,
                                                              const Gateway::DoneOnce& then) {
      const auto fetch = [=, this](bool is_current) {
        is_current ? KeyValueService::read_backup({cut, part, after}, then) : then(std::nullopt);
      };
      part == 0 ? reads_.confirm(fetch) : fetch(true);
    };
    backup_ = std::make_shared<ShardedBackup>(asked.backup, cut, ask, read_system);
  }
  // Without one, the backup began before the cluster was sharded.
  if (!backup_) return KeyValueService::read_backup(asked, std::move(done));
  backup_->read(net::now(), asked, std::move(done));
}

}  // namespace lockstep::node
