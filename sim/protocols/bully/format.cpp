#include "sim/protocols/bully/format.hpp"

#include "sim/protocols/bully/writing_bully.hpp"
#include "sim/protocols/bully_keys.hpp"
#include "sim/protocols/election_figures.hpp"
#include "sim/world/faults/described.hpp"

namespace lockstep::sim {

bully::Config read_bully_config(Reader& config) {
  bully::Config bully;
  read_bully_keys(config, bully);
  if (bully.heartbeat >= bully.heartbeat_timeout) {
    config.fail(config.has("heartbeat_timeout") ? "heartbeat_timeout" : "heartbeat",
                "the heartbeat, " + to_text(bully.heartbeat) +
                    ", must be below the heartbeat_timeout, " + to_text(bully.heartbeat_timeout) +
                    "; otherwise the coordinator is considered dead between two heartbeats");
  }
  if (bully.answer_timeout >= bully.coordinator_timeout) {
    config.fail(config.has("coordinator_timeout") ? "coordinator_timeout" : "answer_timeout",
                "the answer_timeout, " + to_text(bully.answer_timeout) +
                    ", must be below the coordinator_timeout, " +
                    to_text(bully.coordinator_timeout) + "; make it shorter");
  }
  config.finish();
  return bully;
}

bully::Config bully_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read_bully_config(config);
}

ProtocolFormat bully_format() {
  ProtocolFormat all{
      .name = "bully",
      .read_config = [](Reader& config, std::uint32_t) { (void)read_bully_config(config); },
      .read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); },
      .has_clients = true,
      .has_records = false,
      .roles = {"coordinator", "follower"},
      .verbs = {"start_election"},
      .messages = messages_of<WritingBully::Alphabet::Message>(),
      .operations = {"put"},
      .witnesses = with_those_of_the_world(
          {"coordinator_changed", "two_coordinators", "election_restarted"}, false),
      .other_roles = {"electing", "waiting"},
      .server_keys = {"heartbeat", "heartbeat_timeout", "answer_timeout", "coordinator_timeout"},
      .state = {{"leader", StateField::Kind::nodes}},
      .figures = {election_figures::elections, election_figures::messages,
                  election_figures::changes, election_figures::last_takeover,
                  election_figures::last_coordinator, election_figures::longest_vacancy}};
  add_rules(all, bully_rule_table());
  return all;
}

}  // namespace lockstep::sim
