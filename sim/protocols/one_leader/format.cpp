#include "sim/protocols/one_leader/format.hpp"

#include <string>
#include <vector>

#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/protocols/lamport/format.hpp"
#include "sim/protocols/raft/format.hpp"
#include "sim/protocols/sides.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim::one_leader {
namespace {

JointSettings read_joint(Reader& config) {
  JointSettings joint;
  bool leads_only_election = !joint.leads_all;
  key::read(config, "leads", key::choice("all", "election"), leads_only_election,
            "[Scope of the elected leader](protocols/fencing.md#one-leader): `\"all\"` or "
            "`\"election\"`.");
  joint.leads_all = !leads_only_election;
  key::read(config, "follower_reads", key::boolean, joint.follower_reads,
            "Let [followers answer reads](reference/http_api.md).");
  key::read(
      config, "level", key::Integer{raft::naming_level, raft::newest_level}, joint.level,
      "Cluster feature level. With `2`, the cluster stays at level 2 until the action `upgrade`.");
  key::read(config, "write_every", key::duration, joint.write_every,
            {"Interval at which clients post a message and ask every node for a guarded write. A "
             "post without an answer is repeated at the next node after the same interval.",
             "none"});
  return joint;
}

void read_parts(Reader& config, std::uint32_t nodes) {
  read_joint(config);
  ProtocolFormat log = lamport_format();
  log.read_config = check_co_hosted_lamport_config;
  for (const ProtocolFormat& side : {raft_format(), advanced_bully_format(), log}) {
    Reader part = key::object(config, side.name,
                              "Settings of this protocol. `raft.members` is the number of initial "
                              "members of all three, by default all nodes.");
    side.read_config(part, nodes);
    if (side.name != "raft") key::withdraw(part, "members");
    if (const auto members = part.take("members"); members && side.name != "raft")
      members->fail_at_key("the store decides who the members are; set config.raft.members");
    for (const char* name : {"named", "consent_every"}) {
      key::withdraw(part, name);
      if (const auto value = part.take(name))
        value->fail_at_key("only the protocol " + side.name + " supports this key; leave it out");
    }
  }
  config.finish();
}

}  // namespace

Scenario service_scenario(const Scenario& scenario, const char* service) {
  Scenario alone = side_of(scenario, service);
  Json config = Json::parse(alone.config);
  config["members"] =
      Json::parse(scenario.config).value("raft", Json::object()).value("members", scenario.nodes);
  alone.config = config.dump();
  return alone;
}

Plan plan_of(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  Plan plan{read_joint(config), server_config(service_scenario(scenario, "raft")),
            advanced_bully_settings(side_of(scenario, "advanced_bully")),
            lamport_settings(service_scenario(scenario, "lamport"))};
  plan.store.raft.asks_consent = true;
  // As in lockstepd, the election keeps to what earlier versions can read, so it writes no intents.
  if (plan.election.older_lease == Duration())
    plan.election.older_lease = plan.election.lease.length;
  return plan;
}

ProtocolFormat format() {
  ProtocolFormat all = raft_format();
  all.name = "one_leader";
  all.read_config = read_parts;
  all.read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); };
  all.judge_parts = nullptr;
  all.measures = true;
  all.outlives_disks = [](const Scenario&) { return true; };
  all.server_keys.clear();
  all.verbs = {
      "campaign", "transfer_leadership", "snapshot",  "hand_over", "act", "act_late", "post",
      "upgrade",  "act_audited",         "post_large"};
  all.messages =
      united(united(all.messages, advanced_bully_format().messages), lamport_format().messages);
  all.messages = united(
      all.messages, {{"passed_on", {"ticket"}}, {"passed_back", {"ticket"}}, {"leads_log", {}}});
  all.witnesses =
      united(all.witnesses, {"action_taken", "token_refused", "values_taken_over",
                             "read_at_follower", "progress_despite_fault", "messages_dropped"});
  add_rules(all, lamport_rule_table());
  add_rules(all, rule_table());
  all.state.push_back({"elected", StateField::Kind::nodes});
  all.state.push_back({"log_leader", StateField::Kind::nodes});
  all.state.push_back({"messages"});
  all.state.push_back({"guarded", StateField::Kind::table});
  add_missing(all.figures,
              {{"actions_done", FigureKind::count, "Acknowledged writes made with a fencing token"},
               {"actions_fenced", FigureKind::count,
                "Writes that the store rejected because of their fencing token"},
               {"reads_at_followers", FigureKind::count, "Reads that a follower answered itself"}});
  return all;
}

}  // namespace lockstep::sim::one_leader
