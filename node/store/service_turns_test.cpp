#include "node/store/service_turns.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace lockstep::node {
namespace {

// Every message takes a whole slice, and "bad" is invalid.
struct SlowServices {
  SlowServices() {
    for (const ServiceId service : {ServiceId::messages, ServiceId::files, ServiceId::groups}) {
      turns.add(service, [this](NodeId /*from*/, std::string_view message) {
        time = time + ServiceTurns::slice;
        seen += std::string(message.substr(0, 3)) + " ";
        return message != "bad";
      });
    }
  }
  void arrive(ServiceId service, std::uint32_t from, const std::vector<std::string>& messages) {
    for (const std::string& one : messages) CHECK(turns.deliver(service, NodeId(from), one));
  }

  net::asio::io_context io{1};
  Instant time;
  std::string seen;
  std::vector<NodeId> rejected;
  ServiceTurns turns{io, [this] { return time; },
                     [this](NodeId from) { rejected.push_back(from); }};
};

TEST_CASE_FIXTURE(SlowServices, "services and peers take turns, and each keeps its order") {
  arrive(ServiceId::messages, 1, {"a1", "a2", "a3"});
  arrive(ServiceId::messages, 2, {"b1", "b2", "b3"});
  arrive(ServiceId::files, 1, {"c1", "c2"});
  arrive(ServiceId::groups, 1, {"g1", "g2"});
  arrive(ServiceId::election, 1, {"not running"});
  CHECK(seen == "a1 b1 c1 g1 g2 ");
  net::asio::post(io, [this] { seen += "other "; });
  io.run();
  CHECK(seen == "a1 b1 c1 g1 g2 a2 b2 c2 other a3 b3 ");
}

TEST_CASE_FIXTURE(SlowServices, "a large message waits only behind small ones, up to a limit") {
  const std::string large(ServiceTurns::most_waiting_bytes / 2, 'x');
  arrive(ServiceId::files, 1, {"a", large, "b", large});
  CHECK(seen == "a xxx ");
  arrive(ServiceId::files, 1, {large});
  CHECK(seen == "a xxx b xxx ");
  io.run();
  CHECK(seen == "a xxx b xxx xxx ");
}

TEST_CASE_FIXTURE(SlowServices, "an invalid message is reported, also after it has waited") {
  CHECK_FALSE(turns.deliver(ServiceId::files, NodeId(1), "bad"));
  arrive(ServiceId::files, 2, {"a", "bad"});
  CHECK(rejected.empty());
  io.run();
  CHECK(rejected == std::vector{NodeId(2)});
}

}  // namespace
}  // namespace lockstep::node
