#include "sim/check/state_check.hpp"

#include <algorithm>

#include "sim/base/member_name.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/target.hpp"

namespace lockstep::sim {
namespace {

bool field_fits(const FieldClaim& claim, const std::string& value) {
  using enum FieldClaim::Test;
  if (claim.test == same) return true;
  if (claim.test == limit) return claim.limit.admits(std::stod(value));
  const bool is = claim.field == "role" ? plays(value, claim.text) : value == claim.text;
  return is == (claim.test == equal);
}

bool speaks_of(const NodesClaim& part, std::uint32_t node, const std::string& role) {
  using enum NodesClaim::Who;
  if (part.who == named)
    return std::binary_search(part.nodes.begin(), part.nodes.end(), NodeId(node + 1));
  return part.who == any || (part.who == all ? role != "down" : plays(role, "leader"));
}

}  // namespace

StateCheck::StateCheck(const StateClaim& claim, std::uint32_t nodes, FieldOf field)
    : claim_(&claim), nodes_(nodes), field_(std::move(field)) {}

std::optional<Violation> StateCheck::advances(Instant next) {
  if (!tallies_.empty() || !claim_->from || *claim_->from >= next) return std::nullopt;
  return open(*claim_->from);
}

std::optional<Violation> StateCheck::changed(Instant now, std::uint32_t node) {
  if (tallies_.empty() || broken_ || now > claim_->until.value_or(now)) return std::nullopt;
  look_at(node);
  return judge(now, NodeId(node + 1));
}

std::optional<Violation> StateCheck::ends(Instant now) {
  return claim_->from ? advances(now + Duration(1)) : open(now);
}

std::optional<Violation> StateCheck::open(Instant now) {
  tallies_.resize(claim_->parts.size());
  for (std::uint32_t node = 0; node < nodes_; ++node) look_at(node);
  return judge(now, nobody);
}

void StateCheck::look_at(std::uint32_t node) {
  const std::string role = field_(node, "role");
  for (std::size_t p = 0; p < tallies_.size(); ++p) {
    Tally& tally = tallies_[p];
    if (const auto before = tally.nodes.extract(node)) {
      tally.fitting -= before.mapped().fits ? 1 : 0;
      if (--tally.shared[before.mapped().shared] == 0) tally.shared.erase(before.mapped().shared);
    }
    if (!speaks_of(claim_->parts[p], node, role)) continue;
    Seen& seen = tally.nodes[node];
    for (const FieldClaim& claim : claim_->parts[p].fields) {
      seen.fits = seen.fits && (role != "down" || claim.field == "role");
      if (!seen.fits) break;
      const std::string value = field_(node, claim.field);
      seen.fits = field_fits(claim, value);
      if (claim.test == FieldClaim::Test::same) seen.shared += value + '\0';
    }
    tally.fitting += seen.fits ? 1 : 0;
    ++tally.shared[seen.shared];
  }
}

bool StateCheck::holds(const NodesClaim& part, const Tally& tally) const {
  if (part.who == NodesClaim::Who::any || tally.fitting == 0) return tally.fitting > 0;
  if (part.who != NodesClaim::Who::leader)
    return tally.fitting == tally.nodes.size() && tally.shared.size() == 1;
  const auto is_older = [&](const auto& one, const auto& other) {
    return std::stoull(field_(one.first, "term")) < std::stoull(field_(other.first, "term"));
  };
  return std::max_element(tally.nodes.begin(), tally.nodes.end(), is_older)->second.fits;
}

// The nodes that break the claim, or all where they only differ.
std::string StateCheck::found(const NodesClaim& part, const Tally& tally) const {
  if (tally.nodes.empty())
    return part.who == NodesClaim::Who::leader ? "; there is no leader" : "; no node is running";
  std::string text;
  int room = 7;
  for (const auto& [node, seen] : tally.nodes) {
    if (seen.fits != claim_->never && tally.fitting != tally.nodes.size()) continue;
    if (room-- == 0) return text + "; …";
    const std::string role = field_(node, "role");
    text += "; " + member_name(NodeId(node + 1)) + " is " + role;
    for (const FieldClaim& claim : part.fields) {
      if (role == "down" || claim.field == "role") continue;
      const std::string value = field_(node, claim.field);
      if (!seen.fits && field_fits(claim, value)) continue;
      text += ", " + claim.field + " " +
              (claim.test == FieldClaim::Test::limit ? value : in_quotes(value));
    }
  }
  return text;
}

std::optional<Violation> StateCheck::judge(Instant now, NodeId node) {
  bool all = true;
  for (std::size_t p = 0; p < tallies_.size(); ++p)
    all = all && holds(claim_->parts[p], tallies_[p]);
  if (all != claim_->never) return std::nullopt;
  broken_ = true;
  std::string text = claim_->text + (all ? " occurs at " : " does not hold at ") + to_text(now);
  for (std::size_t p = 0; p < tallies_.size(); ++p) {
    if (holds(claim_->parts[p], tallies_[p]) == all) text += found(claim_->parts[p], tallies_[p]);
  }
  return Violation{.rule = "expected state",
                   .text = std::move(text),
                   .node = node,
                   .at = now,
                   .assertion = claim_->path};
}

}  // namespace lockstep::sim
