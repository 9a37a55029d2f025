#include "sim/world/trace/program_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>
#include <variant>

#include "core/text/one_line.hpp"
#include "core/text/saved_text.hpp"
#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"

namespace lockstep::sim {
namespace {

constexpr std::array<std::string_view, 12> program_event_names{
    "log",    "started",    "exited",     "connecting", "connected",  "closed",
    "broken", "sync_began", "sync_ended", "lost",       "disk_error", "stack"};
constexpr std::size_t most_event_bytes = 2000;

// Removes the sequences ESC [ … m, and a carriage return at the end.
std::string without_colours(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  std::string plain;
  while (!line.empty()) {
    const std::size_t end = line.starts_with("\x1b[") ? line.find_first_not_of("0123456789;", 2)
                                                      : std::string_view::npos;
    const bool is_colour = end != std::string_view::npos && line[end] == 'm';
    if (!is_colour) plain += line.front() == '\t' ? ' ' : line.front();
    line.remove_prefix(is_colour ? end + 1 : 1);
  }
  return plain;
}

void append_event_text(std::string& out, std::string_view whole) {
  std::string_view kept = text::beginning_of(whole, most_event_bytes);
  const std::size_t cut = whole.size() - kept.size();
  const std::string line = text::one_line(without_colours(kept));
  for (kept = line; !kept.empty();) {
    const std::size_t good = std::min(text::first_bad_utf8(kept), kept.size());
    out += kept.substr(0, good);
    if (good < kept.size()) out += fmt::format("\\x{:02x}", static_cast<unsigned char>(kept[good]));
    kept.remove_prefix(std::min(good + 1, kept.size()));
  }
  if (cut > 0) out += fmt::format("… ({} more bytes)", cut);
}

std::string_view take_field(std::string_view& rest, char separator) {
  const std::string_view field = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(field.size() + 1, rest.size()));
  return field;
}

template <class Number>
bool take_event_number(std::string_view& rest, Number& number) {
  const std::string_view field = take_field(rest, ' ');
  return std::from_chars(field.data(), field.data() + field.size(), number).ec == std::errc();
}

std::optional<ProgramEvent> parse_program_event(std::string_view line) {
  if (!holds_program_events(line)) return std::nullopt;
  line.remove_prefix(1);
  std::int64_t at = 0;
  std::int64_t since = 0;
  std::uint64_t id = 0;
  if (!take_event_number(line, at)) return std::nullopt;
  const auto node = parse_endpoint_name(std::string(take_field(line, ' ')));
  const auto* kind = std::ranges::find(program_event_names, take_field(line, ' '));
  const auto peer = parse_endpoint_name(std::string(take_field(line, ' ')));
  if (!node || kind == program_event_names.end() || !take_event_number(line, id) ||
      !take_event_number(line, since))
    return std::nullopt;
  return ProgramEvent{.at = Instant(at),
                      .node = *node,
                      .kind = static_cast<ProgramEvent::Kind>(kind - program_event_names.begin()),
                      .peer = peer.value_or(nobody),
                      .id = id,
                      .since = Instant(since),
                      .text = std::string(line)};
}

}  // namespace

void append_program_event(std::string& news, const ProgramEvent& event) {
  fmt::format_to(std::back_inserter(news), "@{} {} {} {} {} {} ", event.at.ns(),
                 display_name(event.node),
                 program_event_names.at(static_cast<std::size_t>(event.kind)),
                 display_name(event.peer), event.id, event.since.ns());
  append_event_text(news, event.text);
  news += '\n';
}

std::vector<ProgramEvent> read_program_events(const std::vector<TraceLine>& lines) {
  std::vector<ProgramEvent> events;
  for (const TraceLine& line : lines) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step == nullptr || !holds_program_events(step->news)) continue;
    for (std::string_view rest = step->news; !rest.empty();) {
      if (auto event = parse_program_event(take_field(rest, '\n')))
        events.push_back(std::move(*event));
    }
  }
  std::ranges::stable_sort(events, {}, &ProgramEvent::at);
  return events;
}

std::string stacks_at(const std::vector<ProgramEvent>& events, NodeId node, Instant at) {
  std::string lines;
  for (const ProgramEvent& event : events) {
    if (event.kind == ProgramEvent::Kind::stack && event.node == node && event.at == at)
      lines += event.text + "\n";
  }
  return lines;
}

}  // namespace lockstep::sim
