// The starts of the events of an iCalendar file on standard input, as libical has them: a line for
// each, with its UID and up to 12 instants.
//
// libical is asked for wall times, and converts each by the file's own VTIMEZONE.
#include <libical/ical.h>

#include <iostream>
#include <iterator>
#include <string>

int main() {
  const std::string text(std::istreambuf_iterator<char>(std::cin), {});
  icalcomponent* const file = icalparser_parse_string(text.c_str());
  if (file == nullptr || icalcomponent_count_errors(file) > 0) return 1;
  for (icalcompiter next = icalcomponent_begin_component(file, ICAL_VEVENT_COMPONENT);
       icalcompiter_deref(&next) != nullptr; icalcompiter_next(&next)) {
    icalcomponent* const event = icalcompiter_deref(&next);
    icaltimetype start = icalcomponent_get_dtstart(event);
    const icaltimezone* const zone = start.zone;
    start.zone = nullptr;
    icalproperty* const rule = icalcomponent_get_first_property(event, ICAL_RRULE_PROPERTY);
    icalrecurrencetype parts = icalproperty_get_rrule(rule);
    const icaltimetype until = parts.until;
    parts.until = icaltime_null_time();
    icalrecur_iterator* const starts = icalrecur_iterator_new(parts, start);
    std::cout << icalcomponent_get_uid(event);
    for (int count = 0; starts != nullptr && count < 12; ++count) {
      const icaltimetype wall = icalrecur_iterator_next(starts);
      if (icaltime_is_null_time(wall) != 0) break;
      const time_t moment = icaltime_as_timet_with_zone(wall, zone);
      if (icaltime_is_null_time(until) == 0 && moment > icaltime_as_timet(until)) break;
      std::cout << ' ' << moment;
    }
    std::cout << '\n';
    if (starts != nullptr) icalrecur_iterator_free(starts);
  }
  return 0;
}
