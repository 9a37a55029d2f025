#include "node/store/lease_collector.hpp"

#include <vector>

namespace lockstep::node {
namespace {

constexpr std::size_t deletions_in_flight = 1024, examinations_in_flight = 256;
constexpr std::size_t leases_in_an_inquiry = 16'384;
// While any lease exists, the store's leader writes at least one entry per second.
constexpr Duration store_is_stalled_after = milliseconds(1250);
constexpr Duration between_inquiries = milliseconds(250);

}  // namespace

LeaseCollector::LeaseCollector(StoreDriver& host, Gateway& gateway, GroupsService& part)
    : driver_(host), gateway_(gateway), part_(part) {
  driver_.on_lease_inquiry([this](NodeId from, LeaseInquiry&& one) { hear(from, std::move(one)); });
}

// A lease's id is the index of its grant, so a store that is further and lacks it has ended it.
bool LeaseCollector::has_ended(kv::LeaseId lease) const {
  const kv::Replica& store = driver_.replica();
  return lease.value() <= store.applied().value() && store.store().leases().find(lease) == nullptr;
}

void LeaseCollector::collect(Instant now) {
  const std::set<kv::LeaseId> ended_before = std::exchange(ended_, {});
  const std::set<InGroup> keyless_before = std::exchange(keyless_, {});
  const bool inquires = should_inquire(now);
  LeaseInquiry inquiry;
  for (const groups::GroupId group : part_.machine().groups()) {
    const groups::Replica* const replica = part_.machine().replica(group);
    if (replica == nullptr || !replica->leads()) continue;
    const groups::Shards& shards = replica->state().shards();
    for (const kv::LeaseId lease : shards.leases()) {
      if (ended_before.contains(lease) || has_ended(lease)) {
        // A client that revokes a lease has until the next look to delete the keys itself, so that
        // watches do not report them as expired.
        ended_.insert(lease);
        if (ended_before.contains(lease)) delete_keys({group, lease});
      } else if (inquires) {
        inquiry.leases.push_back(lease);
        if (inquiry.leases.size() == leases_in_an_inquiry)
          driver_.announce(std::exchange(inquiry, {}));
      } else if (!shards.store().leases().has_keys(lease) &&
                 driver_.replica().store().leases().is_bound(lease)) {
        // Once is enough: if another group still has keys, that group will notice when they go.
        keyless_.emplace(group, lease);
        if (!keyless_before.contains({group, lease})) suspect(lease);
      }
    }
  }
  if (!inquiry.leases.empty()) driver_.announce(std::move(inquiry));
  examine_suspects();
}

bool LeaseCollector::should_inquire(Instant now) {
  const raft::LogIndex applied = driver_.replica().applied();
  if (std::exchange(applied_, applied) != applied) inquires_at_ = now + store_is_stalled_after;
  if (now < inquires_at_) return false;
  inquires_at_ = now + between_inquiries;
  return driver_.membership().common_level() >= raft::bound_leases_level;
}

void LeaseCollector::hear(NodeId from, LeaseInquiry&& inquiry) {
  std::vector<kv::LeaseId>& leases = inquiry.leases;
  if (inquiry.have_ended) return ended_.insert(leases.begin(), leases.end());
  std::erase_if(leases, [this](kv::LeaseId lease) { return !has_ended(lease); });
  if (!leases.empty()) driver_.send(from, LeaseInquiry{std::move(leases), true});
}

// Whatever the reply is, the next look finds the keys that are left.
void LeaseCollector::delete_keys(InGroup lease) {
  if (deleting_.size() >= deletions_in_flight || !deleting_.insert(lease).second) return;
  part_.ask(groups::EndLease{lease.first, lease.second, true},
            [this, lease](groups::Reply&& /*any*/) { deleting_.erase(lease); });
}

void LeaseCollector::examine_suspects() {
  const kv::Replica& store = driver_.replica();
  std::vector<kv::LeaseId> taken;
  while (!suspects_.empty() && examining_ + taken.size() < examinations_in_flight &&
         suspects_.begin()->value() <= store.applied().value()) {
    const kv::LeaseId lease = suspects_.extract(suspects_.begin()).value();
    if (store.store().leases().is_bound(lease)) taken.push_back(lease);
  }
  for (const kv::LeaseId lease : taken) examine(lease);
}

// A bound lease gets all its keys from one transaction, and KeysOf waits for locked keys. A lease
// that has no keys now therefore gets none later, unless a client unbinds the lease first.
void LeaseCollector::examine(kv::LeaseId lease) {
  ++examining_;
  const auto finish = [this, lease](bool was_answered) {
    --examining_;
    if (!was_answered) suspect(lease);
  };
  part_.ask(groups::KeysOf{lease}, [this, lease, finish](groups::Reply&& reply) {
    const auto* const completed = std::get_if<kv::Completed>(&std::get<kv::Reply>(reply));
    if (completed == nullptr || !std::get<kv::Page>(completed->result).items.empty())
      return finish(completed != nullptr);
    gateway_.run(kv::Authorized{.by = kv::the_operator, .action = kv::UnbindLease{lease, true}},
                 [finish](const kv::ClientReply& ended) {
                   finish(std::holds_alternative<kv::Finished>(ended));
                 });
  });
}

}  // namespace lockstep::node
