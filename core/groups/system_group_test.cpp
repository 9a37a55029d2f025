#include "core/groups/system_group.hpp"

#include <doctest/doctest.h>

namespace lockstep::groups {
namespace {

struct PlainStore {
  kv::Store store{{.sessions = 4}};
  raft::LogIndex index;
  kv::SessionId session;

  PlainStore() {
    apply(kv::BeginBoundLeases{});
    session = std::get<kv::SessionOpened>(apply(kv::OpenSession{})).session;
    apply(kv::HandoverStep{kv::BeginHandover{"groups"}});
  }
  kv::Reply apply(const kv::Command& command) { return store.apply(++index, command); }
  [[nodiscard]] kv::ClientRequest request(std::uint64_t serial, kv::Action action) const {
    return {session, kv::Serial(serial), {}, kv::Authorized{.action = std::move(action)}};
  }
  void wait_an_hour() {
    for (int tick = 0; tick < 2; ++tick) apply(kv::Tick{seconds(3600), seconds(60), 1'000'000});
  }
};

TEST_CASE_FIXTURE(PlainStore, "a store keeps its answers after it has handed over its keys") {
  const kv::Transaction write{.then = {{kv::Verb::put, "k", "v"}, {kv::Verb::get, "k"}},
                              .ttl = seconds(1)};
  const kv::Reply answer = apply(request(1, write));
  apply(kv::HandoverStep{kv::FreezeKeys{}});
  CHECK(apply(request(2, write)) == kv::Reply(kv::Busy{kv::Serial(2)}));
  wait_an_hour();
  CHECK(store.data().contains("k"));  // the group reports the expiry
  apply(kv::HandoverStep{kv::DropKeys{}});
  CHECK(store.stamps().weight() == 0);
  CHECK(store.answer_before_freeze(request(1, write)) == answer);
  apply(request(2, kv::GrantBoundLease{seconds(1)}));
  CHECK_FALSE(store.answer_before_freeze(request(2, write)));
}

TEST_CASE_FIXTURE(PlainStore,
                  "a session that expired in the plain store is not revived by groups") {
  wait_an_hour();
  apply(kv::HandoverStep{kv::FreezeKeys{}});
  CHECK(store.answer_before_freeze(request(1, kv::Transaction{})) ==
        kv::Reply(kv::SessionExpired{kv::Serial(1), session}));
}

TEST_CASE_FIXTURE(PlainStore, "sessions from before a handover keep up to half of the places") {
  for (int opened = 0; opened < 3; ++opened) apply(kv::OpenSession{});
  const std::uint64_t newest = index.value();
  apply(kv::HandoverStep{kv::FreezeKeys{}});
  for (int opened = 0; opened < 10; ++opened) apply(kv::OpenSession{});
  CHECK(store.session_count() == 4);
  for (const std::uint64_t id : {newest - 1, newest, index.value() - 1, index.value()})
    CHECK(store.has_session(kv::SessionId(id)));
}

}  // namespace
}  // namespace lockstep::groups
