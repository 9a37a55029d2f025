#include "node/api/forwarder.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

TEST_CASE("a relayed call has failed if it was not sent, whatever its error says") {
  CHECK(relayed_response(net::HttpResult::unsent("any words"), NodeId(2)).status == 503);
  net::HttpResult lost;
  lost.error = "cannot connect";
  CHECK(relayed_response(lost, NodeId(2)).status == 504);
}

}  // namespace
}  // namespace lockstep::node
