#include "sim/protocols/raft/watch.hpp"

#include <algorithm>
#include <cmath>

#include "core/raft/recovery.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/raft/quorum_reach.hpp"

namespace lockstep::sim {
namespace {

RaftView view_of(const raft::Raft& raft) {
  return {.term = raft.term(),
          .vote = raft.vote(),
          .role = raft.role(),
          .commit = raft.commit(),
          .last_index = raft.log().last_index(),
          .last_term = raft.log().last_term()};
}

// The records of a step that made several writes, in order.
[[gnu::noinline]] std::vector<raft::Record> all_written(
    const Effects<kv::Replica::Alphabet>& effects) {
  std::vector<raft::Record> joined;
  for (const auto& effect : effects) {
    if (const auto* persist = std::get_if<Persist<raft::Record>>(&effect))
      joined.insert(joined.end(), persist->records.begin(), persist->records.end());
  }
  return joined;
}

void fold_revisions(Digest& digest, const kv::Store& store) {
  const kv::Stamps& stamps = store.stamps();
  fold(digest, stamps.since());
  digest.word(stamps.weight());
  for (const auto& [key, value] : store.data()) fold(digest, stamps.of(key));
  digest.word(store.leases().size());
  std::vector<kv::Saved> leases;  // for their ids alone
  store.leases().save(leases);
  for (const kv::Saved& saved : leases) {
    const kv::LeaseId id = std::get<kv::SavedLease>(saved).id;
    fold(digest, id);
    if (const kv::Lease* const lease = store.leases().find(id)) fold(digest, *lease);
    fold(digest, store.leases().keys_of(id, store.data().size()));
  }
  fold(digest, store.leases().patience(store.time()));
  fold(digest, store.tokens().is_closed());
  for (const auto& [id, token] : store.tokens().all()) {
    fold(digest, id);
    fold(digest, token);
    fold(digest, store.tokens().with_hash(token.hash));
    digest.word(stamps.weight(id));
  }
}

// Not by a scan of it: that is what is checked.
std::uint64_t print_of(const kv::Store& store) {
  Digest digest;
  for (const auto& item : store.data()) fold(digest, item);
  digest.word(store.session_count());
  digest.word(store.answer_bytes());
  fold(digest, store.time());
  if (store.has_revisions()) fold_revisions(digest, store);
  return digest.value();
}

// Whom nobody calls hears no leader: who is no member, or no longer.
bool is_called(const raft::Raft& leader, std::uint32_t n) {
  const auto& members = leader.members();
  return std::binary_search(members.begin(), members.end(), NodeId(n + 1));
}

}  // namespace

RaftWatch::RaftWatch(const Scenario& scenario, const StoreConfig& config)
    : nodes_(scenario.nodes),
      named_(config.members > 0),
      leases_(config.reads == kv::Reads::lease),
      true_clocks_(std::none_of(
          scenario.faults.begin(), scenario.faults.end(),
          [](const Fault& fault) { return std::holds_alternative<ClockFault>(fault.action); })),
      silences_(scenario.nodes),
      lease_ends_(scenario.nodes),
      members_(first_members(config.members, scenario.nodes)),
      rules_(scenario.nodes),
      roles_(scenario.nodes, raft::RoleName::follower),
      snapshots_(scenario.nodes),
      grown_(scenario.nodes),
      dynamic_quorum_(config.raft.dynamic_quorum) {}

void RaftWatch::started(Instant now, NodeId node, const std::vector<raft::Record>& durable,
                        std::uint32_t wiped) {
  rules_.started(now, node, durable,
                 named_ ? raft_member(node, wiped, nodes_).folder : raft::FolderId());
  roles_[node.value() - 1] = raft::RoleName::follower;
  snapshots_[node.value() - 1] = {};
  grown_[node.value() - 1].is_full = false;
}

void RaftWatch::refounded(NodeId founder, const std::vector<raft::Record>& records) {
  const raft::SnapshotBegin first = raft::recover(records).snapshot;
  rules_ = RaftRules(nodes_);
  rules_.founded(founder, first.index, first.term);
  members_ = first.configuration;
  newest_term_ = first.term;
  silences_.assign(nodes_, {});
}

void RaftWatch::role_changed(NodeId node, raft::RoleName before, raft::RoleName after) {
  const bool led = before == raft::RoleName::leader;
  const bool leads = after == raft::RoleName::leader;
  leaders_now_ += static_cast<int>(leads) - static_cast<int>(led);
  two_leaders_ = two_leaders_ || leaders_now_ > 1;
  if (led && !leads && node == newest_leader_) newest_leads_ = false;
  changed_ = true;
}

void RaftWatch::stepped(Instant now, NodeId node, const kv::Replica& machine,
                        const Event<Alphabet>& event, const Effects<Alphabet>& effects) {
  const raft::Raft& raft = machine.raft();
  std::span<const raft::Record> persisted;
  int writes = 0;
  bool may_promise = false;
  for (const auto& effect : effects) {
    if (const auto* send = std::get_if<Send<raft::Message>>(&effect)) {
      if (std::holds_alternative<raft::AppendEntries>(send->message)) continue;
      may_promise = true;
      look_at(*send);
    } else if (const auto* persist = std::get_if<Persist<raft::Record>>(&effect)) {
      persisted = persist->records;
      ++writes;
    } else if (const auto* notify = std::get_if<Notify<raft::Notice>>(&effect)) {
      look_at(now, node, notify->notice);
    } else if (const auto* answer = std::get_if<Answer<kv::Reply>>(&effect)) {
      look_at(now, node, event, *answer);
    }
  }
  raft::RoleName& role = roles_[node.value() - 1];
  if (role != raft.role()) {
    role_changed(node, role, raft.role());
    role = raft.role();
  }
  if (Grown& grown = grown_[node.value() - 1]; grown.commit != raft.commit()) {
    const auto sessions = static_cast<std::uint32_t>(machine.store().session_count());
    session_ended_ = session_ended_ || (grown.commit < raft.commit() && sessions < grown.sessions);
    grown = {raft.commit(), now, sessions, grown.is_full};
  }
  if (const auto* sampled = std::get_if<Sampled>(&event))
    grown_[node.value() - 1].is_full = sampled->vitals.disk_full;
  if (const auto* durable = std::get_if<Persisted>(&event))
    rules_.told_durable(node, durable->upto);
  if (const auto* received = std::get_if<Received<raft::Message>>(&event)) {
    const auto* piece = std::get_if<raft::InstallSnapshot>(&received->message);
    const auto* part = raft::part_in(received->message);
    snapshot_installed_ =
        snapshot_installed_ || (part && part->last && raft.snapshot_index() == piece->index);
  }
  if (named_) look_at_members(raft);
  if (writes <= 1) [[likely]] {
    rules_.stepped(now, node, view_of(raft), persisted);
  } else {
    rules_.stepped(now, node, view_of(raft), all_written(effects));
  }
  if (named_) look_at_state(now, node, machine);
  if (leases_ && true_clocks_) {
    look_at_leases(now, node, raft);
    look_at_silence(now, node, raft, event, effects);
  }
  if (may_promise) {
    for (const auto& effect : effects) {
      if (const auto* send = std::get_if<Send<raft::Message>>(&effect))
        rules_.sent(now, node, send->to, send->message);
    }
  }
  if (rules_.found()) [[unlikely]]
    violations_ = rules_.take();
}

// As if everybody were asked for a read at each step of a leader: clients seldom hit the moment.
void RaftWatch::look_at_leases(Instant now, NodeId node, const raft::Raft& raft) {
  lease_ends_[node.value() - 1] = raft.lease_end();
  if (raft.role() != raft::RoleName::leader) return;
  for (std::uint32_t n = 0; n < nodes_; ++n) {
    if (roles_[n] == raft::RoleName::leader && now < lease_ends_[n])
      rules_.reads_by_lease(now, NodeId(n + 1));
  }
}

void RaftWatch::look_at_silence(Instant now, NodeId node, const raft::Raft& raft,
                                const Event<Alphabet>& event, const Effects<Alphabet>& effects) {
  Silence& silence = silences_[node.value() - 1];
  if (const auto* received = std::get_if<Received<raft::Message>>(&event)) {
    const raft::Message& message = received->message;
    const auto* append = std::get_if<raft::AppendEntries>(&message);
    if (append != nullptr && append->term == raft.term()) silence.heard = now;
    if (std::holds_alternative<raft::TimeoutNow>(message) ||
        std::holds_alternative<raft::SuccessorVoteRequest>(message))
      silence = {};
  }
  for (const auto& effect : effects) {
    const auto* send = std::get_if<Send<raft::Message>>(&effect);
    if (const auto* answer =
            send != nullptr ? std::get_if<raft::MemberAnswer>(&send->message) : nullptr)
      silence.until = std::max(silence.until, silence.heard + answer->silence);
    const auto* notify = std::get_if<Notify<raft::Notice>>(&effect);
    if (notify != nullptr && std::holds_alternative<raft::VoteCast>(notify->notice))
      rules_.votes(now, node, silence.until);
  }
}

void RaftWatch::look_at_state(Instant now, NodeId node, const kv::Replica& machine) {
  const raft::Raft& raft = machine.raft();
  rules_.goes_by(now, node, raft.configured_at());
  const Snapshots is{raft.snapshot_index(), raft.writes_snapshot()};
  const Snapshots was = std::exchange(snapshots_[node.value() - 1], is);
  if ((is.writes && !was.writes) || (is.newest != was.newest && is.newest == machine.applied()))
    rules_.has_state(now, node, machine.applied(), print_of(machine.store()));
}

void RaftWatch::look_at_members(const raft::Raft& raft) {
  const raft::Configuration& now = raft.configuration();
  if (raft.role() != raft::RoleName::leader || raft.configured_at() == raft::LogIndex() ||
      raft.commit() < raft.configured_at() || now.is_joint() || now.voters == members_.voters)
    return;
  news_ = "the members are";
  for (const raft::Member& member : now.voters) {
    const bool known =
        std::find(members_.voters.begin(), members_.voters.end(), member) != members_.voters.end();
    const bool came_back =
        !known && std::any_of(members_.voters.begin(), members_.voters.end(),
                              [&](const raft::Member& one) { return one.node == member.node; });
    news_ += " " + display_name(member.node) + (came_back ? " (with another disk)" : "");
  }
  members_ = now;
}

inline void RaftWatch::look_at(const Send<raft::Message>& send) {
  if (std::holds_alternative<raft::AppendAccepted>(send.message)) return;
  vote_refused_ = vote_refused_ || std::holds_alternative<raft::VoteRefused>(send.message);
  pre_vote_refused_ =
      pre_vote_refused_ || std::holds_alternative<raft::PreVoteRefused>(send.message);
  rejected_ = rejected_ || raft::answer_in<raft::AppendRejected>(send.message) != nullptr;
}

void RaftWatch::look_at(Instant now, NodeId node, const raft::Notice& notice) {
  changed_ = true;
  if (const auto* leader = std::get_if<raft::BecameLeader>(&notice)) {
    ++leaders_;
    leader_changed_ = leader_changed_ || (newest_leader_ != nobody && newest_leader_ != node);
    if (leader->term >= newest_term_) {
      newest_leader_ = node;
      newest_term_ = leader->term;
      newest_leads_ = true;
      elected_ = now;
    }
    if (!first_elected_) first_elected_ = now;
  } else if (std::holds_alternative<raft::BecameCandidate>(notice)) {
    ++candidacies_;
    split_vote_ = split_vote_ || roles_[node.value() - 1] == raft::RoleName::candidate;
  } else if (const auto* committed = std::get_if<raft::Committed>(&notice)) {
    committed_ = std::max(committed_, committed->index);
  }
  if (const auto* changed = std::get_if<raft::ConfigurationChanged>(&notice)) {
    members_changed_ = members_changed_ || changed->index > raft::LogIndex(1);
    ++configurations_;
  }
  overwritten_ = overwritten_ || std::holds_alternative<raft::LogTruncated>(notice);
  if (const auto* down = std::get_if<raft::SteppedDown>(&notice)) {
    stepped_down_ = true;
    transferred_ = transferred_ || down->reason == raft::StepDown::transferred;
    disk_stalled_ = disk_stalled_ || down->reason == raft::StepDown::stalled_disk;
  }
}

void RaftWatch::look_at(Instant now, NodeId node, const Event<Alphabet>& event,
                        const Answer<kv::Reply>& answer) {
  if (std::holds_alternative<kv::NotLeader>(answer.reply)) not_leader_ = true;
  // A write answered in the very step that brought it was done before.
  const auto* requested = std::get_if<Requested<kv::Request>>(&event);
  if (requested == nullptr || !std::holds_alternative<kv::Completed>(answer.reply)) return;
  const auto* request = std::get_if<kv::ClientRequest>(&requested->request);
  if (request == nullptr || requested->id != answer.id) return;
  if (!kv::is_read(request->operation)) {
    duplicate_ = true;
  } else if (leases_) {
    read_by_lease_ = true;
    rules_.reads_by_lease(now, node);
  }
}

void RaftWatch::crashed(Instant, NodeId node, const kv::Replica&) {
  raft::RoleName& role = roles_[node.value() - 1];
  if (role != raft::RoleName::follower) role_changed(node, role, raft::RoleName::follower);
  role = raft::RoleName::follower;
  changed_ = true;
}

bool RaftWatch::settled(const Cluster<kv::Replica>& cluster) const {
  if (newest_leader_ == nobody) return false;
  const auto* leader = cluster.machines[newest_leader_.value() - 1];
  if (leader == nullptr || leader->raft().role() != raft::RoleName::leader) return false;
  const raft::Raft& raft = leader->raft();
  if (raft.commit() == raft::LogIndex() || raft.log().term_at(raft.commit()) != raft.term())
    return false;
  for (const EndpointSet& group : cluster.groups) {
    if (std::find(group.begin(), group.end(), newest_leader_.value() - 1) == group.end()) continue;
    return std::all_of(group.begin(), group.end(), [&](std::uint32_t n) {
      return !is_called(raft, n) || (cluster.machines[n]->raft().leader() == newest_leader_ &&
                                     cluster.machines[n]->raft().term() == raft.term());
    });
  }
  return false;
}

ServiceState RaftWatch::service(const Cluster<kv::Replica>& cluster) const {
  if (newest_leader_ == nobody) return {};
  const std::uint32_t n = newest_leader_.value() - 1;
  const kv::Replica* const leader = cluster.machines[n];
  const bool leads =
      leader != nullptr && leader->raft().role() == raft::RoleName::leader &&
      (dynamic_quorum_ || has_raft_quorum(leader->raft().configuration(),
                                          reached_by(n, cluster.groups, cluster.links)));
  return {.has_leader = leads, .serves = leads};
}

void RaftWatch::complete_figures(Instant, const ServiceTimeline& timeline, Outcome& outcome) {
  if (!timeline.has_leader()) set_figure("stable_leader_ms", std::nan(""), outcome);
}

void RaftWatch::finished(Instant now, const Cluster<kv::Replica>& cluster) {
  for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
    if (cluster.machines[n] == nullptr) continue;
    const raft::Log& log = cluster.machines[n]->raft().log();
    rules_.finished(
        now, NodeId(n + 1), log.base(), log.last_index(),
        [&log](raft::LogIndex index) -> const raft::Entry& { return log.entry(index); });
  }
  for (auto& violation : rules_.take()) violations_.push_back(std::move(violation));
}

