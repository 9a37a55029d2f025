// The handlers of the agenda's routes (service.cpp has the table). Each answers, now or later, or
// throws ApiError.
#pragma once

#include <string>

#include "node/services/agenda/ical_read.hpp"
#include "node/services/agenda/request_context.hpp"

namespace lockstep::agenda {

// people_handlers.cpp
void enrol(const SharedContext& context);
void list_people(const SharedContext& context);
void set_password(const SharedContext& context);
void sign_in(const SharedContext& context);
void sign_out(const SharedContext& context);
void show_self(const SharedContext& context);
void change_self(const SharedContext& context);
void add_room(const SharedContext& context);
void list_rooms(const SharedContext& context);
void found_team(const SharedContext& context);
void list_teams(const SharedContext& context);
void set_role(const SharedContext& context);
void nest_team(const SharedContext& context);
void set_addresses(const SharedContext& context);
void dissolve_team(const SharedContext& context);

// removal_handlers.cpp
void remove_person(const SharedContext& context);
void remove_room(const SharedContext& context);

// event_handlers.cpp
void list_events(const SharedContext& context);
void make_event(const SharedContext& context);
void show_event(const SharedContext& context);
void change_event(const SharedContext& context);
void cancel_event(const SharedContext& context);
void answer_event(const SharedContext& context);
void show_busy(const SharedContext& context);
void show_notices(const SharedContext& context);
void renew(const SharedContext& context);

// file_handlers.cpp
void export_calendar(const SharedContext& context);
void import_calendar(const SharedContext& context);
// Reads the request's file and runs `work`, both in the background.
using UploadWork = std::function<Background::Step(const Calendar&, std::vector<Upload>)>;
void work_on_uploads(const SharedContext& context, const UploadWork& work);
inline constexpr const char* ical_type = "text/calendar; charset=utf-8";

// dav_handlers.cpp
void serve_dav(const SharedContext& context);

// What follows "Bearer" or "Basic" in its Authorization; empty: it has another one, or none.
[[nodiscard]] std::string credentials_in(const net::HttpRequest& request, std::string_view scheme);

}  // namespace lockstep::agenda
