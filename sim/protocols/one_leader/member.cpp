#include "sim/protocols/one_leader/member.hpp"

#include <vector>

#include "core/base/overloaded.hpp"
#include "core/leadership/imported_values.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/world/processor/signatures.hpp"

namespace lockstep::sim::one_leader {
namespace {

using ThreeSide = PairSide<Member::Alphabet, 0>;
using JointSide = PairSide<Member::Alphabet, 1>;
using ThreeReply = Member::Three::Alphabet::Reply;
using ClientMessage = kv::Client::Alphabet::Message;

// The world's ids hold the asker in their upper 24 bits, and no run has so many clients.
constexpr std::uint64_t own_ids = std::uint64_t{1} << 63;
bool is_own(RequestId id) { return id.value() >> 62 == own_ids >> 62; }

constexpr RequestId of_agent{1};
constexpr kv::Ticket of_contact{std::uint64_t{1} << 63};  // above those of reads
constexpr Duration read_patience = seconds(5);

std::vector<NodeId> all_nodes(std::uint32_t count) {
  std::vector<NodeId> nodes;
  for (std::uint32_t n = 1; n <= count; ++n) nodes.emplace_back(n);
  return nodes;
}

// The ticket of a poll's answer consists of these bits. That of its question is 0.
constexpr std::uint64_t poll_answer = 1, election_consents = 2, messages_consent = 4;

}  // namespace

Member::Member(NodeId self, const Scenario& scenario, const Plan& plan, std::uint64_t seed,
               std::uint32_t wiped)
    : settings_(plan.joint),
      three_({kv::Replica(raft_member(self, wiped, scenario.nodes), plan.store, seed)},
             Guests({advanced_bully::AdvancedBully(simulated_keyring(scenario, self),
                                                   raft_member(self, wiped, scenario.nodes).folder,
                                                   plan.election, mix_seed(seed, 1))},
                    {lamport::Lamport(raft_member(self, wiped, scenario.nodes), plan.messages)})),
      client_(self, all_nodes(scenario.nodes),
              {.backoff_high = milliseconds(100),
               .pipeline = 64,
               .session_idle = plan.store.session_idle},
              mix_seed(seed, 3)),
      one_leader_(plan.store.raft, plan.messages.election.heartbeat_timeout),
      contact_(plan.store.raft, plan.election),
      barrier_(plan.store.raft.heartbeat, kv::Ticket(seed >> 3)),
      of_client_(seed >> 3),
      last_id_(own_ids | seed >> 3),
      has_log_leader_(plan.messages.mode == lamport::Mode::replicated),
      election_config_(plan.election) {}

Member::Request Member::of_store(kv::Request request) {
  return Request(std::in_place_index<0>, std::move(request));
}
Member::Request Member::of_election(advanced_bully::Request request) {
  return Request(std::in_place_index<1>, std::in_place_index<0>, std::move(request));
}
Member::Request Member::of_messages(lamport::Request request) {
  return Request(std::in_place_index<1>, std::in_place_index<1>, std::move(request));
}

void Member::say(Turn turn, Effect<JointAlphabet> effect) {
  turn.out.push_back(JointSide::of_pair(std::move(effect)));
}

fencing::Token Member::token(Instant now) const {
  return election().machine.may_act(now) ? election().machine.token() : fencing::Token{};
}

void Member::step(Instant now, const Event<Alphabet>& event, Out& out) {
  const Turn turn{now, out};
  RecordShares::Told told;  // the joint writes nothing
  if (const auto* durable = std::get_if<Persisted>(&event)) told[0] = durable->upto;
  if (const auto* sampled = std::get_if<Sampled>(&event)) {
    vitals_ = sampled->vitals;
    step_three(turn, Sampled{leadership::for_election(vitals_, is_hindered_)});
  } else if (const auto heard = ThreeSide::event(event, told)) {
    if (!takes_read(turn, *heard)) step_three(turn, *heard);
  } else {
    step_joint(turn, JointSide::event(event, told).value());
  }
  if (told[0]) run_audited(turn, *told[0]);
  follow_roster();
  poll(turn);
  tend_contact(turn);
  lead(turn);
  tend_reads(turn);
  if (!orders_.empty() || is_hindered_ != contact_.is_hindered())
    say(turn, SetTimer<JointTimer>{JointTimer::order, {}, now});
}

void Member::step_three(Turn turn, const Event<Three::Alphabet>& event) {
  Three::Out said;
  three_.step(turn.now, event, said);
  for (auto& effect : said) {
    if (const auto* persist = std::get_if<Persist<Three::Alphabet::Record>>(&effect))
      written_ = RecordSeq(written_.value() + persist->records.size());
    const auto* answer = std::get_if<Answer<ThreeReply>>(&effect);
    if (answer != nullptr && is_own(answer->id))
      answered(turn, answer->id, answer->reply);
    else
      turn.out.push_back(ThreeSide::of_pair(std::move(effect)));
  }
}

void Member::step_joint(Turn turn, const Event<JointAlphabet>& event) {
  if (const auto* received = std::get_if<Received<JointAlphabet::Message>>(&event)) {
    if (std::holds_alternative<LeadsLog>(received->message))
      return one_leader_.announced(turn.now, received->from);
    const auto* asked = std::get_if<PassedOn>(&received->message);
    if (asked == nullptr)
      return hear(turn, received->from, std::get<PassedBack>(received->message));
    if (const auto* change = std::get_if<raft::Consent>(&asked->request))
      return hear_poll(turn, received->from, asked->ticket, *change);
    askers_[order(of_store(asked->request))] = {received->from, asked->ticket};
  } else if (const auto* told = std::get_if<Requested<Order>>(&event)) {
    act(turn, told->request.deed);
  } else if (const auto& fired = std::get<TimerFired<JointTimer>>(event);
             fired.timer == JointTimer::client) {
    step_client(turn, TimerFired<kv::ClientTimer>{kv::ClientTimer::deadline, fired.epoch});
  } else if (std::exchange(is_hindered_, contact_.is_hindered()) != contact_.is_hindered()) {
    step_three(turn, Sampled{leadership::for_election(vitals_, is_hindered_)});
  } else if (!orders_.empty()) {
    const Requested<Request> next{orders_.front().first, std::move(orders_.front().second)};
    orders_.pop_front();
    step_three(turn, next);
  }
}

void Member::step_client(Turn turn, const Event<kv::Client::Alphabet>& event) {
  kv::Client::Out said;
  client_.step(turn.now, event, said);
  for (const auto& effect : said) {
    if (const auto* send = std::get_if<Send<ClientMessage>>(&effect))
      ask(turn, send->to, {of_client_, std::get<kv::Request>(send->message)});
    if (const auto* alarm = std::get_if<SetTimer<kv::ClientTimer>>(&effect))
      say(turn, SetTimer<JointTimer>{JointTimer::client, alarm->epoch, alarm->at});
    if (const auto* answer = std::get_if<Answer<kv::ClientReply>>(&effect))
      acted(turn, answer->id, answer->reply);
  }
}

RequestId Member::order(Request request) {
  return orders_.emplace_back(++last_id_, std::move(request)).first;
}

void Member::ask(Turn turn, NodeId at, PassedOn asked) {
  if (at != self()) return say(turn, Send<JointAlphabet::Message>{at, std::move(asked)});
  askers_[order(of_store(std::move(asked.request)))] = {at, asked.ticket};
}

void Member::answered(Turn turn, RequestId id, const ThreeReply& reply) {
  if (const auto asker = askers_.extract(id)) {
    const auto [node, ticket] = asker.mapped();
    const PassedBack word{ticket, std::get<0>(reply)};
    if (node == self())
      hear(turn, node, word);
    else if (ticket != kv::Ticket())
      say(turn, Send<JointAlphabet::Message>{node, word});
  } else if (actions_.erase(id) > 0) {
    if (const auto* done = std::get_if<advanced_bully::Guarded>(&std::get<0>(std::get<1>(reply))))
      say(turn, Notify<JointAlphabet::Notice>{ActionDone{id, done->token}});
  }
}

void Member::hear(Turn turn, NodeId from, const PassedBack& word) {
  if (word.ticket == of_client_)
    return step_client(turn, Received<ClientMessage>{from, word.reply});
  const auto* ready = std::get_if<kv::ReadReady>(&word.reply);
  if (ready == nullptr) return;
  if (word.ticket == of_contact) return contact_.answered(turn.now);
  barrier_.answer(word.ticket, ready->index);
}

// Each node has a key of its own, which no successor touches.
void Member::act(Turn turn, Deed deed) {
  if (vitals_.disk_full) return;  // lockstepd answers 507
  const RequestId id = ++last_id_;
  const std::string key = "bed-" + std::to_string(self().value());
  const auto begin = [&](const fencing::Token& under) {
    actions_[id] = {id, key, under, deed != Deed::act_late};
    say(turn, Notify<JointAlphabet::Notice>{actions_[id]});
  };
  const auto run = [&](const auto& operation) {
    begin(operation.fence.token);
    step_client(turn, Requested<kv::Operation>{id, operation});
  };
  if (deed == Deed::post || deed == Deed::post_large) {
    const std::string text = deed == Deed::post ? key : std::string(large_post_bytes, 'x');
    const lamport::Origin origin{lamport::ClientId(id.value()), lamport::Sequence(1)};
    order(of_messages(lamport::Post{{}, origin, text}));
  } else if (deed == Deed::act_late) {
    if (last_fence_) run(kv::Fenced{*last_fence_, kv::Put{key, "late"}});
  } else if (leadership::store_guards(store().machine.raft())) {
    const auto fence = leadership::fence_of(store().machine, token(turn.now));
    if (!fence) return;
    const kv::Guard guard{*fence, key, "taken"};
    if (deed == Deed::act) return run(guard);
    begin(fence->token);
    const advanced_bully::NoteAction beginning{fence->token, key, "guard", "begun"};
    step_three(turn, Requested<Request>{id, of_election(beginning)});
    audited_.push_back({written_, id, guard});
  } else if (!token(turn.now).none()) {
    begin(token(turn.now));
    step_three(turn, Requested<Request>{id, of_election(advanced_bully::Guard{key, "taken"})});
  }
}

void Member::acted(Turn turn, RequestId id, const kv::ClientReply& reply) {
  if (id == of_agent) return agent_.ended(turn.now, reply);
  ActionBegun action = actions_.extract(id).mapped();
  std::string outcome(alternative_name(reply));
  if (const auto* finished = std::get_if<kv::Finished>(&reply)) {
    if (const auto* issued = std::get_if<kv::Issued>(&finished->result))
      action.token = issued->token;
    const bool fenced = std::holds_alternative<kv::FencedOut>(finished->result);
    outcome = fenced ? "fenced" : "done";
    say(turn, Notify<JointAlphabet::Notice>{fenced ? JointAlphabet::Notice(ActionFenced{id})
                                                   : ActionDone{id, action.token}});
  }
  order(of_election(advanced_bully::NoteAction{action.token, action.key,
                                               action.guarded ? "guard" : "put", outcome}));
}

void Member::run_audited(Turn turn, RecordSeq durable) {
  for (; !audited_.empty() && audited_.front().beginning <= durable; audited_.pop_front())
    step_client(turn, Requested<kv::Operation>{audited_.front().id, audited_.front().guard});
}

void Member::follow_roster() {
  const raft::Raft& raft = store().machine.raft();
  if (raft.roster_number() <= followed_) return;
  followed_ = raft.roster_number();
  if (raft.level() >= raft::fencing_level) order(of_election(advanced_bully::Upgraded{}));
  order(of_election(raft.roster()));
  order(of_messages(raft.roster()));
}

void Member::poll(Turn turn) {
  const auto change = poll_.question(turn.now, store().machine.raft());
  if (!change) return;
  for (const NodeId other : store().machine.raft().members()) {
    if (other != self()) ask(turn, other, {{}, *change});
  }
  count_consent(self(), *change, consent_to(turn.now, *change));
}

ServiceConsent Member::consent_to(Instant now, const raft::Consent& step) const {
  const RosterNumber asked(step.after.value());
  const advanced_bully::AdvancedBully& voter = election().machine;
  const lamport::Lamport& log = messages().machine;
  const bool is_imported = leadership::store_has_values(
      store().machine.store().guarded().taken_over(), election_config_, voter.roster());
  return {voter.roster().number == asked &&
              (is_imported ? voter.consents_without_values(now, step.voters)
                           : voter.consents(now, step.voters)),
          log.roster().number == asked && log.consents(now, step.voters)};
}

void Member::hear_poll(Turn turn, NodeId from, kv::Ticket ticket, const raft::Consent& step) {
  if (const std::uint64_t bits = ticket.value(); (bits & poll_answer) != 0) {
    return count_consent(from, step,
                         {(bits & election_consents) != 0, (bits & messages_consent) != 0});
  }
  const ServiceConsent own = consent_to(turn.now, step);
  const kv::Ticket answer(poll_answer | (own.election ? election_consents : 0) |
                          (own.messages ? messages_consent : 0));
  ask(turn, from, {answer, step});
}

void Member::count_consent(NodeId from, const raft::Consent& step, ServiceConsent answer) {
  if (poll_.answered(from, step, answer, store().machine.raft().roster())) order(of_store(step));
}

void Member::tend_contact(Turn turn) {
  const auto seen = leadership::view_of(store().machine.raft(), !token(turn.now).none());
  if (contact_.look(turn.now, seen)) ask(turn, seen.leader, {of_contact, kv::AskReadIndex{}});
}

void Member::lead(Turn turn) {
  const kv::Replica& replica = store().machine;
  const fencing::Token own = token(turn.now);
  if (auto fence = leadership::fence_of(replica, own)) last_fence_ = std::move(fence);
  if (election().machine.resource_rests()) {
    if (auto wish = agent_.next(turn.now, replica, own, election().machine.resource()))
      step_client(turn, Requested<kv::Operation>{of_agent, *std::move(wish)});
  }
  if (!settings_.leads_all) return;
  leadership::Leaders seen = leadership::leaders_of(turn.now, replica, own);
  seen.may_lead = seen.may_lead && election().machine.is_able(turn.now);
  if (one_leader_.claims_store(turn.now, seen))
    ask(turn, seen.store, {{}, kv::TransferLeadership{self()}});
  if (!has_log_leader_) return;
  if (const auto next = one_leader_.appointed(turn.now, seen);
      std::exchange(appointed_, next) != next)
    order(of_messages(lamport::Appoint{next}));
  if (!messages().machine.may_lead(turn.now) || !one_leader_.announces(turn.now, seen)) return;
  for (const NodeId other : replica.raft().members()) {
    if (other != self()) say(turn, Send<JointAlphabet::Message>{other, LeadsLog{}});
  }
}

bool Member::takes_read(Turn turn, const Event<Three::Alphabet>& event) {
  const auto* asked = std::get_if<Requested<Request>>(&event);
  const NodeId leader = store().machine.raft().leader();
  if (!settings_.follower_reads || asked == nullptr || leader == self() || leader == nobody)
    return false;
  const auto* request = std::get_if<kv::ClientRequest>(std::get_if<0>(&asked->request));
  if (request == nullptr || !kv::is_read(request->operation)) return false;
  reads_.push_back({barrier_.take(), turn.now + read_patience, asked->id, *request});
  say(turn, Notify<JointAlphabet::Notice>{ReadAtFollower{reads_.back().ticket}});
  return true;
}

void Member::tend_reads(Turn turn) {
  const kv::Replica& replica = store().machine;
  const kv::Ticket passed = barrier_.passed(replica.applied());
  for (; !reads_.empty() && reads_.front().ticket <= passed; reads_.pop_front()) {
    const Read& read = reads_.front();
    const kv::Completed found{read.request.serial,
                              replica.store().read(kv::key_in(read.request.operation))};
    turn.out.push_back(ThreeSide::of_pair(Answer<ThreeReply>{read.id, kv::Reply(found)}));
    say(turn, Notify<JointAlphabet::Notice>{ReadAtFollower{read.ticket, true}});
  }
  for (; !reads_.empty() && reads_.front().until <= turn.now; reads_.pop_front())
    barrier_.give_up(reads_.front().ticket);
  if (replica.raft().leader() == nobody) return;
  if (const auto question = barrier_.question(turn.now))
    ask(turn, replica.raft().leader(), {*question, kv::AskReadIndex{}});
}

}  // namespace lockstep::sim::one_leader
