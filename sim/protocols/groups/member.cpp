#include "sim/protocols/groups/member.hpp"

#include "core/groups/system_group.hpp"

namespace lockstep::sim::sharded {
namespace {

using groups::system_group;

// Above the Router's tickets and the ids of clients' requests.
constexpr std::uint64_t own_numbers = std::uint64_t{1} << 63;
constexpr std::size_t groups_side = 0, system_side = 1;

groups::Config config_of_member(NodeId node, const Plan& plan) {
  groups::Config own = plan.node;
  own.holds_groups = groups::is_among(own.nodes, node);
  // The last node is a coordinator, and may lead the system group.
  if (plan.setup.system) own.nodes = roster_of(plan.coordinators.back().value()).nodes();
  return own;
}

kv::Request membership_request(const Roster& roster, const raft::Raft& system) {
  if (roster.names_folders())
    return raft::Consent{raft::LogIndex(roster.number.value()), roster.voters};
  raft::ChangeMembers change{roster.nodes(), system.members(), {}};
  std::erase_if(change.remove, [&](NodeId node) { return groups::is_among(change.add, node); });
  return change;
}

}  // namespace

Member::Member(NodeId self, const Plan& plan, std::uint64_t seed)
    : Node(self, config_of_member(self, plan), seed),
      id_(self),
      settings_(plan.node),
      setup_(plan.setup.system),
      system_seed_(mix_seed(seed, system_group.value())),
      system_alarms_(plan.node.raft.heartbeat),
      last_number_(own_numbers | seed >> 3) {}

bool Member::is_plain() const {
  return setup_->shard_at && !system_->store().handover().is_frozen();
}

void Member::step(Instant now, const Event<Alphabet>& event, Out& out) {
  if (!setup_) return Node::step(now, event, out);
  Step step{now, out};
  if (const auto* started = std::get_if<Started<groups::Record>>(&event)) {
    boot(step, started->records);
  } else if (const auto* received = std::get_if<Received<groups::Message>>(&event)) {
    deliver(step, received->from, received->message);
  } else if (const auto* asked = std::get_if<Requested<groups::Request>>(&event)) {
    route(step, *asked);
  } else if (const auto* durable = std::get_if<Persisted>(&event)) {
    const RecordShares::Told told = shares_.persisted(durable->upto);
    if (told[groups_side]) step_groups(step, Persisted{*told[groups_side]});
    if (told[system_side]) step_system(step, Persisted{*told[system_side]});
  } else if (const auto* sampled = std::get_if<Sampled>(&event)) {
    step_groups(step, event);
    step_system(step, *sampled);
  } else if (std::get<TimerFired<groups::Timer>>(event).epoch == wake_epoch_) {
    wake(step);
  }
  if (const std::uint32_t reached = system_->raft().configuration().level; reached > level())
    step_groups(step, Requested<groups::Request>{{}, groups::ClusterLevel{reached}});
  for (; !step.to_itself.empty(); step.to_itself.pop_front())
    deliver(step, id_, step.to_itself.front());
  set_alarm(step);
}

void Member::boot(Step& step, const std::vector<groups::Record>& records) {
  Started<groups::Record> of_groups;
  Started<raft::Record> of_system;
  FolderId folder(system_seed_ | 1);  // after a wipe
  for (const groups::Record& one : records) {
    if (one.group == system_group) {
      folder = one.folder;
      of_system.records.push_back(one.record);
    } else {
      of_groups.records.push_back(one);
    }
  }
  kv::Config config{
      .raft = settings_.raft, .session_idle = Duration(), .watch_bytes = settings_.watch_bytes};
  config.raft.asks_consent = setup_->maintenance;
  system_.emplace(raft::Member{id_, folder}, config, system_seed_);
  expires_next_ = step.now;
  step_system(step, of_system);
  step_groups(step, of_groups);
}

void Member::deliver(Step& step, NodeId from, const groups::Message& message) {
  const auto* const parcel = std::get_if<groups::Parcel>(&message);
  const auto* const told = std::get_if<groups::Told>(&message);
  if (const auto* inquiry = std::get_if<groups::LeaseInquiry>(&message)) {
    if (auto ended = expiry_.hear(*system_, *inquiry)) post(step, from, *std::move(ended));
  } else if (groups::is_for_system_group(message)) {
    serve_system(step, from, std::get<groups::Ask>(message));
  } else if (parcel != nullptr && parcel->messages.front().group == system_group) {
    step_system(step, Received<raft::Message>{from, parcel->messages.front().message});
  } else if (told != nullptr && forwarded_.contains(told->ticket)) {
    step.out.emplace_back(Answer<groups::Reply>{forwarded_.extract(told->ticket).mapped(),
                                                std::get<kv::Reply>(told->answer)});
  } else {
    step_groups(step, Received<groups::Message>{from, message});
  }
}

void Member::route(Step& step, const Requested<groups::Request>& asked) {
  if (const auto* wanted = std::get_if<groups::ClusterLevel>(&asked.request))
    return step_system(step, Requested<kv::Request>{{}, kv::RaiseLevel{wanted->level}});
  if (const auto* roster = std::get_if<Roster>(&asked.request))
    return step_system(step,
                       Requested<kv::Request>{{}, membership_request(*roster, system_->raft())});
  if (asked.request == groups::Request(groups::ChangeMap{groups::LeaveGroup{system_group}}))
    return step_system(
        step, Requested<kv::Request>{{}, kv::HandoverStep{kv::BeginHandover{"simulated"}}});
  if (std::holds_alternative<kv::OpenSession>(asked.request))
    return forward(step, asked.id, kv::OpenSession{});
  if (const auto* request = std::get_if<kv::ClientRequest>(&asked.request)) {
    const auto* const action = std::get_if<kv::Authorized>(&request->operation);
    if (is_plain() || (action != nullptr && std::holds_alternative<kv::GrantLease>(action->action)))
      return forward(step, asked.id, *request);
    if (auto known = system_->store().answer_before_freeze(*request)) {
      step.out.emplace_back(Answer<groups::Reply>{asked.id, *std::move(known)});
      return;
    }
  }
  step_groups(step, asked);
}

void Member::forward(Step& step, RequestId id, groups::Call call) {
  const groups::Ticket ticket(++last_number_);
  forwarded_[ticket] = id;
  const NodeId leader = system_->raft().leader();
  post(step, leader == nobody ? id_ : leader, groups::Ask{ticket, system_group, std::move(call)});
}

void Member::serve_system(Step& step, NodeId from, const groups::Ask& ask) {
  kv::Request request = kv::OpenSession{};
  if (const auto* of_client = std::get_if<kv::ClientRequest>(&ask.word))
    request = *of_client;
  else if (const auto handover = groups::handover_step_for(*system_, ask.word))
    request = *handover;
  else if (!std::holds_alternative<kv::OpenSession>(ask.word))
    return post(step, from, groups::answer_of_system_group(*system_, ask, settings_.piece_bytes));
  const RequestId id(++last_number_);
  askers_[id] = {from, ask};
  step_system(step, Requested<kv::Request>{id, std::move(request)});
}

void Member::answer_asker(Step& step, const Answer<kv::Reply>& answer) {
  const auto asker = askers_.extract(answer.id);
  if (!asker) return;
  const auto& [from, ask] = asker.mapped();
  const bool is_forwarded = ask.ticket.value() >= own_numbers;
  post(step, from,
       is_forwarded
           ? groups::Told{ask.ticket, system_group, answer.reply}
           : groups::answer_of_system_group(*system_, ask, settings_.piece_bytes, answer.reply));
}

void Member::wake(Step& step) {
  wakes_at_.reset();
  while (const auto rung = system_alarms_.ring(step.now))
    step_system(step, TimerFired<raft::Timer>{rung->timer, rung->epoch});
  // The checker expects one step of the Node at a time.
  if (groups_alarm_ && groups_alarm_->at <= step.now)
    step_groups(step,
                TimerFired<groups::Timer>{{}, std::exchange(groups_alarm_, std::nullopt)->epoch});
  else if (expires_next_ <= step.now)
    expire_leases(step);
}

void Member::expire_leases(Step& step) {
  expires_next_ = system_alarms_.beat_after(step.now);
  if (is_plain()) return;
  const groups::LeaseExpiry::Work work = expiry_.look(step.now, *system_, *this, level());
  for (const groups::EndLease& deletion : work.deletions) {
    const RequestId id(++last_number_);
    deletions_[id] = deletion;
    step_groups(step, Requested<groups::Request>{id, deletion});
  }
  for (const groups::LeaseInquiry& inquiry : work.inquiries) {
    for (const NodeId peer : system_->raft().members()) {
      if (peer != id_) post(step, peer, inquiry);
    }
  }
}

void Member::step_groups(Step& step, const Event<Alphabet>& event) {
  Out effects;
  Node::step(step.now, event, effects);
  for (auto& effect : effects) {
    const auto* const answer = std::get_if<Answer<groups::Reply>>(&effect);
    if (const auto* persist = std::get_if<Persist<groups::Record>>(&effect))
      shares_.wrote(groups_side, persist->records.size());
    if (auto* const sent = std::get_if<Send<groups::Message>>(&effect))
      post(step, sent->to, std::move(sent->message));
    else if (const auto* alarm = std::get_if<SetTimer<groups::Timer>>(&effect))
      groups_alarm_ = *alarm;
    else if (answer != nullptr && deletions_.contains(answer->id))
      expiry_.finished(deletions_.extract(answer->id).mapped());
    else
      step.out.push_back(std::move(effect));
  }
}

void Member::step_system(Step& step, const Event<kv::Replica::Alphabet>& event) {
  kv::Replica::Out effects;
  system_->step(step.now, event, effects);
  for (const auto& effect : effects) {
    if (const auto* sent = std::get_if<Send<raft::Message>>(&effect)) {
      post(step, sent->to, groups::Parcel{{{system_group, sent->message}}});
    } else if (const auto* alarm = std::get_if<SetTimer<raft::Timer>>(&effect)) {
      system_alarms_.set(step.now, system_group, *alarm);
    } else if (const auto* cancel = std::get_if<CancelTimer<raft::Timer>>(&effect)) {
      system_alarms_.cancel(system_group, cancel->timer);
    } else if (const auto* answer = std::get_if<Answer<kv::Reply>>(&effect)) {
      answer_asker(step, *answer);
    } else if (const auto* persist = std::get_if<Persist<raft::Record>>(&effect)) {
      shares_.wrote(system_side, persist->records.size());
      for (const raft::Record& record : persist->records)
        step.out.emplace_back(
            Persist<groups::Record>{{{system_group, system_->raft().folder(), record}}});
    }
  }
}

void Member::post(Step& step, NodeId to, groups::Message message) const {
  if (to == id_)
    step.to_itself.push_back(std::move(message));
  else
    step.out.emplace_back(Send<groups::Message>{to, std::move(message)});
}

void Member::set_alarm(Step& step) {
  Instant first = std::min(expires_next_, system_alarms_.due().value_or(expires_next_));
  if (groups_alarm_) first = std::min(first, groups_alarm_->at);
  if (wakes_at_ && *wakes_at_ <= first) return;
  wakes_at_ = first;
  step.out.emplace_back(SetTimer<groups::Timer>{{}, ++wake_epoch_, first});
}

}  // namespace lockstep::sim::sharded
