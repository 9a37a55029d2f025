#include "sim/search/guided/dense_faults.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/fuzzing.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

constexpr Duration instant(1'000);
constexpr std::size_t max_rules = 8;  // of one strategy, however many nodes and types there are

class DenseFaults {
 public:
  DenseFaults(Sketch& sketch, const Protocol& protocol, const Strategies& strategies, Window window)
      : sketch_(sketch),
        attacks_(*protocol.attacks),
        description_(protocol.format.definition->description()),
        strategies_(strategies),
        window_(window) {}

  // Most strategies add nothing for a protocol that tolerates few kinds of fault.
  void add_faults() {
    const std::size_t before = sketch_.scenario["faults"].size();
    for (int tries = 0; tries < 4 && sketch_.scenario["faults"].size() == before; ++tries)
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
        add_request({{"at", to_text(draw_time(races ? soon : window_))}}, node);
    }
    if (!races) return;
    // Another request in the middle of an exchange, or for a node that has just lost its memory.
    for (const std::string& type : draw_types(dice_.pick({0U, 0U, 1U, 2U})))
      add_request(draw_trigger(type), "random");
    if (!restarts_ || !dice_.one_in(3)) return;
    for (const std::string& node : draw_names(3))
      add_request(trigger(node + " starts", {window_.from + instant, window_.until}), "it");
  }

  void disturb(const std::string& node) {
    const Duration at =
        window_.from + (dice_.one_in(3) ? Duration(0) : dice_.duration(hop_ / 16, hop_));
    if (at >= window_.until) return;
    if (restarts_ && uses(Strategy::crashes, 3)) {
      add({at, at + draw_downtime()}, "crash", dice_.one_in(2) ? node : "random");
    } else if (uses(Strategy::outages, 2)) {
      add_outage(timing_of({at, at + draw_outage_length()}), node);
    }
  }

 private:
  // Swarm selection: each strategy is on or off for the whole window.
  void apply_some_strategies() {
    const std::uint32_t rarity = dice_.pick({2U, 4U});
    if (uses(Strategy::bridges, 2)) {
      for (const Window part : draw_parts()) add_bridge(part);
    }
    if (uses(Strategy::losses, rarity)) {
      for (const Window part : draw_parts()) add_losses(part);
    }
    if (uses(Strategy::priorities, rarity)) {
      for (const Window part : draw_parts()) add_priorities(part);
    }
    if (uses(Strategy::tails, rarity)) add_heavy_tail();
    if (uses(Strategy::crashes, rarity)) add_crashes();
    if (uses(Strategy::outages, 2)) add_outages();
    if (dice_.one_in(4)) add_duplicates();
    if (dice_.one_in(4)) add_any_declared_fault();
  }

  bool allows(std::string_view fault) const {
    const FaultKind* kind = find_kind(attacks_, fault);
    return kind != nullptr && kind->on(sketch_.stage);
  }
  bool uses(Strategy strategy, std::uint32_t rarity) {
    return dice_.one_in(rarity) && strategies_.has(strategy);
  }

  static Json timing_of(Window window) {
    return {{"at", to_text(window.from)}, {"for", to_text(window.length())}};
  }
  static Json trigger(const std::string& event, Window window) {
    return {{"when", event}, {"from", to_text(window.from)}, {"until", to_text(window.until)}};
  }
  void add_timed(Json timing, const std::string& action, Json value) {
    timing[action] = std::move(value);
    if (const Json length = timing.value("for", Json()); timing.erase("for") > 0)
      timing["for"] = length;  // reads better after the action
    sketch_.scenario["faults"].push_back(std::move(timing));
  }
  void add(Window window, const std::string& action, Json value) {
    add_timed(timing_of(window), action, std::move(value));
  }

  Duration draw_time(Window window) {
    return window.from + instant * (window.length().ns() / 1000 * dice_.below(1000) / 1000);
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

  std::vector<std::string> draw_some(std::vector<std::string> items, std::size_t most) {
    dice_.shuffle(items);
    items.resize(std::min(items.size(), most));
    return items;
  }
  std::vector<std::string> draw_names(std::size_t most) {
    std::vector<std::string> names;
    for (std::uint32_t n = 1; n <= sketch_.stage.nodes; ++n) names.push_back(node_name(n));
    return draw_some(std::move(names), most);
  }
  std::string draw_name() { return node_name(dice_.between(1, sketch_.stage.nodes)); }
  std::vector<std::string> draw_types(std::size_t most) {
    std::vector<std::string> types;
    for (const hosted::PayloadType& type : description_.messages) types.push_back(type.name);
    return draw_some(std::move(types), most);
  }

  void add_request(Json timing, const std::string& node) {
    const auto types = hosted::generated_requests(*sketch_.stage.format);
    if (types.empty()) return;
    const hosted::PayloadType& type = dice_.pick(types);
    Json request{{"who", node}};
    if (!attacks_.roles.empty() && dice_.one_in(3)) request["who"] = attacks_.roles.front();
    const std::uint32_t serial = next_serial();
    for (const hosted::Field& field : type.fields)
      request[field.name] = hosted::draw_argument(sketch_, field, serial);
    add_timed(std::move(timing), type.name, std::move(request));
  }

  // A number that no request of the scenario has as an argument.
  std::uint32_t next_serial() const {
    std::vector<Json> used;
    for (const Json& fault : sketch_.scenario["faults"]) {
      for (const hosted::PayloadType& type : description_.requests) {
        for (const Json& argument : fault.value(type.name, Json())) used.push_back(argument);
      }
    }
    std::uint32_t serial = 1;
    const auto is_serial = [&](const Json& argument) {
      return argument == serial || argument == "v" + std::to_string(serial);
    };
    while (std::any_of(used.begin(), used.end(), is_serial)) ++serial;
    return serial;
  }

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
    const std::uint32_t side = description_.byzantine
                                   ? tolerated_traitors(*stage.format, stage.nodes)
                                   : (stage.nodes - 1) / 2;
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

  // Each message gets a random priority, as in partial order sampling (Yuan et al., CAV 2018). The
  // tail is a mixture of bounded delays, so that the deadline for liveness can allow for it.
  void add_heavy_tail() {
    const Duration longest = dice_.duration(pace_ / 2, pace_ * 8);
    const char* ratio = dice_.pick({"1/8", "1/4", "1/2", "3/4", "1/1"});
    hold(window_, Json::object(), ratio, longest);
    hold(window_, Json::object(), "1/2", longest / 8);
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

  Json draw_trigger(const std::string& type) {
    const std::string node = dice_.one_in(2) ? "any" : draw_name();
    const Duration from = dice_.one_in(2) ? window_.from : draw_time(window_);
    return trigger(node + " sends " + type, {from, window_.until});
  }

  // The node loses its unsynced writes, and is back in time for the messages that are under way.
  void add_crashes() {
    if (!restarts_) return dice_.one_in(2) ? add_triggered_outages(1) : add_attrition();
    for (const std::string& type : draw_types(dice_.between(1, 3))) {
      Json timing = draw_trigger(type);
      if (uses(Strategy::outages, 3)) add_second_failure(timing);
      timing["times"] = dice_.pick({1, 2, 4, 10});
      if (dice_.one_in(4)) timing["after"] = dice_.span(hop_ / 4, hop_);
      timing["for"] = to_text(draw_downtime());
      add_timed(std::move(timing), "crash", dice_.one_in(8) ? "all" : "it");
    }
    if (allows("slow_disk") && dice_.one_in(4))
      add(window_, "slow_disk", {{"who", "all"}, {"latency", dice_.span(hop_, hop_ * 8)}});
  }

  // The nodes fail permanently, one by one, with time to recover from each loss.
  void add_attrition() {
    const Duration gap = window_.length() / sketch_.stage.nodes;
    for (Duration from = window_.from; allows("crash") && can_lose_node();
         from = from + gap * 3 / 2) {
      if (from + gap / 2 >= window_.until) return;
      add_timed({{"at", to_text(draw_time({from, from + gap / 2}))}}, "crash", "random");
    }
  }

  // What a crashed node has lost matters only if another node that knows it goes away too.
  void add_second_failure(Json timing) {
    timing["after"] = dice_.span(hop_, hop_ * 3 / 2);
    timing["for"] = dice_.span(pace_ * 2, pace_ * 4);
    add_outage(std::move(timing), draw_role(dice_, sketch_.stage));
  }

  // One node after another is away for about a timeout, often in the middle of a broadcast.
  void add_outages() {
    if (dice_.one_in(2)) return add_triggered_outages(dice_.between(1, 3));
    Duration at = draw_time({window_.from, window_.from + window_.length() / 3});
    for (std::size_t count = 0; count < max_rules && at < window_.until; ++count) {
      const Duration length = draw_outage_length();
      add_outage(timing_of({at, at + length}), draw_node(dice_, sketch_.stage));
      at = at + length + dice_.duration(pace_ / 100, pace_);
    }
  }

  // Hits the sender, or a node to which its message may be under way.
  void add_triggered_outages(std::uint32_t count) {
    for (const std::string& type : draw_types(count)) {
      Json timing = draw_trigger(type);
      timing["after"] = dice_.span(hop_ / 8, hop_);
      timing["for"] = to_text(draw_outage_length());
      add_outage(std::move(timing), dice_.pick({"it", "random"}));
    }
  }

  // Whether the protocol can go on after one more permanent crash.
  bool can_lose_node() const {
    const Json& faults = sketch_.scenario["faults"];
    const auto lost = 1 + std::count_if(faults.begin(), faults.end(),
                                        [](const Json& fault) { return fault.contains("crash"); });
    return lost * (description_.fuzzing.needs_majority ? 2 : 1) < sketch_.stage.nodes;
  }

  void add_outage(Json timing, const Json& node) {
    std::vector<std::string> kinds{"crash", "partition", "isolate", "cut", "clog", "pause"};
    std::erase_if(kinds, [&](const std::string& kind) { return !allows(kind); });
    if (kinds.empty()) return;
    const std::string kind = dice_.pick(kinds);
    Json value = node;
    if (kind == "crash" && !restarts_) {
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
    add(window_, "duplicate", dice_.pick({"1/10", "1/3"}));
  }

  void add_any_declared_fault() {
    const FaultKind& kind = dice_.pick(attacks_.survives);
    if (!kind.on(sketch_.stage) || kind.spoils) return;
    const Duration at = draw_time(window_);
    Json timing = timing_of({at, at + draw_outage_length()});
    Json value = kind.draw(dice_, sketch_.stage);
    if (ending_of(kind, value) == Lasts::no) timing.erase("for");
    add_timed(std::move(timing), kind.name, std::move(value));
  }

  Sketch& sketch_;
  const Attacks& attacks_;
  const hosted::Description& description_;
  const Strategies& strategies_;
  const Window window_;
  std::vector<std::string> rivals_;  // one node from each side of the first bridge
  Dice& dice_ = sketch_.dice;
  const Duration pace_ = sketch_.stage.beat;
  const Duration hop_ = description_.fuzzing.latency;
  const bool restarts_ = allows("crash") && allows("restart");
};

}  // namespace

void add_dense_faults(Sketch& sketch, const Protocol& protocol, const Strategies& strategies,
                      Window window) {
  DenseFaults faults(sketch, protocol, strategies, window);
  if (!sketch.still) faults.add_faults();
  faults.add_requests();
}

void add_branch_faults(Sketch& sketch, const Protocol& protocol, const Strategies& strategies,
                       Window window, std::uint32_t node) {
  DenseFaults faults(sketch, protocol, strategies, window);
  const std::size_t before = sketch.scenario["faults"].size();
  faults.disturb(node_name(node));
  if (sketch.scenario["faults"].size() == before || sketch.dice.one_in(2)) faults.add_faults();
  if (window.from == Duration(0) || sketch.dice.one_in(2)) faults.add_requests();
}

}  // namespace lockstep::sim::guided
