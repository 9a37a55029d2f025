#include "node/services/agenda/upload_commands.hpp"

#include <fmt/format.h>

#include <cctype>
#include <map>
#include <set>

#include "core/agenda/instances.hpp"
#include "core/agenda/meetings.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/view.hpp"
#include "node/services/agenda/ical_content.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

bool has_same_text(const Wording& a, const Wording& b) {
  return a.title == b.title && a.description == b.description && a.location == b.location;
}

// The id that an occurrence of `from` has in `to`, whose zone or time of day may differ.
Day translated(Day id, const Plan& from, const Plan& to) {
  const Wall start = original_start(from, id);
  if (from.is_all_day || to.is_all_day) return start.day();
  return id_of(
      to, from.zone.label == to.zone.label ? start : wall_at(to.zone, moment_of(from.zone, start)));
}

// Drops the components that were written only to carry a guest's answer.
void drop_answer_carriers(Plan& plan, const Event& before) {
  std::set<Day> answered;
  for (const Guest& guest : before.guests) {
    for (const Response& one : guest.responses) answered.insert(one.day);
  }
  const auto repeats = [](const Changed& one, const Plan& series) {
    return has_same_text(one.wording, series.wording) && one.wording.kept == series.wording.kept;
  };
  std::erase_if(plan.changed, [&](const Changed& one) {
    return !plan.lacks_series && answered.contains(one.day) &&
           find_day(before.plan.changed, one.day) == nullptr &&
           one == Changed{one.day, original_start(plan, one.day), plan.length, one.wording} &&
           (repeats(one, plan) || repeats(one, before.plan));
  });
}

ApiError not_for_guests() {
  return {
      403, "forbidden",
      "a guest can answer, set alarms and delete occurrences; ask the organizer for other changes"};
}

// An address that had no account when the event was saved is among the kept lines.
std::vector<Attendee> attendees_at(const Event& view, const Details& details) {
  std::map<std::string, std::string> spelled;
  for (const Spelling& one : details.wording.spellings)
    spelled[one.property] = address_in({"", "ATTENDEE", {}, one.value});
  std::vector<Attendee> all{{details.room, spelled[details.room]}};
  for (const Guest& guest : view.guests) {
    if (details.invites(guest)) all.push_back({guest.person, spelled[guest.person]});
  }
  for (const Component& event :
       components_in("BEGIN:VCALENDAR\nBEGIN:VEVENT\n" + details.wording.kept +
                     "END:VEVENT\nEND:VCALENDAR\n")) {
    for (const Line& line : event.lines) {
      if (line.name == "ATTENDEE") all.push_back({"", address_in(line)});
    }
  }
  return all;
}

// Clients differ in whether they list the organizer as an attendee.
bool lists_all(const std::vector<Attendee>& list, const std::vector<Attendee>& wanted,
               const std::string& organizer) {
  std::set<std::string> names{organizer};
  for (const Attendee& one : list) names.insert({one.account, one.address});
  names.erase("");
  return std::all_of(wanted.begin(), wanted.end(), [&](const Attendee& one) {
    return names.contains(one.account) || names.contains(one.address) ||
           (one.account.empty() && one.address.empty());
  });
}

// The text without white space, no-break spaces and ASCII punctuation.
std::string unformatted(const std::string& text) {
  std::string rest;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80 || std::isalnum(byte) != 0) rest += c;
    if (rest.ends_with("\xC2\xA0")) rest.resize(rest.size() - 2);
  }
  return rest;
}

// Clients derive the plain description from its HTML version, each in its own way.
bool has_html_description(const Wording& wording) {
  return wording.kept.find("X-ALT-DESC") != std::string::npos ||
         std::any_of(wording.spellings.begin(), wording.spellings.end(), [](const Spelling& one) {
           return one.property == "DESCRIPTION" &&
                  one.parameters.find("ALTREP") != std::string::npos;
         });
}

bool is_only_reformatted(const Wording& is, const Wording& was) {
  const auto fits = [](const std::string& sent, const std::string& stored) {
    return sent.empty() || unformatted(sent) == unformatted(stored);
  };
  return fits(is.title, was.title) && fits(is.location, was.location) &&
         (fits(is.description, was.description) || has_html_description(was));
}

