// A protocol in C++ that uses connections, administration and the Raft check.
#include <doctest/doctest.h>

#include <string>
#include <variant>
#include <vector>

#include "sim/hosted/author/protocol.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::standard_types_test {

// Claims to lead the term with the number of each peer that connects or that it should remove.
struct Pretender {
  struct Alphabet {
    using Message = Nothing;
    using Request =
        std::variant<standard::Connected, standard::Disconnected, standard::ChangeVoters>;
    using Reply = Nothing;
    using Record = Nothing;
    using Timer = Nothing;
    using Notice = standard::Elected;
  };
  NodeId self;
  std::uint32_t nodes = 0;
  std::uint64_t claims = 0;
  LOCKSTEP_FIELDS(Pretender, claims);

  void step(Instant /*now*/, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    const auto* asked = std::get_if<Requested<Alphabet::Request>>(&event);
    if (asked == nullptr) return;
    const auto claim = [&](NodeId peer) {
      ++claims;
      out.emplace_back(Notify<standard::Elected>{{peer.value()}});
    };
    if (const auto* opened = std::get_if<standard::Connected>(&asked->request)) claim(opened->peer);
    if (const auto* change = std::get_if<standard::ChangeVoters>(&asked->request))
      claim(*change->remove.begin());
  }
};

TEST_CASE("standard types: a protocol in C++ gets connections, requests and the Raft check") {
  Protocol<Pretender> protocol("pretender");
  protocol.connections();
  protocol.administration<standard::ChangeVoters>();
  protocol.check(RaftCheck{});
  const auto definition = author::protocol_of(protocol.definition()).format.definition;
  const hosted::Description& description = definition->description();
  CHECK(description.connections.has_value());
  CHECK(description.administration == std::vector<std::string>{"change_voters"});
  CHECK(description.requests.empty());

  const auto session = definition->open({.nodes = 2, .checks = false});
  hosted::NoticeChecker checker(description, 2);
  std::vector<sim::Violation> found;
  NodeId node;
  for (const char* verb : {R"(connected {"peer":2})", R"(change_voters {"add":[],"remove":[2]})"}) {
    hosted::Effects effects;
    session->make({++node})->step({}, Requested<hosted::Payload>{{}, hosted::request_of(verb)},
                                  effects);
    checker.stepped({}, node, effects, found);
  }
  REQUIRE(found.size() == 1);
  CHECK(found[0].rule == "raft election safety");
}

template <bool changes_unlisted>
struct Tally {
  int listed = 0, unlisted = 0;
  LOCKSTEP_FIELDS(Tally, listed);
  service::Done apply(const standard::Compact&) {
    ++(changes_unlisted ? unlisted : listed);
    return {};
  }
};

TEST_CASE("a model fails if it changes a member that is not listed") {
  const hosted::Service whole = author::modelled_service<Tally<false>, standard::Compact>();
  const hosted::Service lossy = author::modelled_service<Tally<true>, standard::Compact>();
  std::string state = whole.initial_state;
  CHECK(whole.apply(state, {"compact"}).type == "done");
  CHECK(state == R"({"listed":1})");
  CHECK_THROWS_AS(lossy.apply(state, {"compact"}), hosted::MachineFailed);
}

}  // namespace lockstep::standard_types_test
