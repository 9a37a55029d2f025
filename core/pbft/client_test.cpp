#include "core/pbft/client.hpp"

#include <doctest/doctest.h>

#include "core/pbft/cluster_for_tests.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace testing {
namespace {

struct WaitingClient {
  using Out = Effects<Client::Alphabet>;

  Out step(const Event<Client::Alphabet>& event, Duration at = {}) {
    Out out;
    machine.step(Instant() + at, event, out);
    return out;
  }
  Out hear(const Reply& reply) { return step(Received<Client::Alphabet::Message>{{}, reply}); }
  static Reply found(std::uint32_t by, const char* value, std::uint64_t timestamp = 1) {
    return member(by).sign(Reply{NodeId(client), Timestamp(timestamp), kv::Found{value}});
  }

  Client machine{member(client), {}};
  Out first = step(Requested<Operation>{RequestId(7), kv::Get{"k"}});
};

TEST_CASE_FIXTURE(WaitingClient, "pbft: a client waits for equal replies of f+1 replicas") {
  Reply forged = found(1, "lie");
  CHECK(hear(forged).empty());
  CHECK(hear(forged).empty());
  forged.signer = NodeId(2);
  CHECK(hear(forged).empty());
  CHECK(hear(found(2, "lie", 2)).empty());
  CHECK(hear(found(2, "a")).empty());
  CHECK(hear(found(3, "a")) ==
        Out{Answer<kv::ClientReply>{RequestId(7), kv::Finished{kv::Found{"a"}}}});
}

TEST_CASE_FIXTURE(WaitingClient, "pbft: a client repeats its request until the timeout") {
  CHECK(step(Requested<Operation>{RequestId(8), kv::Get{"k"}}).empty());
  CHECK(step(TimerFired<kv::ClientTimer>{{}, TimerEpoch(1)}, seconds(1)).at(3) == first.at(3));
  CHECK(step(TimerFired<kv::ClientTimer>{{}, TimerEpoch(2)}, seconds(5)) ==
        Out{Answer<kv::ClientReply>{RequestId(7), kv::Unknown{kv::Reason::timed_out}},
            Answer<kv::ClientReply>{RequestId(8), kv::Failed{kv::Reason::never_sent}}});
}

TEST_CASE_FIXTURE(WaitingClient, "pbft: a pausing client sets a timer for its next request") {
  machine = Client(member(client), {.congestion_control = true, .max_pause = seconds(1)});
  step(Requested<Operation>{RequestId(7), kv::Get{"k"}});
  step(TimerFired<kv::ClientTimer>{{}, TimerEpoch(1)}, seconds(5));
  const Out paused = step(Requested<Operation>{RequestId(8), kv::Get{"k"}}, seconds(5));
  REQUIRE(paused.size() == 1);
  const auto timer = std::get<SetTimer<kv::ClientTimer>>(paused[0]);
  CHECK(step(TimerFired<kv::ClientTimer>{{}, timer.epoch}, timer.at.since_start()).size() ==
        first.size());
}

}  // namespace
}  // namespace testing
}  // namespace built_in
}  // namespace lockstep::pbft
