#include "sim/report/diagnosis/trace_index.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>

#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

// Reads "[a b]" and "[a b ... 20 items]".
std::uint64_t count_records(std::string_view list) {
  if (list.size() < 2) return 0;
  const auto items = split_items(list.substr(1, list.size() - 2));
  if (items.size() < 3 || items[items.size() - 3] != "...") return items.size();
  return leading_number(items[items.size() - 2]).value_or(0);
}

class TraceLinker {
 public:
  explicit TraceLinker(TraceIndex& index) : index_(index) {}

  void add_step(const TracedStep& traced, std::size_t line) {
    if (traced.number != latest_number_ + 1) machines_.clear();
    latest_number_ = traced.number;
    LinkedStep& step = index_.steps.emplace_back(LinkedStep{traced, line});
    Incarnation& machine = machines_[{traced.node, traced.second_copy}];
    if (traced.event == "started") {
      if (machine.crash) index_.crashes[*machine.crash].restarted = &step;
      machine = Incarnation();
      machine.records = 0;
    }
    if (!step.is_of_adversary()) step.previous = std::exchange(machine.latest, &step);
    step.trigger = take_trigger(traced, machine);
    if (traced.event == "requested") {
      const std::string_view rest = text_after(traced.text, "#");
      open_requests_.emplace(request_key(traced, rest), index_.exchanges.size());
      index_.exchanges.push_back({&step, text_after(rest, " ")});
      index_.exchanges.back().is_scripted = orders_.contains({traced.node, traced.name});
    }
    for (const std::string& effect : traced.effects) add_effect(effect, step, machine);
    for (const TracedSend& send : traced.sent) senders_[send.id] = &step;
  }

  // The text of an order begins with the type of its request.
  void add_order(const TracedFault& order) {
    const std::string_view text = order.text;
    for (const NodeId node : order.nodes) orders_.emplace(node, text.substr(0, text.find(' ')));
  }

  void add_crash(NodeId node, std::size_t line, std::uint64_t next_number) {
    Incarnation& machine = machines_[{node, false}];
    if (machine.crash) return;  // the node is already down
    machine.crash = index_.crashes.size();
    NodeCrash& crash = index_.crashes.emplace_back(NodeCrash{line, node});
    if (next_number > latest_number_ + 1) return;
    crash.last = machine.latest;
    for (const Write& write : machine.writes) crash.unconfirmed.push_back(write.records);
  }

 private:
  struct Write {
    const LinkedStep* step = nullptr;
    std::string_view records;
    std::uint64_t last_record = 0;
  };
  struct Incarnation {
    const LinkedStep* latest = nullptr;
    std::map<std::string_view, const LinkedStep*> timers;  // by name
    std::deque<Write> writes;                              // that are not yet confirmed
    std::optional<std::uint64_t> records;                  // written so far; unknown after a gap
    std::optional<std::size_t> crash;
  };
  using RequestKey = std::pair<NodeId, std::uint64_t>;

  // Each client numbers its own operations. A request to a node may be answered by another node.
  static RequestKey request_key(const TracedStep& step, std::string_view id) {
    return {is_client(step.node) ? step.node : nobody, leading_number(id).value_or(0)};
  }

  const LinkedStep* take_trigger(const TracedStep& step, Incarnation& machine) {
    if (step.message != 0) return senders_[step.message];
    if (step.event == "timer_fired") return machine.timers[step.name];
    if (step.event != "persisted") return nullptr;
    const std::uint64_t durable = leading_number(text_after(step.text, " ")).value_or(0);
    const LinkedStep* writer = nullptr;
    while (!machine.writes.empty() && machine.writes.front().last_record <= durable) {
      writer = machine.writes.front().step;
      machine.writes.pop_front();
    }
    return writer;
  }

  void add_effect(std::string_view effect, const LinkedStep& step, Incarnation& machine) {
    const std::string_view rest = text_after(effect, " ");
    if (effect.starts_with("set_timer ")) {
      machine.timers[rest.substr(0, rest.rfind(" #"))] = &step;
    } else if (effect.starts_with("persist ") && machine.records) {
      *machine.records += count_records(rest);
      machine.writes.push_back({&step, rest, *machine.records});
    } else if (effect.starts_with("answer #")) {
      add_reply(step, rest.substr(1));
    }
  }

  // Duplicates of a request are answered in order. Real nodes also reuse IDs for other requests,
  // so the latest request to the replying node takes precedence.
  void add_reply(const LinkedStep& step, std::string_view answer) {
    auto [chosen, end] = open_requests_.equal_range(request_key(step.traced, answer));
    if (chosen == end) return;
    for (auto open = chosen; open != end; ++open) {
      const TracedStep& later = index_.exchanges[open->second].requested->traced;
      const TracedStep& earlier = index_.exchanges[chosen->second].requested->traced;
      const bool duplicate = later.node == earlier.node && later.text == earlier.text;
      if (later.node == step.traced.node && !duplicate) chosen = open;
    }
    index_.exchanges[chosen->second].answered = &step;
    index_.exchanges[chosen->second].reply = text_after(answer, " ");
    open_requests_.erase(chosen);
  }

  TraceIndex& index_;
  std::uint64_t latest_number_ = 0;
  std::map<std::pair<NodeId, bool>, Incarnation> machines_;  // by node and copy
  std::unordered_map<std::uint64_t, const LinkedStep*> senders_;
  std::set<std::pair<NodeId, std::string_view>> orders_;
  std::multimap<RequestKey, std::size_t> open_requests_;
};

std::optional<std::uint64_t> next_step_number(const std::vector<TraceLine>& lines,
                                              std::size_t line) {
  for (; line < lines.size(); ++line) {
    if (const auto* step = std::get_if<TracedStep>(&lines[line])) return step->number;
  }
  return std::nullopt;
}

}  // namespace

std::string_view LinkedStep::state() const {
  constexpr std::string_view label = "second copy: ";
  return std::string_view(traced.state).substr(traced.state.starts_with(label) ? label.size() : 0);
}

bool Exchange::is_operation() const {
  const TracedStep& step = requested->traced;
  return step.message == 0 && (is_client(step.node) || is_scripted || answered != nullptr);
}

bool Exchange::has_result() const {
  const std::string_view type = reply.substr(0, reply.find('{'));
  if (is_client(requested->traced.node))
    return !type.empty() && type != "unknown" && type != "failed";
  return !type.empty() && type != "redirect" && type != "not_leader";
}

TraceIndex::TraceIndex(const std::vector<TraceLine>& trace, std::uint64_t steps_total)
    : lines(trace) {
  TraceLinker linker(*this);
  for (std::size_t line = 0; line < lines.size(); ++line) {
    if (const auto* step = std::get_if<TracedStep>(&lines[line])) linker.add_step(*step, line);
    const auto* fault = std::get_if<TracedFault>(&lines[line]);
    if (fault != nullptr && fault->kind == "tell") linker.add_order(*fault);
    if (fault == nullptr || fault->kind != "crash") continue;
    for (const NodeId node : fault->nodes)
      linker.add_crash(node, line, next_step_number(lines, line).value_or(steps_total + 1));
  }
  complete = steps.size() >= steps_total;
}

const LinkedStep* TraceIndex::find(std::uint64_t number) const {
  const auto found = std::partition_point(steps.begin(), steps.end(), [&](const LinkedStep& step) {
    return step.traced.number < number;
  });
  return found != steps.end() && found->traced.number == number ? &*found : nullptr;
}

}  // namespace lockstep::sim::diagnosis
