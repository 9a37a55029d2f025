#include "node/membership/change.hpp"

#include <doctest/doctest.h>

#include "node/membership/membership.hpp"

namespace lockstep::node {
namespace {

// Voters 1 to 3, of which 3 is away, and learner 4, each on host "hN".
struct ThreeAndLearner {
  ThreeAndLearner() {
    for (std::uint32_t n = 1; n <= 4; ++n) {
      const std::string host = "h" + std::to_string(n);
      members.push_back({NodeId(n), {host, 1}, {host, 2}});
      (n < 4 ? is.voters : is.learners).push_back({NodeId(n), raft::FolderId(n)});
      if (n > 1) is.contacts.push_back({NodeId(n), contact_text(members.back())});
    }
  }
  [[nodiscard]] std::string says_to(const std::string& body) const {
    const auto change = change_in(body);
    if (const auto* wrong = std::get_if<std::string>(&change)) return *wrong;
    const auto objection = objection_to(std::get<MemberChange>(change), is, members,
                                        {NodeId(1), NodeId(2), NodeId(4)});
    return objection.empty() ? "made" : objection;
  }
  raft::Configuration is;
  std::vector<Member> members;
};

TEST_CASE("changes that are made, and those that look like mistakes") {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"add":[{"id":5,"peer":"h5:1","api":"h5:2"}],"learner":true})", "made"},
      {R"({"add":[{"id":5,"peer":"h3:1","api":"h3:2"}],"remove":[3]})",
       "member 3 keeps its address"},
      {R"({"add":[{"id":5,"peer":"h4:1","api":"h4:2"}],"remove":[3,4]})", "made"},
      {R"({"add":[{"id":3,"peer":"h5:1","api":"h5:2"}],"remove":[3]})", "made"},
      {R"({"promote":[4],"remove":[3]})", "made"},
      {R"({"promote":[4],"even":true})", "made"},
      {R"({"remove":[4]})", "made"},
      {R"({"promote":[4]})", "that leaves 4 voters"},
      {R"({"promote":[2]})", "2 is not a learner"},
      {R"({"remove":[33]})", "33 is not a member"},
      {R"({"cancel":true})", "no change is waiting"},
      {R"({"add":[{"id":2,"peer":"h5:1","api":"h5:2"}]})", "2 votes already"},
      {R"({"add":[{"id":5,"peer":"h2:1","api":"h5:2"}]})",
       "h2:1 would be the address of 2 and of 5"},
      {R"({"address":[{"id":2,"peer":"h5:1","api":"h5:2"}]})", "if those addresses were wrong"},
      {R"({"add":[{"id":5,"peer":"0.0.0.0:1","api":"h5:2"}]})", "add: 5 needs"},
      {R"({"add":[5]})", "add: an ID must be"},
      {R"({"remove":[-1]})", "remove: an ID must be"},
      {R"({"even":1})", "even: must be true or false"},
      {R"({"ad":[]})", "ad: is not a field"},
      {"{}", "the change is empty"},
      {"[", "the body is"}};
  for (const auto& one : cases) {
    const std::string said = ThreeAndLearner().says_to(one.first);
    CHECK_MESSAGE(said.starts_with(one.second), std::string(one.first), ": ", said);
  }
}

TEST_CASE("a change that gave two members one address can be undone") {
  ThreeAndLearner cluster;
  cluster.members[3] = {NodeId(4), {"h3", 1}, {"h3", 2}};
  cluster.is.wanted = {NodeId(1), NodeId(2), NodeId(4)};
  CHECK(cluster.says_to(R"({"cancel":true})") == "made");
}

TEST_CASE("the log gets the hash of a key, and addresses that it lacks") {
  const ThreeAndLearner cluster;
  const auto change = change_in(R"({"add":[{"id":5,"peer":"h5:1","api":"h5:2"}],"promote":[4]})");
  const std::string hash = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
  CHECK(request_for(std::get<MemberChange>(change), {"abc"}, cluster.is, cluster.members) ==
        raft::ChangeMembers{{NodeId(4), NodeId(5)},
                            {},
                            {{NodeId(1), "h1:1/h1:2"}, {NodeId(5), "h5:1/h5:2", hash}}});
}

}  // namespace
}  // namespace lockstep::node
