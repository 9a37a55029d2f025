// RequestContext: one request to the agenda, with all that its handler works with.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http/server.hpp"
#include "node/config/agenda.hpp"
#include "node/services/agenda/authenticator.hpp"
#include "node/services/agenda/background.hpp"
#include "node/services/agenda/calendars.hpp"
#include "node/services/agenda/fields.hpp"
#include "node/services/agenda/notices.hpp"
#include "node/services/agenda/zones.hpp"

namespace lockstep::agenda {

// What all visits share.
struct House {
  House(net::asio::io_context& io, const node::AgendaConfig& chosen, Cluster::Act act,
        std::function<void()> flush, Cluster::IsExtended is_extended)
      : config(chosen),
        cluster(io, std::move(act), std::move(flush), std::move(is_extended),
                {config.quota_events, config.quota_bytes}),
        zones(config.zones),
        passwords(io, config.hash_cost),
        notices(io, authenticator, calendars),
        background(io) {}

  const node::AgendaConfig config;
  Cluster cluster;
  Zones zones;
  Passwords passwords;
  Authenticator authenticator{cluster, passwords};
  Calendars calendars{cluster};
  Notices notices;
  std::function<void(const std::string&, net::HttpAnswer)> show;  // as Reach::show
  Background background;  // last, because its threads use the other members
};

[[nodiscard]] inline net::HttpResponse json_response(unsigned status, const Json& body) {
  return {status, "application/json", node::dumped(body) + "\n"};
}

struct RequestContext {
  House& house;
  net::HttpRequest request;
  net::HttpAnswer answer;
  Fail fail = {};                       // answers
  std::vector<std::string> names = {};  // what stands for each * of its route
  Somebody who = nullptr;               // where its route asks for a person

  void reply(unsigned status, const Json& body) const { answer(json_response(status, body)); }
  // In the name of `who`.
  void command(Wish wish, std::function<void(const Done&)> then) const {
    house.cluster.command(who->name, std::move(wish), fail, std::move(then));
  }
  void with_calendar(Calendars::Then then) const {
    house.calendars.get(who->name, fail, std::move(then));
  }
};
using SharedContext = std::shared_ptr<RequestContext>;

// Runs `work` in the background, on a snapshot of the caller's calendar.
inline void work_on_calendar(const SharedContext& context,
                             std::function<Background::Step(const Calendar&)> work) {
  context->with_calendar([context, own = std::move(work)](const Calendar& calendar) mutable {
    context->house.background.run(
        context->who->name, context->fail,
        [job = std::move(own), snapshot = calendar.shared_from_this()] { return job(*snapshot); });
  });
}
// The steps with which most work ends.
[[nodiscard]] inline Background::Step answering(const SharedContext& context,
                                                net::HttpResponse response) {
  return [context, own = std::move(response)]() mutable { context->answer(std::move(own)); };
}
[[nodiscard]] inline Background::Step commanding(const SharedContext& context, Wish wish,
                                                 unsigned status) {
  return [context, status, own = std::move(wish)]() mutable {
    context->command(std::move(own),
                     [context, status](const Done& /*done*/) { context->answer({status}); });
  };
}

}  // namespace lockstep::agenda
