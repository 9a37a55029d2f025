// The methods of CalDAV.
#include <algorithm>

#include "core/text/saved_text.hpp"
#include "net/http/preconditions.hpp"
#include "node/services/agenda/dav.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/ical_write.hpp"
#include "node/services/agenda/upload_commands.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// The machine judges it, so that nothing comes between the look and the write.
Expected expected_by(const net::HttpRequest& request, const Listed* listed) {
  const std::string* const match = request.header("if-match");
  const std::string* const none = request.header("if-none-match");
  if (none != nullptr && *none == "*") return {0};
  if (none != nullptr && listed != nullptr && net::matches_weakly(*none, etag_of(listed->number)))
    throw api_error_of({Why::outdated, request.path.substr(0, 300)});
  if (match == nullptr) return {};
  const bool fits = listed != nullptr && net::matches_strongly(*match, etag_of(listed->number));
  if (!fits) throw api_error_of({Why::outdated, request.path.substr(0, 300)});
  return *match == "*" ? Expected{} : Expected{listed->number};
}

net::HttpResponse find_properties(const RequestContext& context, const Calendar& calendar,
                                  const Resource& at) {
  using Kind = Resource::Kind;
  const std::string& body = context.request.body;
  Multistatus answer(context, calendar, body.empty() ? Element{} : xml_in(body));
  answer.add(at);
  const std::string* const depth = context.request.header("depth");
  if (depth != nullptr && *depth == "0") return std::move(answer).finish();
  if (at.kind == Kind::root) answer.add({Kind::principal});
  if (at.kind == Kind::principal) answer.add({Kind::calendar});
  for (const auto& [id, listed] : calendar.entries) {
    if (at.kind == Kind::calendar && listed.event) answer.add({Kind::event, id});
  }
  return std::move(answer).finish();
}

// No ETag is returned, because what is stored is not byte for byte what was sent (RFC 4791, 5.3.4).
Background::Step put_event(const SharedContext& context, const Calendar& calendar,
                           const std::string& id, std::vector<Upload> uploads, bool is_extended) {
  const Listed* const listed = calendar.find(id);
  const Event* const before = listed != nullptr ? &*listed->event : nullptr;
  const Expected expected = expected_by(context->request, listed);
  for (const Upload& upload : uploads) {
    const auto* const trouble = std::get_if<ApiError>(&upload.plan);
    if (trouble != nullptr && upload.uid.empty()) throw malformed(trouble->what());  // a stray line
  }
  if (uploads.size() != 1 || !text::is_utf8(id))
    return answering(
        context,
        dav_error(
            "c:valid-calendar-object-resource",
            "a resource has a name in UTF-8 and one event with one UID; POST /import takes many"));
  if (organizer_of(id) != calendar.owner) {
    if (before == nullptr) throw api_error_of({Why::no_event, id});
    const Guest& guest = *before->guest(calendar.owner);
    Respond wish = response_of(uploads.front(), id, *before, guest);
    wish.expected = expected;
    const Answer answer = wish.series.value_or(guest.answer);
    // Until the cluster is upgraded, occurrences that the client left alone follow the series.
    const auto agrees = [&](const Response& one) {
      return !one.has_left && (one.answer == answer || one.answer == guest.answer);
    };
    if (!is_extended && !wish.onwards &&
        std::all_of(wish.responses.begin(), wish.responses.end(), agrees))
      return commanding(context, Reply{id, answer, {}, expected}, 204);
    return commanding(context, std::move(wish), 204);
  }
  Save save = save_of(std::move(uploads.front()), id, before);
  // The state machine checks this too, but its index lacks the events of feature level 4.
  const auto has_uid = [&](const auto& one) {
    return one.second.event && one.second.event->plan.uid == save.plan.uid;
  };
  if ((before == nullptr || before->plan.uid != save.plan.uid) &&
      std::any_of(calendar.entries.begin(), calendar.entries.end(), has_uid))
    return answering(context, dav_error("c:no-uid-conflict",
                                        "another resource has that UID; change that one", 409));
  save.expected = expected;
  return commanding(context, std::move(save), before == nullptr ? 201 : 204);
}

net::HttpResponse get_event(const RequestContext& context, const Calendar& calendar,
                            const std::string& id, const Listed& listed) {
  IcalWriter writer(calendar.owner, context.house.config.domain);
  writer.add(id, *listed.event);
  return {200, ical_type, writer.finish(), {{"ETag", etag_of(listed.number)}}};
}

Background::Step serve_resource(const SharedContext& context, const Calendar& calendar,
                                const Resource& at) {
  const std::string& method = context->request.method;
  const bool is_event = at.kind == Resource::Kind::event,
             gets = method == "GET" || method == "HEAD";
  const Listed* const listed = calendar.find(at.id);
  if (is_event && listed == nullptr) throw api_error_of({Why::no_event, at.id.substr(0, 250)});
  if (method == "PROPFIND") return answering(context, find_properties(*context, calendar, at));
  if (method == "REPORT")
    return answering(context, report(*context, calendar, at, xml_in(context->request.body)));
  if (is_event && gets) return answering(context, get_event(*context, calendar, at.id, *listed));
  if (at.kind == Resource::Kind::calendar && gets) return [context] { export_calendar(context); };
  if (is_event && method == "DELETE")
    return commanding(context, Cancel{at.id, expected_by(context->request, listed)}, 204);
  return answering(context, dav_error("d:need-privileges",
                                      "a person has one calendar, whose events are read, put and "
                                      "deleted; nothing else is changed here"));
}

}  // namespace

void serve_dav(const SharedContext& context) {
  const std::optional<Resource> at = resource_at(context->request.target, context->who->name);
  if (!at)
    throw ApiError(404, "no_such_path",
                   "your calendar is " + path_of({Resource::Kind::calendar}, context->who->name) +
                       ", and the names of its events end with .ics");
  if (at->kind != Resource::Kind::event || context->request.method != "PUT")
    return work_on_calendar(context, [context, resource = *at](const Calendar& calendar) {
      return serve_resource(context, calendar, resource);
    });
  work_on_uploads(context,
                  [context, id = at->id, is_extended = context->house.cluster.is_extended()](
                      const Calendar& calendar, std::vector<Upload> uploads) {
                    return put_event(context, calendar, id, std::move(uploads), is_extended);
                  });
}

}  // namespace lockstep::agenda