// Clients reformat texts and set TRANSP when they answer, which is no reason to lose the answer.
void refuse_guest_edits(const Upload& upload, const Event& view, const Respond& wish) {
  const Plan &sent = std::get<Plan>(upload.plan), &plan = view.plan;
  const std::string organizer = organizer_of(wish.id);
  const bool has_effect = wish.series || wish.onwards || !wish.responses.empty() || wish.alarms;
  for (const auto& [day, attendees] : upload.attendees) {
    const Details is(sent, day ? find_day(sent.changed, *day) : nullptr);
    const Details was(plan, day ? find_day(plan.changed, translated(*day, sent, plan)) : nullptr);
    if (day && (is.changed == nullptr || !upload.answers.contains(*day) ||
                (is.is_cancelled && !was.is_cancelled)))
      continue;  // the guest deletes this occurrence
    const std::vector<Attendee> known = attendees_at(view, was);
    const bool is_tolerated =
        has_effect ? is_only_reformatted(is.wording, was.wording)
                   : has_same_text(is.wording, was.wording) && is.leaves_free == was.leaves_free;
    if (!is_tolerated || is.is_cancelled != was.is_cancelled ||
        !lists_all(known, attendees, organizer) || !lists_all(attendees, known, organizer))
      throw not_for_guests();
  }
}

// Whether the occurrence is written as a component only because somebody has answered it.
bool is_answer_carrier(const Event& view, Day day) {
  return find_day(view.plan.changed, day) == nullptr &&
         std::any_of(view.guests.begin(), view.guests.end(),
                     [day](const Guest& one) { return find_day(one.responses, day) != nullptr; });
}

// A client deletes "this and following" by ending the rule earlier.
std::optional<Response> cut_in(const Plan& sent, const Event& view) {
  const Plan& plan = view.plan;
  if (sent.lacks_series || sent.rule == plan.rule) return std::nullopt;
  if (!sent.rule || !plan.rule || sent.rule->frequency != plan.rule->frequency ||
      sent.rule->interval != plan.rule->interval)
    throw not_for_guests();
  const Event shortened{sent, last_counted(*sent.rule, sent.start.day()).value_or(last_day)};
  const Occurrences known(view), remaining(shortened);
  std::optional<Response> cut;
  for (Day day = plan.start.day(); day <= last_day; ++day) {
    const bool was = known.is_regular(day), is = remaining.is_regular(day);
    if (is && (!was || cut)) throw not_for_guests();
    if (was && !is && !cut && known.has(day)) cut = {day, Answer::declined, true};
  }
  return cut;
}

std::vector<Response> responses_in(const Upload& upload, const Event& view, const Guest& guest) {
  const Plan &sent = std::get<Plan>(upload.plan), &plan = view.plan;
  const Occurrences known(view);
  const bool answers_series = upload.answer && *upload.answer != guest.answer;
  std::map<Day, Response> said;
  const auto remove = [&](Day day) { said[day] = {day, Answer::declined, true}; };
  for (const Response& one : guest.responses) {
    if (upload.answer) said[one.day] = {one.day, *upload.answer};
  }
  for (const Changed& one : plan.changed) {
    if (plan.lacks_series) remove(one.day);
  }
  for (const Changed& one : sent.changed) {
    const Day day = translated(one.day, sent, plan);
    const Changed was = occurrence_of(plan, day);
    const Details is(sent, &one);
    if (!known.has(day) || (is.is_all_day ? one.start != was.start || one.length != was.length
                                          : span_of(sent, one) != span_of(plan, was)))
      throw not_for_guests();
    said.erase(day);
    const auto answer = upload.answers.find(one.day);
    if (answer == upload.answers.end() || (is.is_cancelled && !Details(plan, &was).is_cancelled))
      remove(day);
    else if (answer->second != answer_on(guest, day) ||
             (answers_series && !is_answer_carrier(view, day)))
      said[day] = {day, answer->second};
  }
  for (const Day id : sent.excluded) {
    if (const Day day = translated(id, sent, plan); known.has(day)) remove(day);
  }
  for (const Day id : sent.added) {
    if (!is_in(plan.added, translated(id, sent, plan))) throw not_for_guests();
  }
  for (const Day id : plan.added) {
    if (!sent.lacks_series && known.has(id) && !known.is_regular(id) &&
        !is_in(sent.added, translated(id, plan, sent)))
      remove(id);
  }
  std::vector<Response> responses;
  for (const auto& one : said) responses.push_back(one.second);
  return responses;
}

}  // namespace

