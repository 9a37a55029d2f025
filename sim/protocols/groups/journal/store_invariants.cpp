#include "sim/protocols/groups/journal/store_invariants.hpp"

#include <algorithm>

#include "core/journal/describe.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim {

void StoreInvariants::started(NodeId node, raft::FolderId folder) {
  Node& known = nodes_[node];
  known.view = {};
  const raft::FolderId before = std::exchange(known.folder, folder);
  if (before == raft::FolderId() || before == folder) return;
  // With a new data directory, the node may bootstrap a new cluster, which has no id at first.
  known.votes.clear();
  clusters_.erase(raft::ClusterId());
}

std::vector<Violation> StoreInvariants::stepped(Instant at, NodeId node, const View& view) {
  at_ = at;
  node_ = node;
  Node& known = nodes_[node];
  Cluster& cluster = clusters_[view.cluster];
  const View before = std::exchange(known.view, view);
  const Position last = std::exchange(known.last, {view.log->last_index(), view.log->last_term()});
  if (view.cluster != raft::ClusterId()) known.clusters.insert(view.cluster);

  if (view.term < before.term)
    report("term goes back",
           "goes from term " + to_text(before.term) + " to " + to_text(view.term));
  if (view.commit < before.commit)
    report("commit goes back",
           "goes from commit index " + to_text(before.commit) + " to " + to_text(view.commit));
  for (const auto& [term, candidate] : view.votes) {
    const NodeId first = known.votes.try_emplace({view.cluster, term}, candidate).first->second;
    if (first != candidate)
      report("vote changed", "votes for both " + to_text(first) + " and " + to_text(candidate) +
                                 " in term " + to_text(term));
  }
  const bool led = before.leads && before.term == view.term;
  if (view.leads && (!led || before.cluster != view.cluster)) check_leader(view, cluster);
  if (view.leads && led && !view.log->matches(last.first, last.second))
    report("leader append-only", "removes its entry at index " + to_text(last.first));
  if (!view.log->holds(view.commit)) {
    report("commit beyond log", "has commit index " + to_text(view.commit) + " but no such entry");
  } else if (view.commit > before.commit && view.commit >= view.log->base()) {
    check_commit(view, before.commit, cluster);
  }
  return std::exchange(found_, {});
}

void StoreInvariants::check_leader(const View& view, Cluster& cluster) {
  const NodeId first = cluster.leaders.try_emplace(view.term, node_).first->second;
  if (first != node_)
    report("election safety", "and " + to_text(first) + " both lead term " + to_text(view.term));
  for (const auto& [term, commit] : cluster.commits) {
    if (term < view.term && !view.log->matches(commit.first, commit.second))
      report("leader completeness", "leads term " + to_text(view.term) +
                                        " without the committed entry at index " +
                                        to_text(commit.first));
  }
}

void StoreInvariants::check_commit(const View& view, raft::LogIndex before, Cluster& cluster) {
  constexpr std::uint64_t block_size = 1024;
  Position& highest = cluster.commits[view.term];
  highest = std::max(highest, {view.commit, view.log->term_at(view.commit)});
  for (auto index = std::max(before, view.log->base()).next(); index <= view.commit; ++index) {
    auto& block = cluster.entries.try_emplace(index.value() / block_size, block_size).first->second;
    std::uint64_t& first = block[index.value() % block_size];
    const std::uint64_t digest = journal::digest_of(view.log->entry(index));
    if (first == 0) first = digest;
    if (first != digest)
      report("state machine safety", "commits another entry at index " + to_text(index) +
                                         " than was committed there before");
  }
}

bool StoreInvariants::is_foreign(NodeId node) const {
  const auto own = nodes_.find(node);
  if (own == nodes_.end() || own->second.clusters.empty()) return false;
  bool compared = false;
  for (const auto& [id, other] : nodes_) {
    if (id == node) continue;
    for (const raft::ClusterId cluster : other.clusters) {
      if (own->second.clusters.contains(cluster)) return false;
      compared = true;
    }
  }
  return compared;
}

void StoreInvariants::report(const char* rule, const std::string& text) {
  if (nodes_[node_].reported.insert(rule).second)
    found_.push_back({rule, to_text(node_) + " " + text, node_, at_});
}

}  // namespace lockstep::sim
