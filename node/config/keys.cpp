#include "node/config/keys.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "node/config/key_kinds.hpp"

namespace lockstep::node {
namespace {

// Where the fields of a group lie in a Config.
constexpr auto of_node = [](auto member) {
  return [member](auto& c) -> auto& { return c.*member; };
};
constexpr auto of_raft = [](auto member) {
  return [member](auto& c) -> auto& { return c.kv.raft.*member; };
};
constexpr auto of_https = [](auto member) {
  return [member](auto& c) -> auto& { return c.https.*member; };
};
constexpr auto of_election = [](auto member) {
  return [member](auto& c) -> auto& { return c.election.*member; };
};
constexpr auto of_messages = [](auto member) {
  return [member](auto& c) -> auto& { return c.messages.machine.*member; };
};
constexpr auto of_bully = [](auto member) {
  return [member](auto& c) -> auto& { return c.messages.machine.election.*member; };
};

constexpr std::uint64_t many = 1'000'000, mib = 1 << 20, tib = std::uint64_t{1} << 40;
// One value or message travels in one message between members, and those end at 32 MiB.
constexpr std::uint64_t largest_message = 16 * mib;

// Keys of a kind of their own.

Key id_key() {
  return {"id", "1 to 1000", "ID of this node; must be one of the IDs in members",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_id(v), c.id, e); },
          [](const Config& c) { return c.id == nobody ? "none" : std::to_string(c.id.value()); }};
}

Key cluster_key() {
  Key key = text_key("cluster", of_node(&Config::cluster),
                     "Cluster name, the same on every member; other clusters' nodes are refused");
  key.set = [set = key.set](Config& c, const Value& v, Errors& e) {
    set(c, v, e);
    if (c.cluster.size() > 255) e.add(v, "longer than 255 bytes; choose a shorter name");
  };
  return key;
}

Key members_key() {
  const auto set = [](Config& c, const Value& v, Errors& e) {
    if (auto members = parse_members(v, e)) c.members = std::move(*members);
  };
  return {"members", "ID=PEER/API,…",
          "ID, peer address and client API address of every member; a list in a configuration file",
          set, [](const Config& c) { return c.members.empty() ? "none" : to_text(c.members); }};
}

Key data_key() {
  Key key =
      text_key("data", of_node(&Config::data), "Data directory, which holds the write-ahead log");
  key.set = [set = key.set](Config& c, const Value& v, Errors& e) {
    set(c, v, e);
    if (c.data.starts_with(' ') || c.data.ends_with(' '))
      e.add(v, "begins or ends with a blank; remove it, or write ./NAME/ if the blank is intended");
  };
  return key;
}

// The member's own address where none is given.
Key listen_key(std::string_view name, std::optional<Address> Config::*field, Address Member::*own,
               std::string_view help) {
  const auto set = [field](Config& c, const Value& v, Errors& e) {
    take(v, parse_address(v), (c.*field).emplace(), e);
  };
  const auto show = [field, own](const Config& c) -> std::string {
    if (c.*field) return to_text(*(c.*field));
    const auto self = std::find_if(c.members.begin(), c.members.end(),
                                   [&](const Member& member) { return member.id == c.id; });
    return self == c.members.end() ? "the member's own" : to_text((*self).*own);
  };
  return {name, "HOST:PORT", help, set, show};
}

Key join_key() {
  return {
      "join", "HOST:PORT", "API address of a member that supplies members and cluster",
      [](Config& c, const Value& v, Errors& e) { take(v, parse_address(v), c.join.emplace(), e); },
      [](const Config& c) { return c.join ? to_text(*c.join) : "none"; }};
}

Key monitor_key() {
  return {"listen.monitor", "HOST:PORT",
          "Extra address that serves /livez, /readyz and /metrics over plain HTTP without a token",
          [](Config& c, const Value& v, Errors& e) {
            take(v, parse_address(v), c.listen_monitor.emplace(), e);
          },
          [](const Config& c) { return c.listen_monitor ? to_text(*c.listen_monitor) : "none"; }};
}

