// Coordinator: writes that involve both a lease, which is in the store, and keys in the groups.
#include <algorithm>
#include <utility>

#include "node/store/coordinator.hpp"

namespace lockstep::node {
namespace {

// Room for the leases whose grant or collection is still in progress.
constexpr std::uint64_t leases_in_flight_bytes = 4096 * kv::lease_weight;

std::set<std::string> keys_replaced_by(const kv::Transaction& transaction) {
  std::set<std::string> keys;
  for (const auto* const steps : {&transaction.then, &transaction.otherwise}) {
    for (const kv::Step& step : *steps) {
      if (step.verb == kv::Verb::put || step.verb == kv::Verb::erase) keys.insert(step.key);
    }
  }
  return keys;
}

void each_put(auto& transaction, const auto& visit) {
  for (auto* const steps : {&transaction.then, &transaction.otherwise}) {
    for (auto& step : *steps) {
      if (step.verb == kv::Verb::put) visit(step);
    }
  }
}

template <class Kind>
Kind* result_in(kv::ClientReply& reply) {
  auto* const finished = std::get_if<kv::Finished>(&reply);
  return finished != nullptr ? std::get_if<Kind>(&finished->result) : nullptr;
}

struct CheckedBranch {
  std::optional<kv::Refused> refusal;
  std::size_t gets = 0;