void RaftWatch::judge_stragglers(Instant now, const Cluster<kv::Replica>& cluster) {
  for (const EndpointSet& group : cluster.groups) {
    if (std::find(group.begin(), group.end(), newest_leader_.value() - 1) == group.end()) continue;
    for (const std::uint32_t n : group) {
      const raft::LogIndex commit = cluster.machines[n]->raft().commit();
      const bool moves = now - grown_[n].at < (now - quiet_at_) / 2;
      if (commit >= quiet_commit_ || moves || grown_[n].is_full) continue;
      if (!is_called(cluster.machines[newest_leader_.value() - 1]->raft(), n)) continue;
      violations_.push_back({"follower left behind",
                             "n" + std::to_string(n + 1) + " has commit index " + to_text(commit) +
                                 " at the end of the run, but index " + to_text(quiet_commit_) +
                                 " was already committed when the faults ended",
                             NodeId(n + 1), now});
    }
  }
}

void RaftWatch::add_witnesses(std::set<std::string>& witnesses) const {
  const std::pair<bool, const char*> seen[] = {
      {leader_changed_, "leader_changed"},      {split_vote_, "split_vote"},
      {overwritten_, "entries_overwritten"},    {two_leaders_, "stale_leader"},
      {vote_refused_, "vote_refused"},          {pre_vote_refused_, "pre_vote_refused"},
      {stepped_down_, "leader_stepped_down"},   {rejected_, "append_rejected"},
      {duplicate_, "duplicate_suppressed"},     {not_leader_, "not_leader_answered"},
      {transferred_, "leadership_transferred"}, {disk_stalled_, "leader_disk_stalled"},
      {members_changed_, "members_changed"},    {snapshot_installed_, "snapshot_installed"},
      {read_by_lease_, "read_by_lease"},        {session_ended_, "session_ended"}};
  for (const auto& [was, name] : seen) {
    if (was) witnesses.insert(name);
  }
}

void RaftWatch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  const double none = std::nan("");
  figures.emplace_back("candidacies", static_cast<double>(candidacies_));
  figures.emplace_back("leaders_elected", static_cast<double>(leaders_));
  figures.emplace_back("highest_term", static_cast<double>(newest_term_.value()));
  figures.emplace_back("first_leader_ms",
                       first_elected_ ? first_elected_->since_start().milliseconds() : none);
  figures.emplace_back("stable_leader_ms",
                       newest_leads_ ? elected_.since_start().milliseconds() : none);
  figures.emplace_back("entries_committed", static_cast<double>(committed_.value()));
}

void RaftWatch::list_checks(CheckList& checks) const {
  if (leases_ && !true_clocks_)
    checks.skipped("stale lease", "a clock fault changes the length of leases", "leave it out");
}

void RaftWatch::add_signs(PremiseSigns& signs) const {
  rules_.add_signs(signs);
  if (leases_ && !true_clocks_) signs.expect("read_lease_held");
}

}  // namespace lockstep::sim
