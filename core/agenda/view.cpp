#include "core/agenda/view.hpp"

#include "core/agenda/occurrences.hpp"
#include "core/agenda/series.hpp"

namespace lockstep::agenda {
namespace {

// Builds a new plan, so that nothing of the series is disclosed by default.
void hide_series(Event& view) {
  const Plan series = std::move(view.plan);
  Plan& plan = view.plan = {.uid = series.uid,
                            .zone = series.zone,
                            .start = series.start.on(0),
                            .is_all_day = series.is_all_day,
                            .lacks_series = true};
  for (const Changed& one : series.changed) {
    const Details details(series, &one);
    Changed& shown = plan.changed.emplace_back(Changed{one.day, one.start, one.length, one.wording,
                                                       details.room, one.is_all_day,
                                                       details.leaves_free, details.is_cancelled});
    for (const Guest& guest : view.guests) {
      if (details.invites(guest)) shown.invited.push_back(guest.person);
    }
  }
  if (!plan.changed.empty()) {
    const Changed& first = plan.changed.front();
    plan.wording = first.wording;
    plan.start = plan.start.on(original_start(series, first.day).day());
    plan.length = first.is_all_day ? series.length : first.length;
  }
  view.last = last_day;
  view.teams.clear();
  for (Guest& guest : view.guests) {
    if (!std::exchange(guest.is_occasional, true) && !plan.changed.empty()) {
      for (const Changed& one : plan.changed)
        put_day(guest.responses, {one.day, answer_on(guest, one.day)});
      guest.answer = answer_on(guest, plan.changed.front().day);
    }
    guest.team.clear();
  }
}

void hide_other_guests(Event& view, const Guest& viewer) {
  std::vector<Changed>& changed = view.plan.changed;
  std::erase_if(view.guests, [&](const Guest& guest) {
    return guest.is_occasional && guest.person != viewer.person &&
           std::none_of(changed.begin(), changed.end(),
                        [&](const Changed& one) { return is_in(one.invited, guest.person); });
  });
  const auto is_hidden = [&](const std::string& person) { return view.guest(person) == nullptr; };
  for (Changed& one : changed) {
    std::erase_if(one.invited, is_hidden);
    std::erase_if(one.uninvited, is_hidden);
  }
  const Occurrences visible(view);
  for (Guest& guest : view.guests) {
    std::erase_if(guest.responses, [&](const Response& one) { return !visible.has(one.day); });
    if (guest.person != viewer.person) guest.alarms.clear();
  }
  std::erase_if(view.hold.lacking, [&](Day day) { return !visible.has(day); });
}

}  // namespace

Event view_of(const std::string& id, const Event& event, const Guest& guest) {
  Event view = event;
  Plan& plan = view.plan;
  for (const Changed& one : plan.changed) {
    if (!Details(plan, &one).invites(guest)) plan.excluded.push_back(one.day);
  }
  for (const Response& one : guest.responses) {
    if (one.has_left) plan.excluded.push_back(one.day);
  }
  sort_unique(plan.excluded);
  std::erase_if(plan.changed, [&](const Changed& one) { return is_in(plan.excluded, one.day); });
  if (guest.left_from) plan = part_before(view, *guest.left_from);
  if (event.guests.size() > most_guests_told) view.guests = {guest};
  if (guest.is_occasional || plan.lacks_series) hide_series(view);
  hide_other_guests(view, guest);
  plan.wording.kept = divide_kept(plan.wording.kept).shared + guest.alarms;
  for (Changed& one : plan.changed)
    one.wording.kept = divide_kept(one.wording.kept).shared + guest.alarms;
  plan.is_floating = false;  // guests in other zones must come at the same instant
  if (guest.has_other_uid) plan.uid = id;
  return view;
}

std::string short_title(std::string_view title) {
  std::size_t size = 256;
  while (size > 0 && size < title.size() && (title[size] & 0xC0) == 0x80) --size;
  return std::string(title.substr(0, size));
}

std::string title_for(const Event& event, const Guest& guest) {
  if (!guest.is_occasional && !event.plan.lacks_series) return event.plan.wording.title;
  for (const Changed& one : event.plan.changed) {
    if (Details(event.plan, &one).invites(guest)) return one.wording.title;
  }
  return {};
}

// Inner components come last. Thunderbird records dismissed alarms in properties of the event.
KeptLines divide_kept(std::string_view kept) {
  KeptLines lines;
  while (!kept.empty() && !kept.starts_with("BEGIN:")) {
    const std::string_view line = kept.substr(0, std::min(kept.find('\n'), kept.size() - 1) + 1);
    const bool is_personal = line.starts_with("X-MOZ-LASTACK") ||
                             line.starts_with("X-MOZ-SNOOZE") ||
                             line.starts_with("X-MOZ-GENERATION");
    (is_personal ? lines.alarms : lines.shared) += line;
    kept.remove_prefix(line.size());
  }
  lines.alarms += kept;
  return lines;
}

}  // namespace lockstep::agenda
