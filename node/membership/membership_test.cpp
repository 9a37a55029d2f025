#include "node/membership/membership.hpp"

#include <doctest/doctest.h>

#include "core/wire/codec.hpp"
#include "net/storage/faulty_files_for_tests.hpp"
#include "net/storage/log_store_for_tests.hpp"

namespace lockstep::node {
namespace {

Config three_at(const std::string& host) {
  Config config;
  config.id = NodeId(1);
  for (std::uint16_t n = 1; n <= 3; ++n)
    config.members.push_back({NodeId(n),
                              {host, static_cast<std::uint16_t>(7100 + n)},
                              {host, static_cast<std::uint16_t>(7000 + n)}});
  return config;
}

// Member 1, with an empty folder unless it is given records.
struct One {
  explicit One(const std::string& host, const std::vector<raft::Record>& records = {})
      : config(three_at(host)),
        identity(files, "data", 77, !records.empty(), log),
        membership(config, identity, log),
        raft({NodeId(1), raft::FolderId(77)}, {}, 1) {
    raft::Raft::Out out;
    raft.step(Instant(), Started<raft::Record>{records}, out);
    membership.configured(raft);
  }
  // What member `id` says when it is new: it waits, has the same list, and folder 100 + id.
  [[nodiscard]] PeerInfo fresh(std::uint32_t id) const {
    PeerInfo peer_info = *wire::decode<PeerInfo>(membership.own_peer_info(raft));
    peer_info.start = {raft::FolderId(100 + id), 1, {id}};
    peer_info.at = contact_text(config.members[(id - 1) % 3]);
    return peer_info;
  }
  std::string hear(std::uint32_t id, const PeerInfo& peer_info) {
    std::string bytes;
    wire::encode(peer_info, bytes);
    return membership.judge(raft, NodeId(id), bytes).value_or("");
  }
  bool begins(Duration after) { return membership.begins(raft, Instant() + after); }

