#include "node/config/keys.hpp"

#include <fmt/format.h>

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
constexpr auto of_search = [](auto member) {
  return [member](auto& c) -> auto& { return c.files.machine.search.*member; };
};
constexpr auto of_transfer = [](auto member) {
  return [member](auto& c) -> auto& { return c.files.machine.transfer.*member; };
};

constexpr std::uint64_t many = 1'000'000, mib = 1 << 20, tib = std::uint64_t{1} << 40;
// One value or message travels in one message between members, and those end at 32 MiB.
constexpr std::uint64_t largest_message = 16 * mib;

// Keys of a kind of their own.

Key id_key() {
  return {"id", "1 to 1000", "this node, one of members",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_id(v), c.id, e); },
          [](const Config& c) { return c.id == nobody ? "none" : std::to_string(c.id.value()); }};
}

Key cluster_key() {
  Key key = text_key("cluster", of_node(&Config::cluster),
                     "a name, the same on every member; members of another cluster are refused");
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
          "every member, and where other nodes and clients reach it; a list in a file", set,
          [](const Config& c) { return c.members.empty() ? "none" : to_text(c.members); }};
}

Key data_key() {
  Key key =
      text_key("data", of_node(&Config::data), "folder of the write-ahead log");
  key.set = [set = key.set](Config& c, const Value& v, Errors& e) {
    set(c, v, e);
    if (c.data.starts_with(' ') || c.data.ends_with(' '))
      e.add(v,
            "begins or ends with a blank; remove it, or write ./ before and / behind it if the "
            "folder is called so");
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
      "join", "HOST:PORT", "the API of a member that tells members and cluster, in their place",
      [](Config& c, const Value& v, Errors& e) { take(v, parse_address(v), c.join.emplace(), e); },
      [](const Config& c) { return c.join ? to_text(*c.join) : "none"; }};
}

Key monitor_key() {
  return {"listen.monitor", "HOST:PORT",
          "a further port for /livez, /readyz and /metrics: plain HTTP, without a token",
          [](Config& c, const Value& v, Errors& e) {
            take(v, parse_address(v), c.listen_monitor.emplace(), e);
          },
          [](const Config& c) { return c.listen_monitor ? to_text(*c.listen_monitor) : "none"; }};
}

Key collector_key() {
  return {"traces.collector", "HOST:PORT",
          "takes the spans of requests with a traceparent, as OTLP over plain HTTP",
          [](Config& c, const Value& v, Errors& e) {
            take(v, parse_address(v), c.trace_collector.emplace(), e);
          },
          [](const Config& c) { return c.trace_collector ? to_text(*c.trace_collector) : "none"; }};
}

Key names_key() {
  return {"listen.names", "NAME,…",
          "further names by which clients ask the members, the same on every member; *: any",
          [](Config& c, const Value& v, Errors& e) { take(v, parse_names(v), c.names, e); },
          [](const Config& c) {
            return c.names.empty() ? "none" : fmt::format("{}", fmt::join(c.names, ","));
          }};
}

Key origins_key() {
  return {"listen.origins", "URL,…",
          "where pages are served that may read and write here: a front end of your own",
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
      "advertise", "URL, or ID=URL,…", "what stands before the API, such as a proxy that ends TLS",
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
          "without a word of a leader, before a member stands; drawn anew for every wait", set,
          [range](const Config& c) { return to_text(range(c)); }};
}

