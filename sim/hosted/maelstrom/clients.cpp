#include "sim/hosted/maelstrom/clients.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::sim::maelstrom {

namespace {

constexpr Instant first_request(milliseconds(100).ns());  // when most programs have started
constexpr Duration final_retry_interval = milliseconds(100);

}  // namespace

Clients::Clients(const Settings& settings, Workload& workload, Instant time_limit,
                 std::uint64_t seed)
    : settings_(settings),
      workload_(workload),
      time_limit_(time_limit),
      final_at_(workload.has_final_requests() ? time_limit + recovery_period : time_limit),
      timeout_(*settings.timeout),
      callers_(std::max(settings.clients, settings.nodes)),
      nodes_(settings.nodes) {
  plan(seed);
}

void Clients::plan(std::uint64_t seed) {
  std::vector<PlannedRequest> all = settings_.script;
  std::stable_sort(all.begin(), all.end(),
                   [](const auto& a, const auto& b) { return a.at < b.at; });
  if (settings_.rate) {
    Random random(seed);
    const Duration mean = seconds(settings_.rate->denominator) / settings_.rate->numerator;
    for (Instant at = first_request; at < time_limit_; at = at + random.between({}, mean * 2)) {
      const auto client = static_cast<std::uint32_t>(random.below(settings_.clients));
      all.push_back({at, client, workload_.generate(random)});
    }
  }
  for (PlannedRequest& planned : all) {
    if (planned.at < time_limit_)
      nodes_[planned.client % settings_.nodes].plan.push_back(std::move(planned));
  }
}

void Clients::connect(std::uint32_t node, Instant now, bool was_down) {
  NodeLoad& load = nodes_[node];
  load.connected = now;
  if (!was_down) return;
  for (std::uint32_t client = node; client < callers_.size(); client += settings_.nodes) {
    if (const auto open = callers_[client].open) history_[*open].met_fault = true;
  }
  for (; !load.plan.empty() && load.plan.front().at < now; load.plan.pop_front()) {
    auto& [at, client, body] = load.plan.front();
    if (!workload_.complete(client, body)) continue;
    history_.push_back({client, node, std::move(body), "", Rpc::Result::failed, at, at});
    history_.back().met_fault = true;
    history_.back().dest = settings_.name_of(node);
  }
}

std::vector<Message> Clients::requests(std::uint32_t node, Instant now) {
  std::vector<Message> messages;
  NodeLoad& load = nodes_[node];
  for (; !load.plan.empty() && load.plan.front().at <= now; load.plan.pop_front()) {
    PlannedRequest& planned = load.plan.front();
    planned.at = std::max(planned.at, load.connected);
    expire(node, planned.at, now);
    const auto client = idle_client(planned);
    if (client && workload_.complete(*client, planned.body))
      messages.push_back(invoke({planned.at, *client, std::move(planned.body)}));
  }
  expire(node, now, now);
  if (auto message = next_final(node, now)) messages.push_back(*std::move(message));
  return messages;
}

void Clients::expire(std::uint32_t node, Instant until, Instant now) {
  for (std::uint32_t client = node; client < callers_.size(); client += settings_.nodes) {
    Caller& caller = callers_[client];
    if (!caller.open) continue;
    Rpc& rpc = history_[*caller.open];
    if (rpc.invoked + timeout_ > until) continue;
    caller.idle_since = rpc.returned = rpc.invoked + timeout_;
    if (rpc.returned < now) rpc.met_fault = true;
    caller.open.reset();
  }
}

// The planned client, or else another one of the same node.
std::optional<std::uint32_t> Clients::idle_client(const PlannedRequest& planned) const {
  const auto is_idle = [&](std::uint32_t client) {
    return !callers_[client].open && callers_[client].idle_since <= planned.at;
  };
  if (is_idle(planned.client)) return planned.client;
  const std::uint32_t node = planned.client % settings_.nodes;
  for (std::uint32_t client = node; client < settings_.clients; client += settings_.nodes) {
    if (is_idle(client)) return client;
  }
  return std::nullopt;
}