Key collector_key() {
  return {"traces.collector", "HOST:PORT",
          "OTLP/HTTP collector (no TLS) for the spans of requests with a traceparent header",
          [](Config& c, const Value& v, Errors& e) {
            take(v, parse_address(v), c.trace_collector.emplace(), e);
          },
          [](const Config& c) { return c.trace_collector ? to_text(*c.trace_collector) : "none"; }};
}

Key names_key() {
  return {"listen.names", "NAME,…",
          "Extra host names that clients use, the same on every member; * allows any name",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_names(v), c.names, e); },
          [](const Config& c) {
            return c.names.empty() ? "none" : fmt::format("{}", fmt::join(c.names, ","));
          }};
}

Key origins_key() {
  return {"listen.origins", "URL,…",
          "Origins of web pages, such as your own front end, that may read and write data",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_origins(v), c.origins, e); },
          [](const Config& c) {
            return c.origins.empty() ? "none" : fmt::format("{}", fmt::join(c.origins, ","));
          }};
}

Key advertise_key() {
  const auto show = [](const Config& c) {
    std::string text = c.advertise.all;
    for (const auto& [id, url] : c.advertise.each)
      text += fmt::format("{}{}={}", text.empty() ? "" : ",", id.value(), url);
    return text.empty() ? "none" : text;
  };
  return {
      "advertise", "URL, or ID=URL,…", "Public API URL, e.g. of a TLS-terminating proxy",
      [](Config& c, const Value& v, Errors& e) { take(v, parse_advertised(v), c.advertise, e); },
      show};
}

Key election_timeout_key() {
  const auto range = [](const Config& c) {
    return Range{c.kv.raft.election_timeout_low, c.kv.raft.election_timeout_high};
  };
  const auto set = [range](Config& c, const Value& v, Errors& e) {
    Range chosen = range(c);
    take(v, parse_range(v), chosen, e);
    c.kv.raft.election_timeout_low = chosen.low;
    c.kv.raft.election_timeout_high = chosen.high;
  };
  return {"raft.election_timeout", "a range of times",
          "Leader silence after which a node starts an election; random for each wait", set,
          [range](const Config& c) { return to_text(range(c)); }};
}

Key keep_awake_key() {
  return {"keep_awake", "a time up to 100 ms",
          "Keep one CPU from going idle for this long after each operation; 0 disables this",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_moment(v), c.keep_awake, e); },
          [](const Config& c) { return lockstep::to_text(c.keep_awake); }};
}

Key tls_key(std::string_view name, std::string net::TlsFiles::*file, std::string_view help) {
  const auto set = [file](Config& c, const Value& v, Errors& e) {
    if (!c.tls) c.tls.emplace();
    take(v, parse_text(v), (*c.tls).*file, e);
  };
  const auto show = [file](const Config& c) {
    return !c.tls || ((*c.tls).*file).empty() ? "none" : one_line((*c.tls).*file);
  };
  return {name, "a file", help, set, show};
}

Key weights_key() {
  const auto show = [](const Config& c) {
    std::string text;
    for (const quorum::Weight weight : c.election.weights)
      text += fmt::format("{}{}.{}", text.empty() ? "" : ", ", weight.value() / 10,
                          weight.value() % 10);
    return text.empty() ? "none" : text;
  };
  return {"election.weights", "0.1 to 2.0, …",
          "Vote weights of members 1, 2, … in that order; if unset, each weight is 1.0",
          [](Config& c, const Value& v, Errors& e) {
            take(v, parse_weights(v), c.election.weights, e);
          },
          show};
}

// What the machine of the election would be given; of a node that runs none as well.
advanced_bully::Config machine_of(const Config& config) {
  ElectionConfig election = config.election;
  if (!election.mode) election.mode = quorum::Mode::none;
  return machine_config(election, config.cluster);
}

