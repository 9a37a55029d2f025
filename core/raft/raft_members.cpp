// Members that change: joint consensus (Raft, section 6), learners first (dissertation, section
// 4.2.1).
//
// A leader goes on with a change wherever it finds one in its log, so that none is left halfway
// when the leader goes:
//
//   wanted    those who shall vote learn; when all have caught up, the next
//   joint     two majorities decide; when that is committed, the next
//   settled   the new voters alone
//
// A voter that came back with another folder takes the same way from where it has caught up. One
// change at a time, each committed before the next. A majority of the voters before it takes part
// in every step, so two leaders that begin different ones cannot both succeed.
//
// Where a server was started with a list, the first configuration has the same nodes and names
// their folders as well.
#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

bool lists(const std::vector<NodeId>& nodes, NodeId node) {
  return std::binary_search(nodes.begin(), nodes.end(), node);
}

std::vector<NodeId> nodes_of(const std::vector<Member>& members) {
  std::vector<NodeId> nodes;
  for (const Member& member : members) nodes.push_back(member.node);
  return nodes;
}

// Sorted, each once.
std::vector<NodeId> changed(std::vector<NodeId> nodes, const std::vector<NodeId>& add,
                            const std::vector<NodeId>& remove) {
  nodes.insert(nodes.end(), add.begin(), add.end());
  std::erase_if(nodes, [&](NodeId node) {
    return node == nobody || is_client(node) ||
           std::find(remove.begin(), remove.end(), node) != remove.end();
  });
  std::sort(nodes.begin(), nodes.end());
  nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
  return nodes;
}

}  // namespace

void Raft::configure() {
  was_named_ = was_named_ || configured_at() != LogIndex{};
  electorate_ = Electorate(configuration(), self_, configured_at() == LogIndex{});
}

void Raft::found_configurations(LogIndex from) {
  bool any = false;
  for (LogIndex i = std::max(from, log_.base().next()); i <= log_.last_index(); ++i) {
    if (log_.entry(i).kind != EntryKind::configuration) continue;
    auto found = configuration_in(log_.entry(i));
    check(found.has_value(), "a log takes only configurations that it can go by");
    configurations_.push_back({i, *std::move(found)});
    any = true;
  }
  if (any) configure();
}

void Raft::forget_configurations(LogIndex from) {
  if (configured_at() < from) return;
  while (configured_at() >= from) configurations_.pop_back();
  configure();
}

// The newest configuration is another one: what the leader knows of the members that stay stays.
void Raft::reseat(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  const Electorate before = electorate_;
  configure();
  std::vector<Progress> members;
  for (std::size_t i = 0; i < electorate_.nodes().size(); ++i) {
    const auto place = before.place_of(electorate_.nodes()[i]);
    members.push_back(place ? leader.members[*place]
                            : fresh_progress(turn.now, electorate_.folder_at(i)));
  }
  leader.members = std::move(members);
  leader.changes = true;
  notify(turn, ConfigurationChanged{configured_at()});
}

bool Raft::may_change() const {
  const auto& leader = std::get<Leader>(role_);
  return commit_ >= configured_at() && !leader.transfer && !disk_full_;
}

// Also while it lacks an entry because one message overtook another.
bool Raft::is_there(Instant now, std::size_t place) const {
  const Progress& progress = std::get<Leader>(role_).members[place];
  if (place == electorate_.own_place()) return true;
  const bool has_answered = progress.sending == Sending::replicate || progress.match != LogIndex{};
  return progress.folder != FolderId{} && has_answered &&
         now < progress.heard + config_.election_timeout_low;
}

bool Raft::has_caught_up(Instant now, std::size_t place) const {
  const auto& leader = std::get<Leader>(role_);
  const Progress& progress = leader.members[place];
  if (place == electorate_.own_place()) return true;
  return is_there(now, place) && progress.sending == Sending::replicate &&
         progress.match >= leader.mark;
}

