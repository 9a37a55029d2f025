// MessagesApi, status: what this member is, holds and counts.
#include <fmt/format.h>

#include "node/config/described_json.hpp"
#include "node/services/messages/api.hpp"

namespace lockstep::node {
namespace {

std::uint64_t dropped_of(const lamport::Log& log) {
  std::uint64_t sum = 0;
  for (const auto& [stream, upto] : log.dropped()) sum += upto.value();
  return sum;
}

Json last_of(const lamport::Log& log) {
  if (log.order().empty()) return {};
  const lamport::Stamp last = log.order().rbegin()->first;
  return {{"time", last.time.value()}, {"node", lamport::node_of(last.node).value()}};
}

}  // namespace

std::string MessagesApi::status_json() {
  const lamport::Lamport& machine = host_.machine();
  const auto& counts = host_.counts();
  const auto outcome = [&](Outcome which) { return outcomes_[static_cast<std::size_t>(which)]; };
  const LatestTimes::Figures times = latest_.since(Instant());
  const LatestTimes::Figures recent = latest_.since(net::now() - seconds(Rate::window));
  return dumped(
      {{"node", config_.id.value()},
       {"mode", name_of(config_.messages.machine.mode)},
       {"role", machine.role()},
       {"leader", id_or_null(machine.leader())},
       {"appointed", machine.is_appointed()},
       {"stands_aside",
        machine.obstacle() == lamport::Obstacle::none ? Json() : Json(name_of(machine.obstacle()))},
       {"clock", machine.time().value()},
       {"room", !host_.is_full()},
       {"log",
        {{"messages", machine.log().order().size()},
         {"entries", machine.log().size()},
         {"dropped", dropped_of(machine.log())},
         {"bytes_on_disk", host_.bytes_on_disk()},
         {"last", last_of(machine.log())}}},
       {"waiting", machine.waiting()},
       {"gaps", {{"parked", machine.parked()}, {"asked", counts.gaps}}},
       {"violations", machine.violations()},
       {"sorted_in", machine.sorted_in()},
       {"out_of_order", machine.out_of_order()},
       {"elections", counts.elections},
       {"sent", counts.sent},
       {"received", counts.received},
       {"posts",
        {{"done", outcome(Outcome::done)},
         {"failed", outcome(Outcome::failed)},
         {"unknown", outcome(Outcome::unknown)},
         {"mean_ms", times.mean_ms},
         {"p50_ms", times.p50_ms},
         {"p95_ms", times.p95_ms},
         {"p99_ms", times.p99_ms}}},
       {"recent", {{"mean_ms", recent.mean_ms}, {"p95_ms", recent.p95_ms}}},
       {"per_s",
        {{"shown", host_.shown_per_second()}, {"posted", posted_.per_second(net::now())}}}});
}

void MessagesApi::add_metrics(Exposition& out) const {
  const lamport::Lamport& machine = host_.machine();
  const auto& counts = host_.counts();
  const auto add = [&](const char* type, const char* name, const char* help, auto number) {
    out.metric(name, type, help);
    out.value(static_cast<double>(number));
  };
  add("gauge", "lockstep_messages_clock_time", "Lamport time of this member.",
      machine.time().value());
  add("gauge", "lockstep_messages_is_leader", "1 if this member is the message log's leader.",
      machine.leads() ? 1 : 0);
  add("gauge", "lockstep_messages_has_leader", "1 if this member knows the message log's leader.",
      machine.leader() != nobody ? 1 : 0);
  add("gauge", "lockstep_messages_log_messages", "Delivered messages held by this member.",
      machine.log().order().size());
  add("gauge", "lockstep_messages_waiting_posts", "Posts waiting for a response.",
      machine.waiting());
  add("gauge", "lockstep_messages_parked", "Messages waiting for earlier messages to arrive.",
      machine.parked());
  add("gauge", "lockstep_messages_wal_bytes", "Bytes of the log on disk.", host_.bytes_on_disk());
  add("counter", "lockstep_messages_shown_total", "Messages delivered since start.", counts.shown);
  add("counter", "lockstep_messages_sent_total",
      "Messages sent to other members, including forwarded messages.", counts.sent);
  add("counter", "lockstep_messages_received_total",
      "Messages from other members stored by this member.", counts.received);
  add("counter", "lockstep_messages_violations_total",
      "New messages that arrived after a message with a later timestamp.", machine.violations());
  add("counter", "lockstep_messages_sorted_in_total",
      "Messages that arrived after a message with a later timestamp, including during catch-up.",
      machine.sorted_in());
  add("counter", "lockstep_messages_gaps_total", "Requests by this member for missing messages.",
      counts.gaps);
  add("counter", "lockstep_messages_elections_total",
      "Elections in which this member was a candidate.", counts.elections);
  out.metric("lockstep_messages_posts_total", "counter", "Posts by this member's clients.");
  constexpr const char* words[] = {"done", "failed", "unknown", "refused"};
  for (std::size_t place = 0; place < outcomes_.size(); ++place) {
    out.value(static_cast<double>(outcomes_[place]), fmt::format(R"(outcome="{}")", words[place]));
  }
  out.metric("lockstep_messages_post_seconds", "histogram",
             "Time from receiving a post to completing it.");
  out.value(times_);
}

}  // namespace lockstep::node
