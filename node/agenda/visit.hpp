// Visit: one request to the agenda, with all that its handler works with.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http/server.hpp"
#include "node/agenda/calendars.hpp"
#include "node/agenda/door.hpp"
#include "node/agenda/fields.hpp"
#include "node/agenda/notices.hpp"
#include "node/agenda/zones.hpp"
#include "node/config/agenda.hpp"

namespace lockstep::agenda {

// What all visits share.
struct House {
  House(net::asio::io_context& io, const node::AgendaConfig& chosen, Cluster::Act act,
        std::function<void()> flush)
      : config(chosen),
        cluster(io, std::move(act), std::move(flush)),
        zones(config.zones),
        passwords(io, config.hash_cost),
        notices(io, door, calendars) {}

  const node::AgendaConfig config;
  Cluster cluster;
  Zones zones;
  Passwords passwords;
  Door door{cluster, passwords};
  Calendars calendars{cluster};
  Notices notices;
  std::function<void(const std::string&, net::HttpAnswer)> show;  // as Reach::show
};

struct Visit {
  House& house;
  net::HttpRequest request;
  net::HttpAnswer answer;
  Fail fail = {};                       // answers
  std::vector<std::string> names = {};  // what stands for each * of its route
  Somebody who = nullptr;               // where its route asks for a person

  void reply(unsigned status, const Json& body) const {
    answer({status, "application/json", node::dumped(body) + "\n"});
  }
  // In the name of `who`.
  void command(Wish wish, std::function<void(const Done&)> then) const {
    house.cluster.command(who->name, std::move(wish), fail, std::move(then));
  }
  void with_calendar(Calendars::Then then) const {
    house.calendars.get(who->name, fail, std::move(then));
  }
};
using Visiting = std::shared_ptr<Visit>;

}  // namespace lockstep::agenda
