#include "core/groups/sessions.hpp"

#include <doctest/doctest.h>

namespace lockstep::groups {
namespace {

kv::ClientRequest in_session(std::uint64_t session, std::uint64_t serial) {
  return {kv::SessionId(session), kv::Serial(serial), kv::Serial(1), kv::Put{}};
}

std::string_view recalled(const Sessions& sessions, std::uint64_t session, std::uint64_t serial) {
  const auto reply = sessions.recall(in_session(session, serial));
  return reply ? alternative_name(*reply) : "new";
}

TEST_CASE("a session that a token brings is not that of another one, nor the members'") {
  const auto of = [](std::uint64_t token, bool own) {
    return kv::ClientRequest{
        kv::SessionId(3), kv::Serial(1), {}, kv::Authorized{kv::TokenId(token), own, 0, {}}};
  };
  Sessions sessions;
  sessions.remember(of(7, true), {"x", kv::Done{}});
  CHECK(sessions.recall(of(7, true)).has_value());
  CHECK_FALSE(sessions.recall(of(8, true)).has_value());
  CHECK_FALSE(sessions.recall(of(7, false)).has_value());
}

TEST_CASE("a session that one group has ended is over wherever its keys go") {
  Sessions one, other;
  other.remember(in_session(3, 1), {"x", kv::Done{}});
  other.remember(in_session(5, 1), {"x", kv::Done{}});
  one.remember(in_session(3, 2), {"a", kv::Done{}});
  one.remember(in_session(5, 2), {"a", kv::Done{}});
  one.remember(in_session(5, 3), {"b", kv::Done{}});
  one.trim({.sessions = 1});
  other.absorb(one.of({"a", "b"}));
  CHECK(recalled(other, 3, 2) == "session_expired");
  CHECK(recalled(other, 5, 1) == "completed");
  CHECK(recalled(other, 5, 2) == "completed");
  CHECK(recalled(other, 5, 3) == "new");
  CHECK(recalled(other, 4, 1) == "new");
  CHECK(recalled(Sessions{}, 0, 1) == "session_expired");
}

TEST_CASE("kept answers are bounded in number and in bytes") {
  Sessions sessions;
  for (std::uint64_t serial = 1; serial <= 1025; ++serial)
    sessions.remember(in_session(1, serial), {"a", kv::Done{}});
  CHECK(recalled(sessions, 1, 1) == "stale");
  CHECK(recalled(sessions, 1, 2) == "completed");
  sessions.remember(in_session(2, 1), {"a", kv::NotSwapped{std::string(1000, '.')}});
  sessions.trim({.answer_bytes = 2000});
  CHECK(sessions.ended == kv::SessionId(1));
  CHECK(sessions.bytes == 1033);
}

}  // namespace
}  // namespace lockstep::groups
