// The handlers of the agenda's routes (service.cpp has the table). Each answers, now or later, or
// throws Trouble.
#pragma once

#include <string>

#include "node/services/agenda/ical_read.hpp"
#include "node/services/agenda/request_context.hpp"

namespace lockstep::agenda {

// people_calls.cpp
void enrol(const Visiting& visit);
void list_people(const Visiting& visit);
void set_password(const Visiting& visit);
void sign_in(const Visiting& visit);
void sign_out(const Visiting& visit);
void show_self(const Visiting& visit);
void change_self(const Visiting& visit);
void add_room(const Visiting& visit);
void list_rooms(const Visiting& visit);
void found_team(const Visiting& visit);
void list_teams(const Visiting& visit);
void set_role(const Visiting& visit);
void nest_team(const Visiting& visit);
void set_addresses(const Visiting& visit);
void dissolve_team(const Visiting& visit);

// removal_calls.cpp
void remove_person(const Visiting& visit);
void remove_room(const Visiting& visit);

// event_calls.cpp
void list_events(const Visiting& visit);
void make_event(const Visiting& visit);
void show_event(const Visiting& visit);
void change_event(const Visiting& visit);
void cancel_event(const Visiting& visit);
void answer_event(const Visiting& visit);
void show_busy(const Visiting& visit);
void show_notices(const Visiting& visit);
void renew(const Visiting& visit);

// file_calls.cpp
void export_calendar(const Visiting& visit);
void import_calendar(const Visiting& visit);
// Reads the request's file and runs `work`, both in the background.
using UploadWork = std::function<Background::Step(const Calendar&, std::vector<Upload>)>;
void work_on_uploads(const Visiting& visit, const UploadWork& work);
inline constexpr const char* ical_type = "text/calendar; charset=utf-8";

// dav_calls.cpp
void serve_dav(const Visiting& visit);

// What follows "Bearer" or "Basic" in its Authorization; empty: it has another one, or none.
[[nodiscard]] std::string credentials_in(const net::HttpRequest& request, std::string_view scheme);

}  // namespace lockstep::agenda
