// Resources and their properties.
#include "node/services/agenda/dav.hpp"

#include <fmt/format.h>

#include "net/http/target.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/ical_write.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr const char* xml_type = "application/xml; charset=utf-8";
constexpr std::string_view xml_begin = "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n";
constexpr std::string_view prefixes = R"(xmlns:d="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav")";
constexpr std::size_t most_properties = 64;

// An id cannot contain these two characters, so it has private-use characters in their place.
constexpr std::string_view stored_slash = "\uF02F", stored_tilde = "\uF07E";

std::string replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string made;
  for (std::size_t at = 0; (at = text.find(from)) != std::string_view::npos;
       text.remove_prefix(at + from.size()))
    made.append(text.substr(0, at)).append(to);
  return made.append(text);
}

std::string xml_text(std::string_view text) {
  std::string made;
  add_xml_text(made, text);
  return made;
}

std::string href(const std::string& path) { return "<d:href>" + xml_text(path) + "</d:href>"; }

void add_property(std::string& out, std::string_view whole_name, const std::string& value) {
  const std::size_t blank = whole_name.rfind(' ');
  const std::string_view space = blank == std::string_view::npos ? "" : whole_name.substr(0, blank);
  const std::string_view name = whole_name.substr(blank + 1);
  if (space == "DAV:")
    out += fmt::format("<d:{0}>{1}</d:{0}>", name, value);
  else
    out += fmt::format(R"(<{0} xmlns="{2}">{1}</{0}>)", name, value, xml_text(space));
}

std::string each_in(const char* form, std::initializer_list<const char*> names) {
  std::string all;
  for (const char* const name : names) all += fmt::format(fmt::runtime(form), name);
  return all;
}

}  // namespace

std::optional<Resource> resource_at(std::string_view target, const std::string& person) {
  const auto plain =
      net::decode_target(replaced(replaced(target, "%2F", stored_slash), "%2f", stored_slash));
  if (!plain) return std::nullopt;
  const auto parts = split(plain->path, '/');
  if (parts.size() <= 1) return Resource{};
  if (parts[1] != "dav" || (parts.size() > 2 && lower(parts[2]) != person) ||
      (parts.size() > 3 && parts[3] != "agenda") || parts.size() > 5)
    return std::nullopt;
  if (parts.size() < 5) return Resource{static_cast<Resource::Kind>(parts.size() - 2)};
  if (!parts[4].ends_with(".ics")) return std::nullopt;
  const std::string name(parts[4].substr(0, parts[4].size() - 4));
  return Resource{Resource::Kind::event,
                  is_event_id(name) ? name : event_id(person, replaced(name, "~", stored_tilde))};
}

std::string path_of(const Resource& resource, const std::string& person) {
  if (resource.kind == Resource::Kind::root) return "/dav/";
  std::string path =
      "/dav/" + person + (resource.kind == Resource::Kind::principal ? "/" : "/agenda/");
  if (resource.kind != Resource::Kind::event) return path;
  const bool is_own = organizer_of(resource.id) == person;
  std::string name = resource.id.substr(is_own ? person.size() + 1 : 0);
  if (const std::string plain = replaced(name, stored_tilde, "~"); is_own && !is_event_id(plain))
    name = plain;
  return path + net::percent_encoded(replaced(name, stored_slash, "/")) + ".ics";
}

std::string caldav(std::string_view name) {
  return std::string("urn:ietf:params:xml:ns:caldav ").append(name);
}
std::string etag_of(std::uint64_t number) { return fmt::format("\"{}\"", number); }

net::HttpResponse dav_error(std::string_view condition, const std::string& reason,
                            unsigned status) {
  return {status, xml_type,
          fmt::format(
              "{}<d:error {}><{}/><d:responsedescription>{}</d:responsedescription></d:error>\n",
              xml_begin, prefixes, condition, xml_text(reason))};
}

// Clients say "ever" with years far outside of the calendar.
Span range_in(const Element& element) {
  const auto edge = [&](const char* name, Day usual) {
    const std::string said = element.attribute(name);
    if (said.empty()) return usual * one_day;
    if (said < "1900" || said >= "2200") return (said < "1900" ? first_day : last_day) * one_day;
    return stated_in(said, name).wall.seconds;
  };
  return {edge("start", first_day), edge("end", last_day)};
}

Multistatus::Multistatus(const RequestContext& context, const Calendar& calendar,
                         const Element& asked)
    : context_(context),
      calendar_(calendar),
      out_(fmt::format("{}<d:multistatus {}>\n", xml_begin, prefixes)) {
  if (const Element* const named = asked.find("DAV: prop")) {
    if (named->inner.size() > most_properties) throw malformed("ask for 64 properties at most");
    wanted_ = named->inner;
    return;
  }
  tells_missing_ = false;
  for (const char* name :
       {"resourcetype", "displayname", "current-user-principal", "getetag", "getcontenttype"})
    wanted_.push_back({std::string("DAV: ") + name});
}

