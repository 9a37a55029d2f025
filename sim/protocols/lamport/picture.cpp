#include "sim/protocols/lamport/picture.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/one_line.hpp"

namespace lockstep::sim {
namespace {

// "TIME NODE TEXT"
std::string pictured_entry(const lamport::Entry& entry) {
  constexpr std::size_t most_bytes = 32;
  const std::string_view words = text::beginning_of(entry.text, most_bytes);
  return fmt::format("{} {} {}{}", entry.stamp.time.value(),
                     lamport::node_of(entry.stamp.node).value(), words,
                     words.size() < entry.text.size() ? "…" : "");
}

// The newest first.
Facts::Values latest_shown_entries(const lamport::Log& log) {
  constexpr std::size_t most = 6;
  Facts::Values entries;
  for (auto one = log.order().rbegin(); one != log.order().rend() && entries.size() < most; ++one)
    entries.push_back(pictured_entry(log.at(one->first.node, one->second)));
  return entries;
}

// The entries after the last shown one, the newest first.
Facts::Values latest_held_entries(const lamport::Log& log) {
  constexpr std::size_t most = 4;
  std::vector<const lamport::Entry*> held;
  for (const auto& [stream, last] : log.accepted()) {
    const std::uint64_t gone = log.dropped(stream).value();
    for (std::uint64_t n = last.value(); n > gone && n + most > last.value(); --n) {
      const lamport::Entry& entry = log.at(stream, lamport::Number(n));
      if (entry.stamp > log.last_shown()) held.push_back(&entry);
    }
  }
  std::ranges::sort(held, [](const auto* a, const auto* b) { return a->stamp > b->stamp; });
  Facts::Values entries;
  for (std::size_t i = 0; i < std::min(most, held.size()); ++i)
    entries.push_back(pictured_entry(*held[i]));
  return entries;
}

}  // namespace

void lamport_picture_facts(Facts& facts, const PicturedStep<lamport::Lamport>& step) {
  const lamport::Log& log = step.machine.log();
  facts.set(picture_fact, {"lamport"});
  facts.set("role", {std::string(step.machine.role())});
  facts.set("clock", fact_numbers(step.machine.time().value()));
  facts.set("length", fact_numbers(log.order().size()));
  facts.set("shown", latest_shown_entries(log));
  facts.set("held", latest_held_entries(log));
}

}  // namespace lockstep::sim
