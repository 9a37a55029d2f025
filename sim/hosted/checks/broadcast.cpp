// Reliable broadcast, optionally in FIFO, causal or total order.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/checks/declaration.hpp"
#include "sim/hosted/checks/monitor.hpp"
#include "sim/hosted/checks/obligations.hpp"

namespace lockstep::hosted {
namespace {

class BroadcastMonitor final : public NoticeMonitor {
  using Need = CheckDeclaration::Need;

 public:
  BroadcastMonitor(CheckDeclaration& declared, bool liveness)
      : delivered_(declared.notice("delivered", Need::always)),
        sent_(declared.notice("sent", Need::always)),
        value_(declared.field("value", delivered_, Need::always)),
        origin_(declared.field("origin", delivered_, Need::optional)),
        id_(declared.field("id", delivered_, Need::optional)),
        redelivers_(declared.flag("redelivers")),
        uniform_(declared.flag("uniform")),
        liveness_(liveness) {
    declared.require_same_field(value_, delivered_, sent_);
    declared.require_same_field(id_, delivered_, sent_);
    declared.require_number(origin_, delivered_);
    if (uniform_ && !liveness) declared.fail("checks 'uniform' only with 'liveness'; set both");
    const JsonTree* orders = declared.take("order");
    if (orders == nullptr) return;
    const bool is_list = orders->kind == JsonTree::Kind::list;
    for (const JsonTree& order : is_list ? std::span(orders->items) : std::span(orders, 1)) {
      if (order.scalar != "fifo" && order.scalar != "causal" && order.scalar != "total")
        declared.fail("needs fifo, causal or total as 'order', not " + order.dump());
      (order.scalar == "total" ? total_ : fifo_) = true;
      causal_ = causal_ || order.scalar == "causal";
    }
  }
  std::unique_ptr<NoticeMonitor> clone() const override {
    return std::make_unique<BroadcastMonitor>(*this);
  }

  std::vector<std::string> notices() const override { return {delivered_, sent_}; }
  std::vector<std::string> rules() const override {
    std::vector<std::string> names{"validity", "integrity"};
    if (!id_.empty()) names.emplace_back("agreement");
    if (fifo_ || total_) names.emplace_back("order");
    return names;
  }

  bool noticed(SeenNotice& notice) override {
    notice.type == sent_ ? send(notice) : deliver(notice);
    return notice.type == delivered_;
  }
  void left(NodeId node) override {
    obligations_.left(node);
    if (!redelivers_ || !nodes_.contains(node)) return;
    for (auto& [name, count] : nodes_[node].deliveries) count = 0;
  }

  std::string missing(const ConnectedNodes& group, Instant horizon) const override {
    const auto unmet = obligations_.unmet(group, horizon);
    return unmet ? display_name(unmet->node) + " has not delivered " + abridged(unmet->item) : "";
  }
  std::string history() const override {
    return sim::state_key(messages_, nodes_, sequence_, obligations_);
  }

 private:
  struct Message {
    std::size_t broadcasts = 0;             // without ids, equal broadcasts share one Message
    std::map<NodeId, std::size_t> senders;  // with the length of their past at the first broadcast
    std::string sent, delivered;            // the first values; only with ids
    void append_to(std::string& key) const {
      sim::append_key(key, broadcasts, senders, sent, delivered);
    }
  };
  struct Node {
    std::map<std::string, std::size_t> deliveries;
    std::vector<std::string> past;           // the messages that must precede its next broadcast
    std::map<NodeId, std::size_t> verified;  // a cache: how much of each past it has delivered
    std::size_t position = 0;                // in the total order
    void append_to(std::string& key) const { sim::append_key(key, deliveries, past, position); }
  };

  // Identifies a message, also for the reader of a violation.
  std::string message_name(const SeenNotice& notice, NodeId origin) const {
    const std::string name = id_.empty() ? notice.value(value_) : "message " + notice.value(id_);
    return origin_.empty() ? name : fmt::format("{} from n{}", name, origin.value());
  }