Configuration Raft::next_configuration(Instant now) const {
  const auto& members = std::get<Leader>(role_).members;
  Configuration next = configuration();
  if (next.is_joint()) {
    next.outgoing.clear();
    next.learn({});
    return next;
  }
  const std::vector<NodeId> now_voting = nodes_of(next.voters);
  const std::vector<NodeId> shall_vote = next.wanted.empty() ? now_voting : next.wanted;
  std::vector<Member> voters;
  std::size_t there = 0;
  for (const NodeId node : shall_vote) {
    const std::size_t place = *electorate_.place_of(node);
    const bool caught_up = has_caught_up(now, place);
    const FolderId named = electorate_.folder_at(place);
    // A new one waits until it has caught up; who votes already may be away.
    if (!caught_up && !lists(now_voting, node)) return configuration();
    there += caught_up ? 1 : 0;
    voters.push_back({node, caught_up ? members[place].folder : named});
  }
  if (voters == next.voters && next.wanted.empty()) return next;
  if (there < majority(voters.size())) return configuration();
  next.wanted.clear();
  if (voters == next.voters) return next;
  std::erase_if(next.learners,
                [&](const Member& member) { return lists(shall_vote, member.node); });
  next.outgoing = std::exchange(next.voters, std::move(voters));
  next.learn({});
  return next;
}

void Raft::adopt(Turn& turn, Configuration next) {
  append(turn, entry_of(term_, next));
  replicate(turn);  // those who go are told as well
  configurations_.push_back({log_.last_index(), std::move(next)});
  reseat(turn);
  replicate(turn);
  confirm_reads(turn);  // whoever's answer they wait for may decide no longer
}

RosterNumber Raft::roster_number() const {
  return RosterNumber(committed_configuration().at.value());
}

Roster Raft::roster() const {
  const Configuration& is = committed_configuration().is;
  return {roster_number(), is.voters, is.outgoing, nodes_of(is.learners)};
}

bool Raft::needs_consent(const Configuration& next) const {
  return config_.asks_consent && next.is_joint() != configuration().is_joint();
}

std::optional<Consent> Raft::wants_consent(Instant now) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (!leader || !leader->changes || configured_at() == LogIndex{} || !may_change()) return {};
  Configuration next = next_configuration(now);
  if (!needs_consent(next)) return {};
  return Consent{configured_at(), std::move(next.voters)};
}

void Raft::on(Turn& turn, RequestId id, const Consent& consent) {
  if (wants_consent(turn.now) != consent)
    return answer(turn, id, ChangeRefused{NoChange::another_pending});
  change_members(turn, true);
  answer(turn, id, ChangeBegun{configured_at()});
}

void Raft::change_members(Turn& turn, bool consented) {
  auto* leader = std::get_if<Leader>(&role_);
  if (!leader || !leader->changes || configured_at() == LogIndex{} || !may_change()) return;
  const Configuration next = next_configuration(turn.now);
  // Also one that was elected before it knew that its removal is committed.
  const bool goes = !lists(nodes_of(next.voters), self_);
  if (next == configuration() && !goes) {
    // Somebody who is not there yet, or that has another folder, may come.
    const auto awaits = [&](std::size_t i) {
      return electorate_.may_lead(i) && !electorate_.may_lead(i, leader->members[i].folder);
    };
    leader->changes = !next.wanted.empty();
    for (std::size_t i = 0; i < members().size(); ++i) leader->changes |= awaits(i);
    return;
  }
  if (needs_consent(next) && !consented) return;
  if (goes) {
    // Who goes hands over first: the successor finds in the log what was begun. Where all are new,
    // one of them can lead once the old and the new decide together.
    const auto successor = fittest_of(turn.now, next.voters);
    if (successor) return begin_transfer(turn, *successor);
    if (!next.is_joint() || next == configuration()) return;
  }
  adopt(turn, next);
}

std::optional<std::size_t> Raft::fittest_of(Instant now, const std::vector<Member>& those) const {
  const auto& members = std::get<Leader>(role_).members;
  std::optional<std::size_t> fittest;
  for (const Member& member : those) {
    const std::size_t place = *electorate_.place_of(member.node);
    if (!electorate_.may_lead(place, members[place].folder) || !has_caught_up(now, place)) continue;
    if (!fittest || members[*fittest].match < members[place].match) fittest = place;
  }
  return fittest;
}

std::optional<NoChange> Raft::refusal(Instant now, const std::vector<NodeId>& wish) const {
  if (configured_at() == LogIndex{}) return NoChange::unnamed;
  if (wish.empty()) return NoChange::nobody_left;
  if (!may_change() || configuration().is_joint()) return NoChange::another_pending;
  const std::vector<NodeId> voting = nodes_of(configuration().voters);
  if (wish == voting) return std::nullopt;  // learners and addresses move no majority
  std::size_t there = 0;
  for (const NodeId node : wish)
    there += !lists(voting, node) || is_there(now, *electorate_.place_of(node)) ? 1 : 0;
  if (there < majority(wish.size())) return NoChange::no_majority;
  return std::nullopt;
}

