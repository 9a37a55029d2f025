// What an operator chooses about a node. Read from a file (JSON with comments), then LOCKSTEP_…
// variables, then flags; the later wins (docs/reference/configuration.md lists the keys).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "core/kv/config.hpp"
#include "core/raft/configuration.hpp"
#include "net/log/log.hpp"
#include "net/transport/transport.hpp"
#include "node/config/advertise.hpp"
#include "node/config/agenda.hpp"
#include "node/config/election.hpp"
#include "node/config/files.hpp"
#include "node/config/groups.hpp"
#include "node/config/messages.hpp"

namespace lockstep::node {

struct Address {
  std::string host;
  std::uint16_t port = 0;
  friend bool operator==(const Address&, const Address&) = default;
};

// "0.0.0.0", "::" and "0": every address of the machine that listens.
[[nodiscard]] bool stands_for_any(const std::string& host);

struct Member {
  NodeId id;
  Address peer;  // where other nodes reach it
  Address api;   // where clients reach it
};

// For clients. Once it is loaded, `enabled` says whether there is any, and the files are filled in.
struct HttpsConfig {
  bool enabled = false;
  std::string certificate, key;
  std::string authority;         // of other members' certificates, for who joins
  std::string client_authority;  // not empty: clients show a certificate
};

struct Config {
  NodeId id;
  std::string cluster = "lockstep";
  std::vector<Member> members;                     // this node among them; ids ascend
  std::string data;                                // folder
  std::optional<Address> join;  // API of a member that tells `members` and `cluster`
  std::string join_key;
  std::string join_as;  // PEER/API, with which it logs in there; empty: an operator has added it
  std::optional<Address> listen_peer, listen_api;  // where to bind; the member's own if absent
  std::optional<Address> listen_monitor, listen_agenda;
  std::vector<std::string> names;  // of members to clients, beside `members`; lower case; "*": any
  std::vector<std::string> origins;  // of pages that may ask, as browsers write them
  Advertised advertise;
  kv::Config kv;
  ElectionConfig election;
  MessagesConfig messages;
  FilesConfig files;
  GroupsConfig groups;
  AgendaConfig agenda;
  bool wide_area = false;                 // raft.profile, whose times stand in `kv`
  bool follower_reads = false;            // a follower answers linearizable reads itself
  Duration request_timeout = seconds(5);  // of a client's operation
  std::size_t body_bytes = 1024 * 1024;
  std::size_t connections = 4096;
  std::uint64_t store_bytes = 0;   // 0: by this machine's memory and disk
  std::uint64_t memory_bytes = 0;  // 0: all that this process may use
  std::size_t watches = 100'000;
  std::uint64_t segment_bytes = 64 * 1024 * 1024;
  std::uint64_t checkpoint_bytes = 4 * 1024 * 1024;
  std::string journal;  // a directory; empty: nothing is recorded
  std::uint64_t journal_bytes = std::uint64_t{1} << 30;
  Duration keep_awake = microseconds(500);  // a processor, after each operation; 0: never
  std::optional<net::TlsFiles> tls;
  HttpsConfig https;
  std::string first_token;  // not empty: this member is never open
  bool insecure = false;    // others may reach it without HTTPS or tokens
  bool datagrams = false;
  bool datagram_probes = false;  // nobody asked for them, so nobody has opened a firewall
  std::string datagram_key;
  std::string admin_token;    // empty: the admin calls are refused
  bool admin_remote = false;  // admin calls from other machines, too
  bool enable_faults = false;
  std::optional<Address> trace_collector;  // none: no spans are made
  net::Level log_level = net::Level::info;
  std::string log_format = "auto";  // json, text; auto: text on a terminal
  std::uint32_t initial_level = raft::newest_level;

  [[nodiscard]] const Member& self() const;
};

// Every error, one line each: file:line:col: key: what is wrong and what to do.
struct ConfigError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Where values come from: "lockstepd.json:12:3", "LOCKSTEP_DATA", "--data", "default".
using Origins = std::map<std::string, std::string>;

struct Loaded {
  Config config;
  Origins origins;
};

// `file` may be empty. `flags` holds key and text as typed, in order. Throws ConfigError.
[[nodiscard]] Loaded load_config(const std::string& file,
                                 const std::map<std::string, std::string>& environment,
                                 const std::vector<std::pair<std::string, std::string>>& flags);

// The effective configuration, a line a key with its origin; secrets as "(set)".
[[nodiscard]] std::string print_config(const Loaded& loaded);

}  // namespace lockstep::node
