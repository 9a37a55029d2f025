#include "core/pbft/replica.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {

Replica::Replica(quorum::Committee committee, const Config& config)
    : committee_(std::move(committee)),
      config_(config),
      view_timeout_(config.view_timeout),
      batch_limit_(config.view_timeout) {
  check(config.batch_size > 0 && config.batch_size <= quorum::max_batch_size, "a batch has a size");
  check(config.open_batches > 0, "the primary may propose a batch");
  check(config.checkpoint_interval > 0, "checkpoints have an interval");
}

void Replica::step(Instant now, const Event<Alphabet>& event, Out& out) {
  backlog_.step_begins(now);
  std::visit(
      Overloaded{[&](const Started<Record>& started) { recover(started.records, out); },
                 [&](const Received<Message>& received) { receive(received, out); },
                 [&](const TimerFired<Timer>& fired) { fire(fired, out); },
                 [&](const Requested<Alphabet::Request>& asked) { ask(asked, out); },
                 [&](const Persisted& done) { persisted(done.upto); }, [](const Sampled&) {}},
      event);
  do {
    flush(out);
    execute(out);
    submit_next(out);
    propose(now, out);
  } while (!outbox_.empty() && outbox_.front().until <= durable_);
  set_timers(now, out);
}

// Several peers retransmit the same certificates, and their many signatures are costly to check.
bool Replica::is_redundant(const Message& message) const {
  return std::visit(
      Overloaded{
          [&](const NewView& new_view) { return new_view.view <= new_view_.view; },
          [&](const ViewChange& change) {
            const ViewChange* const known = view_changes_.find(change.signer);
            return change.view <= new_view_.view || (known && change.view <= known->view);
          },
          [&](const CommitCertificate& one) { return one.pre_prepare.sequence <= executed_; },
          [&](const State& state) { return state.checkpoint.sequence <= stable(); },
          [&](const Checkpoint& vote) { return vote.sequence <= stable(); },
          [](const auto&) { return false; }},
      message);
}

Validator Replica::validator() const {
  return {committee_, config_, [this](const Request& one) { return place_of(one).has_value(); }};
}

void Replica::receive(const Received<Message>& received, Out& out) {
  if (is_redundant(received.message)) return;
  std::visit(
      [&]<class T>(const T& message) {
        if (!this->validator().valid(message)) {
          out.emplace_back(Notify<Notice>{Rejected{received.from}});
        } else if constexpr (std::same_as<T, Status>) {
          this->help(received.from, message);
        } else {
          if constexpr (std::same_as<T, Prepare> || std::same_as<T, Commit>)
            backlog_.vote_arrived();
          this->on(message, out);
        }
      },
      received.message);
}

void Replica::fire(const TimerFired<Timer>& fired, Out& out) {
  Alarm& alarm = fired.timer == Timer::view ? view_alarm_ : status_alarm_;
  if (!alarm.running || fired.epoch != alarm.epoch) return;
  alarm.running = false;
  if (fired.timer == Timer::status) return check_progress();
  start_view_change(view_.next(), out);
}

void Replica::set_timers(Instant now, Out& out) {
  const auto run_if = [&](bool needed, Timer timer, Alarm& alarm, Duration after) {
    if (needed && !alarm.running)
      out.emplace_back(SetTimer<Timer>{timer, ++alarm.epoch, now + after});
    alarm.running = needed;
  };
  // A replica that suspects the primary alone must not run ahead through the views.
  const bool waits =
      changing_view() ? view_reached_by(committee_.quorum()) >= view_ : !pending_.empty();
  run_if(waits, Timer::view, view_alarm_, view_timeout_);
  if (!status_alarm_.running) backlog_.timer_set(now + config_.status_interval);
  run_if(true, Timer::status, status_alarm_, config_.status_interval);
}

void Replica::send(NodeId to, Message message) {
  outbox_.push_back({written_, to, std::move(message)});
}

void Replica::flush(Out& out) {
  while (!outbox_.empty() && outbox_.front().until <= durable_) {
    Held held = std::move(outbox_.front());
    outbox_.pop_front();
    if (held.to != nobody) {
      out.emplace_back(Send<Message>{held.to, std::move(held.message)});
      continue;
    }
    for (NodeId peer(1); peer <= NodeId(committee_.nodes); ++peer) {
      if (peer != self()) out.emplace_back(Send<Message>{peer, held.message});
    }
    // These votes count only now, because a crash can no longer take them back.
    if (const auto* vote = std::get_if<Commit>(&held.message)) on(*vote, out);
    if (const auto* vote = std::get_if<Checkpoint>(&held.message)) on(*vote, out);
  }
}

}  // namespace built_in
}  // namespace lockstep::pbft
