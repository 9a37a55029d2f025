#include "sim/protocols/groups/store_model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/digest.hpp"
#include "core/groups/patch.hpp"

namespace lockstep::sim::sharded {
namespace {

// A state's fingerprint is the sum of these.
std::uint64_t fingerprint_of(const std::string& key, const std::string& value, kv::Stamp stamp) {
  Digest digest;
  digest.bytes(key);
  digest.bytes(value);
  fold(digest, stamp);
  return digest.value();
}

}  // namespace

void StoreModel::applied(Instant now, const groups::State& state, const groups::Call& call,
                         store::Findings& findings) {
  if (!state.map().groups.empty()) return mapped(state.map());
  fingerprints_.push_back(fingerprints_.back());
  if (const auto* request = std::get_if<kv::ClientRequest>(&call)) {
    for (const std::string& key : groups::keys_of(request->operation)) copy(key, state.shards());
  } else if (const auto* decision = std::get_if<groups::Decide>(&call)) {
    decided(decision->id, state.shards());
  } else if (std::holds_alternative<groups::EndLease>(call)) {
    for (auto row = rows_.begin(); row != rows_.end();)
      copy(std::string(row++->first), state.shards());
  } else if (const auto* install = std::get_if<groups::Install>(&call);
             install != nullptr && install->piece.last &&
             install->move.from == groups::system_group) {
    for (const auto& row : state.shards().store().data()) copy(row.first, state.shards());
  }
  check_limits(now, findings);
}

void StoreModel::write(const std::string& key, std::optional<Row> row) {
  if (const auto old = rows_.extract(key)) {
    fingerprints_.back() -= fingerprint_of(key, old.mapped().value, old.mapped().stamp);
    owned_[old.mapped().stamp.owner] -= kv::weight_of(key, old.mapped().value.size());
  }
  if (!row) return;
  fingerprints_.back() += fingerprint_of(key, row->value, row->stamp);
  owned_[row->stamp.owner] += kv::weight_of(key, row->value.size());
  rows_[key] = *std::move(row);
}

void StoreModel::copy(const std::string& key, const groups::Shards& shards) {
  if (!shards.serves(key) || shards.tables().belongings.locks.contains(key)) return;
  const auto found = shards.store().data().find(key);
  if (found == shards.store().data().end()) return write(key, std::nullopt);
  write(key, Row{found->second, shards.store().stamps().of(key)});
}

void StoreModel::decided(const groups::TransactionId& id, const groups::Shards& shards) {
  const auto* const open = shards.tables().belongings.transactions.find(id);
  if (open == nullptr || open->decision.empty() || !decided_.insert(id).second) return;
  for (const groups::Intent& intent : open->decision) {
    if (intent.is_patch) {
      const std::string old = rows_.contains(intent.key) ? rows_.at(intent.key).value : "";
      write(intent.key, Row{groups::apply_patch(old, intent.value.value()).value_or(old),
                            {intent.revision, intent.lease, intent.charge.owner}});
    } else if (intent.value) {
      const bool appends = !intent.writes && rows_.contains(intent.key);
      write(intent.key, Row{(appends ? rows_.at(intent.key).value : "") + *intent.value,
                            {intent.revision, intent.lease, intent.charge.owner}});
    } else if (intent.writes) {
      write(intent.key, std::nullopt);
    }
  }
}

// The limit applies to each member, so it bounds the total only if some member holds every group.
void StoreModel::mapped(const groups::ShardMap& map) {
  std::map<NodeId, std::size_t> replicas;
  for (const auto& [id, group] : map.groups) {
    for (const NodeId member : group.members) {
      if (++replicas[member] == map.groups.size()) return;
    }
  }
  ignore_store_limit();
}

// The workload's own writes name no limit, and are not counted.
void StoreModel::check_limits(Instant now, store::Findings& findings) const {
  const auto compare = [&](const char* owner, std::uint64_t bytes, std::uint64_t limit) {
    findings.signs.add("limit_compared", limit != 0 && bytes > 0);
    if (limit != 0 && bytes > limit)
      findings.broke("limit exceeded",
                     fmt::format("{} holds {} bytes, but its limit is {}", owner, bytes, limit),
                     now);
  };
  std::uint64_t total = 0;
  for (const auto& [token, bytes] : owned_) {
    if (token == kv::anybody) continue;
    compare("a token", bytes, limits_.token);
    total += bytes;
  }
  compare("the store", total, limits_.store);
}

bool StoreModel::was_equal(const kv::Store& store, std::size_t since) const {
  std::uint64_t sum = 0;
  for (const auto& [key, value] : store.data())
    sum += fingerprint_of(key, value, store.stamps().of(key));
  const auto first = fingerprints_.begin() + static_cast<std::ptrdiff_t>(since);
  return std::find(first, fingerprints_.end(), sum) != fingerprints_.end();
}

}  // namespace lockstep::sim::sharded
