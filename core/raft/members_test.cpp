// Members that change, one server stepped by hand.
#include <doctest/doctest.h>

#include "core/raft/server_for_tests.hpp"

using namespace lockstep;
using namespace lockstep::raft;

namespace {

constexpr FolderId other{99};

Configuration three() { return {{{n1, f1}, {n2, f2}, {n3, f3}}, {}, {}, {}}; }

struct NamedServer {
  explicit NamedServer(const std::vector<Record>& records = {founding_record(three())},
                       Config config = plain())
      : raft({n1, f1}, config, 7) {
    step(Started<Record>{records});
  }
  Out step(const Event<Alphabet>& event) {
    Out out;
    raft.step(now, event, out);
    for (const auto& effect : out)
      written = std::holds_alternative<Persist<Record>>(effect) ? written.next() : written;
    return out;
  }
  Out receive(NodeId from, Message message) {
    return step(Received<Message>{from, std::move(message)});
  }
  Out hear(NodeId from, FolderId folder, decltype(MemberAnswer::answer) said) {
    return receive(from, MemberAnswer{folder, said});
  }
  Out ask(std::vector<NodeId> add, std::vector<NodeId> remove) {
    return step(
        Requested<Request>{RequestId(5), ChangeMembers{std::move(add), std::move(remove), {}}});
  }
  Out down() { return step(Persisted{written}); }
  // Leads term 2 with everything committed: the founding, and its no-op at index 2.
  void lead() {
    step(Requested<Request>{RequestId(1), Campaign{}});
    down();
    hear(n2, f2, VoteGranted{raft.term()});
    REQUIRE(raft.role() == RoleName::leader);
    down();
    all_accept({{n2, f2}, {n3, f3}});
    REQUIRE(raft.commit() == LogIndex(2));
  }
  void all_accept(const std::vector<Member>& who) {
    for (const Member& member : who)
      hear(member.node, member.folder,
           accepted(raft.term().value(), raft.log().last_index().value()));
  }
  [[nodiscard]] std::vector<Member> voters() const { return raft.configuration().voters; }

  Raft raft;
  Instant now = Instant() + seconds(1);
  RecordSeq written;
};

Reply reply_in(const Out& effects) {
  for (const auto& effect : effects) {
    if (const auto* said = std::get_if<Answer<Reply>>(&effect)) return said->reply;
  }
  FAIL("no reply in ", shown(effects));
  return Busy{};
}
bool sends_votes(const Out& effects) {
  return std::any_of(effects.begin(), effects.end(), [](const auto& effect) {
    const auto* sent = std::get_if<Send<Message>>(&effect);
    return sent != nullptr && answer_in<VoteGranted>(sent->message) != nullptr;
  });
}

}  // namespace

TEST_CASE("a vote counts for the disk that the log names, and for no other of that node") {
  NamedServer server;
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  server.down();
  server.hear(n2, other, VoteGranted{Term(2)});
  CHECK(server.raft.role() == RoleName::candidate);
  server.receive(n3, VoteGranted{Term(2)});  // without a name
  CHECK(server.raft.role() == RoleName::candidate);
  server.hear(n3, f3, VoteGranted{Term(2)});
  CHECK(server.raft.role() == RoleName::leader);
}

TEST_CASE("without a configuration a server votes and follows, and never stands") {
  Raft fresh({n4, f4}, plain(), 7);
  Out out;
  fresh.step(Instant(), Started<Record>{}, out);
  for (int i = 1; i < 4; ++i)
    fresh.step(Instant() + seconds(i), TimerFired<Timer>{Timer::election, TimerEpoch(1)}, out);
  CHECK(fresh.role() == RoleName::follower);
  CHECK(fresh.term() == Term());
  out.clear();
  fresh.step(Instant(), Requested<Request>{RequestId(1), Campaign{}}, out);
  CHECK(reply_in(out) == Reply(NobodyToLead{}));
  fresh.step(Instant() + seconds(5), Received<Message>{n1, VoteRequest{Term(3), {}, {}}}, out);
  out.clear();
  fresh.step(Instant() + seconds(5), Persisted{RecordSeq(1)}, out);
  CHECK(sends_votes(out));
  CHECK(fresh.vote() == n1);
}

