// Coordinator: size limits and backups, which span the system group and the data groups.
#include <algorithm>
#include <utility>

#include "node/store/coordinator.hpp"
#include "node/store/sharded_backup.hpp"
#include "node/system/true_random.hpp"

namespace lockstep::node {
namespace {

// A limit of 0 is none, so the remainder of any other limit is at least 1.
std::uint64_t remainder_of(std::uint64_t limit, std::uint64_t used) {
  return limit == 0 ? 0 : limit - std::min(limit - 1, used);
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
  // After a plain cluster is sharded, the system group still has copies of keys for a moment.
  const bool has_copies = system.handover().is_frozen() && !system.data().empty();
  write->budget =
      kv::Budget{remainder_of(quota, has_copies ? 0 : system.stamps().weight(write->by))};
}

bool Coordinator::is_grant(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return asked != nullptr && std::holds_alternative<kv::GrantLease>(asked->action);
}

// The system group refuses the grant itself, because only it can recognise a repeated request.
void Coordinator::limit_grant(kv::Authorized grant, std::function<void(kv::Authorized)> then) {
  grant.capacity = remainder_of(grant.capacity, part_.sums().bytes);
  const kv::Token* const token = driver_.replica().store().tokens().all().find(grant.by);
  if (token == nullptr || token->bytes == 0) return then(std::move(grant));
  read_token_bytes(
      [grant, quota = token->bytes, next = std::move(then)](TokenBytes&& used) mutable {
        if (used[grant.by] + kv::lease_weight > quota)
          grant.budget = kv::Budget{quota, kv::Amount{kv::lease_weight, 0}};
        next(std::move(grant));
      });
}

std::uint64_t Coordinator::local_bytes() const {
  return driver_.replica().store().leases().size() * kv::lease_weight + part_.sums().bytes;
}

void Coordinator::read_token_bytes(std::function<void(TokenBytes&&)> then) {
  if (!has_one_store_level()) return KeyValueService::read_token_bytes(std::move(then));
  read_map(false, [this, next = std::move(then)](std::optional<groups::ShardMap>&& map) {
    if (!map) return KeyValueService::read_token_bytes(next);
    const auto sums = std::make_shared<TokenBytes>(driver_.replica().store().stamps().weights());
    const auto awaited = std::make_shared<std::size_t>(map->groups.size());
    const auto add = [sums, awaited, next](groups::Reply&& reply) {
      if (const auto* usage = std::get_if<groups::Usage>(&reply)) {
        for (const auto& [token, bytes] : usage->of_tokens) (*sums)[token] += bytes;
      }
      if (--*awaited == 0) next(std::move(*sums));
    };
    for (const auto& group : map->groups)
      ask_groups(groups::AskUsage{group.first, kv::the_members, true}, add);
  });
}

void Coordinator::read_backup(const kv::ReadBackup& asked, Gateway::DoneOnce done) {
  if (asked.part == 0) {
    if (backup_ && backup_->is_active(net::now())) return done(kv::Busy{});
    const std::uint64_t cut = true_random();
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
