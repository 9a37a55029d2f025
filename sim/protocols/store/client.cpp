#include "sim/protocols/store/client.hpp"

#include <utility>
#include <vector>

#include "core/base/overloaded.hpp"

namespace lockstep::sim::store {

void Client::step(Instant now, const Event<Alphabet>& event, Out& out) {
  std::visit(Overloaded{[&](const Requested<Wish>& asked) {
                          make(now, asked.id, worker_.begin(asked.id, asked.request), out);
                        },
                        [&](const TimerFired<ClientTimer>& fired) {
                          if (fired.timer == ClientTimer::deadline)
                            step_caller(now, TimerFired<kv::ClientTimer>{{}, fired.epoch}, out);
                          else if (fired.epoch == pause_epoch_)
                            end_pauses(now, out);
                        },
                        [&](const auto& other) { step_caller(now, other, out); }},
             event);
}

void Client::make(Instant now, RequestId job, Move move, Out& out) {
  auto* const ask = std::get_if<Ask>(&move);
  if (ask == nullptr) {
    out.emplace_back(Answer<kv::ClientReply>{job, std::get<kv::ClientReply>(std::move(move))});
  } else if (ask->after == Duration()) {
    call(now, job, std::move(ask->call), out);
  } else {
    paused_.emplace(now + ask->after, std::pair(job, std::move(ask->call)));
    out.emplace_back(
        SetTimer<ClientTimer>{ClientTimer::pause, ++pause_epoch_, paused_.begin()->first});
  }
}

void Client::call(Instant now, RequestId job, kv::Authorized asked, Out& out) {
  jobs_[++last_call_] = job;
  out.emplace_back(Notify<Alphabet::Notice>{Called{last_call_.value(), asked}});
  step_caller(now, Requested<kv::Operation>{last_call_, std::move(asked)}, out);
}

void Client::end_pauses(Instant now, Out& out) {
  while (!paused_.empty() && paused_.begin()->first <= now) {
    auto due = paused_.extract(paused_.begin());
    call(now, due.mapped().first, std::move(due.mapped().second), out);
  }
  if (paused_.empty()) return;
  out.emplace_back(
      SetTimer<ClientTimer>{ClientTimer::pause, ++pause_epoch_, paused_.begin()->first});
}

// Replies come last: the calls that follow them set the deadline anew.
void Client::step_caller(Instant now, const Event<kv::Client::Alphabet>& event, Out& out) {
  kv::Client::Out effects;
  caller_.step(now, event, effects);
  for (auto& effect : effects) {
    if (auto* send = std::get_if<Send<Alphabet::Message>>(&effect))
      out.emplace_back(std::move(*send));
    else if (const auto* set = std::get_if<SetTimer<kv::ClientTimer>>(&effect))
      out.emplace_back(SetTimer<ClientTimer>{ClientTimer::deadline, set->epoch, set->at});
    else if (std::holds_alternative<CancelTimer<kv::ClientTimer>>(effect))
      out.emplace_back(CancelTimer<ClientTimer>{ClientTimer::deadline});
  }
  for (const auto& effect : effects) {
    const auto* const answer = std::get_if<Answer<kv::ClientReply>>(&effect);
    if (answer == nullptr) continue;
    const RequestId job = jobs_.extract(answer->id).mapped();
    out.emplace_back(Notify<Alphabet::Notice>{Replied{answer->id.value(), answer->reply}});
    make(now, job, worker_.hear(job, answer->reply), out);
  }
}

}  // namespace lockstep::sim::store