TEST_CASE("a new member learns, then two majorities decide, then the new voters alone") {
  NamedServer server;
  server.lead();
  CHECK(reply_in(server.ask({n4}, {})) == Reply(ChangeBegun{LogIndex(3)}));
  CHECK(server.raft.configuration().learners == std::vector<Member>{{n4, {}}});
  CHECK(server.voters() == three().voters);
  server.down();
  server.all_accept({{n2, f2}, {n3, f3}});
  CHECK(server.raft.commit() == LogIndex(3));
  CHECK_FALSE(server.raft.configuration().is_joint());  // 4 has nothing yet

  server.hear(n4, f4, accepted(2, 3));
  const Configuration joint = server.raft.configuration();
  CHECK(joint.voters == std::vector<Member>{{n1, f1}, {n2, f2}, {n3, f3}, {n4, f4}});
  CHECK(joint.outgoing == three().voters);
  server.down();
  server.hear(n4, f4, accepted(2, 4));
  CHECK(server.raft.commit() == LogIndex(3));  // 1 and 4 are no majority of either
  server.hear(n2, f2, accepted(2, 4));
  CHECK(server.raft.commit() == LogIndex(4));
  CHECK(server.raft.configured_at() == LogIndex(5));
  CHECK_FALSE(server.raft.configuration().is_joint());
  CHECK(server.voters() == joint.voters);
}

TEST_CASE("a voter that comes back with an empty disk counts again when the log names that disk") {
  NamedServer server;
  server.lead();
  server.hear(n3, other, rejected(2, 2, 0, 0));
  CHECK(server.voters() == three().voters);
  server.hear(n3, other, accepted(2, 2));
  CHECK(server.voters() == std::vector<Member>{{n1, f1}, {n2, f2}, {n3, other}});
  CHECK(server.raft.configuration().outgoing == three().voters);
  server.down();
  // Of the old voters 3 can say nothing any more.
  server.hear(n3, other, accepted(2, 3));
  CHECK(server.raft.commit() == LogIndex(2));
  server.hear(n2, f2, accepted(2, 3));
  CHECK(server.raft.commit() == LogIndex(3));
}

TEST_CASE("what a leader refuses, and why") {
  const auto refused = [](NoChange reason) { return Reply(ChangeRefused{reason}); };
  NamedServer server;
  CHECK(reply_in(server.ask({n4}, {})) == Reply(NotLeader{nobody}));
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  server.down();
  server.hear(n2, f2, VoteGranted{Term(2)});
  CHECK(reply_in(server.ask({n4}, {})) == refused(NoChange::another_pending));  // nothing committed
  server.down();
  server.all_accept({{n2, f2}, {n3, f3}});
  CHECK(reply_in(server.ask({}, {n1, n2, n3})) == refused(NoChange::nobody_left));
  CHECK(reply_in(server.ask({n1}, {})) == Reply(ChangeBegun{LogIndex(1)}));  // as it is
  server.now = server.now + seconds(9);                                      // 2 and 3 are silent
  CHECK(reply_in(server.ask({}, {n3})) == refused(NoChange::no_majority));
  server.all_accept({{n2, f2}});
  CHECK(reply_in(server.ask({n4}, {n3})) == Reply(ChangeBegun{LogIndex(3)}));
  CHECK(reply_in(server.ask({n5}, {})) == refused(NoChange::another_pending));
  server.down();
  server.all_accept({{n2, f2}});
  CHECK(server.raft.configuration().wanted == std::vector<NodeId>{n1, n2, n4});
  CHECK(reply_in(server.ask({n3}, {n4})) == Reply(ChangeBegun{LogIndex(4)}));  // taken back
  Configuration back = three();
  back.taken_back = true;
  CHECK(server.raft.configuration() == back);

  Server unnamed;
  unnamed.lead();
  CHECK(reply_in(unnamed.request(1, ChangeMembers{{}, {n2}, {}})) == refused(NoChange::unnamed));
}

