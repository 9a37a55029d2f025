// A replicated log: all nodes apply the same entries, in order and without gaps.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/text/to_text.hpp"
#include "sim/base/canonical_json.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/checks/declaration.hpp"
#include "sim/hosted/checks/monitor.hpp"

namespace lockstep::hosted {
namespace {

class LogMonitor final : public NoticeMonitor {
  using Need = CheckDeclaration::Need;

 public:
  explicit LogMonitor(CheckDeclaration& declared)
      : applied_(declared.notice("applied", Need::always)),
        submitted_(declared.notice("submitted", Need::optional)),
        restored_(declared.notice("restored", Need::optional)),
        index_(declared.field("index", applied_, Need::always)),
        value_(declared.field("value", applied_, Need::always)),
        unique_(declared.flag("unique")) {
    declared.require_number(index_, applied_);
    declared.require_number(index_, restored_);
    declared.require_same_field(value_, applied_, submitted_);
    if (value_ == index_) declared.fail("could never fail; use two fields for 'value' and 'index'");
    if (const JsonTree* noop = declared.take("noop")) noop_ = canonical_json(*noop);
    if (const JsonTree* first = declared.take("first_index"))
      first_ = first->integer().value_or(-1);
    if (first_ < 0) declared.fail("needs an integer from 0 as 'first_index'");
  }
  std::unique_ptr<NoticeMonitor> clone() const override {
    return std::make_unique<LogMonitor>(*this);
  }

  std::vector<std::string> notices() const override { return {applied_, submitted_, restored_}; }
  std::vector<std::string> rules() const override {
    std::vector<std::string> names{"agreement", "order"};
    if (!submitted_.empty()) names.emplace_back("validity");
    if (unique_) names.emplace_back("uniqueness");
    return names;
  }

  bool noticed(SeenNotice& notice) override {
    if (notice.type == submitted_) {
      submissions_.insert(notice.value(value_));
      return false;
    }
    const std::int64_t index = notice.integer(index_);
    if (notice.type == applied_) {
      check_order(notice, index);
      check_entry(notice, index);
    } else {
      check_snapshot(notice, index);
    }
    latest_[notice.node] = index;
    highest_.insert_or_assign(notice.node, std::max(highest(notice.node), index));
    return notice.type == applied_;
  }
  void left(NodeId node) override { latest_.erase(node); }

  std::string missing(const ConnectedNodes& group, Instant horizon) const override {
    const NodeId ahead =
        *std::max_element(group.honest.begin(), group.honest.end(),
                          [&](NodeId a, NodeId b) { return highest(a) < highest(b); });
    for (const NodeId node : group.honest) {
      const auto latest = latest_.find(node);
      const auto next =
          entries_.upper_bound(latest == latest_.end() ? highest(node) : latest->second);
      if (next == entries_.end() || next->first > highest(ahead) || next->second.at > horizon)
        continue;
      return fmt::format("{} has yet to apply {} {}, but {} has reached {}", display_name(node),
                         index_, next->first, display_name(ahead), highest(ahead));
    }
    return "";
  }
  std::string history() const override {
    return sim::state_key(submissions_, entries_, index_of_, latest_, highest_);
  }

 private:
  struct Entry {
    std::string value;
    NodeId first;
    Instant at;
    void append_to(std::string& key) const { sim::append_key(key, value); }
  };

  std::int64_t highest(NodeId node) const {
    const auto found = highest_.find(node);
    return found == highest_.end() ? first_ - 1 : found->second;
  }

  // After a restart, a node may apply any suffix of its entries again.
  void check_order(SeenNotice& notice, std::int64_t index) const {
    const auto latest = latest_.find(notice.node);
    const bool resumes = latest == latest_.end();
    const std::int64_t next = (resumes ? highest(notice.node) : latest->second) + 1;
    if (index == next || (resumes && first_ <= index && index < next)) return;
    notice.violates("order", fmt::format("applied {} {}, but its next entry is {}{}", index_, index,
                                         next, next == first_ ? " (the check's first_index)" : ""));
  }

  void check_entry(SeenNotice& notice, std::int64_t index) {
    const std::string value = notice.value(value_);
    const auto violates = [&](const char* rule, const std::string& but) {
      notice.violates(
          rule, fmt::format("applied {} at {} {}, but {}", abridged(value), index_, index, but));
    };
    const Entry& known =
        entries_.try_emplace(index, Entry{value, notice.node, notice.at}).first->second;
    if (known.value != value)
      violates("agreement", display_name(known.first) + " had applied " + abridged(known.value));
    if (value == noop_) return;
    // A faulty node may submit anything, without a notice.
    if (!submitted_.empty() && notice.faulty.empty() && !submissions_.contains(value))
      violates("validity", "no node had submitted that");
    if (!unique_) return;
    if (const std::int64_t other = index_of_.try_emplace(value, index).first->second;
        other != index)
      violates("uniqueness", fmt::format("the log also has that at {}", other));
  }

  void check_snapshot(SeenNotice& notice, std::int64_t index) const {
    const auto violates = [&](const std::string& but) {
      notice.violates("order",
                      fmt::format("restored a snapshot up to {} {}, but {}", index_, index, but));
    };
    const auto latest = latest_.find(notice.node);
    if (latest != latest_.end() && index < latest->second) {
      violates(fmt::format("had already reached {}", latest->second));
    } else if (index != first_ - 1 && notice.faulty.empty() && !entries_.contains(index)) {
      violates("no node had applied that entry");
    }
  }

  std::string applied_, submitted_, restored_;  // notices
  std::string index_, value_;                   // fields
  bool unique_;
  std::string noop_ = "null";
  std::int64_t first_ = 1;

  std::set<std::string> submissions_;
  std::map<std::int64_t, Entry> entries_;
  std::map<std::string, std::int64_t> index_of_;  // by value, if values are unique
  std::map<NodeId, std::int64_t> latest_;         // since the node started
  std::map<NodeId, std::int64_t> highest_;        // in the whole run
};

}  // namespace

std::unique_ptr<NoticeMonitor> log_monitor(CheckDeclaration& declared, bool /*liveness*/) {
  return std::make_unique<LogMonitor>(declared);
}

}  // namespace lockstep::hosted
