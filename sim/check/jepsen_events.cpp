#include "sim/check/jepsen_events.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/check/history.hpp"

namespace lockstep::sim {

namespace {

constexpr std::array<std::string_view, 4> types{":invoke", ":ok", ":fail", ":info"};

[[noreturn]] void refuse_event(std::size_t line, const std::string& what) {
  throw HistoryRefused("line " + std::to_string(line) + ": " + what);
}

// Fault injectors are named by keywords, clients by numbers.
bool is_client(std::string_view process) { return !process.starts_with(':'); }

std::string word_of(const Edn& event, std::string_view key) {
  const Edn* value = event.find(key);
  if (value == nullptr) refuse_event(event.line, "an event has no " + std::string(key));
  return value->text;
}

std::vector<JepsenEvent> events_of_maps(std::vector<Edn> values) {
  if (values.size() == 1 && values[0].kind == Edn::Kind::vector) {
    std::vector<Edn> inside = std::move(values[0].items);
    values = std::move(inside);
  }
  std::vector<JepsenEvent> events;
  for (const Edn& value : values) {
    if (value.kind != Edn::Kind::map)
      refuse_event(value.line, "an event must be a map, such as {:process 0 …}");
    JepsenEvent event{value.line, word_of(value, ":process"), "", "", {}};
    if (!is_client(event.process)) continue;
    event.type = word_of(value, ":type");
    event.operation = word_of(value, ":f");
    const Edn* const found = value.find(":value");
    event.value = found != nullptr ? *found : Edn{Edn::Kind::word, "nil", {}, value.line};
    events.push_back(std::move(event));
  }
  return events;
}

// Where the event begins in a line of jepsen.log; npos: it holds none.
std::size_t event_in(std::string_view line) {
  constexpr std::string_view logger = "jepsen.util: ";
  const std::size_t at = line.find(logger);
  return at == std::string_view::npos ? at : at + logger.size();
}

// A line is process, type, operation, value, and sometimes an error in words.
std::vector<JepsenEvent> events_of_lines(std::string_view text) {
  const bool log = event_in(text) != std::string_view::npos;
  std::vector<JepsenEvent> events;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (log) line.remove_prefix(std::min(line.size(), event_in(line)));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    std::vector<Edn> words = parse_edn(line, number, 4);
    const bool is_event =
        words.size() > 1 && std::find(types.begin(), types.end(), words[1].text) != types.end();
    if (!is_event && log) continue;
    if (!is_event || words.size() != 4)
      refuse_event(number, "an event is process, type, operation and value, such as 0 :ok :read 5");
    if (is_client(words[0].text))
      events.push_back({number, words[0].text, words[1].text, words[2].text, std::move(words[3])});
  }
  return events;
}

}  // namespace

std::vector<JepsenEvent> jepsen_events(std::string_view text) {
  if (is_json(text)) {
    std::vector<Edn> values = parse_json_as_edn(text);
    const bool list = values.size() == 1 && values[0].kind == Edn::Kind::vector;
    const std::vector<Edn>& events = list ? values[0].items : values;
    if (!events.empty() && events[0].find(":process") == nullptr)
      throw HistoryRefused(
          "this is JSON, but not a list of events such as {\"process\": 0, \"type\": \"ok\", "
          "\"f\": \"read\", \"value\": 5}");
    return events_of_maps(std::move(values));
  }
  const std::size_t first = text.find_first_not_of(" \t\r\n,");
  if (first == std::string_view::npos) return {};
  const bool maps = std::string_view("[{(#;").find(text[first]) != std::string_view::npos;
  return maps ? events_of_maps(parse_edn(text)) : events_of_lines(text);
}

}  // namespace lockstep::sim