Save save_of(Upload upload, const std::string& id, const Event* before) {
  if (const auto* trouble = std::get_if<ApiError>(&upload.plan)) throw *trouble;
  if (!upload.unserved.empty())
    throw ApiError(
        403, "other_organizer",
        fmt::format(
            "the ORGANIZER {} is not an address of your account, so {} would not be invited or "
            "booked; have the address added to your account, or use one that GET /me lists",
            cited(upload.other_organizer), cited(upload.unserved)));
  Save save{id, std::get<Plan>(std::move(upload.plan)), std::move(upload.people)};
  if (before != nullptr) drop_answer_carriers(save.plan, *before);
  if (const auto event = event_of(save.plan); std::holds_alternative<Refusal>(event))
    throw api_error_of(std::get<Refusal>(event));
  return save;
}

Save merged_into(const Event& series, const Save& occurrences) {
  Save save{occurrences.id, series.plan};
  save.expected.edition = series.edition;
  Plan& plan = save.plan;
  const Plan& sent = occurrences.plan;
  for (const Guest& guest : series.guests) {
    if (!guest.is_occasional) save.people.push_back(guest.person);
  }
  for (const Changed& given : sent.changed) {
    Changed one = given;
    one.day = translated(given.day, sent, plan);
    if (!plan.lacks_series && !is_in(plan.added, one.day))
      one.day = original_start(plan, one.day).day();
    const Changed* const known = find_day(plan.changed, one.day);
    if (is_in(plan.excluded, one.day) || (known != nullptr && known->wording.sequence.value_or(0) >
                                                                  one.wording.sequence.value_or(0)))
      continue;
    const Details details(sent, &given);
    const auto own = [](const auto& value, const auto& usual) {
      return value == usual ? std::nullopt : std::optional(value);
    };
    if (!details.is_all_day) one.start = wall_at(plan.zone, moment_of(sent.zone, given.start));
    one.room = own(details.room, plan.room);
    one.is_all_day = own(details.is_all_day, plan.is_all_day);
    one.leaves_free = own(details.leaves_free, plan.leaves_free);
    one.uninvited = save.people;
    std::erase_if(one.uninvited,
                  [&](const std::string& name) { return is_in(given.invited, name); });
    std::erase_if(one.invited, [&](const std::string& name) { return is_in(save.people, name); });
    put_day(plan.changed, std::move(one));
  }
  return save;
}

Respond response_of(const Upload& upload, const std::string& id, const Event& view,
                    const Guest& guest) {
  if (const auto* trouble = std::get_if<ApiError>(&upload.plan)) throw *trouble;
  const Plan &sent = std::get<Plan>(upload.plan), &plan = view.plan;
  const bool is_moved =
      sent.length != plan.length || translated(sent.start.day(), sent, plan) != plan.start.day();
  if (sent.uid != plan.uid ||
      (!sent.lacks_series && (plan.lacks_series || is_moved || !upload.answer)))
    throw not_for_guests();
  Respond wish{.id = id,
               .onwards = cut_in(sent, view),
               .responses = responses_in(upload, view, guest),
               .sequence = view.sequence};
  if (upload.answer != guest.answer) wish.series = upload.answer;
  if (wish.onwards)
    std::erase_if(wish.responses, [&](const Response& one) {
      return original_start(plan, one.day) >= original_start(plan, wish.onwards->day);
    });
  const auto read_alarms = [&](const Wording& is) {
    if (std::string alarms = divide_kept(is.kept).alarms; !wish.alarms && alarms != guest.alarms)
      wish.alarms = std::move(alarms);
  };
  if (!sent.lacks_series) read_alarms(sent.wording);
  for (const Changed& one : sent.changed) read_alarms(one.wording);
  refuse_guest_edits(upload, view, wish);
  return wish;
}

}  // namespace lockstep::agenda
