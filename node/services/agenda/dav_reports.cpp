// The reports of CalDAV, and sync-collection (RFC 6578).
#include <algorithm>

#include "node/services/agenda/dav.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/ical_write.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Of events, by their times and by four of their texts (RFC 4791, 9.7).
class Filter {
 public:
  // False: it asks for more than that.
  [[nodiscard]] bool read(const Element* filter);
  [[nodiscard]] bool passes(const Listed& listed);

 private:
  struct Text {
    std::string property, part;
    bool is_negated = false;
  };
  [[nodiscard]] bool read_test(const Element& test);

  bool wants_events_ = true;
  std::optional<Span> range_;
  std::vector<Text> texts_;
  std::vector<Instance> found_;
  std::int64_t days_ = 0;
};

const std::string* text_named(const Plan& plan, const std::string& property) {
  if (property == "UID") return &plan.uid;
  if (property == "SUMMARY") return &plan.wording.title;
  if (property == "LOCATION") return &plan.wording.location;
  return property == "DESCRIPTION" ? &plan.wording.description : nullptr;
}

bool Filter::read_test(const Element& test) {
  if (test.name == caldav("time-range")) {
    range_ = range_in(test);
    return true;
  }
  const Element* const match = test.find(caldav("text-match"));
  const std::string property = upper(test.attribute("name"));
  if (test.name != caldav("prop-filter") || match == nullptr ||
      text_named(Plan{}, property) == nullptr)
    return false;
  texts_.push_back({property, lower(match->text), match->attribute("negate-condition") == "yes"});
  return texts_.size() <= 8;
}

bool Filter::read(const Element* filter) {
  const Element* const file = filter != nullptr ? filter->find(caldav("comp-filter")) : nullptr;
  if (file == nullptr) return true;
  return std::all_of(file->inner.begin(), file->inner.end(), [this](const Element& kind) {
    const bool is_event = upper(kind.attribute("name")) == "VEVENT",
               is_absent = kind.find(caldav("is-not-defined")) != nullptr;
    wants_events_ = wants_events_ && is_event != is_absent;
    return kind.name == caldav("comp-filter") &&
           (!is_event || is_absent ||
            std::all_of(kind.inner.begin(), kind.inner.end(),
                        [this](const Element& test) { return read_test(test); }));
  });
}

bool Filter::passes(const Listed& listed) {
  if (!wants_events_ || (range_ && !listed.reach.overlaps(*range_)) || !listed.event) return false;
  const Event& event = *listed.event;
  for (const Text& text : texts_) {
    if ((lower(*text_named(event.plan, text.property)).find(text.part) == std::string::npos) !=
        text.is_negated)
      return false;
  }
  if (!range_) return true;
  found_.clear();
  days_ += add_instances(event, *range_, found_, 1);
  if (days_ > most_days_looked_at)
    throw api_error_of(
        {Why::too_many, "too many recurring events in that time range; request a shorter range"});
  return !found_.empty();
}

net::HttpResponse query(Multistatus answer, const Calendar& calendar, const Resource& at,
                        const Element& asked) {
  Filter filter;
  if (!filter.read(asked.find(caldav("filter"))))
    return dav_error("c:supported-filter",
                     "events are filtered by time-range, and by text-match of UID, SUMMARY, "
                     "LOCATION and DESCRIPTION");
  for (const auto& [id, listed] : calendar.entries) {
    if ((at.id.empty() || at.id == id) && filter.passes(listed))
      answer.add({Resource::Kind::event, id});
  }
  return std::move(answer).finish();
}

net::HttpResponse multiget(Multistatus answer, const Calendar& calendar, const Element& asked) {
  for (const Element& one : asked.inner) {
    if (one.name != "DAV: href") continue;
    std::string said = one.text;
    std::erase_if(said, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
    const auto resource = resource_at(said, calendar.owner);
    resource&& calendar.find(resource->id) != nullptr ? answer.add(*resource)
                                                      : answer.add_missing(said);
  }
  return std::move(answer).finish();
}

net::HttpResponse synchronize(Multistatus answer, const Calendar& calendar, const Element& asked) {
  const Element* const token = asked.find("DAV: sync-token");
  std::string said = token != nullptr ? token->text : "";
  std::erase_if(said, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
  const auto after =
      said.starts_with(sync_prefix)
          ? number_in<std::uint64_t>(std::string_view(said).substr(sync_prefix.size()))
          : std::nullopt;
  if (!said.empty() &&
      (!after || *after < calendar.feed.forgotten || *after > calendar.feed.number))
    return dav_error("d:valid-sync-token",
                     "the token is too old, or of elsewhere; ask without one");
  for (const auto& [id, listed] : calendar.entries) {
    if (listed.number <= after.value_or(0)) continue;
    const Resource resource{Resource::Kind::event, id};
    if (listed.event)
      answer.add(resource);
    else if (after)
      answer.add_missing(path_of(resource, calendar.owner));
  }
  return std::move(answer).finish(true);
}

}  // namespace

net::HttpResponse report(const RequestContext& context, const Calendar& calendar,
                         const Resource& at, const Element& asked) {
  Multistatus answer(context, calendar, asked);
  if (at.kind >= Resource::Kind::calendar) {
    if (asked.name == caldav("calendar-query"))
      return query(std::move(answer), calendar, at, asked);
    if (asked.name == caldav("calendar-multiget"))
      return multiget(std::move(answer), calendar, asked);
    if (asked.name == "DAV: sync-collection")
      return synchronize(std::move(answer), calendar, asked);
  }
  const Element* const range =
      asked.name == caldav("free-busy-query") ? asked.find(caldav("time-range")) : nullptr;
  if (range == nullptr)
    return dav_error(
        "d:supported-report",
        "a calendar has calendar-query, calendar-multiget, free-busy-query and sync-collection");
  IcalWriter writer(calendar.owner, context.house.config.domain);
  writer.add_busy(range_in(*range), calendar.busy_in(range_in(*range)));
  return {200, ical_type, writer.finish()};
}

}  // namespace lockstep::agenda
