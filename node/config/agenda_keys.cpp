// The keys of the agenda.
#include "node/config/key_kinds.hpp"

namespace lockstep::node {

std::vector<Key> agenda_keys() {
  const auto of_agenda = [](auto member) {
    return [member](auto& c) -> auto& { return c.agenda.*member; };
  };
  const auto listen = [](Config& c, const Value& v, Errors& e) {
    take(v, parse_address(v), c.listen_agenda.emplace(), e);
  };
  return {
      {"listen.agenda", "HOST:PORT",
       "Address on which to serve the shared calendar; requires a sharded cluster", listen,
       [](const Config& c) { return c.listen_agenda ? to_text(*c.listen_agenda) : "none"; }},
      switch_key("agenda.sign_up", of_agenda(&AgendaConfig::sign_up),
                 "Let anyone create an account and add rooms; if false, only an admin can"),
      text_key("agenda.domain", of_agenda(&AgendaConfig::domain),
               "Domain of users' iCalendar addresses (NAME@DOMAIN); no mail is sent"),
      text_key("agenda.zones", of_agenda(&AgendaConfig::zones),
               "Directory of the time zone database"),
      whole_key("agenda.hash_cost", 10, 20, of_agenda(&AgendaConfig::hash_cost),
                "Cost of hashing a new password: N uses 2^N KiB of memory and proportional time"),
      whole_key("agenda.quota_events", 1, 1'000'000, of_agenda(&AgendaConfig::quota_events),
                "Maximum number of events that one account organizes; a series counts once"),
      whole_key("agenda.quota_bytes", 1024, 1'073'741'824, of_agenda(&AgendaConfig::quota_bytes),
                "Maximum total size of the events that one account organizes")};
}

}  // namespace lockstep::node
