#include "node/api/conditions.hpp"

#include <doctest/doctest.h>

namespace lockstep::node {
namespace {

TEST_CASE("misspelt conditions and those of other stores are recognised") {
  for (const char* name : {"prev", "prevv", "perv", "PREV", "prevValue", "prev_value", "absnet",
                           "if-match", "expected", "etag"})
    CHECK_MESSAGE(is_condition_name(name), std::string(name));
  for (const char* name :
       {"", "_", "append", "lease", "ttl", "forward", "prefix", "preview", "peer", "part", "after",
        "member", "id", "trace", "put", "value", "delete"})
    CHECK_MESSAGE(!is_condition_name(name), std::string(name));
}

}  // namespace
}  // namespace lockstep::node
