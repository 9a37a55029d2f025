#include "sim/protocols/raft/promises.hpp"

#include <algorithm>
#include <utility>

#include "core/base/in_place.hpp"

namespace lockstep::sim {

using raft::LogIndex;
using raft::Term;

void RaftPromises::has_folder(NodeId node, raft::FolderId folder) {
  if (folder == raft::FolderId()) return;
  const auto known = folders_.find({node, folder});
  if (known != folders_.end()) {
    now_[node.value() - 1] = known->second;
    return;
  }
  const bool first = std::none_of(folders_.begin(), folders_.end(),
                                  [&](const auto& one) { return one.first.node == node; });
  if (!first) {
    now_[node.value() - 1] = servers_.size();
    servers_.emplace_back();
  }
  folders_[{node, folder}] = now_[node.value() - 1];
}

std::size_t RaftPromises::place(const raft::Member& member) const {
  const auto known = folders_.find(member);
  return known == folders_.end() ? member.node.value() - 1 : known->second;
}

void RaftPromises::started(NodeId node, const std::vector<raft::Record>& durable,
                           const LogPrints& found) {
  Server& server = at(node);
  server.writes.clear();
  for (const raft::Record& record : durable) promise(node, record.term, record.vote);
  // A disk that lost the end of what it had called durable takes no promise back.
  const bool forgot = server.log.has(found.last_index(), found.print_at(found.last_index()));
  if (!forgot) server.log = found;
}

void RaftPromises::persisted(NodeId node, RecordSeq number, const raft::Record& record,
                             const LogPrints& log, LogIndex changed) {
  const bool changes = changed != LogIndex() && changed <= log.last_index().next();
  at(node).writes.emplace_back(InPlace([&] {
    return Write{number, record.term, record.vote,
                 changes ? log.change_from(changed) : LogPrints::Change()};
  }));
}

void RaftPromises::told_durable(NodeId node, RecordSeq upto) {
  Server& server = at(node);
  for (; !server.writes.empty() && server.writes.front().number <= upto;
       server.writes.pop_front()) {
    const Write& write = server.writes.front();
    promise(node, write.term, write.vote);
    server.log.apply(write.change);
  }
}

void RaftPromises::promise(NodeId node, Term term, NodeId vote) {
  if (vote == nobody) return;
  Vote& last = at(node).vote;
  if (term == last.term && vote == last.vote) return;
  if (term >= last.term) last = {term, vote};
  auto& votes = votes_[term];
  votes.resize(servers_.size());
  votes[now_[node.value() - 1]] = vote;
}

std::size_t RaftPromises::votes(const std::vector<raft::Member>& members, Term term,
                                NodeId candidate) const {
  const auto found = votes_.find(term);
  if (found == votes_.end()) return 0;
  return static_cast<std::size_t>(
      std::count_if(members.begin(), members.end(), [&](const raft::Member& member) {
        const std::size_t voter = place(member);
        return voter < found->second.size() && found->second[voter] == candidate;
      }));
}

bool RaftPromises::votes_for(NodeId node, Term term, NodeId candidate) const {
  const auto found = votes_.find(term);
  const std::size_t voter = now_[node.value() - 1];
  return found != votes_.end() && voter < found->second.size() && found->second[voter] == candidate;
}

std::size_t RaftPromises::copies(const std::vector<raft::Member>& members, LogIndex index,
                                 std::uint64_t print) const {
  return static_cast<std::size_t>(std::count_if(
      members.begin(), members.end(),
      [&](const raft::Member& member) { return servers_[place(member)].log.has(index, print); }));
}

}  // namespace lockstep::sim
