#include "core/agenda/difference.hpp"

#include <iterator>

namespace lockstep::agenda {
namespace {

// Omits alarms and the bookkeeping of clients, which also reorder lines when they save an event.
std::vector<std::string_view> notable_lines(std::string_view kept) {
  std::vector<std::string_view> lines;
  while (!kept.empty() && !kept.starts_with("BEGIN:")) {
    const std::string_view line = kept.substr(0, kept.find('\n'));
    if (!line.starts_with("X-") && !line.starts_with("CREATED") && line != "STATUS:CONFIRMED" &&
        line != "CLASS:PUBLIC")
      lines.push_back(line);
    kept.remove_prefix(std::min(line.size() + 1, kept.size()));
  }
  sort_unique(lines);
  return lines;
}

// Compares details. The lines of each series are sorted once, however many occurrences share them.
class DetailComparison {
 public:
  DetailComparison(const Plan& before, const Plan& after)
      : before_(notable_lines(before.wording.kept)), after_(notable_lines(after.wording.kept)) {}

  [[nodiscard]] bool differ(const Details& was, const Details& is) const {
    const Wording &a = was.wording, &b = is.wording;
    if (was.room != is.room || was.leaves_free != is.leaves_free || a.title != b.title ||
        a.description != b.description || a.location != b.location)
      return true;
    if (was.changed == nullptr) return before_ != notable_lines(b.kept);
    return is.changed == nullptr ? notable_lines(a.kept) != after_
                                 : notable_lines(a.kept) != notable_lines(b.kept);
  }

 private:
  std::vector<std::string_view> before_, after_;
};

Moment end_of_rule(const Event& event) {
  return event.plan.rule->until.value_or(
      moment_of(event.plan.zone, event.plan.start.on(event.last)));
}

// Ending a series earlier does not move it.
bool moves_series(const Event& before, const Event& after) {
  const Plan &was = before.plan, &is = after.plan;
  if (was.zone.label != is.zone.label || was.start != is.start || was.length != is.length ||
      was.is_all_day != is.is_all_day)
    return true;
  if (!is.rule || was.rule == is.rule) return false;
  if (!was.rule) return true;
  Rule same_end = *is.rule;
  same_end.count = was.rule->count;
  same_end.until = was.rule->until;
  return same_end != *was.rule || end_of_rule(after) > end_of_rule(before);
}

bool has_live_series(const Plan& plan) { return !plan.lacks_series && !plan.is_cancelled; }

}  // namespace

Difference::Difference(const Event& before, const Event& after)
    : before_(before),
      remaining_(after),
      series_{0,
              {before.plan, nullptr},
              {after.plan, nullptr},
              has_live_series(before.plan),
              has_live_series(after.plan),
              moves_series(before, after),
              false} {
  const Plan &was = before.plan, &is = after.plan;
  const DetailComparison comparison(was, is);
  series_.has_changed = was.rule != is.rule || comparison.differ(series_.was, series_.is);
  std::vector<Day> days;
  for (const auto list : {&Plan::excluded, &Plan::added})
    std::set_symmetric_difference((was.*list).begin(), (was.*list).end(), (is.*list).begin(),
                                  (is.*list).end(), std::back_inserter(days));
  for (const Plan* plan : {&was, &is}) {
    for (const Changed& one : plan->changed) days.push_back(one.day);
  }
  sort_unique(days);
  const Occurrences known(before);
  for (const Day day : days) {
    const Details a(was, find_day(was.changed, day)), b(is, find_day(is.changed, day));
    const bool is_plain = a.changed == nullptr && b.changed == nullptr;
    exceptions_.push_back({day, a, b, known.has(day) && !a.is_cancelled,
                           remaining_.has(day) && !b.is_cancelled, !is_at_same_time(was, is, day),
                           !is_plain && comparison.differ(a, b)});
  }
}

bool Difference::moves() const {
  const auto is_new = [](const Part& one) {
    return one.is_live && (one.has_moved || !one.was_live);
  };
  return is_new(series_) || std::any_of(exceptions_.begin(), exceptions_.end(), is_new);
}

News Difference::apply_to(Guest& guest) const {
  const Guest* const known = before_.guest(guest.person);
  const Answer fresh = guest.is_ordered ? Answer::accepted : Answer::open;
  bool had_any = false, has_any = false, has_moved = false, has_gained = false, has_changed = false;
  const auto asks_again = [&](const Part& part) {
    const bool had = known != nullptr && part.was_live && part.was.invites(*known);
    const bool has = part.is_live && part.is.invites(guest);
    had_any |= had;
    has_any |= has;
    has_moved |= had && has && part.has_moved;
    has_gained |= has && !had;
    has_changed |= had && (!has || part.has_changed);
    return has && (!had || part.has_moved);
  };
  const bool resets_all = asks_again(series_);
  for (const Part& part : exceptions_) {
    if (asks_again(part)) put_day(guest.responses, {part.day, fresh});
  }
  if (resets_all || (has_any && !had_any)) {
    guest.answer = fresh;
    guest.responses.clear();
    guest.left_from.reset();
  }
  std::erase_if(guest.responses, [&](const Response& one) {
    return one == Response{one.day, guest.answer} || !remaining_.has(one.day);
  });
  if (!has_any) return had_any ? News::cancelled : News::refreshed;
  if (!has_moved && !has_gained) return has_changed ? News::changed : News::refreshed;
  const bool returns = std::exchange(guest.has_left, false);
  return has_moved && !returns ? News::moved : News::invited;
}

void Difference::raise_sequences(Plan& plan) const {
  const auto raise = [&](const Part& part, Wording& wording) {
    const std::optional<std::uint64_t>& known = part.was.wording.sequence;
    if (!known && !wording.sequence) return;
    const bool rises = part.has_moved || part.was.is_cancelled != part.is.is_cancelled;
    wording.sequence =
        std::max(wording.sequence.value_or(0), known.value_or(before_.sequence) + (rises ? 1 : 0));
  };
  if (!plan.lacks_series) raise(series_, plan.wording);
  for (Changed& one : plan.changed) {
    const Part& part = *find_day(exceptions_, one.day);
    if (part.was.changed != nullptr ||
        (part.was_live && one.wording.sequence == part.was.wording.sequence))
      raise(part, one.wording);
  }
}

}  // namespace lockstep::agenda
