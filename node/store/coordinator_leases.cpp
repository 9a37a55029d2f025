// Coordinator: writes that involve both a lease, which is in the store, and keys in the groups.
#include <utility>

#include "node/store/coordinator.hpp"

namespace lockstep::node {
namespace {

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
                 if (result_in<kv::Committed>(reply) != nullptr)
                   return carry_out(std::move(asked), perform, std::move(then));
                 if (result_in<kv::Refused>(reply) != nullptr) return then(std::move(reply));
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
  perform(At::store, std::move(grant),
          [perform, written, done, asked = std::move(write)](kv::ClientReply&& granted) mutable {
            const auto* const committed = result_in<kv::Committed>(granted);
            if (committed == nullptr) return done(std::move(granted));
            const kv::LeaseId lease = kv::lease_granted(*committed, 0);
            each_put(std::get<kv::Transaction>(asked.action), [lease](kv::Step& put) {
              if (put.lease == kv::LeaseId{}) put.lease = lease;
            });
            perform(At::groups, std::move(asked), [written, lease](kv::ClientReply&& reply) {
              written(lease, std::move(reply));
            });
          });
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
