#include "node/store/lease_collector.hpp"

#include <vector>

namespace lockstep::node {
namespace {

constexpr std::size_t examinations_in_flight = 256;

}  // namespace

LeaseCollector::LeaseCollector(StoreDriver& host, Gateway& gateway, GroupsService& part)
    : driver_(host), gateway_(gateway), part_(part) {}

bool LeaseCollector::has_ended(kv::LeaseId lease) const {
  return groups::has_ended(driver_.replica(), lease);
}

void LeaseCollector::collect(Instant now) {
  const groups::LeaseExpiry::Work work =
      expiry_.look(now, driver_.replica(), part_.machine(), driver_.membership().common_level());
  for (const groups::EndLease& deletion : work.deletions)
    part_.ask(deletion, [this, deletion](groups::Reply&& /*any*/) { expiry_.finished(deletion); });
  for (const groups::LeaseInquiry& inquiry : work.inquiries) {
    for (const Member& member : driver_.members()) {
      if (member.id != driver_.raft().self()) part_.send(member.id, inquiry);
    }
  }
  suspects_.insert(work.keyless.begin(), work.keyless.end());
  examine_suspects();
}

void LeaseCollector::hear(NodeId from, groups::LeaseInquiry inquiry) {
  if (auto ended = expiry_.hear(driver_.replica(), std::move(inquiry)))
    part_.send(from, *std::move(ended));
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
