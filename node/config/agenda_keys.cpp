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
  return {{"listen.agenda", "HOST:PORT",
           "serves the shared agenda there, in a cluster of many groups", listen,
           [](const Config& c) { return c.listen_agenda ? to_text(*c.listen_agenda) : "none"; }},
          switch_key("agenda.sign_up", of_agenda(&AgendaConfig::sign_up),
                     "anybody may make an account, and add rooms; else an admin does"),
          text_key("agenda.domain", of_agenda(&AgendaConfig::domain),
                   "of people's addresses in iCalendar, NAME@DOMAIN; no mail is sent"),
          text_key("agenda.zones", of_agenda(&AgendaConfig::zones), "the folder of time zones"),
          whole_key("agenda.hash_cost", 10, 20, of_agenda(&AgendaConfig::hash_cost),
                    "a new password's hash takes 2 to this power of KiB, and time in proportion")};
}

}  // namespace lockstep::node