std::optional<std::string> Multistatus::of_calendar(const std::string& name) const {
  if (name == "DAV: resourcetype") return "<d:collection/><c:calendar/>";
  if (name == "DAV: getetag" || name == "http://calendarserver.org/ns/ getctag")
    return xml_text(etag_of(calendar_.feed.number));
  if (name == "DAV: sync-token") return fmt::format("{}{}", sync_prefix, calendar_.feed.number);
  if (name == caldav("supported-calendar-component-set")) return R"(<c:comp name="VEVENT"/>)";
  if (name == caldav("max-resource-size")) return std::to_string(largest_plan);
  if (name != "DAV: supported-report-set") return std::nullopt;
  return each_in(
      "<d:supported-report><d:report><{}/></d:report></d:supported-report>",
      {"c:calendar-query", "c:calendar-multiget", "c:free-busy-query", "d:sync-collection"});
}

std::optional<std::string> Multistatus::of_event(const std::string& id,
                                                 const Element& wanted) const {
  const Listed& listed = calendar_.entries.at(id);
  if (wanted.name == "DAV: resourcetype") return "";
  if (wanted.name == "DAV: getetag") return xml_text(etag_of(listed.number));
  if (wanted.name == "DAV: getcontenttype") return std::string(ical_type) + "; component=vevent";
  if (wanted.name != caldav("calendar-data")) return std::nullopt;
  const Event& event = *listed.event;
  IcalWriter writer(calendar_.owner, context_.house.config.domain);
  const Element* const expand = wanted.find(caldav("expand"));
  std::vector<Instance> instances;
  if (expand == nullptr)
    writer.add(id, event);
  else
    days_ += add_instances(event, range_in(*expand), instances);
  if (days_ > most_days_looked_at || instances.size() * listed.bytes > largest_answer)
    throw api_error_of(
        {Why::too_many, "too many recurring events in that time range; request a shorter range"});
  for (const Instance& one : instances) {
    if (event.plan.is_cancelled || !Details(event.plan, one.changed).is_cancelled)
      writer.add(id, event, one);
  }
  return xml_text(writer.finish());
}

std::optional<std::string> Multistatus::property(const Resource& resource,
                                                 const Element& wanted) const {
  using enum Resource::Kind;
  const std::string& name = wanted.name;
  if (auto own = resource.kind == event      ? of_event(resource.id, wanted)
                 : resource.kind == calendar ? of_calendar(name)
                                             : std::nullopt)
    return own;
  const std::string home = path_of({principal}, calendar_.owner);
  if (name == "DAV: current-user-principal" || name == "DAV: owner") return href(home);
  if (name == "DAV: current-user-privilege-set")
    return resource.kind < calendar ? "<d:privilege><d:read/></d:privilege>"
                                    : each_in("<d:privilege><d:{}/></d:privilege>",
                                              {"read", "write", "write-content", "bind", "unbind"});
  if (resource.kind == event) return std::nullopt;
  if (name == "DAV: resourcetype")
    return resource.kind == root ? "<d:collection/>" : "<d:collection/><d:principal/>";
  if (name == "DAV: displayname") return xml_text(context_.who->person.title);
  if (name == "DAV: principal-URL" || name == caldav("calendar-home-set")) return href(home);
  if (name != caldav("calendar-user-address-set")) return std::nullopt;
  std::string addresses = href("mailto:" + calendar_.owner + "@" + context_.house.config.domain);
  for (const std::string& address : context_.who->person.addresses)
    addresses += href("mailto:" + address);
  return addresses;
}

void Multistatus::add(const Resource& resource) {
  std::string found, missing;
  for (const Element& wanted : wanted_) {
    const std::optional<std::string> value = property(resource, wanted);
    if (value || tells_missing_)
      add_property(value ? found : missing, wanted.name, value.value_or(""));
    limit_answer(out_.size() + found.size());
  }
  const auto add_stat = [this](const std::string& properties, const char* status) {
    out_.append("<d:propstat><d:prop>")
        .append(properties)
        .append("</d:prop><d:status>HTTP/1.1 ")
        .append(status)
        .append("</d:status></d:propstat>");
  };
  out_.append("<d:response>").append(href(path_of(resource, calendar_.owner)));
  if (!found.empty() || missing.empty()) add_stat(found, "200 OK");
  if (!missing.empty()) add_stat(missing, "404 Not Found");
  out_ += "</d:response>\n";
}

void Multistatus::add_missing(const std::string& path) {
  out_.append("<d:response>")
      .append(href(path))
      .append("<d:status>HTTP/1.1 404 Not Found</d:status></d:response>\n");
}

net::HttpResponse Multistatus::finish(bool with_token) && {
  if (with_token)
    out_ += fmt::format("<d:sync-token>{}{}</d:sync-token>\n", sync_prefix, calendar_.feed.number);
  out_ += "</d:multistatus>\n";
  return {207, xml_type, std::move(out_)};
}

}  // namespace lockstep::agenda
