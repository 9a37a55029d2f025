// CalDAV (RFC 4791) of one person's calendar: its resources, and the answers about them.
//
//   /dav/                    who asks
//   /dav/NAME/               that person, and the home of its one calendar
//   /dav/NAME/agenda/        the calendar
//   /dav/NAME/agenda/X.ics   an event: X is its name where the person organizes it, else its id
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/services/agenda/request_context.hpp"
#include "node/services/agenda/xml.hpp"

namespace lockstep::agenda {

struct Resource {
  enum class Kind : std::uint8_t { root, principal, calendar, event };
  Kind kind = Kind::root;
  std::string id = {};  // of an event
};
// `target` is still percent-encoded. Nothing: that person has no resource there.
[[nodiscard]] std::optional<Resource> resource_at(std::string_view target,
                                                  const std::string& person);
[[nodiscard]] std::string path_of(const Resource& resource, const std::string& person);

[[nodiscard]] std::string caldav(std::string_view name);  // as an Element has it
[[nodiscard]] std::string etag_of(std::uint64_t number);
inline constexpr std::string_view sync_prefix = "urn:lockstep:agenda:";
// 403, or that status, with the name of the condition that failed (RFC 4918, 16): "d:…" or "c:…".
[[nodiscard]] net::HttpResponse dav_error(std::string_view condition, const std::string& reason,
                                          unsigned status = 403);
// Of the attributes start and end, each of which may be lacking. Throws ApiError.
[[nodiscard]] Span range_in(const Element& element);

// The answer 207. All of it throws ApiError where it would be too large.
class Multistatus {
 public:
  // With the properties that `asked` has in its <prop>; without one, all that are cheap.
  Multistatus(const RequestContext& context, const Calendar& calendar, const Element& asked);

  void add(const Resource& resource);
  void add_missing(const std::string& path);
  [[nodiscard]] net::HttpResponse finish(bool with_token = false) &&;

 private:
  [[nodiscard]] std::optional<std::string> property(const Resource& resource,
                                                    const Element& wanted) const;
  [[nodiscard]] std::optional<std::string> of_calendar(const std::string& name) const;
  [[nodiscard]] std::optional<std::string> of_event(const std::string& id,
                                                    const Element& wanted) const;

  const RequestContext& context_;
  const Calendar& calendar_;
  std::vector<Element> wanted_;
  bool tells_missing_ = true;
  mutable std::int64_t days_ = 0;  // looked at to expand series
  std::string out_;
};

// The answer to a REPORT. Throws ApiError.
[[nodiscard]] net::HttpResponse report(const RequestContext& context, const Calendar& calendar,
                                       const Resource& at, const Element& asked);

}  // namespace lockstep::agenda
