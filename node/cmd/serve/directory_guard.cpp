#include "node/cmd/serve/directory_guard.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/digest.hpp"
#include "core/wire/codec.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::serve {
namespace {

// The built-in protocols survive a wipe only with a change of members, which needs a scenario.
bool declares_wipes(const sim::Scenario& scenario) {
  const hosted::Definition* const definition = hosted::definition_of(scenario);
  if (definition == nullptr) return false;
  const auto& faults = definition->description().fuzzing.faults;
  return faults && std::ranges::count(*faults, "wipe") > 0;
}

}  // namespace

DirectoryGuard::DirectoryGuard(const sim::Scenario& scenario, NodeId self,
                               const std::string& directory, const RecordStore& records,
                               std::vector<FolderId> replaces, net::Log& log)
    : self_(self),
      nodes_(scenario.nodes),
      tolerates_wipes_(declares_wipes(scenario)),
      trusts_peers_(!scenario.format->byzantine),
      replaces_(std::move(replaces)),
      log_(log),
      members_(directory, records.salt(), scenario, log),
      identity_(net::real_files(), directory, records.salt(), records.had_records(), log) {
  if (records.had_log() && identity_.start().number == 1) note_older_version();
}

void DirectoryGuard::note_older_version() {
  if (!identity_.goes_by_list()) identity_.go_by_list(false);
}

DirectoryCard DirectoryGuard::own_card() const {
  Digest layout;
  layout.bytes(members_.layout());
  DirectoryCard card{.member = self_,
                     .layout = layout.value(),
                     .start = identity_.start(),
                     .is_upgraded = identity_.is_older(),
                     .predates_cards = identity_.goes_by_list(),
                     .replaces = replaces_,
                     .known = {}};
  for (NodeId id(1); id.value() <= nodes_; ++id) {
    const node::Start* const latest = identity_.latest_of(id);
    card.known.push_back(latest != nullptr ? *latest : node::Start());
  }
  return card;
}

// A node cannot tell by itself that its directory is retired.
std::string DirectoryGuard::introduction() {
  identity_.record_start();
  constexpr std::size_t most_retired = 64;  // more do not fit
  std::vector<FolderId> retired(returned_.begin(), returned_.end());
  for (const std::uint64_t id : members_.retired()) {
    if (retired.size() < most_retired && !returned_.contains(FolderId(id)))
      retired.emplace_back(id);
  }
  return encoded_card(own_card(), retired);
}

std::string DirectoryGuard::judge(NodeId peer, const std::string& introduction) {
  identity_.record_start();
  const auto other_members = [&] {
    return fmt::format(
        "node {} has another member list than node {}, which has {}; give all nodes the list with "
        "which the cluster was created",
        peer.value(), self_.value(), members_.layout());
  };
  if (peer == nobody || peer == self_ || peer.value() > nodes_) return other_members();
  if (introduction.empty()) {
    if (exclusion_.empty()) note_older_version();
    return exclusion_;
  }
  auto card = wire::decode<DirectoryCard>(introduction);
  if (!card || card->member != peer || card->start.folder == FolderId())
    return "it does not describe itself as a generic node; check the addresses in --members";
  if (identity_.refuses(peer, card->start)) identity_.save();
  const DirectoryCard own = own_card();
  const bool is_retired = std::ranges::count(take_retired(*card, nodes_), own.start.folder) > 0;
  if (members_.is_retired(card->start.folder.value())) returned_.insert(card->start.folder);
  const std::string ours = objection_to(*card);
  const std::string theirs = objection_of(*card, own, tolerates_wipes_ && !is_retired);
  set_objection(peer, {theirs, !ours.empty() || !card->replaces.empty()});
  if (card->layout != own.layout) return other_members();
  for (const std::string& reason : {exclusion_, ours, theirs}) {
    if (!reason.empty()) return reason;
  }
  const NodeId disputed = disputed_node(own, *card);
  if (disputed != nobody && trusts_peers_ && !tolerates_wipes_ && !identity_.latest_of(peer)) {
    return fmt::format(
        "nodes {} and {} know different data directories of node {}, so one of them has the data "
        "of another cluster; check --data on both",
        self_.value(), peer.value(), disputed.value());
  }
  remember(*card);
  return {};
}

std::string DirectoryGuard::objection_to(const DirectoryCard& peer) const {
  // Only an empty directory counts as a wipe. A retired one brings back an older state.
  const bool is_retired = members_.is_retired(peer.start.folder.value());
  return objection_of(own_card(), peer, tolerates_wipes_ && !is_retired);
}

// A node of another cluster objects to all of this one, so a doubtful objection needs a majority.
void DirectoryGuard::set_objection(NodeId peer, Objection objection) {
  objections_.erase(peer);
  if (!objection.reason.empty()) objections_.emplace(peer, std::move(objection));
  const auto decisive = std::ranges::find_if(objections_, [&](const auto& entry) {
    return objections_.size() > nodes_ / 2 || (trusts_peers_ && !entry.second.is_doubtful);
  });
  const std::string reason = decisive == objections_.end() ? "" : decisive->second.reason;
  if (std::exchange(exclusion_, reason) == reason) return;
  if (reason.empty()) return log_.info("this node serves again");
  log_.error("this node does not serve", {{"reason", reason}});
}

void DirectoryGuard::remember(const DirectoryCard& peer) {
  const node::Start* const before = identity_.latest_of(peer.member);
  if (before != nullptr && before->folder != peer.start.folder) {
    log_.warning("accepted a peer's new data directory", {{"peer", peer.member}});
    members_.retire(before->folder.value());
  }
  identity_.remember(peer.member, peer.start);
  // A node that starts late thus knows the directories of the nodes that are down.
  NodeId id;
  for (const node::Start& start : peer.known) {
    if (!trusts_peers_ || (++id).value() > nodes_) break;
    if (id != self_ && start.folder != FolderId() && identity_.latest_of(id) == nullptr)
      identity_.remember(id, start);
  }
  identity_.save();
}

}  // namespace lockstep::serve
