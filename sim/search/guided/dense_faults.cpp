#include "sim/search/guided/dense_faults.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/fault_traits.hpp"

namespace lockstep::sim::guided {
namespace {

constexpr std::size_t max_rules = 8;  // of one strategy, however many nodes and types there are

class DenseFaults : FaultWriter {
 public:
  DenseFaults(const FaultWriter& writer, Window window) : FaultWriter(writer), window_(window) {}

  void add_all() {
    if (!sketch_.still) add_faults();
    add_requests();
  }

  void add_branch(const std::string& node) {
    const std::size_t before = sketch_.scenario["faults"].size();
    disturb(node);
    if (sketch_.scenario["faults"].size() == before || dice_.one_in(2)) add_faults();
    if (dice_.one_in(2)) add_requests();
  }

  void add_noise() {
    add_message_faults(16);
    if (uses(Strategy::duplicates, 4)) add_duplicates();
  }

 private:
  // Most strategies add nothing for a protocol that tolerates few kinds of fault.
  void add_faults() {
    const std::size_t before = sketch_.scenario["faults"].size();
    for (int tries = 0; tries < 16 && sketch_.scenario["faults"].size() == before; ++tries)
      apply_some_strategies();
  }

  // Bursts of requests that reach different nodes at almost the same time.
  void add_requests() {
    const bool races = strategies_.has(Strategy::races);
    const std::uint32_t bursts = dice_.pick({1U, 2U, 3U, 5U});
    for (std::uint32_t burst = 0; burst < bursts; ++burst) {
      const Duration at = burst == 0 && !dice_.one_in(4) ? window_.from : draw_time(window_);
      const Window soon{at, std::min(at + dice_.duration(hop_ / 4, hop_ * 4), window_.until)};
      const bool across_bridge = burst == 0 && !rivals_.empty();
      for (const std::string& node : across_bridge ? rivals_ : draw_names(dice_.between(1, 3)))
        add_request(timing_at(draw_time(races ? soon : window_)), node);
    }
    if (!races) return;
    // Another request in the middle of an exchange, or for a node that has just lost its memory.
    for (const std::string& type : draw_types(dice_.pick({0U, 0U, 1U, 2U})))
      add_request(draw_trigger(type), "random");
    if (restarts_ && dice_.one_in(3)) add_requests_after_restarts();
  }

  void disturb(const std::string& node) {
    const Duration at =
        window_.from + (dice_.one_in(3) ? Duration(0) : dice_.duration(hop_ / 16, hop_));
    if (at >= window_.until) return;
    if (restarts_ && uses(Strategy::crashes, 3))
      add({at, at + draw_downtime()}, "crash", dice_.one_in(2) ? node : "random");
  }

  // Swarm selection: each strategy is on or off for the whole window. Most runs use only one or
  // two, because a further fault usually spoils what another one has prepared.
  void apply_some_strategies() {
    const std::uint32_t rarity = dice_.pick({4U, 8U, 16U});
    if (uses(Strategy::bridges, description_.service ? 4 : 2)) {
      for (const Window part : draw_parts()) add_bridge(part);
    }
    add_message_faults(rarity);
    if (uses(Strategy::duplicates, rarity)) add_duplicates();
    if (uses(Strategy::crashes, rarity)) add_crashes();
    if (restarts_ && uses(Strategy::restarts, 6)) add_restart_among_old_messages();
    if (!description_.fuzzing.needs_majority && uses(Strategy::attrition, 3)) add_attrition();
    if (dice_.one_in(rarity)) add_any_declared_fault();
  }

  void add_message_faults(std::uint32_t rarity) {
    if (uses(Strategy::losses, rarity)) {
      for (const Window part : draw_parts()) add_losses(part);
    }
    if (uses(Strategy::priorities, rarity / 2)) {
      for (const Window part : draw_parts()) add_priorities(part);
    }
    if (allows("delay") && uses(Strategy::priorities, rarity)) add_phase_priorities();
  }

  // Much happens in the first round trips after a start, a request or a branch.
  Duration draw_early_time() {
    return draw_time({window_.from, std::min(window_.from + hop_ * 4, window_.until)});
  }
  Duration draw_downtime() { return dice_.duration(instant * 10, dice_.one_in(4) ? pace_ : hop_); }
  Duration draw_outage_length() { return dice_.duration(pace_ / 2, pace_ * 4); }

  // The window, divided at up to three random points.
  std::vector<Window> draw_parts() {
    std::vector<Duration> ends{window_.until};
    for (std::uint32_t points = dice_.pick({0U, 0U, 1U, 3U}); points > 0; --points)
      ends.push_back(dice_.one_in(3) ? draw_early_time() : draw_time(window_));
    std::sort(ends.begin(), ends.end());
    std::vector<Window> parts;
    Duration from = window_.from;
    for (const Duration end : ends) {
      if (end > from) parts.push_back({std::exchange(from, end), end});
    }
    return parts;
  }

