#include "sim/protocols/raft/format.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <map>
#include <utility>

#include "core/raft/messages.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/world/faults/described.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t highest_term = std::uint64_t{1} << 48;
constexpr std::size_t longest_log = 100'000;

void read_timing(Reader& config, raft::Config& raft) {
  DurationRange timeout{raft.election_timeout_low, raft.election_timeout_high};
  key::read(config, "election_timeout", key::range, timeout,
            "Range of the random election timeout.");
  raft.election_timeout_low = timeout.low;
  raft.election_timeout_high = timeout.high;
  if (timeout.low <= Duration(0)) config.fail("election_timeout", "must be above zero");
  key::read(config, "heartbeat", key::positive_duration, raft.heartbeat,
            "Heartbeat interval. Must be below the shortest election timeout.");
  if (raft.heartbeat >= timeout.low) {
    config.fail(config.has("heartbeat") ? "heartbeat" : "election_timeout",
                "the heartbeat, " + to_text(raft.heartbeat) +
                    ", must be below the lowest election timeout, " + to_text(timeout.low) +
                    ", or followers never stop campaigning; make it shorter");
  }
}

void read_limits(Reader& config, raft::Config& raft) {
  constexpr std::uint64_t most = std::numeric_limits<std::uint32_t>::max();
  key::read(config, "max_entries_per_message", key::Integer{1, most}, raft.max_entries_per_message,
            "Maximum log entries per append message.");
  key::read(config, "max_bytes_per_message", key::size, raft.max_bytes_per_message,
            "Maximum size of the entries in one message. A larger entry is sent alone. A new "
            "leader sends at most 16 KiB in a message until its first commit.");
  key::read(config, "max_entries_in_flight", key::Integer{1, most}, raft.max_entries_in_flight,
            "Maximum number of unacknowledged log entries per follower.");
  key::read(config, "max_bytes_in_flight", key::size, raft.max_bytes_in_flight,
            "Maximum size of the unacknowledged log entries per follower.");
  key::read(config, "max_uncommitted_bytes", key::size, raft.max_uncommitted_bytes,
            "Maximum size of uncommitted entries; above it, the leader refuses requests.");
  key::read(config, "snapshot_bytes", key::size, raft.snapshot_bytes,
            "Amount of committed data that triggers a snapshot, unless the previous snapshot is "
            "larger. 0 disables automatic snapshots.");
  for (const char* key :
       {"max_bytes_per_message", "max_bytes_in_flight", "max_uncommitted_bytes"}) {
    const auto value = config.take(key);
    if (value && value->size() == 0) value->fail("must be above zero, or nothing is ever sent");
  }
}

// "1 1 4" as the terms of entries 1, 2, 3.
std::vector<raft::Entry> read_log(const Value& value) {
  const std::string text = value.string();
  std::vector<raft::Entry> log;
  raft::Term last;
  for (std::size_t at = text.find_first_not_of(' '); at != std::string::npos;
       at = text.find_first_not_of(' ', at)) {
    std::uint64_t number = 0;
    const auto result = std::from_chars(text.data() + at, text.data() + text.size(), number);
    const auto next = static_cast<std::size_t>(result.ptr - text.data());
    if (result.ec != std::errc() || (next < text.size() && text[next] != ' ') || number == 0 ||
        number > highest_term)
      value.fail("expected the terms of the entries, each at least 1, such as \"1 1 4\"");
    if (raft::Term(number) < last) {
      value.fail("term " + std::to_string(number) + " after term " + std::to_string(last.value()) +
                 "; terms never go down along a log");
    }
    last = raft::Term(number);
    log.push_back(raft::Entry{.term = last, .kind = raft::EntryKind::noop, .command = {}});
    if (log.size() > longest_log) value.fail("longer than 100000 entries; shorten it");
    at = next;
  }
  return log;
}

using Records = std::map<NodeId, raft::Record>;

// The record of the node a member of logs, terms or votes is named after.
raft::Record& record_of(const std::string& name, const Value& value, std::uint32_t nodes,
                        Records& records) {
  std::uint32_t number = 0;
  const char* end = name.data() + name.size();
  const auto result = std::from_chars(name.data() + (name.empty() ? 0 : 1), end, number);
  if (name.empty() || name[0] != 'n' || result.ptr != end || number == 0 || number > nodes ||
      name != "n" + std::to_string(number)) {
    value.fail_at_key(in_quotes(name) + " is not a node here; write n1 to n" +
                      std::to_string(nodes));
  }
  return records[NodeId(number)];
}

