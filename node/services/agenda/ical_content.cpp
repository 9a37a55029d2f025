#include "node/services/agenda/ical_content.hpp"

#include <array>

#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/ical_series.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::array<std::string_view, 10> lines_of_times{
    "UID",   "DTSTART", "DTEND",         "DURATION", "RRULE",
    "RDATE", "EXDATE",  "RECURRENCE-ID", "DTSTAMP",  "SEQUENCE"};

Answer answer_in(const Line& attendee) {
  const std::string said = lower(attendee.parameter("PARTSTAT"));
  for (const Answer one : {Answer::accepted, Answer::declined, Answer::tentative}) {
    if (name_of(one) == said) return one;
  }
  return Answer::open;
}

std::string read_text(const Line& line, Wording& wording) {
  std::string text = unescaped(line.value);
  const bool has_stray_backslash =
      text.find('\\') != std::string::npos && escaped(text) != line.value;
  if (has_stray_backslash || !line.parameters.empty())
    wording.spellings.push_back(
        {line.name, line.parameters_but({}), has_stray_backslash ? line.value : ""});
  return text;
}

void read_attendee(const Line& line, const std::string& name, const Reading& reading,
                   Content& content) {
  const std::string kind = upper(line.parameter("CUTYPE"));
  if (kind == "ROOM" || kind == "RESOURCE" || reading.rooms.contains(name)) {
    if (!content.room.empty() && content.room != name)
      throw malformed("it has two rooms; name one");
    content.room = name;
  } else if (name != reading.person) {
    content.people.push_back(name);
  } else if (!content.answer) {
    content.answer = answer_in(line);
  }
}

// The answer of a guest or a room is not the organizer's to give.
void spell_address(const Line& line, const std::string& name, const Reading& reading,
                   Wording& wording) {
  const bool is_own = name == reading.person;
  Spelling spelling{line.name == "ORGANIZER" ? line.name : name,
                    is_own ? line.parameters_but({}) : line.parameters_but({"PARTSTAT", "RSVP"}),
                    address_in(line) == name + "@" + lower(reading.domain) ? "" : line.value};
  if (is_own || spelling.parameters != ";CN=" + name || !spelling.value.empty())
    wording.spellings.push_back(std::move(spelling));
}

// Returns false if the line is to be kept as it is.
bool read_property(const Line& line, Content& content) {
  Wording& wording = content.wording;
  std::string* const text = line.name == "SUMMARY"       ? &wording.title
                            : line.name == "DESCRIPTION" ? &wording.description
                            : line.name == "LOCATION"    ? &wording.location
                                                         : nullptr;
  if (text != nullptr) {
    if (!text->empty()) return false;  // a translation
    if (!line.value.empty()) *text = read_text(line, wording);
  } else if (line.name == "STATUS") {
    content.is_cancelled = upper(line.value) == "CANCELLED";
    return *content.is_cancelled;
  } else if (line.name == "TRANSP") {
    content.leaves_free = upper(line.value) == "TRANSPARENT";
    if (!content.leaves_free) wording.spellings.push_back({line.name});
  } else if (line.name == "LAST-MODIFIED") {
    wording.spellings.push_back({line.name, line.parameters_but({}), line.value});
  } else {
    return std::count(lines_of_times.begin(), lines_of_times.end(), line.name) != 0;
  }
  return true;
}

}  // namespace

std::string address_in(const Line& line) {
  if (line.name != "ATTENDEE" && line.name != "ORGANIZER") return {};
  std::string address = lower(line.value);
  std::erase(address, ' ');
  if (address.starts_with("mailto:")) return address.substr(7);
  return address.find('@') != std::string::npos ? address : lower(line.parameter("EMAIL"));
}

std::string account_in(const Line& line, const Reading& reading) {
  const std::string address = address_in(line);
  if (address.empty()) return {};
  const std::string end = "@" + lower(reading.domain);
  if (address.ends_with(end)) return address.substr(0, address.size() - end.size());
  const auto account = reading.accounts.find(address);
  return account != reading.accounts.end() ? account->second : "";
}

Content content_in(const Component& event, const Reading& reading, bool is_others) {
  Content content;
  Wording& wording = content.wording;
  wording.sequence = sequence_in(event);
  for (const Line& line : event.lines) {
    const std::string name = account_in(line, reading);
    if (!name.empty() && line.name == "ATTENDEE") read_attendee(line, name, reading, content);
    if (!name.empty() && !is_others)
      spell_address(line, name, reading, wording);
    else if (!read_property(line, content))
      wording.kept.append(line.whole).append("\n");
  }
  for (const Component& inner : event.inner) wording.kept += inner.text();
  sort_unique(content.people);
  std::stable_sort(wording.spellings.begin(), wording.spellings.end(),
                   [](const Spelling& a, const Spelling& b) { return a.property < b.property; });
  return content;
}

}  // namespace lockstep::agenda
