// StoreDriver: what Raft reports becomes events, timings and lines of the operator's log.
#include <algorithm>

#include "core/base/overloaded.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {
namespace {

std::string list_of(const std::vector<Member>& members) {
  std::string text;
  for (const Member& member : members)
    text += (text.empty() ? "" : ", ") + std::to_string(member.id.value());
  return text;
}

}  // namespace

void StoreDriver::notify(raft::Notice&& notice) {
  events_.add(raft().term(), notice);
  if (const auto* committed = std::get_if<raft::Committed>(&notice)) {
    const Instant now = net::now();
    timings_.committed = std::max(timings_.committed_at_start, committed->index.value());
    for (; !proposed_.empty() && proposed_.front().first <= committed->index; proposed_.pop_front())
      timings_.commit.add(now - proposed_.front().second);
    name_members(now);
    return;
  }
  watch_election(notice);
}

void StoreDriver::watch_election(const raft::Notice& notice) {
  const auto over = [this] {
    if (standing_since_) timings_.election.add(net::now() - *standing_since_);
    standing_since_.reset();
  };
  const auto stands = [this] {
    if (!standing_since_) standing_since_ = net::now();
  };
  std::visit(
      Overloaded{[&](const raft::BecamePreCandidate&) { stands(); },
                 [&](const raft::BecameCandidate& e) {
                   stands();
                   ++timings_.elections;
                   log_.info("starting an election", {{"term", e.term}});
                 },
                 [&](const raft::BecameLeader& e) {
                   over();
                   log_.info("became leader", {{"term", e.term}});
                 },
                 [&](const raft::BecameFollower& e) {
                   if (e.leader != nobody) over();
                   log_.info("following a leader", {{"term", e.term}, {"leader", e.leader}});
                 },
                 [&](const raft::SteppedDown& e) {
                   proposed_.clear();
                   log_.warning("stepped down", {{"term", e.term}, {"reason", name_of(e.reason)}});
                 },
                 [&](const raft::TransferBegan& e) {
                   log_.info("transferring leadership", {{"term", e.term}, {"to", e.to}});
                 },
                 [&](const raft::LogTruncated& e) {
                   const std::uint64_t kept = e.from.value() - 1;
                   timings_.committed_at_start = std::min(timings_.committed_at_start, kept);
                   timings_.committed = std::min(timings_.committed, kept);
                   log_.info("dropped entries that were never committed", {{"from", e.from}});
                 },
                 [&](const raft::ReceiverDropped& e) {
                   log_.warning(
                       "a snapshot transfer stalled and will be retried; check the member's disk "
                       "and network",
                       {{"peer", e.member}});
                 },
                 [&](const raft::ConfigurationChanged& e) {
                   use_members();
                   if (e.index != raft::LogIndex())
                     log_.info("membership changed", {{"members", list_of(members())}});
                 },
                 [](const auto&) {}},
      notice);
}

}  // namespace lockstep::node
