#include "core/ring_election/ring_election.hpp"

#include <doctest/doctest.h>

#include <map>
#include <utility>
#include <vector>

#include "core/base/random.hpp"

namespace lockstep::ring_election {
namespace {

static_assert(Machine<RingElection>);

using Out = Effects<Alphabet>;
constexpr Instant t0{};
constexpr Instant t1 = t0 + milliseconds(10);

Effect<Alphabet> send(std::uint32_t to, Message message) {
  return Send<Message>{.to = NodeId(to), .message = message};
}
Effect<Alphabet> set(Timer timer, std::uint64_t epoch, Instant at) {
  return SetTimer<Timer>{.timer = timer, .epoch = TimerEpoch(epoch), .at = at};
}
Effect<Alphabet> notify(Notice notice) { return Notify<Notice>{notice}; }
Event<Alphabet> from(std::uint32_t id, Message message) {
  return Received<Message>{.from = NodeId(id), .message = message};
}
Event<Alphabet> fired(Timer timer, std::uint64_t epoch) {
  return TimerFired<Timer>{.timer = timer, .epoch = TimerEpoch(epoch)};
}

Out step(RingElection& machine, Instant now, const Event<Alphabet>& event) {
  Out out;
  machine.step(now, event, out);
  return out;
}

// One of five nodes, just started: it has sent its candidacy and set each timer once.
RingElection candidate(std::uint32_t self) {
  RingElection machine(NodeId(self), 5, Config{});
  (void)step(machine, t0, Started<Nothing>{});
  return machine;
}

TEST_CASE("a node starts an election when it starts") {
  RingElection machine(NodeId(5), 5, Config{});
  CHECK(step(machine, t1, Started<Nothing>{}) ==
        Out{notify(ElectionStarted{}), set(Timer::leader, 1, t1 + milliseconds(500)),
            send(1, Candidate{NodeId(5)}), set(Timer::answer, 1, t1 + milliseconds(20))});
  CHECK(machine.role() == "candidate");
}

TEST_CASE("a greater candidate is passed on, a smaller one goes no further") {
  RingElection machine = candidate(3);
  CHECK(step(machine, t1, from(2, Candidate{NodeId(4)})) ==
        Out{send(2, Arrived{}), send(4, Candidate{NodeId(4)}),
            set(Timer::answer, 2, t1 + milliseconds(20))});
  CHECK(step(machine, t1, from(2, Candidate{NodeId(2)})) == Out{send(2, Arrived{})});
}

TEST_CASE("a node whose candidacy returns becomes leader and announces it") {
  RingElection machine = candidate(5);
  CHECK(step(machine, t1, from(4, Candidate{NodeId(5)})) ==
        Out{send(4, Arrived{}), notify(LeaderAccepted{NodeId(5)}),
            set(Timer::leader, 2, t1 + milliseconds(100)), send(1, Leader{NodeId(5)}),
            set(Timer::answer, 2, t1 + milliseconds(20))});
  CHECK(machine.role() == "leader");
  CHECK(step(machine, t1, from(4, Leader{NodeId(5)})) == Out{send(4, Arrived{})});
}

TEST_CASE("a leader is followed until it is silent") {
  RingElection machine = candidate(2);
  CHECK(step(machine, t1, from(1, Leader{NodeId(5)})) ==
        Out{send(1, Arrived{}), notify(LeaderAccepted{NodeId(5)}),
            set(Timer::leader, 2, t1 + milliseconds(500)), send(3, Leader{NodeId(5)}),
            set(Timer::answer, 2, t1 + milliseconds(20))});
  CHECK(machine.leader() == NodeId(5));
  CHECK(step(machine, t1, fired(Timer::leader, 1)).empty());  // outdated timer
  CHECK(step(machine, t1 + milliseconds(500), fired(Timer::leader, 2)).front() ==
        notify(ElectionStarted{}));
  CHECK(machine.leader() == nobody);
}

TEST_CASE("a node that does not respond is skipped") {
  RingElection machine = candidate(3);
  const Instant silent = t0 + milliseconds(20);
  CHECK(step(machine, silent, fired(Timer::answer, 1)) ==
        Out{send(5, Candidate{NodeId(3)}), set(Timer::answer, 2, silent + milliseconds(20))});
  CHECK(step(machine, silent, from(4, Arrived{})).empty());  // outdated acknowledgement
  CHECK(step(machine, silent, from(5, Arrived{})) == Out{CancelTimer<Timer>{Timer::answer}});
  CHECK(step(machine, silent, fired(Timer::answer, 2)).empty());
}

TEST_CASE("a message is dropped when its originator would be skipped") {
  RingElection machine = candidate(4);
  (void)step(machine, t1, from(3, Leader{NodeId(5)}));
  CHECK(step(machine, t1 + milliseconds(20), fired(Timer::answer, 2)).empty());
}

TEST_CASE("of two unacknowledged messages, the one from the higher ID is kept") {
  RingElection machine = candidate(3);
  (void)step(machine, t1, from(2, Candidate{NodeId(5)}));
  CHECK(step(machine, t1, from(2, Candidate{NodeId(4)})) == Out{send(2, Arrived{})});
  CHECK(step(machine, t1 + milliseconds(20), fired(Timer::answer, 2)).front() ==
        send(5, Candidate{NodeId(5)}));
}

TEST_CASE("messages with IDs outside the ring are ignored") {
  RingElection machine = candidate(3);
  const RingElection before = machine;
  for (const std::uint32_t stranger : {0u, 3u, 6u, client_base})
    CHECK(step(machine, t1, from(stranger, Leader{NodeId(5)})).empty());
  for (const std::uint32_t id : {0u, 6u}) {
    CHECK(step(machine, t1, from(2, Leader{NodeId(id)})) == Out{send(2, Arrived{})});
    CHECK(step(machine, t1, from(2, Candidate{NodeId(id)})) == Out{send(2, Arrived{})});
  }
  CHECK(machine == before);
}

// A ring whose messages take 1 to 5 ms or are lost.
struct Ring {
  std::map<std::pair<Instant, std::uint64_t>, std::pair<NodeId, Event<Alphabet>>> queue;
  std::map<NodeId, RingElection> alive;
  Random random;
  Ratio loss;
  std::uint64_t planned = 0;

