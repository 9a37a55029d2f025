#include "sim/protocols/advanced_bully/format.hpp"

#include <string>

#include "core/advanced_bully/messages.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/hospital.hpp"
#include "sim/protocols/election_figures.hpp"
#include "sim/scenario/key.hpp"
#include "sim/world/faults/described.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

using advanced_bully::Config;

// Tenths: 1 .. 20 for a weight of 0.1 to 2.0.
std::vector<quorum::Weight> read_weights(Reader& config) {
  std::vector<quorum::Weight> weights;
  if (const auto list = key::take(
          config, "weights", "list of numbers",
          {"Vote weights of n1, n2 and so on, in tenths, from 1 to 20. Example: `[10, 20, 5, 10]`.",
           "equal weights"})) {
    for (const Value& item : list->items())
      weights.push_back(quorum::Weight(static_cast<std::uint8_t>(item.integer(1, 20))));
  }
  return weights;
}

Config read(Reader& reader, std::uint32_t nodes) {
  bool lan = false;
  key::read(reader, "profile", key::choice("wan", "lan"), lan,
            "Selects the default timings. `lan` is ten times faster.");
  Config config = lan ? advanced_bully::lan() : Config{};
  key::read(reader, "quorum", key::choice("none", "majority", "byzantine", "degraded"), config.mode,
            "[Quorum needed to elect](reference/configuration.md#electionquorum). The resource "
            "checks tokens with all four.");
  config.f = (nodes - 1) / 3;
  key::read(
      reader, "f", key::Integer{0, nodes, "`nodes`"}, config.f,
      {"Number of Byzantine nodes to tolerate. Applies only to `byzantine`.", "(nodes - 1) / 3"});
  config.weights = read_weights(reader);
  key::read(
      reader, "adapts_weights", key::boolean, config.adapts_weights,
      key::not_in_lockstepd("Leaders adjust the weights for later elections according to how "
                            "members respond. A certificate must then be a quorum under both the "
                            "adjusted weights and `weights`. Applies only to `byzantine`."));
  key::read(reader, "heartbeat", key::positive_duration, config.heartbeat,
            "Interval between the leader's heartbeats.");
  key::read(reader, "election_timeout", key::positive_duration, config.election_timeout,
            "Time without a heartbeat after which the elected leader is considered dead. Must be "
            "at least three heartbeats.");
  key::read(reader, "answer_timeout", key::positive_duration, config.answer_timeout,
            "Time to wait for votes; must be longer than the longest round trip.");
  key::read(reader, "coordinator_timeout", key::positive_duration, config.coordinator_timeout,
            "Time to wait for the winner. Must exceed `answer_timeout`.");
  Duration length = config.lease.length, renewal = config.lease.renew_every;
  const auto has_length =
      key::read(reader, "lease", key::positive_duration, length,
                "Time for which a leader may act without hearing from a quorum; the same on every "
                "member. The default grows to three times `renew_every`.");
  const auto has_renewal =
      key::read(reader, "renew_every", key::positive_duration, renewal,
                "Interval between lease renewals. The default grows to `heartbeat`.");
  choose_lease(config, has_length ? std::optional(length) : std::nullopt,
               has_renewal ? std::optional(renewal) : std::nullopt);
  key::read(reader, "older_lease", key::duration, config.older_lease,
            "Simulates an upgrade in progress: a new leader acts only after a lease of this length "
            "has expired, "
            "and members store neither hospital metrics nor intents.");
  key::read(reader, "drift", key::ratio, config.lease.drift,
            "Safety margin of the lease for clock drift.");
  std::int64_t points = config.hysteresis / 1000;
  key::read(reader, "hysteresis", key::Integer{0, 1'000'000}, points,
            "Points by which a member's score must exceed the leader's for it to take over.");
  config.hysteresis = 1000 * points;
  key::read(
      reader, "min_office", key::duration, config.min_office,
      "Minimum time as leader before leadership is transferred to a member with a higher score.");
  key::read(reader, "cool_down", key::duration, config.cool_down,
            "Time for which a member that resigned or failed is passed over in elections.");
  key::read(reader, "predicts", key::boolean, config.predicts,
            "Predict failures: ask a leader that is likely to fail to transfer leadership.");
  key::read(reader, "id_weight", key::Integer{0, bully::largest_score_weight},
            config.score.weights.id,
            "Score points per unit of a member's ID; must be the same on every member.");
  (void)read_roster_settings(reader, nodes);
  reader.finish();
  if (const std::string why = refusal(config, nodes); !why.empty()) reader.fail(why);
  return config;
}

std::map<NodeId, bully::Hospital> read_hospitals(Reader& setup, std::uint32_t nodes) {
  std::map<NodeId, bully::Hospital> hospitals;
  Reader rooms = key::object(setup, "hospital",
                             "For each node, its initial hospital metrics. Omitted values are 0.");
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
