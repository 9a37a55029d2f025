#include "node/services/leadership.hpp"

#include <fmt/format.h>

#include <utility>

#include "node/services/election/service.hpp"
#include "node/services/messages/service.hpp"

namespace lockstep::node {
namespace {

// Every change of leader sets them apart for a moment.
constexpr Duration apart_unsaid = seconds(1);

}  // namespace

Leadership::Leadership(const Config& config, StoreDriver& host, Gateway& gateway,
                       ServiceRegistry& services, Events& events)
    : config_(config),
      driver_(host),
      gateway_(gateway),
      events_(events),
      part_(*services.find<ElectionService>()),
      election_(part_.election()),
      messages_(config.messages.machine.mode == lamport::Mode::replicated
                    ? services.find<MessagesService>()
                    : nullptr),
      one_leader_(config.kv.raft, config.messages.machine.election.heartbeat_timeout),
      contact_(config.kv.raft, election_.machine_config()),
      one_at_(net::now()) {
  host.on_leads_log([this](NodeId from) { one_leader_.announced(net::now(), from); });
}

fencing::Token Leadership::token() const {
  const auto& machine = election_.machine();
  return machine.may_act(election_.now()) ? machine.token() : fencing::Token{};
}

std::optional<kv::Fence> Leadership::fence() const {
  return leadership::fence_of(driver_.replica(), token());
}

void Leadership::end_of_burst() {
  const Instant now = net::now();
  const kv::Replica& store = driver_.replica();
  tend_contact(now);
  part_.election().set_imports(store.store().guarded().taken_over());
  if (leadership::store_guards(store.raft()))
    part_.api().show(store.store().fences().granted(leadership::election_issuer).newest,
                     fence().has_value());
  if (!retired_ && election_.machine().resource_rests()) {
    if (auto wish = agent_.next(now, store, token(), election_.machine().resource()))
      gateway_.run(*std::move(wish),
                   [this](const kv::ClientReply& reply) { agent_.ended(net::now(), reply); });
  }
  if (!config_.election.leads_all) return;
  leadership::Leaders seen = leadership::leaders_of(now, store, token());
  seen.may_lead = seen.may_lead && !retired_ && election_.machine().is_able(election_.now());
  // What comes of it shows in who leads.
  if (one_leader_.claims_store(now, seen))
    gateway_.ask_once(seen.store, kv::TransferLeadership{seen.self}, [](auto&&) {});
  const auto next = one_leader_.appointed(now, seen);
  if (messages_ != nullptr && std::exchange(appointed_, next) != next) messages_->appoint(next);
  if (messages_ != nullptr && messages_->may_lead() && one_leader_.announces(now, seen))
    driver_.announce(LeadsLog{});
  tell(now);
}

void Leadership::tend_contact(Instant now) {
  const leadership::StoreView store = leadership::view_of(driver_.raft(), !token().none());
  if (contact_.look(now, store) && !retired_) {
    gateway_.ask_once(store.leader, kv::AskReadIndex{}, [this](std::optional<kv::Reply>&& reply) {
      if (reply && std::holds_alternative<kv::ReadReady>(*reply)) contact_.answered(net::now());
    });
  }
  part_.election().set_hindered(contact_.is_hindered());
}

Leadership::Who Leadership::who() const {
  Who leads{election_.machine().leader(), driver_.raft().leader(), {}};
  if (messages_ != nullptr) leads.messages = messages_->leader().value_or(nobody);
  return leads;
}

std::string Leadership::why_apart(const Who& leads) const {
  if (leads.is_one()) return "";
  if (!config_.election.leads_all)
    return "election.leads is election: each service elects its own leader";
  if (leads.store == nobody) return "the store has no leader; it needs a majority of its voters";
  if (!leadership::store_guards(driver_.raft()))
    return "each protocol elects its own leader below level 3; with all members running, run "
           "lockstepctl upgrade --finish";
  if (leads.elected == nobody)
    return "the election has no leader; until it does, the store elects its own";
  const Epoch granted =
      driver_.replica().store().fences().granted(leadership::election_issuer).first.epoch;
  if (election_.machine().epoch() < granted)
    return fmt::format(
        "the store has granted epoch {}, and the election is at {}; if this persists, run "
        "lockstepctl election hand-over until the election has caught up",
        granted.value(), election_.machine().epoch().value());
  if (leads.store != leads.elected)
    return fmt::format(
        "member {} is elected but member {} leads the store; leadership moves to the elected "
        "member once it is up and has caught up",
        leads.elected.value(), leads.store.value());
  if (!driver_.replica().store().guarded().taken_over().ended)
    return "the message log elects its own leader until every voter has run an election";
  return fmt::format(
      "member {} does not say that it leads the message log; see that it has the same "
      "messages.mode and "
      "election.leads",
      leads.store.value());
}

void Leadership::tell(Instant now) {
  const Who leads = who();
  if (leads.is_one()) one_at_ = now;
  const NodeId one = leads.is_one() ? leads.elected : nobody;
  if (told_ == one || (one == nobody && now < one_at_ + apart_unsaid)) return;
  told_ = one;
  if (one == nobody) return events_.add(driver_.raft().term(), "leaders_apart", why_apart(leads));
  events_.add(driver_.raft().term(), "one_leader",
              fmt::format("member {} is elected and leads the store{}", one.value(),
                          leads.messages ? " and the message log" : ""));
}

Json Leadership::json() const {
  const auto id = [](NodeId node) { return node == nobody ? Json() : Json(node.value()); };
  const Who leads = who();
  Json json{{"leads", config_.election.leads_all ? "all" : "election"},
            {"election", id(leads.elected)},
            {"store", id(leads.store)}};
  if (leads.messages) json["messages"] = id(*leads.messages);
  json["one"] = leads.is_one();
  json["why"] = why_apart(leads);
  return json;
}

}  // namespace lockstep::node
