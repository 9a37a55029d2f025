#include "sim/protocols/lamport/promises.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim {
namespace {

// Posts and stamps are named by small numbers.
struct SeenByClients {
  static lamport::Origin post(std::uint64_t number) {
    return {lamport::ClientId(1), lamport::Sequence(number)};
  }
  static lamport::Stamp at(std::uint64_t time) { return {lamport::LamportTime(time), NodeId(1)}; }

  void complete(std::uint64_t number, std::uint64_t time) {
    promises.posted(post(number));
    promises.stamped(post(number), at(time));
    promises.acknowledged(post(number), at(time));
  }
  void read(std::uint64_t after, std::uint64_t number, std::uint64_t time, bool missed = false) {
    promises.read(at(after), {{}, {{at(time), {}, post(number), ""}}, false, missed});
  }
  std::string broken() {
    std::string rules;
    for (const auto& breach : promises.take_breaches()) rules += breach.rule;
    return rules;
  }

  LamportPromises promises;
};

TEST_CASE_FIXTURE(SeenByClients, "only a post that overlaps another may sort before it") {
  promises.posted(post(1));
  complete(2, 20);
  complete(1, 10);
  CHECK(broken().empty());
  complete(3, 15);
  CHECK(broken() == "real-time order");
}

TEST_CASE_FIXTURE(SeenByClients, "a reader may pass a message only if it is told") {
  complete(1, 10);
  read(0, 2, 20, true);
  CHECK(broken().empty());
  read(0, 2, 20);
  CHECK(broken() == "reader skips");
}

TEST_CASE_FIXTURE(SeenByClients, "no message is acknowledged behind a reader") {
  read(0, 2, 20);
  complete(1, 10);
  CHECK(broken() == "reader skips");
}

TEST_CASE_FIXTURE(SeenByClients, "a message has one stamp until it is dropped") {
  complete(1, 10);
  complete(2, 20);
  promises.dropped(at(10));
  complete(1, 30);
  CHECK(broken().empty());
  complete(2, 40);
  CHECK(broken() == "stamp changes");
}

TEST_CASE_FIXTURE(SeenByClients, "a message outlives those that were acknowledged before it") {
  complete(1, 10);
  complete(2, 20);
  promises.outlived(post(1), at(20));
  CHECK(broken().empty());
  promises.outlived(post(2), at(10));
  CHECK(broken() == "dropped too early");
}

}  // namespace
}  // namespace lockstep::sim
