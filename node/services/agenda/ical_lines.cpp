#include "node/services/agenda/ical_lines.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/saved_text.hpp"
#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t deepest_component = 8, widest_line = 75, most_stray_lines = 1000;

ApiError bad_line(std::size_t number, const std::string& what) {
  return malformed(
      fmt::format("line {} {}; send an iCalendar file (RFC 5545) in UTF-8", number, what),
      "bad_file");
}

// The name is empty if the line is not NAME:VALUE.
Line line_of(std::string whole, std::size_t number) {
  if (!text::is_utf8(whole)) throw bad_line(number, "is no UTF-8");
  std::erase_if(whole, [](char c) { return static_cast<unsigned char>(c) < ' ' && c != '\t'; });
  std::size_t at = whole.find_first_of(";:");
  Line line{{}, upper(std::string_view(whole).substr(0, at))};
  while (at < whole.size() && whole[at] == ';') {
    std::string said;
    bool is_quoted = false;
    for (++at; at < whole.size() && (is_quoted || (whole[at] != ';' && whole[at] != ':')); ++at) {
      if (whole[at] == '"')
        is_quoted = !is_quoted;
      else
        said += whole[at];
    }
    const std::size_t sign = std::min(said.find('='), said.size());
    line.parameters.emplace_back(upper(said.substr(0, sign)),
                                 said.substr(std::min(sign + 1, said.size())));
  }
  if (at >= whole.size() || line.name.empty() ||
      line.name.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") != std::string::npos)
    return {std::move(whole), {}};
  // An unquoted zone name with a colon: DTSTART;TZID=(UTC+01:00) Paris:20270405T090000.
  if (const std::size_t last = whole.rfind(':'); last > at && !line.parameters.empty() &&
                                                 line.parameters.back().first == "TZID" &&
                                                 whole.size() - last > 8) {
    line.parameters.back().second += whole.substr(at, last - at);
    at = last;
  }
  line.value = whole.substr(at + 1);
  line.whole = std::move(whole);
  return line;
}

void add_stray_line(const Line& line, std::size_t number, std::vector<Component>& strays) {
  if (strays.size() == most_stray_lines)
    throw bad_line(strays.front().begins, "and 1000 more lines are not part of any event");
  strays.push_back({.name = "",
                    .begins = number,
                    .flaw = fmt::format("line {} {} is not part of any event; remove the line",
                                        number, cited(line.whole))});
}

// `open`: the file, and the components that have not ended.
void take_line(Line line, std::size_t number, std::vector<Component>& open,
               std::vector<Component>& strays) {
  if (line.name.empty()) {
    if (open.size() < 3) return add_stray_line(line, number, strays);
    if (open[2].flaw.empty())
      open[2].flaw = bad_line(number, cited(line.whole) + " is not NAME:VALUE").what();
    return;
  }
  std::string kind = line.name == "BEGIN" || line.name == "END" ? upper(line.value) : "";
  std::erase(kind, ' ');
  if ((open.size() == 1 && (line.name != "BEGIN" || kind != "VCALENDAR")) ||
      (open.size() == 2 && line.name == "END" && kind != "VCALENDAR"))
    return add_stray_line(line, number, strays);
  if (line.name == "BEGIN") {
    if (open.size() > deepest_component)
      throw bad_line(number, "begins a ninth component in the others");
    open.push_back({kind, number});
  } else if (line.name == "END") {
    if (kind != open.back().name) throw bad_line(number, "does not end " + cited(open.back().name));
    open[open.size() - 2].inner.push_back(std::move(open.back()));
    open.pop_back();
  } else {
    open.back().lines.push_back(std::move(line));
  }
}

std::string zone_named_by(const Component& calendar) {
  const Line* const line = calendar.find("X-WR-TIMEZONE");
  // Every component gets a copy. FileZones refuses a name of more than 256 bytes.
  const std::string name = line != nullptr ? unescaped(line->value.substr(0, 600)) : "";
  const std::size_t first = name.find_first_not_of(" \t\"");
  if (first == std::string::npos) return {};
  return name.substr(first, name.find_last_not_of(" \t\"") + 1 - first);
}

}  // namespace