// In place of the profile's.
Key profile_time_key(std::string_view name, std::optional<Duration> ElectionConfig::*field,
                     Duration (*used)(const advanced_bully::Config&), std::string_view help) {
  return {name, "a time", help,
          [field](Config& c, const Value& v, Errors& e) {
            take(v, parse_time(v), (c.election.*field).emplace(), e);
          },
          [used](const Config& c) { return lockstep::to_text(used(machine_of(c))); }};
}

template <class Number>
Key points_key(std::string_view name, std::uint64_t high,
               std::optional<Number> ElectionConfig::*field,
               std::uint64_t (*used)(const advanced_bully::Config&), std::string_view help) {
  return {name, fmt::format("0 to {}", high), help,
          [field, high](Config& c, const Value& v, Errors& e) {
            std::uint64_t points = 0;
            take(v, parse_whole(v, 0, high), points, e);
            c.election.*field = static_cast<Number>(points);
          },
          [used](const Config& c) { return std::to_string(used(machine_of(c))); }};
}

using Election = advanced_bully::Config;

const std::vector<Key> table{
    id_key(),
    cluster_key(),
    members_key(),
    join_key(),
    secret_key("join_key", '!', "expected what lockstepctl members add printed",
               of_node(&Config::join_key),
               "Key from lockstepctl members add; required until this node is a voter"),
    text_key("join_as", of_node(&Config::join_as),
             "PEER/API of a new node that joins using admin.token instead of a join_key"),
    data_key(),
    listen_key("listen.peer", &Config::listen_peer, &Member::peer, "Listen address for peers"),
    listen_key("listen.api", &Config::listen_api, &Member::api, "Listen address for clients"),
    monitor_key(),
    names_key(),
    origins_key(),
    advertise_key(),

    word_key(
        "raft.profile", {"lan", "wan"},
        [](const Config& c) { return std::string(c.wide_area ? "wan" : "lan"); },
        [](Config& c, const std::string& word) { c.wide_area = word == "wan"; },
        "Defaults for the two Raft timings below; use wan for members on several continents"),
    election_timeout_key(),
    time_key("raft.heartbeat", of_raft(&raft::Config::heartbeat),
             "Interval between the Raft leader's heartbeats"),
    switch_key("raft.pre_vote", of_raft(&raft::Config::pre_vote),
               "Enable PreVote: a node checks that it could win before it starts an election"),
    switch_key("raft.check_quorum", of_raft(&raft::Config::check_quorum),
               "Make a leader step down when it loses contact with a majority"),
    switch_key("raft.check_disk", of_raft(&raft::Config::check_disk),
               "Make a leader step down when its disk stalls for an election timeout"),
    switch_key("raft.dynamic_quorum", of_raft(&raft::Config::dynamic_quorum),
               "Unsafe, for experiments: drop silent members from the quorum; can lose writes"),
    switch_key("raft.sticky", of_raft(&raft::Config::sticky),
               "Refuse votes while the current leader is still in contact"),
    choice_key(
        "raft.reads", {kv::Reads::read_index, kv::Reads::local, kv::Reads::lease},
        [](auto& c) -> auto& { return c.kv.reads; },
        "Read mode: lease skips the quorum check and relies on clocks; local is unsafe"),
    switch_key(
        "raft.follower_reads", [](auto& c) -> auto& { return c.follower_reads; },
        "Serve linearizable reads on a follower instead of redirecting them to the leader"),
    whole_key("raft.lease_margin_percent", 0, 99, of_raft(&raft::Config::lease_margin_percent),
              "Percentage by which a member's clock may outrun the leader's, for lease reads"),
    switch_key(
        "raft.sessions", [](auto& c) -> auto& { return c.kv.sessions; },
        "Deduplicate retried requests; false applies a retry again (unsafe, for experiments)"),
    time_key(
        "raft.session_idle", [](auto& c) -> auto& { return c.kv.session_idle; },
        "Time without a write after which a client session expires; the same on every member"),
    whole_key(
        "raft.max_answer_bytes", mib, tib, [](auto& c) -> auto& { return c.kv.max_answer_bytes; },
        "Maximum size of responses cached for retries; the largest sessions lose their oldest"),
    whole_key("raft.max_entries_per_message", 1, many,
              of_raft(&raft::Config::max_entries_per_message),
              "Maximum log entries per append message"),
    whole_key("raft.max_bytes_per_message", 1, largest_message,
              of_raft(&raft::Config::max_bytes_per_message),
              "Maximum bytes per append message; a larger entry is sent alone"),
    whole_key("raft.max_entries_in_flight", 1, many, of_raft(&raft::Config::max_entries_in_flight),
              "Maximum number of unacknowledged log entries per follower"),
    whole_key("raft.max_bytes_in_flight", 1, tib, of_raft(&raft::Config::max_bytes_in_flight),
              "Maximum size of the unacknowledged log entries per follower"),
    whole_key("raft.max_uncommitted_bytes", 1, tib, of_raft(&raft::Config::max_uncommitted_bytes),
              "Maximum size of uncommitted entries; above it, the leader refuses requests"),
    whole_key("raft.snapshot_bytes", 0, tib, of_raft(&raft::Config::snapshot_bytes),
              "Take a snapshot and compact the log after this many bytes are written, or after the "
              "size of the last snapshot if that is larger; 0 disables compaction"),
    whole_key(
        "raft.watch_bytes", 4096, 1024 * mib, [](auto& c) -> auto& { return c.kv.watch_bytes; },
        "Size of the history of recent changes, kept for watches that resume or fall behind"),

    time_key("request_timeout", of_node(&Config::request_timeout),
             "Time after which an unfinished operation gets HTTP 503 or 504"),
    keep_awake_key(),
    whole_key("limits.body_bytes", 1, largest_message, of_node(&Config::body_bytes),
              "Maximum size of a request body"),
    whole_key("limits.connections", 1, many, of_node(&Config::connections), "Max API connections"),
    whole_key("limits.memory_bytes", 0, 1024 * tib, of_node(&Config::memory_bytes),
              "Memory from which the memory budget is derived; 0: all that the process may use"),
    whole_key("limits.store_bytes", 0, 1024 * tib, of_node(&Config::store_bytes),
              "Store size above which new data gets HTTP 507; 0 derives it from memory and disk"),
    whole_key("limits.watches", 2, 10 * many, of_node(&Config::watches), "Max concurrent watches"),
    whole_key("wal.segment_bytes", mib, 1024 * mib, of_node(&Config::segment_bytes),
              "Size of each segment file of the write-ahead log"),
    whole_key("wal.checkpoint_bytes", 4096, tib, of_node(&Config::checkpoint_bytes),
              "Checkpoint and compact the records of the election or of file sharing after this "
              "many bytes are written, or after the size of the last checkpoint if that is larger"),
    tls_key("tls.certificate", &net::TlsFiles::certificate,
            "PEM certificate for peer TLS, issued for node-ID; set all three tls keys or none"),
    tls_key("tls.key", &net::TlsFiles::key, "PEM private key of tls.certificate"),
    tls_key("tls.authority", &net::TlsFiles::authority, "PEM CA of every member's certificate"),
    switch_key("https.enabled", of_https(&HttpsConfig::enabled),
               "Serve the API over HTTPS, with tls.certificate unless https.certificate is set"),
    text_key("https.certificate", of_https(&HttpsConfig::certificate),
             "PEM file with the client API's certificate and its chain; setting it enables HTTPS"),
    text_key("https.key", of_https(&HttpsConfig::key), "PEM private key of https.certificate"),
    text_key("https.authority", of_https(&HttpsConfig::authority),
             "PEM file of the CA that signs the members' https.certificate; used when joining"),
    text_key("https.client_authority", of_https(&HttpsConfig::client_authority),
             "PEM file of a CA; if set, clients must present a certificate signed by that CA"),
    secret_key("auth.first_token", '!',
               "expected a text of printable characters, without spaces and accents",
               of_node(&Config::first_token),
               "First admin token, the same on every member; makes authentication mandatory"),
    switch_key("insecure", of_node(&Config::insecure),
               "Allow other hosts to reach the API without HTTPS or tokens"),
    switch_key("datagrams", of_node(&Config::datagrams),
               "Send heartbeats over UDP always (true) or never (false); if unset and datagram_key "
               "is set, UDP is used where it gets through"),
    secret_key("datagram_key", ' ', "expected a text of printable characters, without accents",
               of_node(&Config::datagram_key), "Secret that authenticates UDP; required to use it"),
    // A client sends it in a header.
    secret_key(
        "admin.token", '!', "expected a text of printable characters, without spaces and accents",
        of_node(&Config::admin_token), "Token for admin requests; if unset, they are refused"),
    switch_key("admin.remote", of_node(&Config::admin_remote), "Allow remote admin requests"),
    switch_key("enable_faults", of_node(&Config::enable_faults),
               "Enable fault injection through POST /v1/admin/faults and /v1/admin/vote_twice"),
    whole_key("initial_level", raft::occurrences_level, raft::newest_level,
              of_node(&Config::initial_level),
              "Highest feature level at which a new cluster starts, the same on every member"),
    collector_key(),
    choice_key("log.level",
               {net::Level::debug, net::Level::info, net::Level::warning, net::Level::error},
               of_node(&Config::log_level), "Lowest severity that is logged"),
    word_key(
        "log.format", {"auto", "json", "text"}, [](const Config& c) { return c.log_format; },
        [](Config& c, const std::string& word) { c.log_format = word; },
        "Log format; auto uses text on a terminal and JSON elsewhere"),

    mode_key<quorum::Mode>(
        "election.quorum",
        {quorum::Mode::none, quorum::Mode::majority, quorum::Mode::byzantine,
         quorum::Mode::degraded},
        [](const Config& c) { return c.election.mode; },
        [](Config& c, std::optional<quorum::Mode> mode) { c.election.mode = mode; },
        "Quorum rule of the score-based leader election; off disables that election"),
    word_key(
        "election.profile", {"wan", "lan"},
        [](const Config& c) { return std::string(c.election.lan ? "lan" : "wan"); },
        [](Config& c, const std::string& word) { c.election.lan = word == "lan"; },
        "Defaults for the election's intervals and timeouts; lan is ten times faster than wan"),
    word_key(
        "election.leads", {"all", "election"},
        [](const Config& c) { return std::string(c.election.leads_all ? "all" : "election"); },
        [](Config& c, const std::string& word) { c.election.leads_all = word == "all"; },
        "Scope of the elected leader; all adds the store and message log, from feature level 3"),
    whole_key("election.f", 0, 333, of_election(&ElectionConfig::f),
              "Number of faulty or malicious members that a byzantine quorum tolerates"),
    weights_key(),
    text_key("election.keys", of_election(&ElectionConfig::keys),
             "Directory with the public key of every member"),
    text_key("election.secret", of_election(&ElectionConfig::secret),
             "File with this node's secret key"),
    whole_key("election.audit_bytes", 0, tib, of_election(&ElectionConfig::audit_bytes),
              "Audit database size above which the oldest events are dropped; 0 means unlimited"),
    whole_key("election.audit_days", 0, 36500, of_election(&ElectionConfig::audit_days),
              "Maximum age in days of events in the audit database; 0 means unlimited"),
    switch_key("election.predicts", of_election(&ElectionConfig::predicts),
               "Predict failures: ask a leader that is likely to fail to transfer leadership"),
    profile_time_key(
        "election.heartbeat", &ElectionConfig::heartbeat,
        [](const Election& e) { return e.heartbeat; }, "Interval between the leader's heartbeats"),
    profile_time_key(
        "election.timeout", &ElectionConfig::timeout,
        [](const Election& e) { return e.election_timeout; },
        "Time without a heartbeat after which the elected leader is considered dead"),
    profile_time_key(
        "election.answer_timeout", &ElectionConfig::answer_timeout,
        [](const Election& e) { return e.answer_timeout; },
        "Time to wait for votes; must be longer than the longest round trip"),
    profile_time_key(
        "election.coordinator_timeout", &ElectionConfig::coordinator_timeout,
        [](const Election& e) { return e.coordinator_timeout; }, "Time to wait for the winner"),
    profile_time_key(
        "election.lease", &ElectionConfig::lease, [](const Election& e) { return e.lease.length; },
        "Time for which a leader may act without hearing from a quorum; the same on every member"),
    profile_time_key(
        "election.lease_renewal", &ElectionConfig::lease_renewal,
        [](const Election& e) { return e.lease.renew_every; }, "Interval between lease renewals"),
    profile_time_key(
        "election.min_office", &ElectionConfig::min_office,
        [](const Election& e) { return e.min_office; },
        "Minimum time as leader before leadership is transferred to a member with a higher score"),
    profile_time_key(
        "election.cool_down", &ElectionConfig::cool_down,
        [](const Election& e) { return e.cool_down; },
        "Time for which a member that resigned or failed is passed over in elections"),
    points_key(
        "election.hysteresis", many, &ElectionConfig::hysteresis,
        [](const Election& e) { return static_cast<std::uint64_t>(e.hysteresis / 1000); },
        "Points by which a member's score must exceed the leader's for it to take over"),
    points_key(
        "election.id_weight", bully::largest_score_weight, &ElectionConfig::id_weight,
        [](const Election& e) { return std::uint64_t{e.score.weights.id}; },
        "Score points per unit of a member's ID; must be the same on every member"),

    mode_key<lamport::Mode>(
        "messages.mode", {lamport::Mode::replicated, lamport::Mode::multicast},
        [](const Config& c) {
          return c.messages.on ? std::optional(c.messages.machine.mode) : std::nullopt;
        },
        [](Config& c, std::optional<lamport::Mode> mode) {
          c.messages.on = mode.has_value();
          if (mode) c.messages.machine.mode = *mode;
        },
        "Message log mode: the leader (replicated) or each member (multicast) assigns timestamps"),
    time_key("messages.sync", of_messages(&lamport::Config::sync),
             "Interval at which each node reports its stored messages, so peers can detect gaps"),
    time_key("messages.patience", of_messages(&lamport::Config::patience),
             "Time after which an unacknowledged post gets HTTP 504"),
    whole_key("messages.keep_bytes", 0, tib, of_messages(&lamport::Config::keep_bytes),
              "Log size (text + 64 bytes each) above which old messages are dropped; 0: unlimited"),
    whole_key(
        "messages.keep_days", 0, 36500, [](auto& c) -> auto& { return c.messages.keep_days; },
        "Number of days after which this node drops a stored message; 0 means unlimited"),
    time_key("messages.heartbeat", of_bully(&bully::Config::heartbeat),
             "Interval between the heartbeats of the message log's leader"),
    time_key("messages.heartbeat_timeout", of_bully(&bully::Config::heartbeat_timeout),
             "Time without a heartbeat after which the message log's leader is considered dead"),
    time_key("messages.answer_timeout", of_bully(&bully::Config::answer_timeout),
             "Time to wait for a reply to ELECTION; must exceed the longest round trip"),
    time_key("messages.coordinator_timeout", of_bully(&bully::Config::coordinator_timeout),
             "Time to wait for the Bully COORDINATOR message after a reply"),
};
}  // namespace

const std::vector<Key>& keys() {
  static const std::vector<Key> all = [] {
    std::vector<Key> list = table;
    for (auto of : {file_keys, group_keys, agenda_keys, journal_keys})
      std::ranges::move(of(), std::back_inserter(list));
    return list;
  }();
  return all;
}

}  // namespace lockstep::node
