#include "sim/protocols/groups/visitors.hpp"

#include <algorithm>
#include <string>

namespace lockstep::sim::sharded {

Visitors::Visitors(NodeConsole console, const Scenario& scenario, const Plan& plan)
    : console_(console), scenario_(scenario), plan_(plan), random_(~scenario.seed) {}

void Visitors::begin() {
  while (visitors_.size() < plan_.setup.watchers) visitors_.push_back({new_list()});
  if (plan_.setup.leases) visitors_.push_back({new_lease()});
  for (std::size_t who = 0; who < visitors_.size(); ++who)
    console_.at(console_.now(), [this, who] { ask(who); });
}

std::string Visitors::any_key() {
  return "k" + std::to_string(1 + random_.below(std::max(scenario_.workload.keys, 1U)));
}

kv::Action Visitors::new_list() {
  const kv::Span span{random_.below(3) == 0 ? any_key() : "k", true};
  return kv::Range{span, kv::Detail::keys, {}, static_cast<std::uint32_t>(random_.below(4))};
}

kv::Action Visitors::new_lease() {
  const kv::LeaseId lease((++serial_).value());
  return kv::Transaction{.then = {{kv::Verb::put, any_key() + "/leased", "", lease},
                                  {kv::Verb::put, any_key() + "/leased", "", lease}}};
}

void Visitors::ask(std::size_t who) {
  Visitor& visitor = visitors_[who];
  const kv::Serial serial = visitor.awaited = ++serial_;
  const NodeId at = plan_.coordinators[random_.below(plan_.coordinators.size())];
  const bool is_up = console_.machine(at.value() - 1) != nullptr;
  const auto* const follow = std::get_if<kv::Follow>(&visitor.next);
  const bool awaits = follow != nullptr && random_.below(4) != 0;
  const Duration timeout = plan_.node.patience() * (awaits ? 2 : 1);
  if (is_up && awaits) console_.request(at.value() - 1, groups::AwaitChanges{serial, *follow});
  // The first entry of the map's log opens no session.
  if (is_up && !awaits)
    console_.request(at.value() - 1, kv::ClientRequest{kv::SessionId(1), serial, serial,
                                                       kv::Authorized{.action = visitor.next}});
  console_.at(console_.now() + (is_up ? timeout : plan_.node.raft.heartbeat), [this, who, serial] {
    if (visitors_[who].awaited != serial) return;
    // That write may yet take effect.
    if (std::holds_alternative<kv::Transaction>(visitors_[who].next))
      visitors_[who].next = new_lease();
    ask(who);
  });
}

void Visitors::hears(const groups::Reply& reply) {
  const auto* const told = std::get_if<kv::Reply>(&reply);
  const auto* const done = told != nullptr ? std::get_if<kv::Completed>(told) : nullptr;
  for (std::size_t who = 0; done != nullptr && who < visitors_.size(); ++who) {
    Visitor& visitor = visitors_[who];
    if (visitor.awaited != done->serial) continue;
    visitor = {after(visitor.next, done->result)};
    const Duration beat = plan_.node.raft.heartbeat;
    console_.at(console_.now() + random_.between(beat / 2, beat * 4), [this, who] { ask(who); });
  }
}

kv::Action Visitors::after(const kv::Action& asked, const kv::Result& result) {
  if (const auto* put = std::get_if<kv::Transaction>(&asked))
    return kv::RevokeLease{put->then.front().lease};
  if (std::holds_alternative<kv::RevokeLease>(asked)) return new_lease();
  if (const auto* page = std::get_if<kv::Page>(&result))
    return kv::Follow{std::get<kv::Range>(asked).span, page->revision};
  const auto* const followed = std::get_if<kv::Followed>(&result);
  if (followed == nullptr || random_.below(8) == 0) return new_list();
  return kv::Follow{std::get<kv::Follow>(asked).span, followed->upto};
}

}  // namespace lockstep::sim::sharded