TEST_CASE("a leader that has to go hands over first") {
  NamedServer server;
  server.lead();
  server.ask({}, {n1});
  server.down();
  server.all_accept({{n2, f2}});
  CHECK(server.raft.successor() == n2);
  CHECK(server.voters() == three().voters);
  CHECK(server.raft.configuration().wanted == std::vector<NodeId>{n2, n3});
}

TEST_CASE(
    "a follower goes by the newest configuration in its log, and by the one before when it is "
    "overwritten") {
  NamedServer server;
  Configuration more = three();
  more.learners = {{n4, f4}};
  more.wanted = {n1, n2, n3, n4};
  Configuration joint = more;
  joint.outgoing = joint.voters;
  joint.voters.push_back({n4, f4});
  joint.learners.clear();
  joint.wanted.clear();
  server.receive(n2, append(2, 1, 1, {entry_of(Term(2), more), entry_of(Term(2), joint)}));
  CHECK(server.raft.configuration() == joint);
  CHECK(server.raft.configured_at() == LogIndex(3));
  server.receive(n3, append(3, 1, 1, {noop(3)}));
  CHECK(server.raft.configuration() == three());
  CHECK(server.raft.configured_at() == LogIndex(1));

  const Entry strange{Term(3), EntryKind::configuration, "from a later version"};
  CHECK(server.receive(n3, append(3, 2, 3, {strange})).empty());
  CHECK(server.raft.log().last_index() == LogIndex(2));
  CHECK_FALSE(flaw_in({{Term(3), nobody, LogIndex(1), {strange}}}).empty());
}

TEST_CASE("who appends or asks for a vote counts although the log does not name it yet") {
  NamedServer server;
  server.receive(n5, append(4, 1, 1, {noop(4)}));
  CHECK(server.raft.leader() == n5);
  server.receive(n4, VoteRequest{Term(5), LogIndex(9), Term(4), true});
  CHECK(sends_votes(server.down()));
}

TEST_CASE("who is removed stands until that is committed: nobody else may have the newest log") {
  NamedServer server;
  Configuration without = three();
  without.outgoing = without.voters;
  without.voters = {{n2, f2}, {n3, f3}};
  Configuration settled = without;
  settled.outgoing.clear();
  server.receive(n2, append(2, 1, 1, {entry_of(Term(2), without), entry_of(Term(2), settled)}, 2));
  REQUIRE(server.raft.configuration() == settled);
  const auto stands_in_time = [](NamedServer later) {
    later.down();
    later.now = later.now + seconds(1);
    later.step(TimerFired<Timer>{Timer::election, TimerEpoch(1)});
    return later.raft.role() == RoleName::candidate;
  };
  CHECK(stands_in_time(server));
  CHECK(reply_in(server.step(Requested<Request>{RequestId(9), Campaign{}})) ==
        Reply(NobodyToLead{}));
  server.receive(n2, append(9, 3, 2, {noop(9)}, 4));
  CHECK_FALSE(stands_in_time(server));
}

TEST_CASE("who is removed and yet elected hands over once that is committed") {
  NamedServer server;
  Configuration without = three();
  without.outgoing = without.voters;
  without.voters = {{n2, f2}, {n3, f3}};
  Configuration settled = without;
  settled.outgoing.clear();
  server.receive(n2, append(2, 1, 1, {entry_of(Term(2), without), entry_of(Term(2), settled)}, 2));
  server.down();
  server.now = server.now + seconds(1);
  server.step(TimerFired<Timer>{Timer::election, TimerEpoch(1)});
  server.down();
  server.hear(n2, f2, VoteGranted{server.raft.term()});
  server.hear(n3, f3, VoteGranted{server.raft.term()});
  server.down();
  REQUIRE(server.raft.role() == RoleName::leader);
  CHECK(server.raft.successor() == nobody);
  server.all_accept({{n2, f2}, {n3, f3}});
  CHECK(server.raft.successor() == n2);
  CHECK(server.raft.configuration() == settled);
}

