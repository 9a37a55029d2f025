#include "core/advanced_bully/lists.hpp"

#include <algorithm>
#include <iterator>

#include "core/base/digest.hpp"

namespace lockstep::advanced_bully {
namespace {

quorum::Table table_of(const Config& config, const Seats& seats) {
  quorum::Table table = base_table(config, 0);
  for (const Seat& seat : seats) {
    const std::size_t place = seat.node.value() - 1;
    table.members.push_back(
        {seat.node, place < config.weights.size() ? config.weights[place] : quorum::plain});
  }
  while (table.f > 0 && !refusal(table).empty()) --table.f;
  return table;
}

}  // namespace

quorum::Table without(quorum::Table table, const Proofs& struck) {
  for (const quorum::Evidence& evidence : struck) {
    const quorum::Table rest = table.strike(evidence.voter);
    if (refusal(rest).empty()) table = rest;
  }
  return table;
}

Lists::Lists(const Config& config, const Roster& roster)
    : name_(config.cluster), all_(table_of(config, roster.voters)) {
  if (!roster.names_folders()) return;
  Digest digest;
  fold(digest, config.cluster);
  fold(digest, roster.voters);
  // Learners come and go without an election. The same change, made twice, is two changes.
  if (roster.is_joint()) fold(digest, roster.number);
  name_ = quorum::ClusterId(digest.value());
  if (!roster.is_joint()) return;
  joint_ = {all_, table_of(config, roster.outgoing)};
  Seats everybody = roster.voters;
  for (const Seat& seat : roster.outgoing) {
    if (all_.find(seat.node) == nullptr)
      everybody.push_back(seat);
    else if (!is_among(roster.voters, seat))
      replaced_.push_back(seat.node);
  }
  std::sort(everybody.begin(), everybody.end());
  all_ = table_of(config, everybody);
  all_.mode = quorum::Mode::none;
}

bool Lists::is_quorum(std::span<const NodeId> voters, const Proofs& struck) const {
  if (joint_.empty() && struck.empty()) return all_.reaches(voters);  // without a copy
  return without(candidates(), struck).reaches(voters) &&
         (joint_.empty() || is_old_quorum(voters, struck));
}

bool Lists::is_old_quorum(std::span<const NodeId> voters, const Proofs& struck) const {
  std::vector<NodeId> old;
  std::set_difference(voters.begin(), voters.end(), replaced_.begin(), replaced_.end(),
                      std::back_inserter(old));
  return without(joint_.back(), struck).reaches(old);
}

}  // namespace lockstep::advanced_bully
