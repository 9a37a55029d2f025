// The methods of CalDAV.
#include <algorithm>

#include "core/text/saved_text.hpp"
#include "net/http/preconditions.hpp"
#include "node/agenda/calls.hpp"
#include "node/agenda/dav.hpp"
#include "node/agenda/ical_write.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// The machine judges it, so that nothing comes between the look and the write.
Expected expected_by(const net::HttpRequest& request, const Listed* listed) {
  const std::string* const match = request.header("if-match");
  const std::string* const none = request.header("if-none-match");
  if (none != nullptr && *none == "*") return {0};
  if (none != nullptr && listed != nullptr && net::matches_weakly(*none, etag_of(listed->number)))
    throw trouble_of({Why::outdated, request.path.substr(0, 300)});
  if (match == nullptr) return {};
  const bool fits = listed != nullptr && net::matches_strongly(*match, etag_of(listed->number));
  if (!fits) throw trouble_of({Why::outdated, request.path.substr(0, 300)});
  return *match == "*" ? Expected{} : Expected{listed->number};
}

net::HttpResponse find_properties(const Visit& visit, const Calendar& calendar,
                                  const Resource& at) {
  using Kind = Resource::Kind;
  const std::string& body = visit.request.body;
  Multistatus answer(visit, calendar, body.empty() ? Element{} : xml_in(body));
  answer.add(at);
  const std::string* const depth = visit.request.header("depth");
  if (depth != nullptr && *depth == "0") return std::move(answer).finish();
  if (at.kind == Kind::root) answer.add({Kind::principal});
  if (at.kind == Kind::principal) answer.add({Kind::calendar});
  for (const auto& [id, listed] : calendar.entries) {
    if (at.kind == Kind::calendar && listed.event) answer.add({Kind::event, id});
  }
  return std::move(answer).finish();
}

// Of an invitation only the guest's own answer is taken. No ETag is told: what is stored is not
// byte for byte what was sent (RFC 4791, 5.3.4).
void put_event(const Visiting& visit, const Calendar& calendar, const std::string& id) {
  const Listed* const listed = calendar.find(id);
  const Expected expected = expected_by(visit->request, listed);
  const std::vector<Upload> uploads = uploads_of(*visit);
  if (uploads.size() != 1 || !text::is_utf8(id))
    return visit->answer(
        dav_error("c:valid-calendar-object-resource",
                  "a resource has a name in UTF-8 and one UID; POST /import takes many"));
  const Upload& upload = uploads.front();
  const auto done = [visit, status = listed == nullptr ? 201U : 204U](const Done& /*done*/) {
    visit->answer({status});
  };
  if (organizer_of(id) != calendar.owner) {
    const auto said = upload.people.find(calendar.owner);
    if (said == upload.people.end()) throw trouble_of({Why::forbidden, id});
    return visit->command(Reply{id, said->second, {}, expected}, done);
  }
  Save save = save_of(upload, id, calendar.owner);
  const auto has_uid = [&](const auto& one) {
    return one.second.event && one.second.event->plan.uid == upload.uid;
  };
  if (listed == nullptr && std::any_of(calendar.entries.begin(), calendar.entries.end(), has_uid))
    return visit->answer(
        dav_error("c:no-uid-conflict", "another resource has that UID; change that one", 409));
  save.expected = expected;
  visit->command(std::move(save), done);
}

void get_event(const Visit& visit, const Calendar& calendar, const std::string& id,
               const Listed& listed) {
  IcalWriter writer(calendar.owner, visit.house.config.domain);
  writer.add(id, *listed.event);
  visit.answer({200, ical_type, writer.finish(), {{"ETag", etag_of(listed.number)}}});
}

void serve_resource(const Visiting& visit, const Calendar& calendar, const Resource& at) {
  const std::string& method = visit->request.method;
  const bool is_event = at.kind == Resource::Kind::event,
             gets = method == "GET" || method == "HEAD";
  const Listed* const listed = calendar.find(at.id);
  if (is_event && method == "PUT") return put_event(visit, calendar, at.id);
  if (is_event && listed == nullptr) throw trouble_of({Why::no_event, at.id.substr(0, 250)});
  if (method == "PROPFIND") return visit->answer(find_properties(*visit, calendar, at));
  if (method == "REPORT")
    return visit->answer(report(*visit, calendar, at, xml_in(visit->request.body)));
  if (is_event && gets) return get_event(*visit, calendar, at.id, *listed);
  if (at.kind == Resource::Kind::calendar && gets) return export_calendar(visit);
  if (is_event && method == "DELETE")
    return visit->command(Cancel{at.id, expected_by(visit->request, listed)},
                          [visit](const Done& /*done*/) { visit->answer({204}); });
  visit->answer(dav_error("d:need-privileges",
                          "a person has one calendar, whose events are read, put and deleted; "
                          "nothing else is changed here"));
}

}  // namespace

void serve_dav(const Visiting& visit) {
  const std::optional<Resource> at = resource_at(visit->request.path, visit->who->name);
  if (!at)
    throw Trouble(404, "no_such_path",
                  "your calendar is " + path_of({Resource::Kind::calendar}, visit->who->name) +
                      ", and the names of its events end with .ics");
  visit->with_calendar([visit, resource = *at](const Calendar& calendar) {
    serve_resource(visit, calendar, resource);
  });
}

}  // namespace lockstep::agenda