TEST_CASE("a read does not wait for somebody who has gone") {
  NamedServer server({founding_record({{{n1, f1}, {n2, f2}}, {}, {}, {}})});
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  server.down();
  server.hear(n2, f2, VoteGranted{server.raft.term()});
  server.down();
  server.all_accept({{n2, f2}});
  server.ask({}, {n2});
  server.down();
  server.all_accept({{n2, f2}});
  REQUIRE(server.raft.configuration().is_joint());
  server.step(Requested<Request>{RequestId(8), Read{}});
  server.down();
  const Out out = server.hear(n2, f2, accepted(2, 4));  // an answer from before the read
  CHECK(server.voters() == std::vector<Member>{{n1, f1}});
  CHECK(reply_in(out) == Reply(ReadReady{LogIndex(3)}));
}

TEST_CASE("a new leader does not take who is far behind for one that has caught up") {
  NamedServer server;
  Configuration more = three();
  more.learners = {{n4, f4}};
  more.wanted = {n1, n2, n3, n4};
  server.receive(n2, append(2, 1, 1, {entry_of(Term(2), more), command(2), command(2)}, 4));
  server.down();
  server.now = server.now + seconds(1);
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  server.down();
  server.hear(n2, f2, VoteGranted{Term(3)});
  server.down();
  server.all_accept({{n2, f2}});
  REQUIRE(server.raft.commit() == LogIndex(5));
  server.hear(n4, f4, accepted(3, 1));
  CHECK(server.raft.configuration() == more);
  server.hear(n4, f4, accepted(3, 5));
  CHECK(server.raft.configuration().is_joint());
}

TEST_CASE("a cluster that was started with a list begins to name its members") {
  const auto refused = [](NoChange reason) { return Reply(ChangeRefused{reason}); };
  const Request name = NameMembers{ClusterId(77), {{n1, "one"}, {n3, "three"}}};
  const auto ask = [&](NamedServer& of) {
    return reply_in(of.step(Requested<Request>{RequestId(5), name}));
  };
  NamedServer server(std::vector<Record>{});
  server.raft = Raft({n1, f1}, {n1, n2, n3}, plain(), 7);
  server.step(Started<Record>{disk_of(3, n2, {1, 3})});
  CHECK(server.raft.configured_at() == LogIndex());
  CHECK(ask(server) == Reply(NotLeader{nobody}));
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  server.down();
  server.receive(n3, VoteGranted{Term(4)});  // of a version that knows no folders: it counts
  REQUIRE(server.raft.role() == RoleName::leader);
  CHECK(ask(server) == refused(NoChange::no_majority));
  server.down();
  server.receive(n3, accepted(4, 3));
  CHECK(server.raft.commit() == LogIndex(3));
  server.hear(n2, f2, accepted(4, 3));
  CHECK(ask(server) == refused(NoChange::older_member));
  server.now = server.now + seconds(1);  // it is gone
  CHECK(reply_in(server.ask({n4}, {})) == refused(NoChange::unnamed));
  CHECK(ask(server) == refused(NoChange::no_majority));  // somebody might be named without a folder
  server.hear(n3, f3, accepted(4, 3));                   // the new version
  CHECK(ask(server) == Reply(ChangeBegun{LogIndex(4)}));
  CHECK(server.raft.configuration().voters == three().voters);
  CHECK(server.raft.configuration().cluster == ClusterId(77));

  server.down();
  server.receive(n3, accepted(4, 4));  // no word of a member any more
  CHECK(server.raft.commit() == LogIndex(3));
  server.hear(n2, f2, accepted(4, 4));
  CHECK(server.raft.commit() == LogIndex(4));
  CHECK(ask(server) == refused(NoChange::named));
}

TEST_CASE("a server without a configuration is given a list, once") {
  const auto refused = [](NoChange reason) { return Reply(ChangeRefused{reason}); };
  NamedServer server(std::vector<Record>{});
  const auto give = [&](std::vector<NodeId> list) {
    return reply_in(server.step(Requested<Request>{RequestId(5), ListMembers{std::move(list)}}));
  };
  CHECK(give({}) == refused(NoChange::no_list));
  CHECK(give({n2, n3}) == refused(NoChange::no_list));
  CHECK(give({n2, n1}) == refused(NoChange::no_list));
  CHECK(give({n1, n2, n3}) == Reply(ChangeBegun{}));
  CHECK(give({n1, n2, n3}) == Reply(ChangeBegun{}));
  CHECK(give({n1, n2}) == refused(NoChange::no_list));
  CHECK(server.raft.members() == std::vector<NodeId>{n1, n2, n3});
  server.step(Requested<Request>{RequestId(1), Campaign{}});
  CHECK(server.raft.role() == RoleName::candidate);
  NamedServer named;
  CHECK(reply_in(named.step(Requested<Request>{RequestId(5), ListMembers{{n1}}})) ==
        refused(NoChange::named));
}

