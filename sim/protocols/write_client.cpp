#include "sim/protocols/write_client.hpp"

#include <algorithm>
#include <variant>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace lockstep::sim {
namespace {

// The plain Bully has no tokens, and acknowledges with Done.
bool acknowledges_write(const advanced_bully::Reply& reply) {
  return std::holds_alternative<advanced_bully::Guarded>(reply) ||
         std::holds_alternative<advanced_bully::Done>(reply);
}

}  // namespace

void say(text::Line& line, const WriteAttempt& message) {
  message.reply ? line.put(*message.reply) : line.put(message.payload);
}

std::string_view traced_name(const WriteAttempt& message) {
  return message.reply ? alternative_name(*message.reply) : advanced_bully::Guard::name;
}

// in_connection_order() relies on this choice of the first node.
WriteClient::WriteClient(std::vector<NodeId> nodes, const Workload& workload, std::uint64_t seed)
    : nodes_(std::move(nodes)),
      timeout_(workload.timeout),
      attempt_timeout_(workload.attempt_timeout),
      shortest_pause_(workload.backoff.low),
      longest_pause_(workload.backoff.high),
      random_(seed),
      turn_(random_.below(nodes_.size())),
      target_(nodes_.at(turn_)) {}

void WriteClient::step(Instant now, const Event<Alphabet>& event, Out& out) {
  std::visit(Overloaded{[&](const Requested<advanced_bully::Guard>& e) {
                          check(writes_.emplace(e.id, Write{e.request, now + timeout_}).second,
                                "each write has its own id");
                          ask(now, e.id, out);
                        },
                        [&](const Received<WriteAttempt>& e) {
                          if (e.message.reply)
                            hear(now, e.from, e.message.attempt, *e.message.reply, out);
                        },
                        [&](const TimerFired<WriteTimer>& e) {
                          if (e.epoch == epoch_) fire(now, out);
                        },
                        [](const auto&) {}},
             event);
  if (agenda_.empty() || (alarm_ && *alarm_ <= agenda_.begin()->first)) return;
  alarm_ = agenda_.begin()->first;
  out.emplace_back(SetTimer<WriteTimer>{WriteTimer::due, ++epoch_, *alarm_});
}

void WriteClient::ask(Instant now, RequestId id, Out& out) {
  Write& write = writes_.at(id);
  write.asked = target_;
  write.attempts.push_back(++last_attempt_);
  attempts_.emplace(last_attempt_, id);
  wake_at(id, now + attempt_timeout_);
  out.emplace_back(Send<WriteAttempt>{target_, {last_attempt_, std::nullopt, write.guard}});
}

// An acknowledgement counts however late it is, but only the latest attempt can be refused.
void WriteClient::hear(Instant now, NodeId from, std::uint64_t attempt,
                       const advanced_bully::Reply& reply, Out& out) {
  const auto open = attempts_.extract(attempt);
  if (open.empty()) return;
  const RequestId id = open.mapped();
  if (acknowledges_write(reply)) {
    target_ = from;
    return finish(id, reply, out);
  }
  Write& write = writes_.at(id);
  if (attempt != write.attempts.back()) return;
  const auto* const redirect = std::get_if<advanced_bully::NotLeader>(&reply);
  if (redirect != nullptr && std::ranges::count(nodes_, redirect->leader) > 0 &&
      !std::exchange(write.was_redirected, true)) {
    target_ = redirect->leader;
    return ask(now, id, out);
  }
  wake_at(id, now + random_.between(shortest_pause_, longest_pause_));
}

void WriteClient::fire(Instant now, Out& out) {
  alarm_.reset();
  while (!agenda_.empty() && agenda_.begin()->first <= now) {
    const RequestId id = agenda_.begin()->second;
    Write& write = writes_.at(id);
    leave(write.asked);
    write.was_redirected = false;
    write.deadline <= now ? finish(id, advanced_bully::Doubtful{}, out) : ask(now, id, out);
  }
}

void WriteClient::finish(RequestId id, advanced_bully::Reply reply, Out& out) {
  const Write write = std::move(writes_.extract(id).mapped());
  agenda_.erase({write.due, id});
  for (const std::uint64_t attempt : write.attempts) attempts_.erase(attempt);
  out.emplace_back(Answer<advanced_bully::Reply>{id, std::move(reply)});
}

void WriteClient::wake_at(RequestId id, Instant due) {
  Write& write = writes_.at(id);
  agenda_.erase({write.due, id});
  write.due = std::min(due, write.deadline);
  agenda_.emplace(write.due, id);
}

// Another write may have moved on already.
void WriteClient::leave(NodeId node) {
  if (target_ != node) return;
  turn_ = (turn_ + 1) % nodes_.size();
  if (nodes_[turn_] == node) turn_ = (turn_ + 1) % nodes_.size();
  target_ = nodes_[turn_];
}

void WithWriteClients::close(HistoryOperation& operation, const advanced_bully::Reply& reply) {
  if (acknowledges_write(reply)) {
    operation.outcome = HistoryOperation::Outcome::ok;
  } else {
    operation.reason = "timed_out";
  }
}

}  // namespace lockstep::sim
