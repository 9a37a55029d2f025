#include <algorithm>
#include <charconv>

#include "sim/scenario/crash_points.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {

std::vector<std::string> words_of(const std::string& text) {
  std::vector<std::string> found;
  found.reserve(4);
  const auto is_blank = [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); };
  for (auto end = text.begin(); end != text.end();) {
    const auto start = std::find_if_not(end, text.end(), is_blank);
    end = std::find_if(start, text.end(), is_blank);
    if (start != end) found.emplace_back(start, end);
  }
  return found;
}

void require_role(const std::string& role, const Value& place, const ProtocolFormat& format) {
  if (role == "down" || has_role(format, role)) return;
  std::vector<std::string> known = format.roles;
  known.insert(known.end(), format.other_roles.begin(), format.other_roles.end());
  known.emplace_back("down");
  place.fail(in_quotes(role) + " is not a role of " + format.name + "; " + suggestion(role, known));
}

void require_message(const std::string& kind, const Value& place, const ProtocolFormat& format) {
  if (std::ranges::count(format.messages, kind, &MessageFormat::name) > 0) return;
  std::vector<std::string> known;
  for (const MessageFormat& message : format.messages) known.push_back(message.name);
  place.fail(in_quotes(kind) + " is not a message type of " + format.name + "; " +
             suggestion(kind, known));
}

// Whole programs report their own events as kinds of messages. Returns false for other events.
static bool translate_event_of_programs(const std::string& text, std::vector<std::string>& said) {
  std::string kind;
  if (said.size() > 2 && said[1] == "logs") {
    const std::size_t start = text.find_first_not_of(' ', text.find("logs") + 4);
    kind = std::string(log_trigger_prefix) + text.substr(start);
  } else if (said.size() == 2) {
    kind = said[1] == "syncs"     ? "sync"
           : said[1] == "synced"  ? "synced"
           : said[1] == "replies" ? "reply"
                                  : "";
  }
  if (!kind.empty()) said = {said[0], "sends", kind};
  return !kind.empty();
}

// Each such trigger counts from its own start, so each gets a message of its own.
static bool translate_crash_point(const Value& value, std::vector<std::string>& said,
                                  Trigger& trigger) {
  if (said.size() != 5 || said[1] != "reaches" || said[2] != "crash" || said[3] != "point")
    return false;
  const char* const end = said[4].data() + said[4].size();
  if (std::from_chars(said[4].data(), end, trigger.index).ptr != end || trigger.index == 0)
    value.fail(in_quotes(said[4]) + " is not the number of a crash point; write 1 or more");
  said = {said[0], "sends", std::string(crash_point_prefix) + value.path()};
  return true;
}

Trigger read_trigger(const Value& value, const ParseContext& context) {
  using enum Trigger::Kind;
  static const std::vector<std::string> verbs{"becomes", "sends", "receives", "commits", "starts"};
  Trigger trigger;
  trigger.text = value.string();
  std::vector<std::string> said = words_of(trigger.text);
  const bool has_programs = runs_programs(context.format);
  const bool is_of_programs = has_programs && (translate_event_of_programs(trigger.text, said) ||
                                               translate_crash_point(value, said, trigger));
  const auto verb = said.size() < 2 ? verbs.end() : std::find(verbs.begin(), verbs.end(), said[1]);
  if (verb == verbs.end() || said.size() != (*verb == "starts" ? 2U : 3U))
    value.fail(in_quotes(trigger.text) +
               " is not an event; write a node, a role or 'any', then 'becomes ROLE', 'sends "
               "MESSAGE', 'receives MESSAGE', " +
               (has_programs ? "'syncs', 'synced', 'replies', 'logs TEXT', 'reaches crash point N'"
                             : "'commits INDEX'") +
               " or 'starts'");
  trigger.kind = static_cast<Trigger::Kind>(verb - verbs.begin());
  trigger.word = said.back();
  if (is_digit(said[0].back())) {
    trigger.node = node_named(said[0], value, context.nodes);
  } else if (said[0] != "any") {
    require_role(said[0], value, context.format);
    trigger.role = said[0];
  }
  if (trigger.kind == becomes) require_role(trigger.word, value, context.format);
  if ((trigger.kind == sends || trigger.kind == receives) && !is_of_programs)
    require_message(trigger.word, value, context.format);
  if (trigger.kind != commits) return trigger;
  const char* const end = trigger.word.data() + trigger.word.size();
  if (std::from_chars(trigger.word.data(), end, trigger.index).ptr != end || trigger.index == 0)
    value.fail(in_quotes(trigger.word) + " is not a log index; write a number of at least 1");
  return trigger;
}

}  // namespace lockstep::sim