TEST_CASE("where members are reached goes with them") {
  NamedServer server;
  server.lead();
  const auto contacts = [&] {
    std::string text;
    for (const Contact& one : server.raft.configuration().contacts)
      text += std::to_string(one.node.value()) + one.at + " ";
    return text;
  };
  const auto change = [&](ChangeMembers wish) {
    server.step(Requested<Request>{RequestId(5), std::move(wish)});
    server.down();
    server.all_accept({{n2, f2}, {n3, f3}, {n4, f4}});
    server.down();
    server.all_accept({{n2, f2}, {n3, f3}, {n4, f4}});
    server.down();
    server.all_accept({{n2, f2}, {n3, f3}, {n4, f4}});
  };
  change({{}, {}, {{n3, "c"}, {n1, "a"}, {n5, "nobody"}}});
  CHECK(contacts() == "1a 3c ");
  change({{n4}, {}, {{n4, "d"}, {n3, "C"}}});
  CHECK(contacts() == "1a 3C 4d ");
  change({{}, {n3}, {}});
  CHECK(server.voters() == std::vector<Member>{{n1, f1}, {n2, f2}, {n4, f4}});
  CHECK(contacts() == "1a 4d ");
}

TEST_CASE("a log of a level that this version does not know is refused") {
  Configuration later = three();
  later.level = newest_level + 1;
  CHECK_FALSE(flaw_in(later).empty());
  later.level = newest_level;
  CHECK(flaw_in(later).empty());
}

TEST_CASE("a level counts when it is committed, and never falls") {
  NamedServer server;
  server.lead();
  const auto raise = [&](std::uint32_t level) {
    return reply_in(server.step(Requested<Request>{RequestId(5), RaiseLevel{level}}));
  };
  CHECK(raise(newest_level + 1) == Reply(ChangeRefused{NoChange::older_member}));
  CHECK(std::holds_alternative<ChangeBegun>(raise(3)));
  CHECK(server.raft.level() == 2);
  server.all_accept({{n2, f2}, {n3, f3}});
  CHECK(server.raft.level() == 3);
  CHECK(server.voters() == three().voters);
  CHECK(raise(2) == Reply(ChangeRefused{NoChange::named}));
}

TEST_CASE("a learner stays one until it is promoted, and its key goes then") {
  NamedServer server;
  server.lead();
  const auto change = [&](ChangeMembers wish) {
    server.step(Requested<Request>{RequestId(5), std::move(wish)});
    for (int step = 0; step < 3; ++step) {
      server.down();
      server.all_accept({{n2, f2}, {n3, f3}, {n4, f4}});
    }
    return server.raft.configuration();
  };
  const std::vector<Member> learns{{n4, {}}};
  CHECK(change({{n4}, {}, {{n4, "here", "key"}}, true}).learners == learns);
  CHECK(change({{}, {}, {{n4, "there"}}}).contacts == std::vector<Contact>{{n4, "there", "key"}});
  CHECK(change({{n5}, {n3}, {}}).wanted == std::vector<NodeId>{n1, n2, n5});
  const Configuration back = change({{}, {}, {}, false, true});
  CHECK(back.taken_back);
  CHECK(back.learners == learns);
  CHECK(back.voters == three().voters);
  const Configuration promoted = change({{n4}, {n3}, {}});
  CHECK_FALSE(promoted.taken_back);
  CHECK(promoted.voters == std::vector<Member>{{n1, f1}, {n2, f2}, {n4, f4}});
  CHECK(promoted.contacts == std::vector<Contact>{{n4, "there"}});
}