std::string Line::parameter(std::string_view wanted) const {
  for (const auto& [key, said] : parameters) {
    if (key == wanted) return said;
  }
  return {};
}

std::string Line::parameters_but(std::initializer_list<std::string_view> omitted) const {
  std::string text;
  std::size_t count = 0;
  bool is_quoted = false, is_kept = false;
  for (const char c : std::string_view(whole).substr(0, whole.size() - value.size() - 1)) {
    if (c == '"') is_quoted = !is_quoted;
    if (c == ';' && !is_quoted && count < parameters.size())
      is_kept = std::count(omitted.begin(), omitted.end(), parameters[count++].first) == 0;
    if (is_kept) text += c;
  }
  return text;
}

const Line* Component::find(std::string_view wanted) const {
  const auto found =
      std::find_if(lines.begin(), lines.end(), [&](const Line& one) { return one.name == wanted; });
  return found == lines.end() ? nullptr : &*found;
}

std::string Component::text() const {
  std::string all = "BEGIN:" + name + "\n";
  for (const Line& line : lines) all.append(line.whole).append("\n");
  for (const Component& one : inner) all += one.text();
  return all + "END:" + name + "\n";
}

std::vector<Component> components_in(std::string_view file) {
  // A fold may stand within a character, so lines are judged when they are whole.
  const text::Utf8 saved = text::to_utf8(file);
  const std::string_view utf8 = saved.flaw.empty() ? saved.text : text::without_marks(file);
  std::vector<Component> open(1), all;
  std::string whole;
  std::size_t number = 0, first = 0;
  for (std::string_view part : split(utf8, utf8.find('\n') == std::string::npos ? '\r' : '\n')) {
    ++number;
    while (part.ends_with('\r')) part.remove_suffix(1);
    const bool is_after_calendar = whole == "END:VCALENDAR";
    if (is_after_calendar && part.find_first_not_of(" \t") == std::string_view::npos) continue;
    if (is_after_calendar) part = text::without_marks(part);  // of files that were concatenated
    if (!is_after_calendar && (part.starts_with(' ') || part.starts_with('\t'))) {
      whole += part.substr(1);
    } else if (!part.empty()) {
      if (!whole.empty()) take_line(line_of(std::move(whole), first), first, open, all);
      whole = part;
      first = number;
    }
  }
  if (!whole.empty()) take_line(line_of(std::move(whole), first), first, open, all);
  if (open.size() > 1)
    throw bad_line(open.back().begins, "begins what never ends: the file is cut off");
  if (open.front().inner.empty()) throw bad_line(1, "is not BEGIN:VCALENDAR");
  for (Component& calendar : open.front().inner) {
    const std::string zone = zone_named_by(calendar);
    for (Component& one : calendar.inner) all.emplace_back(std::move(one)).calendar_zone = zone;
  }
  return all;
}

std::string unescaped(std::string_view value) {
  std::string plain;
  for (std::size_t at = 0; at < value.size(); ++at) {
    const bool is_escape =
        value[at] == '\\' && at + 1 < value.size() &&
        std::string_view("\\;,nN\"").find(value[at + 1]) != std::string_view::npos;
    const char c = value[is_escape ? ++at : at];
    plain += is_escape && (c == 'n' || c == 'N') ? '\n' : c;
  }
  return plain;
}

std::string escaped(std::string_view text) {
  std::string value;
  for (const char c : text) {
    if (c == '\\' || c == ';' || c == ',' || c == '\n') value += '\\';
    if (c == '\n')
      value += 'n';
    else if ((static_cast<unsigned char>(c) >= ' ' && c != '\x7f') || c == '\t')
      value += c;
  }
  return value;
}

void add_line(std::string& out, std::string_view first, std::string_view rest) {
  std::size_t room = widest_line;
  for (std::string_view part : {first, rest}) {
    while (part.size() > room) {
      for (int back = 0; back < 3 && room > 0 && (part[room] & 0xC0) == 0x80; ++back) --room;
      out.append(part.substr(0, room)).append("\r\n ");
      part.remove_prefix(room);
      room = widest_line - 1;
    }
    out += part;
    room -= part.size();
  }
  out += "\r\n";
}

}  // namespace lockstep::agenda