Key keep_awake_key() {
  return {"keep_awake", "a time up to 100 ms",
          "for this long after each operation a processor is kept from halting; 0: never",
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
          "of the votes of members 1, 2, …; 1.0 each where there is none",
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
               "that lockstepctl members add printed; needed until this member votes"),
    text_key(
        "join_as", of_node(&Config::join_as),
        "PEER/API of a newcomer, which logs in at join with the admin.token and needs no join_key"),
    data_key(),
    listen_key("listen.peer", &Config::listen_peer, &Member::peer, "where to bind for other nodes"),
    listen_key("listen.api", &Config::listen_api, &Member::api, "where to bind for clients"),
    monitor_key(),
    names_key(),
    origins_key(),
    advertise_key(),

    word_key(
        "raft.profile", {"lan", "wan"},
        [](const Config& c) { return std::string(c.wide_area ? "wan" : "lan"); },
        [](Config& c, const std::string& word) { c.wide_area = word == "wan"; },
        "of the two times below: wan is for members on several continents"),
    election_timeout_key(),
    time_key("raft.heartbeat", of_raft(&raft::Config::heartbeat),
             "between two heartbeats of a leader"),
    switch_key("raft.pre_vote", of_raft(&raft::Config::pre_vote),
               "who would stand asks first whether it would win"),
    switch_key("raft.check_quorum", of_raft(&raft::Config::check_quorum),
               "a leader that hears no majority steps down"),
    switch_key("raft.check_disk", of_raft(&raft::Config::check_disk),
               "a leader whose disk keeps it waiting for an election timeout steps down"),
    switch_key("raft.dynamic_quorum", of_raft(&raft::Config::dynamic_quorum),
               "unsafe, for experiments: a leader does without silent members, and loses writes"),
    switch_key("raft.sticky", of_raft(&raft::Config::sticky),
               "votes are refused while a leader is heard"),
    choice_key(
        "raft.reads", {kv::Reads::read_index, kv::Reads::local, kv::Reads::lease},
        [](auto& c) -> auto& { return c.kv.reads; },
        "lease: without asking others, as safe as the clocks; local: unsafe, for experiments"),
    switch_key(
        "raft.follower_reads", [](auto& c) -> auto& { return c.follower_reads; },
        "as a follower it answers linearizable reads itself, and redirects none"),
    whole_key("raft.lease_margin_percent", 0, 99, of_raft(&raft::Config::lease_margin_percent),
              "by so much a member's clock may gain on its leader's, with reads by lease"),
    switch_key(
        "raft.sessions", [](auto& c) -> auto& { return c.kv.sessions; },
        "false: a retried request is applied again; unsafe, for experiments"),
    time_key(
        "raft.session_idle", [](auto& c) -> auto& { return c.kv.session_idle; },
        "a session without a write for so long ends; the same on every member"),
    whole_key(
        "raft.max_answer_bytes", mib, tib, [](auto& c) -> auto& { return c.kv.max_answer_bytes; },
        "of answers kept for retries; beyond it the sessions that keep most lose their oldest"),
    whole_key("raft.max_entries_per_message", 1, many,
              of_raft(&raft::Config::max_entries_per_message), "of the log, to a follower"),
    whole_key("raft.max_bytes_per_message", 1, largest_message,
              of_raft(&raft::Config::max_bytes_per_message), "a larger entry still travels, alone"),
    whole_key("raft.max_entries_in_flight", 1, many, of_raft(&raft::Config::max_entries_in_flight),
              "on their way to one follower"),
    whole_key("raft.max_bytes_in_flight", 1, tib, of_raft(&raft::Config::max_bytes_in_flight),
              "on their way to one follower"),
    whole_key("raft.max_uncommitted_bytes", 1, tib, of_raft(&raft::Config::max_uncommitted_bytes),
              "beyond it a leader refuses requests"),
    whole_key("raft.snapshot_bytes", 0, tib, of_raft(&raft::Config::snapshot_bytes),
              "written since the last snapshot, or as much as that has: the next one replaces the "
              "log; 0: it grows"),
    whole_key(
        "raft.watch_bytes", 4096, 1024 * mib, [](auto& c) -> auto& { return c.kv.watch_bytes; },
        "of the latest changes, kept for watches that go on or fall behind"),

    time_key("request_timeout", of_node(&Config::request_timeout),
             "after which an operation is answered 503 or 504"),
    keep_awake_key(),
    whole_key("limits.body_bytes", 1, largest_message, of_node(&Config::body_bytes),
              "the largest body of a request"),
    whole_key("limits.connections", 1, many, of_node(&Config::connections), "of clients at a time"),
    whole_key("limits.store_bytes", 0, 1024 * tib, of_node(&Config::store_bytes),
              "beyond it keys are answered 507; 0: by this machine's memory and disk"),
    whole_key("limits.watches", 2, 10 * many, of_node(&Config::watches), "at a time"),
    whole_key("wal.segment_bytes", mib, 1024 * mib, of_node(&Config::segment_bytes),
              "of a file of the write-ahead log"),
    whole_key("wal.checkpoint_bytes", 4096, tib, of_node(&Config::checkpoint_bytes),
              "written by the election or by files since their last checkpoint, or as much as that "
              "has: the next one replaces their records"),
    tls_key("tls.certificate", &net::TlsFiles::certificate,
            "PEM; its name is node-ID; all three files or none"),
    tls_key("tls.key", &net::TlsFiles::key, "PEM; of the certificate"),
    tls_key("tls.authority", &net::TlsFiles::authority, "PEM; who signs every member's"),
    switch_key("https.enabled", of_https(&HttpsConfig::enabled),
               "clients speak HTTPS; with tls.certificate, unless https.certificate is set"),
    text_key("https.certificate", of_https(&HttpsConfig::certificate),
             "PEM file, with its chain; setting it enables HTTPS"),
    text_key("https.key", of_https(&HttpsConfig::key), "PEM file; of that certificate"),
    text_key("https.authority", of_https(&HttpsConfig::authority),
             "PEM file; who signs the members' https.certificate, for one that joins"),
    text_key("https.client_authority", of_https(&HttpsConfig::client_authority),
             "PEM file; clients must show a certificate that it signed"),
    secret_key("auth.first_token", '!',
               "expected a text of printable characters, without spaces and accents",
               of_node(&Config::first_token),
               "closes the cluster, and is its first admin's token; the same on every member"),
    switch_key("insecure", of_node(&Config::insecure),
               "it is meant that other machines reach the API without HTTPS or tokens"),
    switch_key("datagrams", of_node(&Config::datagrams),
               "heartbeats always travel over UDP, or never; unset with a datagram_key: where it "
               "gets through"),
    secret_key("datagram_key", ' ', "expected a text of printable characters, without accents",
               of_node(&Config::datagram_key), "authenticates datagrams, and is needed with them"),
    // A client sends it in a header.
    secret_key("admin.token", '!',
               "expected a text of printable characters, without spaces and accents",
               of_node(&Config::admin_token), "without it the admin calls are refused"),
    switch_key("admin.remote", of_node(&Config::admin_remote), "admin calls from other machines"),
    switch_key("enable_faults", of_node(&Config::enable_faults),
               "POST /v1/admin/faults and /v1/admin/vote_twice work"),
    collector_key(),
    choice_key("log.level",
               {net::Level::debug, net::Level::info, net::Level::warning, net::Level::error},
               of_node(&Config::log_level), "the least severe lines that are written"),
    word_key(
        "log.format", {"auto", "json", "text"}, [](const Config& c) { return c.log_format; },
        [](Config& c, const std::string& word) { c.log_format = word; },
        "auto: text on a terminal, JSON elsewhere"),

    mode_key<quorum::Mode>(
        "election.quorum",
        {quorum::Mode::none, quorum::Mode::majority, quorum::Mode::byzantine,
         quorum::Mode::degraded},
        [](const Config& c) { return c.election.mode; },
        [](Config& c, std::optional<quorum::Mode> mode) { c.election.mode = mode; },
        "whose votes elect; off: the node runs no election"),
    word_key(
        "election.profile", {"wan", "lan"},
        [](const Config& c) { return std::string(c.election.lan ? "lan" : "wan"); },
        [](Config& c, const std::string& word) { c.election.lan = word == "lan"; },
        "of the times below: lan is ten times faster"),
    word_key(
        "election.leads", {"all", "election"},
        [](const Config& c) { return std::string(c.election.leads_all ? "all" : "election"); },
        [](Config& c, const std::string& word) { c.election.leads_all = word == "all"; },
        "all: from level 3 on the elected one leads the store and the message log as well"),
    whole_key("election.f", 0, 333, of_election(&ElectionConfig::f),
              "how many members may lie or fail in a byzantine quorum"),
    weights_key(),
    text_key("election.keys", of_election(&ElectionConfig::keys),
             "folder of every member's public key"),
    text_key("election.secret", of_election(&ElectionConfig::secret),
             "file of this member's own secret"),
    whole_key("election.audit_bytes", 0, tib, of_election(&ElectionConfig::audit_bytes),
              "beyond it the audit database drops its oldest events; 0: none"),
    whole_key("election.audit_days", 0, 36500, of_election(&ElectionConfig::audit_days),
              "older events are dropped from it; 0: none"),
    switch_key("election.predicts", of_election(&ElectionConfig::predicts),
               "members ask a leader that they expect to fail to hand over"),
    profile_time_key(
        "election.heartbeat", &ElectionConfig::heartbeat,
        [](const Election& e) { return e.heartbeat; }, "between two heartbeats of a leader"),
    profile_time_key(
        "election.timeout", &ElectionConfig::timeout,
        [](const Election& e) { return e.election_timeout; },
        "after so much silence a leader counts as dead"),
    profile_time_key(
        "election.answer_timeout", &ElectionConfig::answer_timeout,
        [](const Election& e) { return e.answer_timeout; },
        "for votes, longer than the longest round trip"),
    profile_time_key(
        "election.coordinator_timeout", &ElectionConfig::coordinator_timeout,
        [](const Election& e) { return e.coordinator_timeout; }, "for the winner to say so"),
    profile_time_key(
        "election.lease", &ElectionConfig::lease, [](const Election& e) { return e.lease.length; },
        "how long a leader may act without hearing a quorum, the same on every member"),
    profile_time_key(
        "election.lease_renewal", &ElectionConfig::lease_renewal,
        [](const Election& e) { return e.lease.renew_every; }, "how often it asks for it"),
    profile_time_key(
        "election.min_office", &ElectionConfig::min_office,
        [](const Election& e) { return e.min_office; },
        "before a leader hands back to a fitter member"),
    profile_time_key(
        "election.cool_down", &ElectionConfig::cool_down,
        [](const Election& e) { return e.cool_down; },
        "for how long one that resigned or failed is passed over"),
    points_key(
        "election.hysteresis", many, &ElectionConfig::hysteresis,
        [](const Election& e) { return static_cast<std::uint64_t>(e.hysteresis / 1000); },
        "points by which a member must be fitter than the leader to be handed the office"),
    points_key(
        "election.id_weight", bully::largest_score_weight, &ElectionConfig::id_weight,
        [](const Election& e) { return std::uint64_t{e.score.weights.id}; },
        "points of fitness for each step of a member's id, the same on every member"),

    mode_key<lamport::Mode>(
        "messages.mode", {lamport::Mode::replicated, lamport::Mode::multicast},
        [](const Config& c) {
          return c.messages.on ? std::optional(c.messages.machine.mode) : std::nullopt;
        },
        [](Config& c, std::optional<lamport::Mode> mode) {
          c.messages.on = mode.has_value();
          if (mode) c.messages.machine.mode = *mode;
        },
        "who stamps messages: a leader, or everybody; off: the node keeps none"),
    time_key("messages.sync", of_messages(&lamport::Config::sync),
             "between two words of what a member holds, by which others learn of gaps"),
    time_key("messages.patience", of_messages(&lamport::Config::patience),
             "after which a post is answered 504"),
    whole_key("messages.keep_bytes", 0, tib, of_messages(&lamport::Config::keep_bytes),
              "of texts, and 64 for each: beyond it the oldest messages are dropped; 0: none"),
    whole_key(
        "messages.keep_days", 0, 36500, [](auto& c) -> auto& { return c.messages.keep_days; },
        "messages that have been here for longer are dropped; 0: none"),
    time_key("messages.heartbeat", of_bully(&bully::Config::heartbeat),
             "between two heartbeats of a leader"),
    time_key("messages.heartbeat_timeout", of_bully(&bully::Config::heartbeat_timeout),
             "after so much silence a leader counts as dead"),
    time_key("messages.answer_timeout", of_bully(&bully::Config::answer_timeout),
             "for an answer to ELECTION, longer than the longest round trip"),
    time_key("messages.coordinator_timeout", of_bully(&bully::Config::coordinator_timeout),
             "for COORDINATOR after an answer"),

    word_key(
        "files.mode", {"off", "on"},
        [](const Config& c) { return std::string(c.files.on ? "on" : "off"); },
        [](Config& c, const std::string& word) { c.files.on = word == "on"; },
        "on: the shared folder is offered to other members, and theirs can be fetched"),
    text_key(
        "files.shared", [](auto& c) -> auto& { return c.files.shared; },
        "the shared folder; without it files/shared below data"),
    whole_key("files.ttl", 1, flood::SearchConfig{}.max_ttl, of_search(&flood::SearchConfig::ttl),
              "hops a search goes unless it says otherwise"),
    time_key("files.answers_within", of_search(&flood::SearchConfig::answers_within),
             "how long a search waits for hits"),
    time_key("files.settles_after", of_search(&flood::SearchConfig::settles_after),
             "since its first hit, until a search answers and a fetch begins"),
    whole_key("files.max_searches", 1, 65'535, of_search(&flood::SearchConfig::max_open),
              "under way at a time; others wait"),
    whole_key("files.max_files", 1, 65'535, of_transfer(&flood::TransferConfig::max_files),
              "offered by this member"),
    whole_key("files.max_fetches", 1, 65'535, of_transfer(&flood::TransferConfig::max_fetches),
              "on their way here at a time; others wait"),
    whole_key("files.max_queued", 0, 65'535, of_transfer(&flood::TransferConfig::max_queued),
              "fetches that wait; more are answered 503"),
    whole_key("files.first_searches", 1, flood::TransferConfig{}.max_searches,
              of_transfer(&flood::TransferConfig::first_searches),
              "in vain, until a fetch says that nobody has the file"),
    whole_key("files.max_sources", 1, 64, of_transfer(&flood::TransferConfig::max_sources),
              "of one file at a time"),
    whole_key("files.window", 1, 64, of_transfer(&flood::TransferConfig::window),
              "chunks of 64 KiB asked of one source at a time"),
    time_key("files.chunk_timeout", of_transfer(&flood::TransferConfig::chunk_timeout),
             "after which a chunk is asked of another source"),
};

}  // namespace

const std::vector<Key>& keys() {
  static const std::vector<Key> all = [] {
    std::vector<Key> both = table;
    for (auto of : {group_keys, agenda_keys}) std::ranges::move(of(), std::back_inserter(both));
    return both;
  }();
  return all;
}

}  // namespace lockstep::node
