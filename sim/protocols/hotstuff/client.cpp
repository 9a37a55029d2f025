#include "sim/protocols/hotstuff/client.hpp"

#include <deque>
#include <map>
#include <set>
#include <utility>

#include "core/hotstuff/messages.hpp"
#include "sim/hosted/author/lockstep.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/byzantine/keys.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

using hosted::Payload;
using Verb = ClientOperation::Verb;

// The result refers to the strings of the argument.
ClientOperation client_operation(const service::Operation& asked) {
  using Own = ClientOperation;
  return std::visit(Overloaded{[](const service::Get& get) {
                                 return Own{{}, 0, Verb::get, get.key};
                               },
                               [](const service::Put& put) {
                                 return Own{{}, 0, Verb::put, put.key, put.value};
                               },
                               [](const service::Append& add) {
                                 return Own{{}, 0, Verb::append, add.key, add.value};
                               },
                               [](const service::Delete& erase) {
                                 return Own{{}, 0, Verb::erase, erase.key};
                               },
                               [](const service::Cas& cas) {
                                 return Own{{}, 0, Verb::cas, cas.key, cas.value, cas.expected};
                               }},
                    asked);
}

service::Reply service_reply(Verb verb, const std::optional<std::string>& result) {
  if (verb == Verb::get) return service::Found{result};
  if (verb == Verb::cas) return service::Swapped{result.has_value()};
  return service::Done{};
}

// The simulator ends an operation at its deadline, so this machine only has to forget it.
class StoreClient final : public hosted::Machine {
 public:
  StoreClient(const sim::Scenario& scenario, NodeId self, const Config& config)
      : committee_(byzantine::committee_of(scenario, self)),
        timeout_(scenario.workload.timeout),
        request_size_(declared_size(config.request_bytes)),
        schedule_({.attempt_timeout = scenario.workload.attempt_timeout,
                   .pipeline = scenario.workload.pipeline,
                   .congestion_control = sim::uses_congestion_control(scenario),
                   .timeout = timeout_,
                   .max_pause = sim::max_client_pause(scenario),
                   .seed = self.value()}) {}

  void step(Instant now, const hosted::Event& event, hosted::Effects& out) override {
    for (const std::uint64_t timestamp : schedule_.take_expired(now)) sent_.erase(timestamp);
    if (const auto* asked = std::get_if<Requested<Payload>>(&event)) {
      queue_.push_back({*asked, now + timeout_});
    } else if (const auto* in = std::get_if<Received<Payload>>(&event)) {
      receive(now, *in, out);
    } else if (std::holds_alternative<TimerFired<hosted::Timer>>(event)) {
      wakes_at_.reset();
      for (const std::uint64_t timestamp : schedule_.take_retries(now))
        transmit(sent_.at(timestamp), out);
    }
    for (; !queue_.empty() && schedule_.has_room(now); queue_.pop_front()) {
      if (!schedule_.is_too_late(now, queue_.front().deadline)) begin(now, queue_.front(), out);
    }
    wake_by(schedule_.next_wake_up(), out);
    if (!queue_.empty()) wake_by(schedule_.paused_until(now), out);
  }

 private:
  struct Queued {
    Requested<Payload> asked;
    Instant deadline;
  };
  struct Sent {
    RequestId id;
    Verb verb = Verb::get;
    Payload request;
    std::set<NodeId> replied = {};  // only a replica's first reply counts
    std::map<std::optional<std::string>, std::uint32_t> votes = {};
  };

  void wake_by(std::optional<Instant> at, hosted::Effects& out) {
    if (!at || (wakes_at_ && *wakes_at_ <= *at)) return;
    wakes_at_ = at;
    out.emplace_back(SetTimer<hosted::Timer>{{"retry"}, {}, *at});
  }

  void begin(Instant now, const Queued& queued, hosted::Effects& out) {
    const auto asked = author::value_of<service::Operation>(queued.asked.request);
    ClientOperation operation = client_operation(asked);
    operation.client = committee_.self();
    operation.timestamp = schedule_.open(now, queued.deadline);
    const ClientRequest request{signed_command(operation, committee_.keys), request_size_};
    const Sent& sent =
        sent_[operation.timestamp] = {queued.asked.id, operation.verb, author::payload_of(request)};
    transmit(sent, out);
  }

  void transmit(const Sent& sent, hosted::Effects& out) const {
    for (NodeId replica(1); replica <= NodeId(committee_.nodes); ++replica)
      out.emplace_back(Send<Payload>{replica, sent.request});
  }

  // The connection authenticates the replica. A traitor may send any other reply.
  void receive(Instant now, const Received<Payload>& in, hosted::Effects& out) {
    if (in.message.type != Executed::name) return;
    const auto reply = author::value_of<Executed>(in.message);
    const auto found = sent_.find(reply.timestamp);
    if (found == sent_.end()) return schedule_.answered_late(now);
    Sent& sent = found->second;
    if (!sent.replied.insert(in.from).second) return;
    if (++sent.votes[reply.result] <= committee_.f()) return;
    out.emplace_back(
        Answer<Payload>{sent.id, author::payload_of(service_reply(sent.verb, reply.result))});
    schedule_.answered(reply.timestamp, now);
    sent_.erase(found);
  }

  quorum::Committee committee_;
  Duration timeout_;
  std::int64_t request_size_;
  quorum::RequestSchedule schedule_;
  std::deque<Queued> queue_;            // these wait for a free lane
  std::map<std::uint64_t, Sent> sent_;  // by timestamp
  std::optional<Instant> wakes_at_;
};

class ClientSession final : public hosted::Session {
 public:
  explicit ClientSession(const sim::Scenario& scenario) : scenario_(scenario) {}

  std::unique_ptr<hosted::Machine> make(const hosted::MachineOptions& options) override {
    const auto config = author::value_of<Config>({std::string(Config::name), options.config});
    return std::make_unique<StoreClient>(scenario_, options.node, config);
  }

 private:
  const sim::Scenario& scenario_;
};

}  // namespace

std::unique_ptr<hosted::Session> open_clients(const hosted::SessionOptions& options) {
  check(options.scenario != nullptr, "clients belong to a scenario");
  return std::make_unique<ClientSession>(*options.scenario);
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
