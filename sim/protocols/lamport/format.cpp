#include "sim/protocols/lamport/format.hpp"

#include <limits>

#include "core/lamport/messages.hpp"
#include "sim/protocols/bully_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/world/faults/described.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

// Between continents; a dead leader is replaced after some eight seconds.
lamport::Config wan() {
  lamport::Config config;
  config.election = {.heartbeat = seconds(1),
                     .heartbeat_timeout = seconds(5),
                     .answer_timeout = seconds(2),
                     .coordinator_timeout = seconds(4)};
  config.sync = milliseconds(300);
  return config;
}

void read_limits(Reader& config, lamport::Config& lamport) {
  constexpr std::uint64_t most = std::numeric_limits<std::uint32_t>::max();
  key::read(config, "block", key::Integer{2, most}, lamport.block,
            "Initial number of clock ticks between two durable records of the clock. The number "
            "grows if the disk cannot keep up.");
  key::read(config, "max_waiting", key::Integer{1, most}, lamport.max_waiting,
            "Unacknowledged posts per node, beyond which the answer is Busy.");
  key::read(config, "max_entries", key::Integer{1, most}, lamport.max_entries,
            "Maximum number of entries in one message.");
  key::read(config, "max_in_flight", key::Integer{1, most}, lamport.max_in_flight,
            "Maximum number of entries in flight to one node.");
  key::read(config, "max_bytes_in_flight", key::size, lamport.max_bytes_in_flight,
            "Largest [window](protocols/message_log.md#catch-up-and-slow-links) towards one node. "
            "An entry counts as its text plus 64 B.");
  if (lamport.max_bytes_in_flight == 0)
    config.fail("max_bytes_in_flight must be above 0, or nothing is ever sent; try \"4 MiB\"");
}

lamport::Config read_log_config(Reader& config, std::uint32_t nodes, bool is_co_hosted) {
  lamport::Config lamport;
  bool is_wan = false;
  key::read(config, "profile", key::choice("lan", "wan"), is_wan,
            "Selects the default timings. `wan` has longer ones, for nodes on several continents.");
  if (is_wan) lamport = wan();
  key::read(config, "mode", key::choice("replicated", "multicast"), lamport.mode,
            "The [mode](protocols/message_log.md#modes). `multicast` elects no leader, and refuses "
            "the five keys of the election.");
  if (lamport.mode == lamport::Mode::replicated) read_bully_keys(config, lamport.election);
  key::read(config, "sync", key::positive_duration, lamport.sync,
            "Interval at which each node reports its stored messages and requests missing ones.");
  key::read(config, "patience", key::positive_duration, lamport.patience,
            "How long a post waits in a node for a leader.");
  read_limits(config, lamport);
  key::read(config, "keep_bytes", key::size, lamport.keep_bytes,
            {"Size above which the oldest messages are dropped. Requires `members`.", "no limit"});
  key::read(config, "keep_for", key::duration, lamport.keep_for,
            {"Age above which messages are dropped. Requires `members`.", "no limit"});
  if (read_roster_settings(config, nodes).members == 0 && !is_co_hosted &&
      (config.has("keep_bytes") || config.has("keep_for")))
    config.fail(
        "'keep_bytes' and 'keep_for' need an explicit membership; set the number of members with "
        "'members'");
  if (nodes > lamport::most_members)
    config.fail("each node tracks the messages that every other node holds, so use at most " +
                std::to_string(lamport::most_members) + " nodes; lower 'nodes' at the top level");
  if (const auto wrong = refusal(lamport); !wrong.empty()) config.fail(std::string(wrong));
  config.finish();
  return lamport;
}

}  // namespace

lamport::Config read_lamport_config(Reader& config, std::uint32_t nodes) {
  return read_log_config(config, nodes, false);
}

void check_co_hosted_lamport_config(Reader& config, std::uint32_t nodes) {
  (void)read_log_config(config, nodes, true);
}

lamport::Config lamport_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read_lamport_config(config, scenario.nodes);
}

Duration lamport_patience(const lamport::Config& config) {
  const bully::Config& bully = config.election;
  return bully.heartbeat_timeout + bully.answer_timeout * 2 + config.sync * 20 + milliseconds(500);
}

ProtocolFormat lamport_format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "lamport",
      .read_config = [](Reader& config,
                        std::uint32_t nodes) { (void)read_lamport_config(config, nodes); },
      .read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); },
      .has_clients = true,
      .has_records = true,
      .changes_members = true,
      .outlives_disks =
          [](const Scenario& scenario) {
            const RosterSettings settings = roster_settings(scenario);
            return settings.members > 0 && settings.named;
          },
      .roles = {"coordinator", "follower"},
      .verbs = {"start_election", "name_members"},
      .messages = messages_of<lamport::Message>(),
      .operations = {"post"},
      .witnesses = with_those_of_the_world(
          {"coordinator_changed", "two_coordinators", "causality_violation", "fresh_message_late",
           "logs_merged", "gap_asked_for", "delivery_waited", "members_changed", "messages_dropped",
           "client_retried"},
          true),
      .other_roles = {"electing", "waiting", "member"},
      .server_keys = {"heartbeat", "heartbeat_timeout", "answer_timeout", "coordinator_timeout",
                      "max_entries", "max_in_flight", "max_bytes_in_flight"},
      .state = {{"commit"}, {"leader", StateField::Kind::nodes}},
      .figures = {{"elections", count, "Elections started by any node"},
                  {"coordinator_changes", count, "Times that a different node became coordinator"},
                  {"messages_stamped", count,
                   "Timestamps assigned to posts; a retried post may get two"},
                  {"messages_in_longest_log", count, "Largest number of posts shown by one node"},
                  {"causality_violations", count,
                   "Times that a new message reached a log that already had a later timestamp, "
                   "excluding catch-up"},
                  {"stamps_merged", count,
                   "Times that two timestamps of the same post were merged"},
                  {"gaps_asked_for", count, "Times that a node requested missing messages"},
                  {"longest_wait_ms", duration,
                   "Longest time from the timestamping of a post until it was shown; no value "
                   "without a post. An outage in which no post gets a timestamp shows only in "
                   "`availability`"}}};
  add_rules(all, lamport_rule_table());
  return all;
}

}  // namespace lockstep::sim