Message Clients::invoke(PlannedRequest planned) {
  const std::uint32_t node = planned.client % settings_.nodes;
  Caller& caller = callers_[planned.client];
  caller.open = history_.size();
  history_.push_back(
      {planned.client, node, planned.body, "", Rpc::Result::unknown, planned.at, planned.at});
  history_.back().dest = settings_.name_of(node);
  planned.body["msg_id"] = ++caller.last_id;
  return {fmt::format("c{}", planned.client + 1), history_.back().dest, planned.body.dump()};
}

// An error may be temporary, so the next attempt waits a little.
Instant Clients::final_due(const NodeLoad& load) const {
  if (!load.last_final) return final_at_;
  const Rpc& last = history_[*load.last_final];
  return last.ok() || last.reply.empty() ? final_at_ : last.returned + final_retry_interval;
}

std::optional<Message> Clients::next_final(std::uint32_t node, Instant now) {
  NodeLoad& load = nodes_[node];
  if (now < final_due(load) || load.finished || next_timeout(node)) return std::nullopt;
  std::optional<Body> request;
  if (workload_.has_final_requests())
    request =
        workload_.final_request(node, load.last_final ? &history_[*load.last_final] : nullptr);
  if (!request) {
    load.finished = true;
    ++finished_nodes_;
    return std::nullopt;
  }
  load.last_final = history_.size();
  Message message = invoke({now, node, *std::move(request)});
  history_.back().is_final = true;
  return message;
}

std::optional<Instant> Clients::next_timeout(std::uint32_t node) const {
  std::optional<Instant> first;
  for (std::uint32_t client = node; client < callers_.size(); client += settings_.nodes) {
    if (!callers_[client].open) continue;
    const Instant timeout = history_[*callers_[client].open].invoked + timeout_;
    first = std::min(first.value_or(timeout), timeout);
  }
  return first;
}

std::optional<Instant> Clients::next_due(std::uint32_t node, Instant now) const {
  const NodeLoad& load = nodes_[node];
  if (load.finished) return std::nullopt;
  Instant due = load.plan.empty() ? final_due(load) : load.plan.front().at;
  const auto timeout = next_timeout(node);
  if (!timeout) return std::max(due, now);
  // The awaited reply may come from another node, without a step of this one.
  if (due <= now) due = now + milliseconds(100);
  return std::min(due, *timeout);
}

void Clients::receive(const Message& reply, Instant now) {
  const std::uint32_t client = *number_in(reply.dest, 'c') - 1;
  if (client >= callers_.size() || !callers_[client].open) return;
  Caller& caller = callers_[client];
  Rpc& rpc = history_[*caller.open];
  const Body body = Body::parse(reply.body);
  if (member(body, "in_reply_to") != caller.last_id || now > rpc.invoked + timeout_) return;
  caller.open.reset();
  caller.idle_since = rpc.returned = now;
  rpc.reply = reply.body;
  if (member(body, "type") == "error") {
    if (is_definite(member(body, "code"))) rpc.result = Rpc::Result::failed;
    if (workload_.is_result(rpc, member(body, "code"))) rpc.result = Rpc::Result::ok;
    return;
  }
  const auto reject = [&](const std::string& missing) {
    throw MalformedMessage(fmt::format("answered {} with {}, which lacks {}",
                                       excerpt(rpc.request.dump()), excerpt(reply.body), missing));
  };
  if (member(body, "type") != rpc.type() + "_ok") reject("the type " + rpc.type() + "_ok");
  if (const char* missing = workload_.missing(rpc, body)) reject(missing);
  rpc.result = Rpc::Result::ok;
  workload_.succeeded(rpc);
}

}  // namespace lockstep::sim::maelstrom
