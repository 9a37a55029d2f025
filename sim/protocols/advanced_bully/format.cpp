#include "sim/protocols/advanced_bully/format.hpp"

#include <string>

#include "core/advanced_bully/messages.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/hospital.hpp"
#include "sim/protocols/election_figures.hpp"
#include "sim/world/faults/described.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

using advanced_bully::Config;

quorum::Mode read_mode(Reader& config, quorum::Mode usual) {
  const std::size_t choice = config.choice("quorum", {"none", "majority", "byzantine", "degraded"},
                                           static_cast<std::size_t>(usual));
  constexpr quorum::Mode modes[] = {quorum::Mode::none, quorum::Mode::majority,
                                    quorum::Mode::byzantine, quorum::Mode::degraded};
  return modes[choice];
}

// Tenths: 1 .. 20 for a weight of 0.1 to 2.0.
std::vector<quorum::Weight> read_weights(Reader& config) {
  std::vector<quorum::Weight> weights;
  if (const auto list = config.take("weights")) {
    for (const Value& item : list->items())
      weights.push_back(quorum::Weight(static_cast<std::uint8_t>(item.integer(1, 20))));
  }
  return weights;
}

Config read(Reader& reader, std::uint32_t nodes) {
  const bool lan = reader.choice("profile", {"wan", "lan"}, 0) == 1;
  Config config = lan ? advanced_bully::lan() : Config{};
  config.mode = read_mode(reader, config.mode);
  config.f = static_cast<std::uint32_t>(reader.integer("f", (nodes - 1) / 3, 0, nodes));
  config.weights = read_weights(reader);
  config.adapts_weights = reader.boolean("adapts_weights", config.adapts_weights);
  config.heartbeat = reader.positive_duration("heartbeat", config.heartbeat);
  config.election_timeout = reader.positive_duration("election_timeout", config.election_timeout);
  config.answer_timeout = reader.positive_duration("answer_timeout", config.answer_timeout);
  config.coordinator_timeout =
      reader.positive_duration("coordinator_timeout", config.coordinator_timeout);
  const auto chosen = [&](const char* key) {
    const auto value = reader.take(key);
    return value ? std::optional(value->positive_duration()) : std::nullopt;
  };
  const auto length = chosen("lease");
  choose_lease(config, length, chosen("renew_every"));
  config.older_lease = reader.duration("older_lease", {});
  config.lease.drift = reader.ratio("drift", config.lease.drift);
  config.hysteresis =
      1000 * static_cast<std::int64_t>(reader.integer("hysteresis", 100, 0, 1'000'000));
  config.min_office = reader.duration("min_office", config.min_office);
  config.cool_down = reader.duration("cool_down", config.cool_down);
  config.predicts = reader.boolean("predicts", config.predicts);
  config.score.weights.id = static_cast<std::uint32_t>(
      reader.integer("id_weight", config.score.weights.id, 0, bully::largest_score_weight));
  (void)read_roster_settings(reader, nodes);
  reader.finish();
  if (const std::string why = refusal(config, nodes); !why.empty()) reader.fail(why);
  return config;
}

std::map<NodeId, bully::Hospital> read_hospitals(Reader& setup, std::uint32_t nodes) {
  std::map<NodeId, bully::Hospital> hospitals;
  Reader rooms = setup.object("hospital");
  for (NodeId node(1); node <= NodeId(nodes); ++node) {
    if (const auto room = rooms.take(member_name(node))) hospitals[node] = read_hospital(*room);
  }
  rooms.finish();
  setup.finish();
  return hospitals;
}

}  // namespace

std::map<NodeId, bully::Hospital> first_hospitals(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.setup);
  Reader setup(document);
  return read_hospitals(setup, scenario.nodes);
}

Config advanced_bully_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read(config, scenario.nodes);
}

quorum::Table promised_table(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader reader(document);
  Config config = advanced_bully_settings(scenario);
  if (!reader.take("quorum")) config.mode = quorum::Mode::byzantine;
  return base_table(config, scenario.nodes);
}

ProtocolFormat advanced_bully_format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "advanced_bully",
      .read_config = [](Reader& config, std::uint32_t nodes) { (void)read(config, nodes); },
      .read_setup = [](Reader& setup, std::uint32_t nodes) { (void)read_hospitals(setup, nodes); },
      .has_clients = true,
      .has_records = true,
      .measures = true,
      .changes_members = true,
      .outlives_disks =
          [](const Scenario& scenario) {
            const RosterSettings settings = roster_settings(scenario);
            return settings.members > 0 && settings.named;
          },
      .roles = {"coordinator", "follower"},
      .verbs = {"start_election", "hand_over", "act", "name_members", "checkpoint", "vote_twice",
                "act_large"},
      .messages = messages_of<advanced_bully::Words<>>(),
      .operations = {"put"},
      .witnesses = with_those_of_the_world(
          {"coordinator_changed", "two_coordinators", "quorum_failed", "handed_over",
           "failure_predicted", "offender_found", "offender_struck", "action_taken",
           "token_refused", "members_changed", "records_released", "progress_despite_fault"},
          true),
      .other_roles = {"electing", "waiting"},
      .server_keys = {"predicts", "hysteresis", "min_office", "lease"},
      .state = {{"term"}, {"leader", StateField::Kind::nodes}},
      .figures = {election_figures::elections,
                  election_figures::changes,
                  {"quorums_failed", count, "Times that a node found that it had no quorum"},
                  {"failures_predicted", count,
                   "Times that a follower predicted that its leader would fail"},
                  {"asked_hand_overs", count, "Times that a leader resigned on request"},
                  {"offences", count,
                   "Lies detected, counted once at each node that detected them"},
                  {"actions_taken", count,
                   "Writes to the guarded resource, counted at each node that kept the write"},
                  {"tokens_refused", count,
                   "Times that a resource rejected an older fencing token"},
                  election_figures::last_coordinator,
                  election_figures::last_takeover,
                  {"failures_noted", count, "Audit trail entries that record a node as down"},
                  {"recoveries_noted", count, "Audit trail entries that record a node as back up"},
                  election_figures::longest_vacancy,
                  election_figures::messages}};
  add_rules(all, advanced_bully_rule_table());
  return all;
}

}  // namespace lockstep::sim
