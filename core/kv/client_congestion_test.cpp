#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>

#include "core/kv/client_for_tests.hpp"

namespace lockstep::kv::client_tests {
namespace {

// The timeout is 1 s, and the first operation has taken `lowest_latency`.
struct ControlledClient : Hand {
  ControlledClient(Duration attempt_timeout, Duration lowest_latency)
      : Hand({.attempt_timeout = attempt_timeout,
              .timeout = seconds(1),
              .pipeline = 8,
              .congestion_control = true}) {
    read(1);
    reply_after(lowest_latency, 1);
  }

  // Returns how many of the reads were sent at once.
  std::size_t read(int count) {
    sent.clear();
    answers.clear();
    for (int i = 0; i < count; ++i) ask(++requested, Get{"k"});
    return sent.size();
  }
  void reply_after(Duration delay, int count) {
    pass(delay);
    for (int i = 0; i < count; ++i) hear(NodeId(1), done(++replied));
  }

  std::uint64_t requested = 0, replied = 0;
};

TEST_CASE("slow replies halve the window once in a round trip, and quick replies restore it") {
  ControlledClient client(seconds(1), milliseconds(10));
  for (const int window : {8, 4}) {
    client.read(window);
    client.reply_after(milliseconds(400), window);
  }
  CHECK(client.read(8) == 2);
  client.reply_after(milliseconds(10), 8);
  CHECK(client.read(9) == 8);
}

TEST_CASE("a result after the timeout shrinks the window to one operation") {
  ControlledClient client(seconds(1), milliseconds(10));
  client.read(8);
  client.reply_after(milliseconds(1100), 1);
  CHECK(client.read(8) == 1);
}

TEST_CASE("a long distance does not shrink the window") {
  ControlledClient client(seconds(1), milliseconds(400));
  client.read(8);
  client.reply_after(milliseconds(450), 8);
  CHECK(client.read(8) == 8);
}

TEST_CASE("without pauses, an outage changes neither the window nor the time between attempts") {
  ControlledClient client(milliseconds(100), milliseconds(10));
  client.read(8);
  client.reply_after(milliseconds(910), 8);
  CHECK(client.read(8) == 8);
  client.pass(milliseconds(100));
  CHECK(client.sent.size() == 16);
}

TEST_CASE("a second result shows that a retry was needless, so the next retry comes later") {
  ControlledClient client(milliseconds(100), milliseconds(10));
  client.read(1);
  client.reply_after(milliseconds(150), 1);
  client.hear(NodeId(1), done(2));
  client.read(1);
  client.pass(milliseconds(299));
  CHECK(client.sent.size() == 1);
  client.pass(milliseconds(1));
  CHECK(client.sent.size() == 2);
}

TEST_CASE("an operation that has waited for half of its timeout is not sent") {
  ControlledClient client(seconds(1), milliseconds(10));
  client.read(9);
  client.reply_after(milliseconds(501), 8);
  CHECK(client.sent.size() == 8);
  CHECK(std::count(client.answers.begin(), client.answers.end(),
                   "answer #10 failed{reason=never_sent}") == 1);
}

}  // namespace
}  // namespace lockstep::kv::client_tests