  net::FaultyFiles files;
  net::Warnings log;
  Config config;
  Identity identity;
  Membership membership;
  raft::Raft raft;
};

std::vector<raft::Record> named(std::uint64_t cluster) {
  raft::Configuration first;
  for (std::uint32_t n = 1; n <= 3; ++n)
    first.voters.push_back({NodeId(n), raft::FolderId(n == 1 ? 77 : 100 + n)});
  first.cluster = raft::ClusterId(cluster);
  return {raft::founding_record(first)};
}

TEST_CASE("members on this machine found a cluster when all are there, or after a while") {
  One one("127.0.0.1");
  CHECK_FALSE(one.begins(Duration()));
  CHECK(one.hear(2, one.fresh(2)).empty());
  CHECK_FALSE(one.begins(milliseconds(10)));
  SUBCASE("all") { CHECK(one.hear(3, one.fresh(3)).empty()); }
  SUBCASE("a majority") {
    CHECK_FALSE(one.begins(Membership::patience - milliseconds(1)));
    CHECK(one.begins(Membership::patience));
    CHECK(one.identity.goes_by_list());
    return;
  }
  CHECK(one.begins(milliseconds(20)));
}

TEST_CASE("members that others reach found no cluster without protection, but learn from one") {
  One one("10.0.0.1");
  CHECK(one.hear(2, one.fresh(2)).empty());
  CHECK(one.hear(3, one.fresh(3)).empty());
  CHECK(one.membership.found(one.raft).find("without a token and in clear") != std::string::npos);
  one.config.first_token = "sixteen-letters-";
  CHECK(one.membership.found(one.raft).find("set https.certificate") != std::string::npos);
  CHECK(one.membership.saw_founding());
  PeerInfo old = one.fresh(3);
  old.waits = false;
  CHECK(one.hear(3, old).empty());
  CHECK(one.membership.waits_for(one.raft).find("from the existing cluster") != std::string::npos);
  CHECK_FALSE(one.membership.saw_founding());
}

TEST_CASE("members elsewhere wait for an operator, who needs all of them") {
  One one("10.0.0.1");
  one.config.insecure = true;
  CHECK(one.membership.waits_for(one.raft).find("lockstepctl bootstrap") != std::string::npos);
  one.hear(2, one.fresh(2));
  CHECK_FALSE(one.begins(seconds(60)));
  CHECK(one.membership.found(one.raft).find("3 did not answer") != std::string::npos);
  one.hear(3, one.fresh(3));
  CHECK_FALSE(one.begins(seconds(60)));
  CHECK(one.membership.found(one.raft).empty());
  CHECK(one.begins(seconds(60)));
  CHECK(one.membership.found(one.raft).find("already") != std::string::npos);
}

TEST_CASE("nobody founds a cluster beside one that is there, or with another list") {
  One one("127.0.0.1");
  PeerInfo peer_info = one.fresh(2);
  std::string reason = "has a log already";
  SUBCASE("a log") { peer_info.waits = false; }
  SUBCASE("a list") {
    peer_info.members = 1;
    reason = "lists other members";
  }
  one.hear(2, peer_info);
  one.hear(3, one.fresh(3));
  CHECK_FALSE(one.begins(seconds(60)));
  CHECK(one.membership.waits_for(one.raft).find(reason) != std::string::npos);
}

TEST_CASE("who is refused, and why") {
  One one("10.0.0.1", named(5));
  PeerInfo peer_info = one.fresh(2);
  CHECK(one.hear(2, peer_info).empty());
  peer_info.cluster = raft::ClusterId(6);
  CHECK(one.hear(2, peer_info).find("another cluster of this name") != std::string::npos);
  peer_info.cluster = {};
  peer_info.start = {raft::FolderId(102), 1, {99}};  // its mark was 2
  CHECK(one.hear(2, peer_info).find("an older copy of its data directory") != std::string::npos);
  peer_info.start = {raft::FolderId(500), 1, {7}};
  CHECK(one.membership.has_its_folder(one.raft, NodeId(2)));
  CHECK(one.hear(2, peer_info).empty());  // an empty one: it learns
  CHECK_FALSE(one.membership.has_its_folder(one.raft, NodeId(2)));
  CHECK(one.membership.has_its_folder(one.raft, NodeId(1)));
  CHECK(one.membership.judge(one.raft, NodeId(3), std::nullopt)->find("upgrade it") !=
        std::string::npos);
  CHECK(one.membership.judge(one.raft, NodeId(3), "rubbish").has_value());

  PeerInfo stranger = one.fresh(2);
  stranger.cluster = raft::ClusterId(5);
  CHECK(one.hear(4, stranger).find("is no member of this cluster") != std::string::npos);
  CHECK(one.membership.peers().size() == 2);
  stranger.configured = raft::LogIndex(9);  // it knows of a configuration that this one lacks
  CHECK(one.hear(4, stranger).empty());
  CHECK(one.membership.peers().size() == 3);
}

TEST_CASE("where members are known by their nodes, a second folder does not speak for the first") {
  const std::vector<raft::Record> old{
      {raft::Term(3), nobody, raft::LogIndex(1), {{raft::Term(3), raft::EntryKind::noop, {}}}}};
  One one("10.0.0.1", old);
  CHECK(one.identity.goes_by_list());
  CHECK(one.hear(2, one.fresh(2)).empty());
  PeerInfo peer_info = one.fresh(2);
  peer_info.start.folder = raft::FolderId(500);
  CHECK(one.hear(2, peer_info).empty());
  CHECK(one.membership.counts(one.raft, {NodeId(2), raft::FolderId(102)}));
  CHECK_FALSE(one.membership.counts(one.raft, {NodeId(2), raft::FolderId(500)}));
  CHECK(one.log.messages.size() == 1);
  CHECK(one.membership.refusal_to_finish(one.raft).find("member 3 does not answer") !=
        std::string::npos);
  CHECK_FALSE(one.membership.judge(one.raft, NodeId(3), std::nullopt).has_value());
  CHECK(one.membership.refusal_to_finish(one.raft).find("runs an older version") !=
        std::string::npos);
  PeerInfo older = one.fresh(3);
  older.level = 2;
  one.hear(3, older);
  CHECK(one.membership.common_level() == 2);
  CHECK(one.membership.refusal_to_finish(one.raft).find("older version") != std::string::npos);
  one.hear(3, one.fresh(3));
  CHECK(one.membership.refusal_to_finish(one.raft).empty());
  CHECK_FALSE(one.membership.names_by_itself(one.raft));
}

TEST_CASE("who was removed says so") {
  One one("10.0.0.1", named(5));
  CHECK_FALSE(one.membership.is_removed(one.raft));
  raft::Configuration others;
  others.voters = {{NodeId(2), raft::FolderId(102)}};
  const One removed("10.0.0.1", {raft::founding_record(others)});
  CHECK(removed.membership.is_removed(removed.raft));
  CHECK(removed.membership.waits_for(removed.raft).find("was removed") != std::string::npos);
}

TEST_CASE("an address and back") {
  const Member member{NodeId(4), {"10.0.0.4", 7100}, {"fd00::4", 7000}};
  CHECK(contact_text(member) == "10.0.0.4:7100/[fd00::4]:7000");
  const auto again = member_at(NodeId(4), contact_text(member));
  REQUIRE(again.has_value());
  CHECK(again->peer == member.peer);
  CHECK(again->api == member.api);
  CHECK_FALSE(member_at(NodeId(4), "nowhere").has_value());
  CHECK_FALSE(member_at(NodeId(4), "a:1/b:2,5=c:3/d:4").has_value());
}

}  // namespace
}  // namespace lockstep::node
