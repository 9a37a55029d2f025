// Uniform consensus, for one decision or for one in each slot.
#include <fmt/format.h>

#include <map>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/checks/declaration.hpp"
#include "sim/hosted/checks/monitor.hpp"
#include "sim/hosted/checks/obligations.hpp"

namespace lockstep::hosted {
namespace {

class ConsensusMonitor final : public NoticeMonitor {
  using Need = CheckDeclaration::Need;

 public:
  ConsensusMonitor(CheckDeclaration& declared, bool liveness)
      : decided_(declared.notice("decided", Need::always)),
        proposed_(declared.notice("proposed", Need::optional)),
        value_(declared.field("value", decided_, Need::always)),
        slot_(declared.field("slot", decided_, Need::optional)),
        proposed_slot_(declared.has_field(proposed_, slot_) ? slot_ : ""),
        once_(declared.flag("once")),
        liveness_(liveness) {
    declared.require_same_field(value_, decided_, proposed_);
    declared.require_same_field(proposed_slot_, decided_, proposed_);
    if (value_ == slot_) declared.fail("could never fail; use two fields for 'value' and 'slot'");
  }
  std::unique_ptr<NoticeMonitor> clone() const override {
    return std::make_unique<ConsensusMonitor>(*this);
  }

  std::vector<std::string> notices() const override { return {decided_, proposed_}; }
  std::vector<std::string> rules() const override {
    std::vector<std::string> names{"agreement"};
    if (!proposed_.empty()) names.emplace_back("validity");
    if (once_) names.emplace_back("integrity");
    return names;
  }

  bool noticed(SeenNotice& notice) override {
    if (notice.type == decided_) {
      decide(notice);
      return true;
    }
    const std::string slot = notice.value(proposed_slot_);
    proposals_.emplace(slot, notice.value(value_));
    if (liveness_ && proposed_slot_ == slot_) obligations_.begun(notice, slot);
    return false;
  }
  void left(NodeId node) override {
    decided_since_start_.erase(node);
    obligations_.left(node);
  }

  std::string missing(const ConnectedNodes& group, Instant horizon) const override {
    if (proposed_.empty() && decisions_.empty()) return "no node has decided";
    const auto unmet = obligations_.unmet(group, horizon);
    return unmet ? display_name(unmet->node) + " has not decided" + in_slot(unmet->item) : "";
  }
  std::string history() const override {
    return sim::state_key(proposals_, decisions_, decided_since_start_, obligations_);
  }

 private:
  struct Decision {
    std::string value;
    NodeId first;
    void append_to(std::string& key) const { sim::append_key(key, value); }
  };

  void decide(SeenNotice& notice) {
    const std::string slot = notice.value(slot_), value = notice.value(value_);
    const auto violates = [&](const char* rule, const std::string& but) {
      notice.violates(rule,
                      fmt::format("decided {}{}, but {}", abridged(value), in_slot(slot), but));
    };
    const Decision& known =
        decisions_.try_emplace(slot, Decision{value, notice.node}).first->second;
    if (known.value != value)
      violates("agreement", display_name(known.first) + " had decided " + abridged(known.value));
    // A faulty node may propose anything, without a notice.
    if (!proposed_.empty() && notice.faulty.empty() &&
        !proposals_.contains({proposed_slot_.empty() ? "" : slot, value}))
      violates("validity", "no node had proposed that");
    if (once_ && !decided_since_start_[notice.node].insert(slot).second)
      violates("integrity", "had already decided since it started");
    if (liveness_) obligations_.learnt(notice, slot, proposed_.empty());
  }

  std::string in_slot(const std::string& slot) const {
    return slot.empty() ? "" : " for " + slot_ + " " + abridged(slot);
  }

  std::string decided_, proposed_;            // notices
  std::string value_, slot_, proposed_slot_;  // fields
  bool once_, liveness_;

  std::set<std::pair<std::string, std::string>> proposals_;  // slot and value
  std::map<std::string, Decision> decisions_;                // by slot
  std::map<NodeId, std::set<std::string>> decided_since_start_;
  Obligations obligations_;
};

}  // namespace

std::unique_ptr<NoticeMonitor> consensus_monitor(CheckDeclaration& declared, bool liveness) {
  return std::make_unique<ConsensusMonitor>(declared, liveness);
}

}  // namespace lockstep::hosted