  // The replacement keeps the smallest key, which selects the group that has the cached answer.
  void replace_if_refused(std::vector<kv::Step>& steps) const {
    if (!refusal) return;
    const auto by_key = [](const kv::Step& a, const kv::Step& b) { return a.key < b.key; };
    const kv::Step get{kv::Verb::get, std::min_element(steps.begin(), steps.end(), by_key)->key};
    steps.assign(gets == 1 ? 2 : 1, get);
  }
};

}  // namespace

std::vector<kv::LeaseId> Coordinator::leases_named(const kv::Action& action) {
  std::vector<kv::LeaseId> leases;
  if (const auto* transaction = std::get_if<kv::Transaction>(&action)) {
    each_put(*transaction, [&](const kv::Step& put) {
      if (put.lease != kv::LeaseId{}) leases.push_back(put.lease);
    });
  }
  return leases;
}

std::optional<kv::Refused> Coordinator::lease_refusal(kv::TokenId by, kv::LeaseId id) const {
  const kv::Store& store = driver_.replica().store();
  const kv::Lease* const lease = store.leases().find(id);
  if (lease == nullptr) return kv::Refused{kv::Why::no_lease};
  if (lease->owner != by && lease->owner != kv::anybody && !store.tokens().roles_of(by)->admin)
    return kv::Refused{kv::Why::forbidden};
  return std::nullopt;
}

// A bad lease refuses a write only if its branch is taken and the write is not a retry. Only the
// group knows both. The group therefore gets a read-only branch with a different number of results,
// and that number identifies the refusal.
Coordinator::Perform Coordinator::refusing_bad_leases(const kv::Authorized& write,
                                                      Perform perform) const {
  const auto examine = [&](const std::vector<kv::Step>& steps) {
    CheckedBranch branch;
    for (const kv::Step& step : steps) {
      if (step.verb == kv::Verb::get) ++branch.gets;
      if (step.verb == kv::Verb::put && step.lease != kv::LeaseId{} && !branch.refusal)
        branch.refusal = lease_refusal(write.by, step.lease);
    }
    return branch;
  };
  const auto& given = std::get<kv::Transaction>(write.action);
  const CheckedBranch then = examine(given.then), otherwise = examine(given.otherwise);
  return [perform, then, otherwise](At at, kv::Operation&& operation, Gateway::Done done) {
    auto* const sent = std::get_if<kv::Transaction>(&std::get<kv::Authorized>(operation).action);
    if (sent == nullptr) return perform(at, std::move(operation), std::move(done));
    then.replace_if_refused(sent->then);
    otherwise.replace_if_refused(sent->otherwise);
    perform(at, std::move(operation), [then, otherwise, done](kv::ClientReply&& reply) {
      if (const auto* const committed = result_in<kv::Committed>(reply)) {
        const CheckedBranch& taken = committed->succeeded ? then : otherwise;
        if (committed->found.size() != taken.gets)
          return done(kv::Finished{taken.refusal.value_or(kv::Refused{kv::Why::no_lease})});
      }
      done(std::move(reply));
    });
  };
}

void Coordinator::transact(kv::Authorized write, const Perform& perform, Gateway::Done done) {
  const auto* const transaction = std::get_if<kv::Transaction>(&write.action);
  if (transaction == nullptr) return perform(At::groups, std::move(write), std::move(done));
  if (transaction->fence && transaction->fence->issuer.starts_with(kv::lock_prefix))
    return check_fence(std::move(write), perform, std::move(done));
  write_with_ttl(std::move(write), perform, std::move(done));
}

// A group checks a fencing token against the lock's key, which outlives its lease for a moment. If
// the lease has ended, the write goes on with a token that matches no lock. The write is not
// refused here, because only the group knows whether it is a retry of a write that succeeded.
void Coordinator::check_fence(kv::Authorized write, const Perform& perform, Gateway::Done done) {
  const kv::Range lock{{std::get<kv::Transaction>(write.action).fence->issuer}, kv::Detail::keys};
  auto go_on = [this, perform, asked = std::move(write), done](kv::LeaseId lease) mutable {
    if (!leases_.has_ended(lease)) return write_with_ttl(std::move(asked), perform, done);
    std::get<kv::Transaction>(asked.action).fence->token = {};
    write_with_ttl(std::move(asked), perform, [done](kv::ClientReply&& reply) {
      if (auto* const fenced = result_in<kv::FencedOut>(reply)) *fenced = {};
      done(std::move(reply));
    });
  };
  perform(At::groups, kv::Authorized{.action = lock},
          [this, next = std::move(go_on), then = std::move(done)](kv::ClientReply&& read) mutable {
            const auto* const page = result_in<kv::Page>(read);
            if (page == nullptr) return then(std::move(read));
            const kv::LeaseId lease = page->items.empty() ? kv::LeaseId{} : page->items[0].lease;
            reads_.confirm([lease, then, last = std::move(next)](bool is_current) mutable {
              is_current ? last(lease) : then(kv::Failed{kv::Reason::never_sent});
            });
          });
}

// The store must know of the new key first, or the lease could be collected as having none.
void Coordinator::unbind(kv::LeaseId lease, kv::Authorized write, const Perform& perform,
                         Gateway::Done done) {
  gateway_.run(kv::Authorized{.by = kv::the_operator, .action = kv::UnbindLease{lease}},
               [this, perform, asked = std::move(write),
                then = std::move(done)](kv::ClientReply&& reply) mutable {
                 const auto* const refused = result_in<kv::Refused>(reply);
                 if (result_in<kv::Committed>(reply) != nullptr ||
                     (refused != nullptr && refused->why == kv::Why::no_lease))
                   return carry_out(std::move(asked), perform, std::move(then));
                 if (refused != nullptr) return then(std::move(reply));
                 then(kv::Failed{kv::Reason::never_sent});
               });
}

void Coordinator::write_with_ttl(kv::Authorized write, const Perform& perform, Gateway::Done done) {
  auto& transaction = std::get<kv::Transaction>(write.action);
  const Duration ttl = std::exchange(transaction.ttl, {});
  const bool then_grants = kv::grants_lease(ttl, transaction.then);
  const bool otherwise_grants = kv::grants_lease(ttl, transaction.otherwise);
  if (!then_grants && !otherwise_grants)
    return perform(At::groups, std::move(write), std::move(done));

  const auto written = [=, this](kv::LeaseId lease, kv::ClientReply&& reply) {
    auto* const committed = result_in<kv::Committed>(reply);
    const bool is_unused = committed != nullptr
                               ? !(committed->succeeded ? then_grants : otherwise_grants)
                               : !std::holds_alternative<kv::Unknown>(reply);
    if (is_unused) leases_.suspect(lease);
    if (committed != nullptr) committed->found.push_back({{}, {}, {}, lease});
    done(std::move(reply));
  };
  kv::Authorized grant{write.by, write.own_session, write.capacity, kv::GrantLease{ttl}};
  if (driver_.replica().store().leases().binds()) grant.action = kv::GrantBoundLease{ttl};
  const std::set<std::string> replaced = keys_replaced_by(transaction);
  grant_for_write(
      std::move(grant), replaced, perform,
      [perform, written, done, asked = std::move(write)](kv::ClientReply&& granted) mutable {
        const auto* const committed = result_in<kv::Committed>(granted);
        if (committed == nullptr) return done(std::move(granted));
        const kv::LeaseId lease = kv::lease_granted(*committed, 0);
        each_put(std::get<kv::Transaction>(asked.action), [lease](kv::Step& put) {
          if (put.lease == kv::LeaseId{}) put.lease = lease;
        });
        perform(At::groups, std::move(asked),
                [written, lease](kv::ClientReply&& reply) { written(lease, std::move(reply)); });
      });
}

std::uint64_t Coordinator::ample_key_bytes(const kv::Authorized& grant) const {
  if (grant.capacity == 0) return UINT64_MAX;
  const std::uint64_t leases = driver_.replica().store().stamps().weight() + leases_in_flight_bytes;
  return grant.capacity - std::min(grant.capacity, leases);
}

// A refresh needs its new lease before the old one can end, so its grant may exceed the limits. The
// leases alone stay bounded, because a client can keep an old lease by renewing it just in time.
void Coordinator::grant_for_write(kv::Authorized grant, const std::set<std::string>& replaced,
                                  const Perform& perform, Gateway::Done done) {
  const kv::Store& system = driver_.replica().store();
  const kv::Token* const token = system.tokens().all().find(grant.by);
  const std::uint64_t quota = token != nullptr ? token->bytes : 0, ample = ample_key_bytes(grant);
  if (!system.leases().binds() || (quota == 0 && part_.key_bytes(ample) < ample))
    return grant_lease(std::move(grant), perform, std::move(done));
  find_bound_lease(replaced, [=, this](std::optional<bool>&& is_refresh) mutable {
    if (!is_refresh) return done(kv::Failed{kv::Reason::never_sent});
    if (!*is_refresh) return grant_lease(std::move(grant), perform, std::move(done));
    const auto widened = [](std::uint64_t limit) {
      return limit + std::min(leases_in_flight_bytes, UINT64_MAX - limit);
    };
    if (grant.capacity != 0) grant.capacity = widened(grant.capacity);
    if (quota != 0) grant.budget = kv::Budget{widened(quota)};
    perform(At::store, std::move(grant), std::move(done));
  });
}

// A lease that this member does not know has just been granted or replaced, and counts as bound.
void Coordinator::find_bound_lease(const std::set<std::string>& keys, const Then<bool>& then) {
  const auto awaited = std::make_shared<std::size_t>(keys.size());  // 0: `then` has been called
  const auto examine = [this, awaited, then](kv::ClientReply&& reply) {
    if (*awaited == 0) return;
    const auto* const page = result_in<kv::Page>(reply);
    const kv::LeaseId id =
        page == nullptr || page->items.empty() ? kv::LeaseId{} : page->items[0].lease;
    const kv::Leases& leases = driver_.replica().store().leases();
    const bool is_bound =
        id != kv::LeaseId{} && (leases.is_bound(id) || leases.find(id) == nullptr);
    *awaited = is_bound || page == nullptr ? 0 : *awaited - 1;
    if (*awaited == 0) then(page != nullptr ? std::optional(is_bound) : std::nullopt);
  };
  for (const std::string& key : keys) {
    kv::Operation get = kv::Authorized{.action = kv::Range{{key}, kv::Detail::keys}};
    Gateway& lane = lane_for(get);
    lane.run(std::move(get), examine);
  }
}

void Coordinator::revoke(const kv::Authorized& asked, const Perform& perform, Gateway::Done done) {
  perform(At::store, asked, [perform, asked, then = std::move(done)](kv::ClientReply&& ended) {
    if (result_in<kv::Committed>(ended) == nullptr) return then(std::move(ended));
    perform(At::groups, asked, [then, ended](kv::ClientReply&& swept) {
      then(result_in<kv::Committed>(swept) != nullptr ? kv::ClientReply(ended)
                                                      : kv::Unknown{kv::Reason::timed_out});
    });
  });
}

}  // namespace lockstep::node