void Raft::on(Turn& turn, RequestId id, const ChangeMembers& wish) {
  if (!std::holds_alternative<Leader>(role_)) return answer(turn, id, NotLeader{leader()});
  Configuration next = configuration();
  const std::vector<NodeId> voting = nodes_of(next.voters);
  const std::vector<NodeId> none;
  std::vector<NodeId> wanted = changed(next.wanted.empty() || wish.cancel ? voting : next.wanted,
                                       wish.learners ? none : wish.add, wish.remove);
  const auto learning = changed(nodes_of(next.learners), none, wish.cancel ? next.wanted : none);
  if (const auto reason = refusal(turn.now, wanted))
    return answer(turn, id, ChangeRefused{*reason});
  next.wanted = wanted == voting ? std::vector<NodeId>{} : std::move(wanted);
  next.learners.clear();
  for (const NodeId node : changed(learning, wish.add, wish.remove)) {
    if (lists(voting, node)) continue;
    const auto place = electorate_.place_of(node);
    next.learners.push_back({node, place ? electorate_.folder_at(*place) : FolderId{}});
  }
  next.learn(wish.contacts);
  if (next == configuration()) return answer(turn, id, ChangeBegun{configured_at()});
  next.taken_back = next.wanted.empty() && !configuration().wanted.empty();
  answer(turn, id, ChangeBegun{log_.last_index().next()});
  adopt(turn, std::move(next));
}

void Raft::on(Turn& turn, RequestId id, const ListMembers& list) {
  if (configured_at() != LogIndex{}) return answer(turn, id, ChangeRefused{NoChange::named});
  const Configuration listed = configuration_of(list.members);
  const bool fits = flaw_in(listed).empty() && lists(list.members, self_);
  const bool has_one = !configuration().voters.empty();
  if (!fits || (has_one && listed != configuration()))
    return answer(turn, id, ChangeRefused{NoChange::no_list});
  answer(turn, id, ChangeBegun{});
  if (has_one) return;
  configurations_.back().is = listed;
  configure();
  notify(turn, ConfigurationChanged{});
}

// All have to be known: who is named without a folder counts for nothing until it is adopted, and
// of the others one might be lost before that.
std::optional<NoChange> Raft::refusal_to_name(Instant now) const {
  if (folder_ == FolderId{}) return NoChange::unnamed;
  if (configured_at() != LogIndex{}) return NoChange::named;
  if (!may_change()) return NoChange::another_pending;
  const auto& members = std::get<Leader>(role_).members;
  std::size_t known = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const bool has_folder = members[i].folder != FolderId{};
    const bool answers = members[i].round != ReadRound{} || members[i].match != LogIndex{};
    const bool is_there = now < members[i].heard + config_.election_timeout_low;
    if (answers && is_there && !has_folder) return NoChange::older_member;
    known += has_folder ? 1 : 0;
  }
  if (known < members.size()) return NoChange::no_majority;
  return std::nullopt;
}

void Raft::on(Turn& turn, RequestId id, const NameMembers& wish) {
  on(turn, id, RaiseLevel{naming_level, wish});
}

void Raft::on(Turn& turn, RequestId id, const RaiseLevel& wish) {
  if (!std::holds_alternative<Leader>(role_)) return answer(turn, id, NotLeader{leader()});
  if (wish.level < naming_level || wish.level > newest_level)
    return answer(turn, id, ChangeRefused{NoChange::older_member});
  if (configured_at() != LogIndex{} && wish.level > configuration().level) {
    if (!may_change() || configuration().is_joint())
      return answer(turn, id, ChangeRefused{NoChange::another_pending});
    Configuration next = configuration();
    next.level = wish.level;
    answer(turn, id, ChangeBegun{log_.last_index().next()});
    return adopt(turn, std::move(next));
  }
  if (const auto reason = refusal_to_name(turn.now))
    return answer(turn, id, ChangeRefused{*reason});
  Configuration first = configuration();
  for (std::size_t i = 0; i < first.voters.size(); ++i)
    first.voters[i].folder = progress()[i].folder;
  first.cluster = wish.naming.cluster;
  first.level = wish.level;
  first.learn(wish.naming.contacts);
  answer(turn, id, ChangeBegun{log_.last_index().next()});
  adopt(turn, std::move(first));
}

}  // namespace lockstep::raft
