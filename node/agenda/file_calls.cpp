// A whole calendar as an iCalendar file, out and in.
#include <fmt/format.h>

#include <map>

#include "node/agenda/calls.hpp"
#include "node/agenda/ical_write.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t saves_at_a_time = 32;

struct Import {
  std::vector<Upload> uploads;
  std::map<std::string, std::string> ids = {};  // of the events that are there, by their UIDs
  std::size_t taken = 0;
  Json refused = Json::array();

  // The same for the same UID, so that an import can be made again.
  [[nodiscard]] std::string id_for(const std::string& person, const std::string& uid) const {
    const auto known = ids.find(uid);
    return known != ids.end() ? known->second : event_id(person, digest_of(uid).substr(0, 24));
  }
};

void import_one(const Visiting& visit, const std::shared_ptr<Import>& import, std::size_t place,
                const Fail& stop, const std::function<void()>& next) {
  const Upload& upload = import->uploads[place];
  const Fail refuse = [import, &upload, stop, next](const Trouble& trouble) {
    if (trouble.status >= 500) return stop(trouble);
    import->refused.push_back({{"line", upload.line}, {"uid", upload.uid}, {"why", trouble.why}, {
                                 "reason",
                                 trouble.what()
                               }});
    next();
  };
  const auto count = [import, next](const Done& /*done*/) {
    ++import->taken;
    next();
  };
  const std::string& person = visit->who->name;
  const std::string id = import->id_for(person, upload.uid);
  if (organizer_of(id) != person) return count({});  // an invitation that it has already
  attempt(refuse, [&] {
    visit->house.cluster.command(person, save_of(upload, id, person), refuse, count);
  });
}

}  // namespace

std::vector<Upload> uploads_of(const Visit& visit) {
  return uploads_in(visit.request.body, {visit.house.zones, visit.house.config.domain,
                                         visit.who->name, visit.who->person.zone});
}

Save save_of(const Upload& upload, const std::string& id, const std::string& person) {
  if (const auto* trouble = std::get_if<Trouble>(&upload.plan)) throw *trouble;
  Save save{id, std::get<Plan>(upload.plan)};
  for (const auto& guest : upload.people) {
    if (!upload.is_others && guest.first != person) save.people.push_back(guest.first);
  }
  return save;
}

void export_calendar(const Visiting& visit) {
  visit->with_calendar([visit](const Calendar& calendar) {
    const std::string tag = fmt::format("\"{}\"", calendar.feed.number);
    const std::string* const known = visit->request.header("if-none-match");
    if (known != nullptr && *known == tag)
      return visit->answer({304, ical_type, "", {{"ETag", tag}}});
    IcalWriter writer(calendar.owner, visit->house.config.domain);
    for (const auto& [id, listed] : calendar.entries) {
      if (listed.event) writer.add(id, *listed.event);
    }
    visit->answer({200,
                   ical_type,
                   writer.finish(visit->who->person.title),
                   {{"ETag", tag}, {"Cache-Control", "private, no-cache"}}});
  });
}

void import_calendar(const Visiting& visit) {
  const auto import = std::make_shared<Import>(Import{uploads_of(*visit)});
  visit->with_calendar([visit, import](const Calendar& calendar) {
    for (const auto& [id, listed] : calendar.entries) {
      if (listed.event &&
          (organizer_of(id) == calendar.owner || !import->ids.contains(listed.event->plan.uid)))
        import->ids[listed.event->plan.uid] = id;
    }
    run_jobs(
        import->uploads.size(), saves_at_a_time, visit->fail,
        [visit, import](std::size_t place, const Fail& stop, const std::function<void()>& next) {
          import_one(visit, import, place, stop, next);
        },
        [visit, import] {
          visit->reply(200, {{"imported", import->taken}, {"refused", import->refused}});
        });
  });
}

}  // namespace lockstep::agenda
