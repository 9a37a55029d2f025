#include "sim/world/byzantine/decisions.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::byzantine {
namespace {

// Gives equal values the same text. The order of an object's members has no meaning, and 1.0 is 1.
void canonicalize(JsonTree& tree) {
  if (tree.kind == JsonTree::Kind::number && tree.scalar.ends_with(".0"))
    tree.scalar.resize(tree.scalar.size() - 2);
  for (JsonTree& item : tree.items) canonicalize(item);
  if (tree.kind != JsonTree::Kind::object) return;
  std::sort(tree.items.begin(), tree.items.end(),
            [](const JsonTree& a, const JsonTree& b) { return a.key < b.key; });
}

std::string member_json(const JsonTree& body, std::string_view key) {
  const JsonTree* member = body.find(key);
  if (member == nullptr) return "";
  JsonTree value = *member;
  canonicalize(value);
  return value.dump();
}

std::string in_slot(const std::string& slot) { return slot.empty() ? "" : " in slot " + slot; }

NodeId proposer_in(const JsonTree& body) {
  const JsonTree* member = body.find("proposer");
  return NodeId(member == nullptr ? 0 : static_cast<std::uint32_t>(member->integer().value_or(0)));
}

}  // namespace

void Decisions::proposed(NodeId node, const Payload& notice) {
  const JsonTree body = body_of(notice);
  const Entry proposal{node, member_json(body, "slot"), member_json(body, "value")};
  proposals_.emplace(proposal.value, proposal);
}

std::vector<sim::Violation> Decisions::decided(Instant now, NodeId node, const Payload& notice) {
  if (faulty_.contains(node)) return {};
  const JsonTree body = body_of(notice);
  const Entry decision{node, member_json(body, "slot"), member_json(body, "value")};
  if (decision.value.empty())
    return {
        {"internal check", "the notice '" + notice.type + "' needs a field 'value'", node, now}};

  std::vector<sim::Violation> found;
  const auto violates = [&](const char* rule, const std::string& but) {
    found.push_back({rule,
                     display_name(node) + " decided " + decision.value + in_slot(decision.slot) +
                         ", but " + but,
                     node, now});
  };
  if (first_.size() >= archives_at_) archive_old_slots();
  // The validity of an archived value was checked when it was first decided.
  if (const auto late = archive_.decide(node, decision.slot, decision.value)) {
    if (!late->agrees) violates("agreement", "an honest node decided another value earlier");
    if (late->repeated)
      violates("integrity", "had already made a decision" + in_slot(decision.slot));
    if (late->is_new) nodes_[node].latest = now;
    return found;
  }
  const Entry& first = first_.try_emplace(decision.slot, decision).first->second;
  if (first.value != decision.value)
    violates("agreement", display_name(first.node) + " decided " + first.value);

  Log& log = nodes_[node];
  const auto [slot, is_new] = log.slots.try_emplace(decision.slot, log.starts);
  if (is_new) log.latest = now;
  if (!is_new && std::exchange(slot->second, log.starts) == log.starts)
    violates("integrity", "had already made a decision" + in_slot(decision.slot));

  if (const NodeId proposer = proposer_in(body); !is_valid(decision, proposer)) {
    violates("validity", (proposer == nobody ? "no node proposed that value"
                                             : "the honest node " + display_name(proposer) +
                                                   " did not propose that value"));
  }
  return found;
}

void Decisions::archive_old_slots() {
  if (declaration_->progress == Progress::broadcast) return;  // missing_delivery() reads all slots
  std::map<std::uint64_t, std::string> numbered;
  for (const auto& [slot, first] : first_) {
    if (const auto number = slot_number(slot)) numbered.emplace(*number, slot);
  }
  for (; numbered.size() > recent_slots; numbered.erase(numbered.begin())) {
    const auto& [number, slot] = *numbered.begin();
    if (!archive_.add(number, first_.at(slot).value)) continue;
    first_.erase(slot);
    for (auto& [node, log] : nodes_) {
      if (const auto entry = log.slots.extract(slot))
        archive_.add_decider(node, entry.mapped() == log.starts);
    }
  }
  std::erase_if(proposals_, [&](const auto& item) { return archive_.contains(item.second.slot); });
  archives_at_ = 2 * first_.size();
}

bool Decisions::is_valid(const Entry& decision, NodeId proposer) const {
  if (declaration_->proposal.empty()) return true;
  if (proposer == nobody ? altered_ && declaration_->traitors_propose : faulty_.contains(proposer))
    return true;
  const auto [begin, end] = proposals_.equal_range(decision.value);
  return std::any_of(begin, end, [&](const auto& item) {
    const Entry& proposal = item.second;
    return (proposer == nobody || proposer == proposal.node) &&
           (proposal.slot.empty() || proposal.slot == decision.slot);
  });
}

std::string Decisions::history() const {
  std::set<std::string> proposed;
  for (const auto& [value, one] : proposals_)
    proposed.insert(sim::state_key(value, one.node, one.slot));
  std::string key = sim::state_key(faulty_, altered_, archive_, proposed, first_.size());
  for (const auto& [slot, first] : first_) sim::append_key(key, slot, first.value);
  for (const auto& [node, log] : nodes_) sim::append_key(key, node, log.starts, log.slots);
  return key;
}

std::optional<Instant> Decisions::latest(NodeId node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? std::nullopt : found->second.latest;
}

std::string Decisions::missing(const std::vector<NodeId>& running, Instant calm_since) const {
  if (declaration_->progress == Progress::broadcast) return missing_delivery(running);
  for (const NodeId node : running) {
    const auto at = latest(node);
    if (!at) return display_name(node) + " has decided nothing";
    if (declaration_->progress == Progress::continuous && *at < calm_since)
      return display_name(node) + " has decided nothing since " + to_text(*at);
  }
  return {};
}

std::string Decisions::missing_delivery(const std::vector<NodeId>& running) const {
  std::set<std::string> values;
  for (const auto& [slot, first] : first_) {
    values.insert(first.value);
    for (const NodeId node : running) {
      if (!nodes_.at(node).slots.contains(slot))
        return display_name(first.node) + " decided " + first.value + in_slot(slot) + ", but " +
               display_name(node) + " has not";
    }
  }
  for (const auto& [value, proposal] : proposals_) {
    if (std::count(running.begin(), running.end(), proposal.node) == 0) continue;
    if (proposal.slot.empty() ? !values.contains(value) : !first_.contains(proposal.slot))
      return display_name(proposal.node) + " proposed " + value + in_slot(proposal.slot) +
             ", but no honest node has decided it";
  }
  return {};
}

}  // namespace lockstep::byzantine
