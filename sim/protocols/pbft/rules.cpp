#include "sim/protocols/pbft/rules.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "core/pbft/batch.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::sim {
inline namespace built_in {

void PbftRules::report(const char* rule, pbft::Sequence sequence, const std::string& deed) {
  if (!reported_.insert(rule).second) return;
  violations.push_back(
      {rule, "at sequence number " + to_text(sequence) + ", " + to_text(node_) + " " + deed, node_,
       now_});
}

// A faulty replica may have voted for anything. The `implied` ones count without a sent vote.
bool PbftRules::may_have_quorum(const Votes& votes, const Hash& digest,
                                std::initializer_list<NodeId> implied) const {
  std::uint32_t count = 0;
  for (NodeId node(1); node <= NodeId(committee_.nodes); ++node) {
    const Hash* const voted = votes.find(node);
    count += (voted != nullptr && *voted == digest) ||
             std::count(implied.begin(), implied.end(), node) > 0 || !is_honest(node);
  }
  return count >= committee_.quorum();
}

bool PbftRules::is_first_vote(const auto& vote, Votes Ballot::*phase) {
  Votes& votes = slots_[vote.sequence].ballots[vote.view].*phase;
  if (!votes.insert(node_, vote.digest)) {
    if (votes[node_] != vote.digest)
      report("one vote", vote.sequence, "voted for two requests in view " + to_text(vote.view));
    return false;
  }
  if (vote.view < views_[node_])
    report("one vote", vote.sequence, "voted in view " + to_text(vote.view) + " after leaving it");
  return true;
}

void PbftRules::accepted(const auto& vote) {
  if (!is_first_vote(vote, &Ballot::prepares)) return;
  const auto& earlier = slots_[vote.sequence].committed;
  if (earlier && earlier->first < vote.view && earlier->second != vote.digest)
    report("prepared request kept", vote.sequence,
           "voted in view " + to_text(vote.view) + " to replace the request committed in view " +
               to_text(earlier->first));
}

void PbftRules::committed(const pbft::Commit& vote) {
  if (!is_first_vote(vote, &Ballot::commits)) return;
  if (!may_have_quorum(slots_[vote.sequence].ballots[vote.view].prepares, vote.digest,
                       {committee_.leader(vote.view.value()), node_}))
    report("quorum", vote.sequence,
           "sent a commit in view " + to_text(vote.view) + " without a quorum of prepares");
}

void PbftRules::left_view(const pbft::ViewChange& change) {
  if (change.view <= views_[node_]) return;
  views_[node_] = change.view;
  FlatMap<pbft::Sequence, pbft::View> included;
  for (const auto& one : change.prepared) included[one.pre_prepare.sequence] = one.pre_prepare.view;
  for (auto slot = slots_.upper_bound(change.checkpoint.sequence); slot != slots_.end(); ++slot) {
    const pbft::View* const shown = included.find(slot->first);
    for (const auto& [view, ballot] : slot->second.ballots) {
      if (ballot.commits.contains(node_) && (shown == nullptr || *shown < view))
        report("prepared request kept", slot->first,
               "left its prepared certificate of view " + to_text(view) + " out of a view change");
    }
  }
}

// This does not call pbft::reproposals(), which is the code under test.
void PbftRules::entered(const pbft::NewView& new_view) {
  std::set<NodeId> signers;
  pbft::Sequence checkpoint;
  std::map<pbft::Sequence, std::map<pbft::View, Hash>> prepared;
  for (const pbft::ViewChange& change : new_view.view_changes) {
    if (change.view == new_view.view && committee_.verify(change)) signers.insert(change.signer);
    checkpoint = std::max(checkpoint, change.checkpoint.sequence);
    for (const auto& [proposal, votes] : change.prepared) {
      prepared[proposal.sequence].emplace(proposal.view, proposal.digest);
      if (!may_have_quorum(slots_[proposal.sequence].ballots[proposal.view].prepares,
                           proposal.digest,
                           {committee_.leader(proposal.view.value()), change.signer}))
        report("quorum", proposal.sequence, "accepted a false prepared certificate");
    }
  }
  const std::string deed = "entered view " + to_text(new_view.view);
  if (signers.size() < committee_.quorum())
    report("quorum", checkpoint, deed + " without a quorum of view changes");
  FlatMap<pbft::Sequence, Hash> proposed;
  for (const pbft::PrePrepare& one : new_view.pre_prepares) proposed[one.sequence] = one.digest;
  for (const auto& [sequence, by_view] : prepared) {
    if (sequence > checkpoint && proposed[sequence] != by_view.rbegin()->second)
      report("prepared request kept", sequence, deed + " without the latest prepared request");
  }
}

void PbftRules::sent(const pbft::Message& message) {
  std::visit(
      Overloaded{[&](const pbft::PrePrepare& proposal) { accepted(proposal); },
                 [&](const pbft::Prepare& vote) { accepted(vote); },
                 [&](const pbft::Commit& vote) { committed(vote); },
                 [&](const pbft::ViewChange& change) { left_view(change); },
                 [&](const pbft::Checkpoint& vote) { has_state(vote.sequence, vote.digest); },
                 [](const auto&) {}},
      message);
}

void PbftRules::decided(const pbft::Decided& decision) {
  Slot& slot = slots_[decision.slot];
  if (slot.committed && slot.verified == decision.value) return;
  slot.verified = decision.value;
  for (const pbft::Request& request : pbft::requests_in(decision.value)) {
    if (!committee_.verify(request))
      report("validity", decision.slot, "executed a request that its client has not signed");
  }
  const Hash digest = pbft::digest_of(decision.value);
  // The latest such view is not below the one in which the request was really committed.
  slot.committed.reset();
  for (const auto& [view, ballot] : slot.ballots) {
    if (may_have_quorum(ballot.commits, digest, {node_})) slot.committed = {view, digest};
  }
  if (!slot.committed && !may_have_quorum({}, digest, {node_}))
    report("quorum", decision.slot, "executed a request without a quorum of commits");
}

void PbftRules::has_state(pbft::Sequence sequence, const Hash& digest) {
  std::optional<Hash>& known = slots_[sequence].state;
  if (!known) known = digest;
  if (known != digest) report("equal state", sequence, "differs from an earlier checkpoint");
}

}  // namespace built_in
}  // namespace lockstep::sim
