#include "sim/protocols/groups/system_rules.hpp"

#include <doctest/doctest.h>

#include "core/kv/lone_replica_for_tests.hpp"

namespace lockstep::sim::sharded {
namespace {

// A data group ends a lease as expired, which the system group has granted and may have revoked.
std::string broken_by_expiry(bool is_revoked) {
  kv::LoneReplica system;
  system.ask(kv::RaiseLevel{});
  const kv::SessionId session = system.open();
  kv::Serial serial;
  const auto write = [&](kv::Action action) {
    ++serial;
    const kv::Reply reply = system.ask(
        kv::ClientRequest{session, serial, serial, kv::Authorized{.action = std::move(action)}});
    return std::get<kv::Committed>(std::get<kv::Completed>(reply).result);
  };
  const kv::LeaseId lease = kv::lease_granted(write(kv::GrantLease{seconds(10)}), 0);
  if (is_revoked) write(kv::RevokeLease{lease});

  Plan plan;
  plan.setup.system = SystemSetup{};
  store::Findings findings;
  Ledger ledger(findings);
  SystemRules rules(plan, findings, ledger);
  rules.stepped({}, system.replica, {});
  rules.applied({}, groups::Shards(GroupId(1), {}), groups::EndLease{GroupId(1), lease, true});
  return findings.violations.empty() ? "" : findings.violations.front().rule;
}

TEST_CASE("a group deletes the keys of a lease only after the system group has ended the lease") {
  CHECK(broken_by_expiry(true).empty());
  CHECK(broken_by_expiry(false) == "lease ends early");
}

}  // namespace
}  // namespace lockstep::sim::sharded
