// Api, requests that must know what the services have acknowledged anywhere in the cluster.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/api/api.hpp"
#include "node/services/answers.hpp"
#include "node/services/messages/service.hpp"
#include "node/store/service_margin.hpp"

namespace lockstep::node {
namespace {

// Below the timeout of lockstepctl, which then asks again.
constexpr Duration catch_up_timeout = seconds(2);
// Clocks differ by the ticks of a few messages.sync, so a position may be ahead for that long.
constexpr std::int64_t syncs_until_clocks_meet = 5;

std::vector<ServiceId> services_with_writes(const Assessment& poll) {
  std::vector<ServiceId> found;
  for (std::size_t place = 0; place < enumerator_count(ServiceId{}); ++place) {
    const auto service = static_cast<ServiceId>(place);
    if (acknowledges_writes(service, poll)) found.push_back(service);
  }
  return found;
}

}  // namespace

void Api::after_poll(std::function<bool(const HealthMonitor::Health&)> is_answered) {
  health_.assess([this, then = std::move(is_answered)](const HealthMonitor::Health& poll) {
    if (!then(poll)) polled_.emplace_back([then, poll] { return then(poll); });
  });
}

bool Api::holds_acknowledged(ServiceId service, const Assessment& poll) const {
  const Service* const own = services_.find(service);
  if (own == nullptr) return holds_acknowledged_writes(service, poll, {}, 0);
  return holds_acknowledged_writes(service, poll, own->facts().durable.value_or(DurableCounts()),
                                   own->health().position);
}

void Api::await_services(const net::HttpAnswer& answer, const std::function<void()>& then) {
  const HealthMonitor::Health& latest = health_.latest();
  if (latest && services_with_writes(*latest).empty()) return then();
  after_poll([this, answer, then,
              until = net::now() + catch_up_timeout](const HealthMonitor::Health& poll) {
    // Members that are too old for a poll cannot tell what they have acknowledged.
    for (const ServiceId service : poll ? services_with_writes(*poll) : std::vector<ServiceId>()) {
      if (holds_acknowledged(service, *poll)) continue;
      const bool runs_it = services_.find(service) != nullptr;
      if (runs_it && net::now() < until) return false;
      answer(refused(
          503, fmt::format("this member may lack acknowledged writes of the {}, because {}; retry, "
                           "or use another member",
                           kind_of(service).title,
                           runs_it ? "it is lagging, holds no copy, or reaches too few voters"
                                   : "it does not run that service")));
      return true;
    }
    then();
    return true;
  });
}

// A position beyond the clock is either of messages that this member lacks, or of another log.
void Api::read_messages(Exchange& exchange) {
  auto* const hosted = services_.find<MessagesService>();
  if (hosted == nullptr)
    return exchange.answer(refused(404, std::string(kind_of(MessagesService::kind).missing)));
  const MessagesApi& log = hosted->api();
  if (!log.is_ahead(exchange.request) || log.lacks_leader())
    return exchange.answer(log.read(exchange.request));
  const Instant until = net::now() + config_.messages.machine.sync * syncs_until_clocks_meet;
  after_poll([this, &log, until, request = exchange.request,
              answer = exchange.answer](const HealthMonitor::Health& poll) {
    if (log.is_ahead(request) && net::now() < until) return false;
    const bool is_foreign =
        log.is_ahead(request) && poll && holds_acknowledged(MessagesService::kind, *poll);
    answer(is_foreign ? refused(410,
                                "after is beyond this log's clock, as it can be after a restore; "
                                "read again from 0.0")
                      : log.read(request));
    return true;
  });
}

}  // namespace lockstep::node