  std::string draw_name() { return node_name(dice_.between(1, sketch_.stage.nodes)); }

  // Holds back a share of the selected messages. On FIFO links, later messages wait behind them.
  void hold(Window window, Json messages, const char* ratio, Duration longest) {
    if (allows("reorder")) {
      messages["ratio"] = ratio;
      messages["by"] = to_text(longest);
      add(window, "reorder", std::move(messages));
    } else if (allows("delay")) {
      messages["by"] = "exponential " + to_text(longest / 8);
      add(window, "delay", std::move(messages));
    }
  }

  // Two sides cannot reach each other, but each forms a quorum with the nodes between them. Safety
  // then rests on those nodes alone, so they are the ones that lie, or crash after they send.
  void add_bridge(Window window) {
    const Stage& stage = sketch_.stage;
    const std::uint32_t side = minority_size();
    std::vector<std::string> names = draw_names(stage.nodes);
    for (const std::uint32_t culprit : stage.culprits) std::erase(names, node_name(culprit));
    if (side == 0 || names.size() < side * 2 || !(allows("partition") || allows("clog"))) return;
    Json left, right;
    for (std::uint32_t i = 0; i < side * 2; ++i) (i % 2 == 0 ? left : right).push_back(names[i]);
    if (rivals_.empty()) rivals_ = {names[0], names[1]};
    if (allows("partition")) {
      add(window, "partition", Json::array({left, right}));
    } else {
      add(window, "clog", {{"from", left}, {"to", right}});
      add(window, "clog", {{"from", right}, {"to", left}});
    }
    if (!restarts_ || !uses(Strategy::crashes, 2)) return;
    for (const std::string& type : draw_types(dice_.one_in(2) ? max_rules : 2)) {
      Json timing = trigger(names.back() + " sends " + type, window);
      timing["times"] = 4;
      timing["for"] = to_text(instant * 10);
      add_timed(std::move(timing), "crash", "it");
    }
  }

  // Some types of message are lost, or miss their timeouts. The others keep the protocol going.
  void add_losses(Window window) {
    const std::uint32_t rarity = dice_.pick({1U, 2U, 3U});
    for (const std::string& type : draw_types(max_rules)) {
      if (!dice_.one_in(rarity)) continue;
      Json messages{{"messages", type}};
      const char* ratio = dice_.pick({"1/3", "1/2", "2/3"});
      if (dice_.one_in(2)) {
        const char* end = dice_.pick({"from", "to"});
        messages[end] = draw_names(dice_.between(1, std::max(sketch_.stage.nodes - 1, 1U)));
        ratio = "1/1";
      }
      lose(window, std::move(messages), ratio);
    }
    if (sketch_.stage.clients > 0 && dice_.one_in(3)) lose(window, {{"to", "clients"}}, "1/3");
  }
  void lose(Window window, Json messages, const char* ratio) {
    if (!allows("lose") || dice_.one_in(4))
      return hold(window, std::move(messages), ratio, dice_.duration(pace_ * 2, pace_ * 16));
    messages["ratio"] = ratio;
    add(window, "lose", std::move(messages));
  }

  // As in PCT (Burckhardt et al., ASPLOS 2010), priorities stay fixed between a few change points.
  // A low priority is a long delay, and belongs to a link or to all links from or to one node.
  void add_priorities(Window window) {
    if (!allows("delay") || sketch_.stage.nodes < 2) return;
    Duration delay = dice_.duration(pace_ / 2, pace_ * 4);
    for (std::uint32_t ranks = dice_.between(1, 4); ranks > 0; --ranks, delay = delay / 2) {
      const auto ends = draw_names(2);
      Json link{{"from", ends[0]}, {"to", ends[1]}, {"by", to_text(delay)}};
      if (dice_.one_in(2)) link[dice_.pick({"from", "to"})] = "all";
      add(window, "delay", std::move(link));
    }
  }

  // Each type of message has its own slow links, so each phase reaches another quorum first.
  void add_phase_priorities() {
    if (sketch_.stage.nodes < 2) return;
    for (const std::string& type : draw_types(max_rules)) {
      for (const std::string& sender : draw_names(dice_.between(1, 3))) {
        Names others = draw_names(sketch_.stage.nodes);
        std::erase(others, sender);
        Json link{{"messages", type}, {"from", sender}};
        link["to"] = draw_some(others, std::max(minority_size(), 1U) * dice_.pick({1U, 1U, 2U}));
        link["by"] = dice_.span(std::min(hop_ * 2, pace_), pace_ * 4);
        add(window_, "delay", std::move(link));
      }
    }
  }

