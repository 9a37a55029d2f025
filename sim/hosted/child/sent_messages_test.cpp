#include "sim/hosted/child/sent_messages.hpp"

#include <doctest/doctest.h>

namespace lockstep::child {
namespace {

TEST_CASE("a message is genuine only with its sender, its type and its body") {
  SentMessages sent;
  sent.add(NodeId(2), {"vote", R"({"term":1})"});
  CHECK(sent.contains(NodeId(2), {"vote", R"({"term":1})"}));
  CHECK_FALSE(sent.contains(NodeId(3), {"vote", R"({"term":1})"}));
  CHECK_FALSE(sent.contains(NodeId(2), {"veto", R"({"term":1})"}));
  CHECK_FALSE(sent.contains(NodeId(2), {"vote", R"({"term":2})"}));
}

TEST_CASE("a known form allows other values and lengths, but no other kinds or keys") {
  SentMessages sent;
  sent.add_form({"log", R"({"id":"a","entries":[{"term":1}]})"});
  sent.add_form({"log", R"({"id":null,"entries":[]})"});
  CHECK(sent.knows_form({"log", R"({"id":null,"entries":[{"term":7},{"term":8}]})"}));
  for (const char* body : {R"({"id":{"size":1},"entries":[]})", R"({"id":"a"})",
                           R"({"id":"a","entries":[{"term":"1"}]})", R"({"id":"a","entries":[1]})"})
    CHECK_FALSE(sent.knows_form({"log", body}));
}

}  // namespace
}  // namespace lockstep::child
