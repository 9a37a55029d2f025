// A protocol's own client machine. This adapter adds the identities and the operations' deadline.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/service/client.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::hosted {
namespace {

class CustomClient final : public ServiceClient {
 public:
  CustomClient(const ClientOptions& options, std::unique_ptr<Machine> machine)
      : options_(options), machine_(std::move(machine)), identities_(options) {}

  void step(Instant now, const ClientEvent& event, ClientEffects& out) override {
    const auto forward = [&](const Event& inner) { step_machine(now, inner, out); };
    std::visit(Overloaded{[&](const Started<Nothing>&) { forward(Started<Payload>{}); },
                          [&](const Requested<Payload>& asked) { forward(begin(now, asked)); },
                          [&](const Received<ClientMessage>& in) {
                            forward(Received<Payload>{in.from, in.message.payload});
                          },
                          [&](const TimerFired<Timer>& fired) {
                            fired.timer.label == deadline_timer ? expire(now, out) : forward(fired);
                          },
                          [](const auto&) {}},
               event);
    if (!open_.empty() && !std::exchange(timer_is_set_, true))
      out.emplace_back(SetTimer<Timer>{{deadline_timer}, {}, open_.begin()->second.deadline});
  }

 private:
  static constexpr const char* deadline_timer = "workload.timeout";

  struct OpenOperation {
    Payload request;
    OperationId identity;
    Instant deadline;
  };

  Event begin(Instant now, const Requested<Payload>& asked) {
    const OperationId identity = identities_.take();
    open_[asked.id] = {asked.request, identity, now + options_.scenario.workload.timeout};
    latest_ = asked.id;
    return Requested<Payload>{asked.id, with_identity(asked.request, identity)};
  }

  void end(RequestId id, ClientAlphabet::Reply reply, ClientEffects& out) {
    identities_.release(open_.at(id).identity);
    open_.erase(id);
    out.emplace_back(Answer<ClientAlphabet::Reply>{id, std::move(reply)});
  }

  void expire(Instant now, ClientEffects& out) {
    timer_is_set_ = false;
    while (!open_.empty() && open_.begin()->second.deadline <= now) {
      ClientAlphabet::Reply reply = kv::Unknown{kv::Reason::timed_out};
      if (service_.is_read(open_.begin()->second.request.type))
        reply = kv::Failed{kv::Reason::timed_out};
      end(open_.begin()->first, std::move(reply), out);
    }
  }

  void step_machine(Instant now, const Event& event, ClientEffects& out) {
    try {
      Effects effects;
      machine_->step(now, event, effects);
      for (const Effect& effect : effects)
        std::visit([&](const auto& one) { this->perform(one, out); }, effect);
    } catch (const MachineFailed& failed) {
      throw specific_failure_of(display_name(options_.self), failed, to_text(event));
    }
  }

  void perform(const Send<Payload>& send, ClientEffects& out) {
    if (send.to == nobody || send.to.value() > options_.scenario.nodes) {
      throw MachineFailed(machine_failure,
                          fmt::format("sent {} to node {}, but the nodes are numbered 1 to {}",
                                      send.message.type, send.to.value(), options_.scenario.nodes));
    }
    const std::vector<std::string>& own = service_.client_requests;
    if (std::find(own.begin(), own.end(), send.message.type) == own.end() &&
        find_type(options_.description.requests, send.message.type) == nullptr) {
      throw MachineFailed(machine_failure, "sent '" + send.message.type +
                                               "', but the nodes have no such request; add it");
    }
    out.emplace_back(Send<ClientMessage>{send.to, {++last_attempt_, send.message}});
  }
  void perform(const Answer<Payload>& answer, ClientEffects& out) {
    if (answer.id > latest_)
      throw MachineFailed(malformed_reply, "answered an unknown operation; use the request's ID");
    const auto found = open_.find(answer.id);
    if (found == open_.end()) return;
    const std::string error =
        answer.reply.type == "redirect"
            ? "ended an operation with a redirect; let the client follow it"
            : reply_error(service_, found->second.request, answer.reply, options_.scenario.nodes);
    if (!error.empty()) throw MachineFailed(malformed_reply, error);
    end(answer.id, answer.reply, out);
  }
  void perform(const Persist<Payload>&, ClientEffects&) {
    throw MachineFailed(machine_failure, "wrote a record, but a client has no disk; remove it");
  }
  void perform(const auto& timer_or_notice, ClientEffects& out) {
    out.emplace_back(timer_or_notice);
  }

  ClientOptions options_;
  const Service& service_ = *options_.description.service;
  std::unique_ptr<Machine> machine_;
  IdentityPool identities_;
  std::map<RequestId, OpenOperation> open_;  // the deadlines rise with the IDs
  RequestId latest_;
  bool timer_is_set_ = false;
  std::uint64_t last_attempt_ = 0;
};

}  // namespace

std::unique_ptr<ServiceClient> make_custom_client(const ClientOptions& options,
                                                  std::unique_ptr<Machine> machine) {
  return std::make_unique<CustomClient>(options, std::move(machine));
}

}  // namespace lockstep::hosted
