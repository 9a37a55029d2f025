#include "sim/world/trace/shiviz.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "core/base/flat_map.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim {

namespace {

// An id of no node and no client; it orders the scenario's clock entry last.
constexpr NodeId scenario_host{0xFFFFFFFFu};

std::string host_name(NodeId id) { return id == scenario_host ? "scenario" : display_name(id); }

using VectorClock = FlatMap<NodeId, std::uint64_t>;

void merge(VectorClock& into, const VectorClock& other) {
  for (const auto& [id, count] : other) {
    std::uint64_t& mine = into[id];
    mine = std::max(mine, count);
  }
}

// Lines up to the first step that the trace left out.
std::size_t unbroken(const std::vector<TraceLine>& lines) {
  std::uint64_t last = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto* const step = std::get_if<TracedStep>(&lines[i]);
    if (step == nullptr) continue;
    if (last != 0 && step->number > last + 1) return i;
    last = step->number;
  }
  return lines.size();
}

// Which lines tell the story, `most` of them if there are so many.
class Choice {
 public:
  Choice(const std::vector<TraceLine>& lines, std::size_t count, std::size_t most)
      : chosen_(count, false), most_(most) {
    std::map<std::pair<std::string_view, std::string_view>, std::vector<std::size_t>> kinds;
    for (std::size_t i = 0; i < count; ++i) {
      if (std::holds_alternative<TracedDrop>(lines[i])) continue;
      ++events_;
      const auto* const step = std::get_if<TracedStep>(&lines[i]);
      if (step == nullptr || changes_role(*step))
        take(i);
      else
        kinds[{step->event, step->name}].push_back(i);
    }
    std::vector<std::vector<std::size_t>> by_rarity;
    for (auto& [kind, places] : kinds) by_rarity.push_back(std::move(places));
    std::sort(by_rarity.begin(), by_rarity.end(), [](const auto& a, const auto& b) {
      return std::pair(a.size(), a.front()) < std::pair(b.size(), b.front());
    });
    for (const auto& places : by_rarity) {
      // Half of a kind would look as if it had ended; but of something there must be a beginning.
      if (taken_ > 0 && taken_ + places.size() > most_) break;
      for (const std::size_t place : places) take(place);
    }
  }
  [[nodiscard]] bool has(std::size_t line) const { return chosen_[line]; }
  [[nodiscard]] std::size_t events() const { return events_; }
  [[nodiscard]] std::size_t taken() const { return taken_; }

 private:
  void take(std::size_t line) {
    if (taken_ >= most_) return;
    chosen_[line] = true;
    ++taken_;
  }
  bool changes_role(const TracedStep& step) {
    const std::pair now(step.role, step.term);
    const auto [known, first] = roles_.try_emplace(step.node, now);
    return !first && std::exchange(known->second, now) != now;
  }

  std::vector<bool> chosen_;
  std::size_t most_, taken_ = 0, events_ = 0;
  std::map<NodeId, std::pair<std::string, std::uint64_t>> roles_;
};

class Export {
 public:
  Export() { append("(?<host>\\S*) (?<clock>{.*})\\n(?<time>\\S*) (?<event>.*)\n\n"); }
  [[nodiscard]] std::size_t size() const { return out_.size(); }

  // Also of what is not shown, since order passes through it.
  void operator()(const TracedStep& step, bool shown) {
    VectorClock& clock = clocks_[step.node.value()];
    if (const auto sender = travelling_.find(step.message);
        step.message != 0 && sender != travelling_.end()) {
      merge(clock, *sender->second);
      travelling_.erase(sender);
    }
    if (shown) event(step.node, clock, step.at, step.text.empty() ? step.event : step.text);
    std::shared_ptr<const VectorClock> at_sending;
    for (const TracedSend& send : step.sent) {
      if (!send.lost.empty()) continue;
      if (!at_sending) at_sending = std::make_shared<const VectorClock>(clock);
      travelling_.emplace(send.id, at_sending);
    }
  }
  void operator()(const TracedDrop& drop, bool) { travelling_.erase(drop.message); }
  void operator()(const TracedFault& fault, bool shown) {
    if (shown) tell(fault.at, fault.text.empty() ? fault.kind : fault.text);
  }
  void operator()(const TracedViolation& violation, bool shown) {
    if (!shown) return;
    tell(violation.at,
         fmt::format("rule broken at {}, step {}: {}: {}", display_name(violation.node),
                     violation.step, violation.rule, violation.text));
  }
  void tell(Instant at, std::string_view text) {
    event(scenario_host, clocks_[scenario_host.value()], at, text);
  }
  [[nodiscard]] std::string text() const { return fmt::to_string(out_); }

 private:
  void event(NodeId host, VectorClock& clock, Instant at, std::string_view text) {
    ++clock[host];
    append(host_name(host));
    char separator = '{';
    out_.push_back(' ');
    for (const auto& [id, count] : clock) {
      out_.push_back(separator);
      separator = ',';
      fmt::format_to(std::back_inserter(out_), "\"{}\":{}", host_name(id), count);
    }
    append("}\n");
    fmt::format_to(std::back_inserter(out_), "{}.{:09}s ", at.ns() / 1'000'000'000,
                   at.ns() % 1'000'000'000);
    // An event is one line of the file, whatever its text holds.
    for (const char c : text)
      out_.push_back(static_cast<unsigned char>(c) < 0x20 || c == 0x7F ? ' ' : c);
    out_.push_back('\n');
  }
  void append(std::string_view text) { out_.append(text.data(), text.data() + text.size()); }

  fmt::memory_buffer out_;
  std::unordered_map<std::uint32_t, VectorClock> clocks_;
  // By message, its sender's clock then.
  std::unordered_map<std::uint64_t, std::shared_ptr<const VectorClock>> travelling_;
};

Instant instant_of(const TraceLine& line) {
  return std::visit([](const auto& item) { return item.at; }, line);
}

}  // namespace

std::string to_shiviz(const std::vector<TraceLine>& lines, const ShivizLimits& limits) {
  const std::size_t end = unbroken(lines);
  const Choice choice(lines, end, limits.max_events);
  Export events;
  if (choice.taken() < choice.events())
    events.tell(Instant(),
                fmt::format("{} of {} events: faults, changes of role and what happened rarely; "
                            "lockstep run with --shiviz-events {} exports all",
                            choice.taken(), choice.events(), choice.events()));
  std::size_t at = 0;
  for (; at < end && events.size() < limits.max_bytes; ++at)
    std::visit([&](const auto& item) { events(item, choice.has(at)); }, lines[at]);
  if (at < lines.size())
    events.tell(at == 0 ? Instant() : instant_of(lines[at - 1]),
                at < end ? "the export stops here: it would be longer than ShiViz reads in time"
                         : "the export stops here: the trace left out steps; lockstep run with "
                           "more --trace-steps keeps them");
  return events.text();
}

}  // namespace lockstep::sim