  Json draw_trigger(const std::string& type) {
    const std::string node = dice_.one_in(2) ? "any" : draw_name();
    const Duration from = dice_.one_in(2) ? window_.from : draw_time(window_);
    return trigger(node + " sends " + type, {from, window_.until});
  }

  // The node loses its unsynced writes, and is back in time for the messages that are under way.
  void add_crashes() {
    if (!restarts_) return add_triggered_outage();
    for (const std::string& type : draw_types(dice_.between(1, 3))) {
      Json timing = draw_trigger(type);
      timing["times"] = dice_.pick({1, 2, 4, 10});
      if (dice_.one_in(4)) timing["after"] = dice_.span(hop_ / 4, hop_);
      timing["for"] = to_text(draw_downtime());
      add_timed(std::move(timing), "crash", dice_.one_in(8) ? "all" : "it");
    }
    if (allows("slow_disk") && dice_.one_in(4))
      add(window_, "slow_disk", {{"who", "all"}, {"latency", dice_.span(hop_, hop_ * 8)}});
  }

  // A node restarts and gets a new request while messages from and to its earlier incarnation are
  // still under way.
  void add_restart_among_old_messages() {
    for (const std::string& type : draw_types(dice_.between(1, 2))) {
      Json timing = trigger("any sends " + type, window_);
      timing["for"] = to_text(instant * 10);
      add_timed(std::move(timing), "crash", "it");
    }
    add_requests_after_restarts();
  }
  void add_requests_after_restarts() {
    for (const std::string& node : draw_names(3))
      add_request(trigger(node + " starts", {window_.from + instant, window_.until}), "it");
  }

  // As many nodes as the protocol tolerates fail permanently, some during the recovery from the
  // previous failure. Progress then depends on each of the others.
  void add_attrition() {
    Duration at = draw_time({window_.from, window_.from + window_.length() / 2});
    for (const std::string& node : draw_names(max_rules)) {
      if (at >= window_.until || !can_lose_node()) return;
      add_timed(timing_at(at), "crash", node);
      at = at + dice_.duration(pace_ / 4, pace_ * 4);
    }
  }

  // Hits the sender, or a node to which its message may be under way.
  void add_triggered_outage() {
    for (const std::string& type : draw_types(1)) {
      Json timing = draw_trigger(type);
      timing["after"] = dice_.span(hop_ / 8, hop_);
      timing["for"] = to_text(draw_outage_length());
      add_outage(std::move(timing), dice_.pick({"it", "random"}));
    }
  }

  void add_outage(Json timing, const Json& node) {
    std::vector<std::string> kinds{"crash", "partition", "isolate", "cut", "clog", "pause"};
    std::erase_if(kinds, [&](const std::string& kind) { return !allows(kind); });
    if (kinds.empty()) return;
    const std::string kind = dice_.pick(kinds);
    Json value = node;
    if (kind == "crash") {  // for a protocol that tolerates no restarts
      if (!can_lose_node()) return;
      timing.erase("for");
    }
    if (kind == "partition") {  // clients reach both sides
      value = Json::array({Json::array({node}), Json::array()});
      for (std::uint32_t n = 1; n < sketch_.stage.nodes; ++n)
        value[n < sketch_.stage.nodes / 2 ? 0U : 1U].push_back("any");
    } else if (kind == "cut" || kind == "clog") {
      value = {{"from", node}, {"to", dice_.pick({"any", "rest"})}};
      if (dice_.one_in(3)) std::swap(value["from"], value["to"]);
    }
    add_timed(std::move(timing), kind, std::move(value));
  }

  void add_duplicates() {
    if (!allows("duplicate")) return;
    if (dice_.one_in(2)) return add(window_, "duplicate", "1/3");
    for (const std::string& type : draw_types(2))
      add(window_, "duplicate", {{"messages", type}, {"ratio", "2/3"}});
  }

  void add_any_declared_fault() {
    const FaultKind& kind = dice_.pick(attacks_.survives);
    if (!kind.on(sketch_.stage) || kind.spoils) return;
    if (fault_traits(kind.name).is_remedy()) return;
    const Duration at = draw_time(window_);
    Json timing = timing_of({at, at + draw_outage_length()});
    Json value = kind.draw(dice_, sketch_.stage);
    if (ending_of(kind, value) == Lasts::no) timing.erase("for");
    add_timed(std::move(timing), kind.name, std::move(value));
  }

  const Window window_;
  std::vector<std::string> rivals_;  // one node from each side of the first bridge
};

}  // namespace

void add_dense_faults(const FaultWriter& writer, Window window) {
  DenseFaults(writer, window).add_all();
}

void add_branch_faults(const FaultWriter& writer, Window window, std::uint32_t node) {
  DenseFaults(writer, window).add_branch(node_name(node));
}

void add_noise(const FaultWriter& writer, Window window) {
  DenseFaults(writer, window).add_noise();
}

}  // namespace lockstep::sim::guided
