// A replica that leads a cluster of its own, on a disk that takes no time.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/kv/replica.hpp"

namespace lockstep::kv {

struct LoneReplica {
  static constexpr raft::Member self{NodeId(1), raft::FolderId(1)};

  explicit LoneReplica(const Config& config = {}, std::vector<raft::Record> found = {},
                       Instant at = {})
      : replica(self, config, 7), disk(std::move(found)), now(at) {
    raft::Configuration alone;
    alone.voters = {self};
    if (disk.empty()) disk = {raft::founding_record(alone)};
    step(Started<raft::Record>{disk});
    ask(Campaign{});
  }

  Reply ask(Request request) {
    reply.reset();
    step(Requested<Request>{RequestId(1), std::move(request)});
    return reply.value();
  }
  SessionId open() { return std::get<SessionOpened>(ask(OpenSession{})).session; }
  void pass(Duration time) {
    const Instant end = now + time;
    while (heartbeat.at <= end) {
      now = heartbeat.at;
      step(TimerFired<raft::Timer>{heartbeat.timer, heartbeat.epoch});
    }
    now = end;
  }
  void step(const Event<Replica::Alphabet>& event) {
    Replica::Out out;
    replica.step(now, event, out);
    const RecordSeq before = written;
    for (const auto& effect : out) {
      if (const auto* answer = std::get_if<Answer<Reply>>(&effect)) reply = answer->reply;
      const auto* timer = std::get_if<SetTimer<raft::Timer>>(&effect);
      if (timer != nullptr && timer->timer == raft::Timer::heartbeat) heartbeat = *timer;
      if (const auto* persist = std::get_if<Persist<raft::Record>>(&effect)) {
        disk.push_back(persist->records.at(0));
        ++written;
      }
    }
    if (written != before) step(Persisted{written});
  }

  Replica replica;
  std::vector<raft::Record> disk;
  Instant now;
  RecordSeq written;
  SetTimer<raft::Timer> heartbeat;
  std::optional<Reply> reply;
};

}  // namespace lockstep::kv