  void send(SeenNotice& notice) {
    const std::string name = message_name(notice, notice.node);
    Message& message = messages_[name];
    if (liveness_) obligations_.begun(notice, name);
    if (!id_.empty() && message.broadcasts > 0) {
      if (const std::string value = notice.value(value_); value != message.sent) {
        notice.violates("integrity",
                        fmt::format("broadcast {} as {}, but that id already stood for {}",
                                    abridged(value), abridged(name), abridged(message.sent)));
      }
      return;
    }
    if (!id_.empty()) message.sent = notice.value(value_);
    ++message.broadcasts;
    if (!fifo_) return;
    std::vector<std::string>& past = nodes_[notice.node].past;
    if (message.senders.try_emplace(notice.node, past.size()).second) past.push_back(name);
  }

  void deliver(SeenNotice& notice) {
    const NodeId origin = origin_.empty() ? nobody : notice.node_in(origin_);
    const std::string name = message_name(notice, origin);
    const std::string value = id_.empty() ? "" : notice.value(value_);
    const auto violates = [&](const char* rule, const std::string& rest) {
      notice.violates(rule, "delivered " + (value.empty() ? "" : abridged(value) + " as ") +
                                abridged(name) + rest);
    };
    Message& message = messages_[name];
    Node& node = nodes_[notice.node];
    const bool is_first = !node.deliveries.contains(name);
    // A faulty node may broadcast anything, any number of times, without a notice.
    const bool is_honest =
        origin_.empty() ? notice.faulty.empty() : !notice.faulty.contains(origin);
    if (is_honest && (message.broadcasts == 0 || message.sent != value))
      violates("validity", ", but that had not been broadcast");
    if (message.delivered.empty()) message.delivered = value;
    if (message.delivered != value)
      violates("agreement", ", but " + abridged(message.delivered) + " had been delivered for it");
    if (const std::string* skipped = is_honest && is_first ? skipped_by(node, message) : nullptr)
      violates("order", " without the earlier " + abridged(*skipped));

    const std::size_t count = ++node.deliveries[name];
    if (count > std::max<std::size_t>(1, message.broadcasts) && (is_honest || !id_.empty()))
      violates("integrity", fmt::format(" {} times, more often than it was broadcast", count));
    if (total_ && (is_first || !redelivers_)) {
      if (node.position == sequence_.size()) sequence_.push_back(name);
      if (const std::string& expected = sequence_[node.position++]; expected != name) {
        violates("order", fmt::format(" at position {}, where another node had delivered {}",
                                      node.position, abridged(expected)));
      }
    }
    if (causal_ && is_first) node.past.push_back(name);
    if (liveness_) obligations_.learnt(notice, name, uniform_);
  }

  // Null if the node has delivered all predecessors of some broadcast of the message.
  const std::string* skipped_by(Node& node, const Message& message) const {
    const std::string* skipped = nullptr;
    for (const auto& [sender, length] : message.senders) {
      const std::vector<std::string>& past = nodes_.at(sender).past;
      std::size_t& next = node.verified[sender];
      while (next < length && node.deliveries.contains(past[next])) ++next;
      if (next >= length) return nullptr;
      skipped = &past[next];
    }
    return skipped;
  }

  std::string delivered_, sent_;     // notices
  std::string value_, origin_, id_;  // fields
  bool redelivers_, uniform_, liveness_;
  bool fifo_ = false, causal_ = false, total_ = false;

  std::map<std::string, Message> messages_;
  std::map<NodeId, Node> nodes_;
  std::vector<std::string> sequence_;  // the total order
  Obligations obligations_;
};

}  // namespace

std::unique_ptr<NoticeMonitor> broadcast_monitor(CheckDeclaration& declared, bool liveness) {
  return std::make_unique<BroadcastMonitor>(declared, liveness);
}

}  // namespace lockstep::hosted
