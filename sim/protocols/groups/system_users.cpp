#include "sim/protocols/groups/system_users.hpp"

namespace lockstep::sim::sharded {

SystemUsers::SystemUsers(NodeConsole console, const Scenario& scenario, const Plan& plan)
    : console_(console),
      scenario_(scenario),
      plan_(plan),
      random_(mix_seed(scenario.seed, groups::system_group.value())) {}

void SystemUsers::begin() {
  if (!plan_.setup.system) return;
  const SystemSetup& setup = *plan_.setup.system;
  if (setup.upgrade_at)
    insist(
        Instant() + *setup.upgrade_at, groups::ClusterLevel{setup.final_level},
        [](const kv::Replica& system) { return system.raft().level() >= groups::one_store_level; });
  if (setup.shard_at)
    insist(Instant() + *setup.shard_at, groups::ChangeMap{groups::LeaveGroup{groups::system_group}},
           [](const kv::Replica& system) { return system.store().handover().has_begun(); });
  if (setup.lease_ttl) console_.at(console_.now(), [this] { grant_lease(); });
}

void SystemUsers::insist(Instant when, const groups::Request& request,
                         bool (*is_done)(const kv::Replica&)) {
  console_.at(when, [this, request, is_done] {
    for (std::uint32_t node = 0; node < scenario_.nodes; ++node) {
      const kv::Replica* const system = console_.system(node);
      if (system == nullptr || system->raft().role() != raft::RoleName::leader) continue;
      if (is_done(*system)) return;
      console_.request(node, request);
    }
    insist(console_.now() + plan_.node.attempt_timeout(), request, is_done);
  });
}

void SystemUsers::grant_lease() {
  if (session_ == kv::SessionId{}) {
    ask(kv::OpenSession{});
  } else {
    write(kv::GrantLease{*plan_.setup.system->lease_ttl});
    grants_.insert(serial_);
  }
  console_.at(console_.now() + plan_.node.attempt_timeout() * 2, [this] { grant_lease(); });
}

void SystemUsers::ask(groups::Request request) {
  const auto node = static_cast<std::uint32_t>(random_.below(scenario_.nodes));
  if (console_.machine(node) != nullptr) console_.request(node, std::move(request));
}

void SystemUsers::write(kv::Action action) {
  ++serial_;
  ask(kv::ClientRequest{session_, serial_, serial_, kv::Authorized{.action = std::move(action)}});
}

void SystemUsers::hears(const groups::Reply& reply) {
  const auto* const told = std::get_if<kv::Reply>(&reply);
  if (const auto* opened = std::get_if<kv::SessionOpened>(told)) session_ = opened->session;
  const auto* const done = std::get_if<kv::Completed>(told);
  if (done == nullptr || grants_.erase(done->serial) == 0) return;
  const kv::LeaseId lease = kv::lease_granted(std::get<kv::Committed>(done->result), 0);
  const std::uint64_t beside = 1 + random_.below(std::max(scenario_.workload.keys, 1U));
  const std::string key = "k" + std::to_string(beside) + "/lease" + std::to_string(lease.value());
  write(kv::Transaction{.then = {{kv::Verb::put, key, "", lease}}});
}

}  // namespace lockstep::sim::sharded
