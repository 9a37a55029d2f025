// Replicas on a network without delays, for the tests of this folder.
#pragma once

#include <deque>
#include <functional>
#include <map>

#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"
#include "core/quorum/ideal_scheme.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace testing {

inline constexpr std::uint32_t client = client_base;

inline quorum::Committee member(std::uint32_t id, std::uint32_t nodes = 4) {
  quorum::Committee committee;
  committee.keys = quorum::ideal_keyring(1, NodeId(id), nodes);
  committee.keys.keys[NodeId(client)] =
      quorum::ideal_public(quorum::ideal_secret(1, NodeId(client)));
  committee.nodes = nodes;
  committee.leaders.first_round = 0;
  return committee;
}

inline Request append(std::uint64_t timestamp, const char* value) {
  return member(client).sign(Request{Timestamp(timestamp), kv::Append{"k", value}});
}

inline PrePrepare proposal(std::uint32_t view, std::uint64_t sequence, const Request& request) {
  return member(view % 4 + 1)
      .sign(PrePrepare{View(view), Sequence(sequence), digest_of(request), request});
}

struct Cluster {
  struct Node {
    std::optional<Replica> replica;
    std::vector<Record> disk;
    std::size_t recovered = 0;
    std::map<Timer, SetTimer<Timer>> timers;
  };

  explicit Cluster(Config settings = {}, std::uint32_t count = 4) : config(settings), size(count) {
    for (std::uint32_t n = 1; n <= size; ++n) restart(n);
  }

  void restart(std::uint32_t n) {
    nodes[n].replica.emplace(member(n, size), config);
    nodes[n].recovered = nodes[n].disk.size();
    deliver(n, Started<Record>{nodes[n].disk});
  }
  void ask(const Request& request) {
    for (std::uint32_t n = 1; n <= size; ++n) deliver(n, Requested<Alphabet::Request>{{}, request});
  }
  void wait(Duration duration) {
    for (const Instant end = now + duration; now < end; now = now + milliseconds(50)) {
      for (auto& [n, node] : nodes) {
        for (const auto& [timer, set] : std::map(node.timers)) {
          if (set.at <= now) deliver(n, TimerFired<Timer>{timer, set.epoch});
        }
      }
    }
  }
  // Returns when nothing is in flight any more.
  void deliver(std::uint32_t to, Event<Alphabet> event) {
    for (queue.emplace_back(to, std::move(event)); !queue.empty(); queue.pop_front()) {
      const std::uint32_t n = queue.front().first;
      Effects<Alphabet> effects;
      if (nodes[n].replica) nodes[n].replica->step(now, queue.front().second, effects);
      for (const auto& effect : effects) perform(n, effect);
    }
  }
  void perform(std::uint32_t n, const Effect<Alphabet>& effect) {
    Node& node = nodes[n];
    if (const auto* send = std::get_if<Send<Message>>(&effect)) {
      sent.push_back(send->message);
      if (!drops || !drops(send->to.value(), send->message))
        queue.emplace_back(send->to.value(), Received<Message>{NodeId(n), send->message});
    } else if (const auto* write = std::get_if<Persist<Record>>(&effect)) {
      for (const Record& record : write->records) node.disk.push_back(record);
      if (syncs) queue.emplace_back(n, Persisted{RecordSeq(node.disk.size() - node.recovered)});
    } else if (const auto* set = std::get_if<SetTimer<Timer>>(&effect)) {
      node.timers[set->timer] = *set;
    } else if (const auto* answer = std::get_if<Answer<Reply>>(&effect)) {
      replies.push_back(answer->reply);
    }
  }

  const Replica& operator[](std::uint32_t n) { return *nodes[n].replica; }
  std::string value(std::uint32_t n) {
    const kv::Data& data = (*this)[n].service().store().data();
    return data.empty() ? "" : data.at("k");
  }

  Config config;
  std::uint32_t size;
  Instant now;
  bool syncs = true;
  std::function<bool(std::uint32_t to, const Message&)> drops;
  std::map<std::uint32_t, Node> nodes;
  std::deque<std::pair<std::uint32_t, Event<Alphabet>>> queue;
  std::vector<Message> sent;
  std::vector<Reply> replies;
};

}  // namespace testing
}  // namespace built_in
}  // namespace lockstep::pbft