Records read_records(Reader& reader, std::uint32_t nodes) {
  Records records;
  const Reader logs = key::object(reader, "logs",
                                  "For each node, the terms of the no-op entries in its log from "
                                  "index 1, such as `\"1 1 4\"`.");
  for (const auto& [name, value] : logs.value().members()) {
    raft::Record& record = record_of(name, value, nodes, records);
    record.entries = read_log(value);
    if (record.entries.empty()) continue;
    record.first = raft::LogIndex(1);
    record.term = record.entries.back().term;
  }
  const Reader terms = key::object(
      reader, "terms", {"For each node, its current term.", "the last term in its log"});
  for (const auto& [name, value] : terms.value().members()) {
    raft::Record& record = record_of(name, value, nodes, records);
    const raft::Term term(value.integer(1, highest_term));
    if (term < record.term) {
      value.fail("below the last term of its log, " + std::to_string(record.term.value()) +
                 "; make it at least that");
    }
    record.term = term;
  }
  const Reader votes = key::object(reader, "votes", "For each node, its vote in the current term.");
  for (const auto& [name, value] : votes.value().members()) {
    raft::Record& record = record_of(name, value, nodes, records);
    record.vote = read_node(value, nodes);
    if (record.term == raft::Term(0)) value.fail("a vote needs a term; add the node to 'terms'");
  }
  reader.finish();
  return records;
}

}  // namespace

RaftSettings read_raft_config(Reader& config, std::uint32_t nodes) {
  RaftSettings settings;
  read_timing(config, settings.raft);
  key::read(config, "pre_vote", key::boolean, settings.raft.pre_vote,
            "Enable PreVote: a node checks that it could win before it starts an election.");
  key::read(config, "sticky", key::boolean, settings.raft.sticky,
            "Refuse votes while the current leader is still in contact.");
  key::read(config, "check_quorum", key::boolean, settings.raft.check_quorum,
            "Make a leader step down when it loses contact with a majority.");
  key::read(config, "check_disk", key::boolean, settings.raft.check_disk,
            "Make a leader step down when its disk stalls for an election timeout.");
  key::read(
      config, "dynamic_quorum", key::boolean, settings.raft.dynamic_quorum,
      "**Unsafe.** A leader excludes from its quorum the members that were silent for an election "
      "timeout. [Acknowledged writes can be lost](../scenarios/raft/dynamic_quorum.json).");
  std::size_t reads = 0;
  key::read(config, "reads", key::choice("read_index", "local", "lease"), reads,
            "`read_index` confirms the leadership before each answer. "
            "[`lease`](reference/configuration.md#raftreads), which requires `members`, skips that "
            "during a lease. `local` always skips it, and is **unsafe**: reads may be stale.");
  settings.read_index = reads != 1;
  settings.raft.leases = reads == 2;
  key::read(config, "lease_margin_percent", key::Integer{0, 99}, settings.raft.lease_margin_percent,
            key::not_in_lockstepd(
                "Percentage by which a member's clock may outrun the leader's, for lease reads."));
  key::read(config, "sessions", key::boolean, settings.sessions,
            "Deduplicate retried requests. `false` is **unsafe**: it applies them again.");
  key::read(
      config, "session_idle", key::positive_duration, settings.session_idle,
      key::not_in_lockstepd("Idle time after which a session ends. A client opens a new session "
                            "after half of this time."));
  key::read(
      config, "max_answer_bytes", key::size, settings.max_answer_bytes,
      key::not_in_lockstepd("Total size of the responses that sessions cache for retries, above "
                            "which the oldest are dropped."));
  read_limits(config, settings.raft);
  if (nodes > 0 && key::is_wanted(config, "members"))
    key::read(config, "members", key::Integer{1, nodes, "`nodes`"}, settings.members,
              {"Number of initial members. Stores the membership in the log.", "all nodes"});
  settings.raft.asks_consent = nodes > 0 && config.has("consent_every");
  if (nodes > 0 && key::is_wanted(config, "consent_every"))
    key::read(
        config, "consent_every", key::positive_duration, settings.consent_every,
        key::not_in_lockstepd(
            {"Interval at which steps of a membership change are approved. Simulates the wait for "
             "the [consent of co-hosted protocols](explanation/node.md#co-hosted-protocols).",
             "none"}));
  key::read(config, "named", key::boolean, settings.named,
            "With `false`, all nodes are members, and the log stores the membership only after "
            "[`name_members`](reference/scenarios.md#fault-actions), as in the "
            "[upgrade](how-to/upgrade.md) of an old cluster.");
  if (!settings.named && settings.members != 0 && settings.members != nodes)
    config.fail("named", "with \"named\": false all nodes start as members; leave 'members' out");
  if (!settings.named) settings.members = nodes;
  if (settings.raft.leases && settings.members == 0)
    config.fail("reads", "leases require 'members'; set it to the number of initial voters");
  config.finish();
  return settings;
}