  void give(Instant now, NodeId id, const Event<Alphabet>& event) {
    for (const auto& effect : step(alive.at(id), now, event)) {
      if (const auto* sent = std::get_if<Send<Message>>(&effect)) {
        if (random.chance(loss)) continue;
        const Instant at = now + random.between(milliseconds(1), milliseconds(5));
        queue.emplace(std::pair(at, ++planned),
                      std::pair(sent->to, Received<Message>{id, sent->message}));
      } else if (const auto* alarm = std::get_if<SetTimer<Timer>>(&effect)) {
        queue.emplace(std::pair(alarm->at, ++planned),
                      std::pair(id, TimerFired<Timer>{alarm->timer, alarm->epoch}));
      }
    }
  }
  void run_until(Instant end) {
    while (queue.begin()->first.first <= end) {
      const auto next = queue.extract(queue.begin());
      const auto& [to, event] = next.mapped();
      if (alive.contains(to)) give(next.key().first, to, event);
    }
  }
  bool all_follow(NodeId leader) const {
    for (const auto& [id, machine] : alive)
      if (machine.leader() != leader) return false;
    return true;
  }
};

TEST_CASE("after crashes and message loss, the highest running node is the leader") {
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    CAPTURE(seed);
    Ring ring{.queue = {}, .alive = {}, .random = Random(seed), .loss = Ratio{1, 5}};
    for (std::uint32_t id = 1; id <= 7; ++id) {
      ring.alive.emplace(NodeId(id), RingElection(NodeId(id), 7, Config{}));
      ring.give(t0, NodeId(id), Started<Nothing>{});
    }
    ring.run_until(t0 + seconds(2));
    ring.alive.erase(NodeId(7));
    ring.alive.erase(NodeId(static_cast<std::uint32_t>(ring.random.below(6)) + 1));
    ring.run_until(t0 + seconds(3));
    ring.loss = Ratio();
    ring.run_until(t0 + seconds(5));
    CHECK(ring.all_follow(ring.alive.rbegin()->first));
  }
}

TEST_CASE("every set of running nodes agrees on its highest node") {
  constexpr std::uint32_t count = 8;
  for (std::uint32_t running = 1; running < 1u << count; ++running) {
    CAPTURE(running);
    Ring ring{.queue = {}, .alive = {}, .random = Random(running), .loss = Ratio()};
    for (std::uint32_t id = 1; id <= count; ++id) {
      if ((running >> (id - 1) & 1) == 0) continue;
      ring.alive.emplace(NodeId(id), RingElection(NodeId(id), count, Config{}));
      ring.give(t0, NodeId(id), Started<Nothing>{});
    }
    for (Instant now = t0 + seconds(2); now < t0 + seconds(3); now = now + milliseconds(50)) {
      ring.run_until(now);
      CHECK(ring.all_follow(ring.alive.rbegin()->first));
    }
  }
}

}  // namespace
}  // namespace lockstep::ring_election
