#include "sim/search/guided/dense_faults.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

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
    const std::size_t before = sketch_.faults.size();
    disturb(node);
    if (sketch_.faults.size() == before || dice_.one_in(2)) add_faults();
    if (dice_.one_in(2)) add_requests();
  }

  void add_noise() {
    add_message_faults(16);
    if (uses(Strategy::duplicates, 4)) add_duplicates();
  }

 private:
  // Most strategies add nothing for a protocol that tolerates few kinds of fault.
  void add_faults() {
    const std::size_t before = sketch_.faults.size();
    for (int tries = 0; tries < 16 && sketch_.faults.size() == before; ++tries)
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
        add_request(DraftFault::at(draw_time(races ? soon : window_)), node);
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
    if (!restarts_ || !uses(Strategy::crashes, 3)) return;
    const std::string victim = dice_.one_in(2) ? node : "random";
    add({at, at + draw_downtime()}, FaultType::crash, Parameters::only(victim));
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
    if (allows(FaultType::delay) && uses(Strategy::priorities, rarity)) add_phase_priorities();
  }

  // Much happens in the first round trips after a start, a request or a branch.
  Duration draw_early_time() {
    return draw_time({window_.from, std::min(window_.from + hop_ * 4, window_.until)});
  }
  Duration draw_downtime() { return dice_.duration(instant * 10, dice_.one_in(4) ? pace_ : hop_); }
  Duration draw_outage_length() { return dice_.duration(pace_ / 2, pace_ * 4); }

  // The window, divided at up to three random points.
  std::vector<Window> draw_parts() {
    std::vector<Duration> ends;
    ends.reserve(4);
    ends.push_back(window_.until);
    for (std::uint32_t points = dice_.pick({0U, 0U, 1U, 3U}); points > 0; --points)
      ends.push_back(dice_.one_in(3) ? draw_early_time() : draw_time(window_));
    std::sort(ends.begin(), ends.end());
    std::vector<Window> parts;
    parts.reserve(ends.size());
    Duration from = window_.from;
    for (const Duration end : ends) {
      if (end > from) parts.push_back({std::exchange(from, end), end});
    }
    return parts;
  }

  std::string draw_name() { return node_name(dice_.between(1, sketch_.stage.nodes)); }

  // Holds back a share of the selected messages. On FIFO links, later messages wait behind them.
  void hold(Window window, Parameters messages, const char* ratio, Duration longest) {
    if (allows(FaultType::reorder)) {
      add(window, FaultType::reorder, messages.ratio(ratio).by(longest));
    } else if (allows(FaultType::delay)) {
      add(window, FaultType::delay, messages.with("by", "exponential " + to_text(longest / 8)));
    }
  }

  // Two sides cannot reach each other, but each forms a quorum with the nodes between them. Safety
  // then rests on those nodes alone, so they are the ones that lie, or crash after they send.
  void add_bridge(Window window) {
    const Stage& stage = sketch_.stage;
    const std::uint32_t side = minority_size();
    std::vector<std::uint32_t> order = draw_order_of_nodes();
    for (const std::uint32_t culprit : stage.culprits) std::erase(order, culprit);
    if (side == 0 || order.size() < side * 2 ||
        !(allows(FaultType::partition) || allows(FaultType::clog)))
      return;
    Names left, right;
    for (std::uint32_t i = 0; i < side * 2; ++i)
      (i % 2 == 0 ? left : right).push_back(node_name(order[i]));
    if (rivals_.empty()) rivals_ = {left.front(), right.front()};
    const FaultType cut = allows(FaultType::partition) ? FaultType::partition : FaultType::clog;
    add(window, cut, Parameters::separating(cut, left, right));
    if (cut->has_ends()) add(window, cut, Parameters::separating(cut, right, left));
    if (!restarts_ || !uses(Strategy::crashes, 2)) return;
    for (const std::string& type : draw_types(dice_.one_in(2) ? max_rules : 2)) {
      DraftFault timing = trigger(node_name(order.back()), "sends " + type, window);
      timing.set_times(4);
      add_crash(std::move(timing), instant * 10, "it");
    }
  }

  void add_crash(DraftFault timing, Duration downtime, const char* who) {
    timing.set(FaultKey::length, downtime);
    add_timed(std::move(timing), FaultType::crash, Parameters::only(who));
  }

  // Some types of message are lost, or miss their timeouts. The others keep the protocol going.
  void add_losses(Window window) {
    const std::uint32_t rarity = dice_.pick({1U, 2U, 3U});
    for (const std::string& type : draw_types(max_rules)) {
      if (!dice_.one_in(rarity)) continue;
      Parameters messages = Parameters().messages(type);
      const char* ratio = dice_.pick({"1/3", "1/2", "2/3"});
      if (dice_.one_in(2)) {
        const bool is_sender = dice_.pick({true, false});
        messages.at_end(is_sender,
                        draw_names(dice_.between(1, std::max(sketch_.stage.nodes - 1, 1U))));
        ratio = "1/1";
      }
      lose(window, std::move(messages), ratio);
    }
    if (sketch_.stage.clients > 0 && dice_.one_in(3))
      lose(window, Parameters().to("clients"), "1/3");
  }
  void lose(Window window, Parameters messages, const char* ratio) {
    if (!allows(FaultType::lose) || dice_.one_in(4))
      return hold(window, std::move(messages), ratio, dice_.duration(pace_ * 2, pace_ * 16));
    add(window, FaultType::lose, messages.ratio(ratio));
  }

  // As in PCT (Burckhardt et al., ASPLOS 2010), priorities stay fixed between a few change points.
  // A low priority is a long delay, and belongs to a link or to all links from or to one node.
  void add_priorities(Window window) {
    if (!allows(FaultType::delay) || sketch_.stage.nodes < 2) return;
    Duration delay = dice_.duration(pace_ / 2, pace_ * 4);
    for (std::uint32_t ranks = dice_.between(1, 4); ranks > 0; --ranks, delay = delay / 2) {
      const auto ends = draw_names(2);
      Parameters link = Parameters().from(ends[0]).to(ends[1]).by(delay);
      if (dice_.one_in(2)) link.at_end(dice_.pick({true, false}), "all");
      add(window, FaultType::delay, std::move(link));
    }
  }

  // Each type of message has its own slow links, so each phase reaches another quorum first.
  void add_phase_priorities() {
    if (sketch_.stage.nodes < 2) return;
    for (const std::string& type : draw_types(max_rules)) {
      for (const std::string& sender : draw_names(dice_.between(1, 3))) {
        Names others = draw_names(sketch_.stage.nodes);
        std::erase(others, sender);
        Parameters link = Parameters().messages(type).from(sender);
        link.to(draw_some(others, std::max(minority_size(), 1U) * dice_.pick({1U, 1U, 2U})));
        link.by(dice_.duration(std::min(hop_ * 2, pace_), pace_ * 4));
        add(window_, FaultType::delay, std::move(link));
      }
    }
  }

  DraftFault draw_trigger(const std::string& type) {
    const std::string node = dice_.one_in(2) ? "any" : draw_name();
    const Duration from = dice_.one_in(2) ? window_.from : draw_time(window_);
    return trigger(node, "sends " + type, {from, window_.until});
  }

  // The node loses its unsynced writes, and is back in time for the messages that are under way.
  void add_crashes() {
    if (!restarts_) return add_triggered_outage();
    for (const std::string& type : draw_types(dice_.between(1, 3))) {
      DraftFault timing = draw_trigger(type);
      timing.set_times(dice_.pick({1U, 2U, 4U, 10U}));
      if (dice_.one_in(4)) timing.set(FaultKey::after, dice_.duration(hop_ / 4, hop_));
      const Duration downtime = draw_downtime();
      add_crash(std::move(timing), downtime, dice_.one_in(8) ? "all" : "it");
    }
    if (allows(FaultType::slow_disk) && dice_.one_in(4))
      add(window_, FaultType::slow_disk,
          Parameters().who("all").latency(dice_.duration(hop_, hop_ * 8)));
  }

  // A node restarts and gets a new request while messages from and to its earlier incarnation are
  // still under way.
  void add_restart_among_old_messages() {
    for (const std::string& type : draw_types(dice_.between(1, 2)))
      add_crash(trigger("any", "sends " + type, window_), instant * 10, "it");
    add_requests_after_restarts();
  }
  void add_requests_after_restarts() {
    for (const std::string& node : draw_names(3))
      add_request(trigger(node, "starts", {window_.from + instant, window_.until}), "it");
  }

  // As many nodes as the protocol tolerates fail permanently, some during the recovery from the
  // previous failure. Progress then depends on each of the others.
  void add_attrition() {
    Duration at = draw_time({window_.from, window_.from + window_.length() / 2});
    for (const std::string& node : draw_names(max_rules)) {
      if (at >= window_.until || !can_lose_node()) return;
      add_timed(DraftFault::at(at), FaultType::crash, Parameters::only(node));
      at = at + dice_.duration(pace_ / 4, pace_ * 4);
    }
  }

  // Hits the sender, or a node to which its message may be under way.
  void add_triggered_outage() {
    for (const std::string& type : draw_types(1)) {
      DraftFault timing = draw_trigger(type);
      timing.set(FaultKey::after, dice_.duration(hop_ / 8, hop_));
      timing.set(FaultKey::length, draw_outage_length());
      add_outage(std::move(timing), dice_.pick({"it", "random"}));
    }
  }

  void add_outage(DraftFault timing, const std::string& node) {
    const FaultTypes types = allowed({FaultType::crash, FaultType::partition, FaultType::isolate,
                                      FaultType::cut, FaultType::clog, FaultType::pause});
    if (types.empty()) return;
    const FaultType type = dice_.pick(types);
    Parameters victims = Parameters::only(node);
    if (type == FaultType::crash) {  // for a protocol that tolerates no restarts
      if (!can_lose_node()) return;
      timing.erase(FaultKey::length);
    } else if (type->targets == FaultTraits::Targets::groups) {  // clients reach both sides
      Names near{node}, far;
      for (std::uint32_t n = 1; n < sketch_.stage.nodes; ++n)
        (n < sketch_.stage.nodes / 2 ? near : far).emplace_back("any");
      victims = Parameters::separating(type, near, far);
    } else if (type->has_ends()) {
      const std::string other = dice_.pick({"any", "rest"});
      victims = dice_.one_in(3) ? Parameters::separating(type, other, node)
                                : Parameters::separating(type, node, other);
    }
    add_timed(std::move(timing), type, std::move(victims));
  }

  void add_duplicates() {
    if (!allows(FaultType::duplicate)) return;
    if (dice_.one_in(2)) return add(window_, FaultType::duplicate, Parameters(Json("1/3")));
    for (const std::string& type : draw_types(2))
      add(window_, FaultType::duplicate, Parameters().messages(type).ratio("2/3"));
  }

  void add_any_declared_fault() {
    const FaultKind& kind = dice_.pick(attacks_.survives);
    if (!kind.on(sketch_.stage) || kind.spoils) return;
    if (FaultType::of(kind.name)->is_remedy()) return;
    const Duration at = draw_time(window_);
    DraftFault timing = timing_of({at, at + draw_outage_length()});
    Json value = kind.draw(dice_, sketch_.stage);
    if (ending_of(kind, value) == Lasts::no) timing.erase(FaultKey::length);
    add_timed(std::move(timing), kind.name, Parameters(std::move(value)));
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