RaftSetup read_raft_setup(Reader& reader, std::uint32_t nodes) {
  RaftSetup setup;
  setup.durable.resize(nodes);
  for (auto& [node, record] : read_records(reader, nodes))
    setup.durable[node.value() - 1] = std::move(record);
  return setup;
}

bool refounds(const Fault& fault) {
  const auto* told = std::get_if<Tell>(&fault.action);
  return told != nullptr && (told->verb == "restore" || told->verb == "recover");
}

RaftSettings raft_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  RaftSettings settings = read_raft_config(config, scenario.nodes);
  const auto changes = [](const Fault& fault) {
    return std::holds_alternative<ChangeMembers>(fault.action) || refounds(fault);
  };
  if (settings.members == 0 && std::any_of(scenario.faults.begin(), scenario.faults.end(), changes))
    settings.members = scenario.nodes;
  return settings;
}

RaftSetup raft_setup(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.setup);
  Reader setup(document);
  return read_raft_setup(setup, scenario.nodes);
}

raft::Member raft_member(NodeId node, std::uint32_t wiped, std::uint32_t nodes) {
  return seat_of(node, wiped, nodes);
}

raft::Configuration first_members(std::uint32_t members, std::uint32_t nodes) {
  raft::Configuration first;
  for (std::uint32_t n = 1; n <= members; ++n)
    first.voters.push_back(raft_member(NodeId(n), 0, nodes));
  return first;
}

ProtocolFormat raft_format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "raft",
      .read_config = [](Reader& config,
                        std::uint32_t nodes) { (void)read_raft_config(config, nodes); },
      .read_setup = [](Reader& setup, std::uint32_t nodes) { (void)read_records(setup, nodes); },
      .judge_parts =
          [](const Value& config, const Value& setup, std::uint32_t) {
            if (!config.json().contains("members") || setup.json().empty()) return;
            setup.fail_at_key(
                "cannot be combined with 'config.members', which makes every log begin with the "
                "membership; leave one of the two out");
          },
      .has_clients = true,
      .has_records = true,
      .changes_members = true,
      .outlives_disks =
          [](const Scenario& scenario) {
            const RaftSettings settings = raft_settings(scenario);
            return settings.members > 0 && settings.named;
          },
      .roles = {"leader", "follower", "candidate"},
      .verbs = {"campaign", "transfer_leadership", "name_members", "snapshot", "backup", "restore",
                "recover"},
      .messages = messages_of<raft::Message>(),
      .operations = {"put", "get", "delete", "append", "cas"},
      .witnesses = with_those_of_the_world(
          {"leader_changed", "split_vote", "entries_overwritten", "stale_leader", "vote_refused",
           "pre_vote_refused", "leader_stepped_down", "leadership_transferred",
           "leader_disk_stalled", "members_changed", "snapshot_installed", "read_by_lease",
           "session_ended", "backed_up", "refounded", "append_rejected", "client_retried",
           "duplicate_suppressed", "not_leader_answered"},
          true),
      .other_roles = {"pre_candidate"},
      .verb_with_to = "transfer_leadership",
      .server_keys = {"election_timeout", "heartbeat", "pre_vote", "sticky", "check_quorum",
                      "check_disk", "snapshot_bytes", "max_entries_per_message",
                      "max_bytes_per_message", "max_entries_in_flight", "max_bytes_in_flight",
                      "max_uncommitted_bytes"},
      .state = {{"term"},
                {"commit"},
                {"applied"},
                {"last_index"},
                {"last_term"},
                {"snapshot_index"},
                {"vote", StateField::Kind::nodes},
                {"leader", StateField::Kind::nodes},
                {"voters", StateField::Kind::nodes},
                {"outgoing", StateField::Kind::nodes},
                {"learners", StateField::Kind::nodes},
                {"log", StateField::Kind::text},
                {"store", StateField::Kind::table}},
      .figures = {{"candidacies", count,
                   "Times that a node started an election in a new term, excluding pre-votes"},
                  {"leaders_elected", count, "Elections won"},
                  {"highest_term", number, "Highest term in which a leader was elected"},
                  {"first_leader_ms", instant, "Time at which the first leader was elected",
                   "first_leader_at_ms"},
                  {"stable_leader_ms", instant,
                   "Time at which the last leader was elected; no value unless it is still leader "
                   "at the end",
                   "stable_leader_at_ms"},
                  {"entries_committed", count,
                   "Highest commit index, including no-op, session and configuration entries"}}};
  add_rules(all, raft_rule_table());
  return all;
}

}  // namespace lockstep::sim
