#include "node/config/config.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <set>

#include "core/base/check.hpp"
#include "node/config/json_file.hpp"
#include "node/config/keys.hpp"
#include "node/config/parse.hpp"

namespace lockstep::node {
namespace {

// What lockstepctl and ./lockstep read; their children inherit it.
bool belongs_to_others(const std::string& name) {
  constexpr std::array others{"LOCKSTEP_SERVERS",      "LOCKSTEP_SYSTEM_PATH", "LOCKSTEP_TOKEN",
                              "LOCKSTEP_AUTHORITY",    "LOCKSTEP_CERTIFICATE", "LOCKSTEP_KEY",
                              "LOCKSTEP_FENCING_TOKEN", "LOCKSTEP_PYTHON"};
  return std::find(others.begin(), others.end(), name) != others.end();
}

// Takes values from each source in turn, then looks at them together.
class Loader {
 public:
  explicit Loader(std::string file) : file_(std::move(file)) {
    for (const Key& key : keys()) loaded_.origins[std::string(key.name)] = "default";
  }

  void read_file() {
    if (file_.empty()) return;
    if (const auto root = read_json_file(file_, errors_)) {
      walk(*root);
    } else {
      unreadable_ = true;
    }
  }

  void read_variable(const std::string& name, const std::string& text) {
    if (name.rfind("LOCKSTEP_", 0) != 0 || belongs_to_others(name)) return;
    std::vector<std::string> known;
    for (const Key& key : keys()) {
      known.push_back(variable_of(key.name));
      if (known.back() == name) return take_word(key, name, text);
    }
    errors_.add(name, "", "unknown variable; " + suggestion(name, known));
  }

  void read_flag(const std::string& typed, const std::string& text) {
    std::string name = typed.substr(std::min(typed.find_first_not_of('-'), typed.size()));
    std::replace(name.begin(), name.end(), '-', '_');
    const Key* key = find_key(name);
    if (key == nullptr) {
      errors_.add("--" + name, "", "unknown flag; " + suggestion(name, key_names()));
    } else {
      take_word(*key, "--" + name, key->is_switch && text.empty() ? "true" : text);
    }
  }

  Loaded finish() {
    if (loaded_.config.wide_area) take_wide_area_times();
    // What is missing may stand in the part of the file that could not be read.
    if (!unreadable_) look_at_all();
    if (errors_.count() > 0) throw ConfigError(errors_.text());
    return std::move(loaded_);
  }

 private:
  void take(const Key& key, const Value& value) {
    const std::size_t before = errors_.count();
    key.set(loaded_.config, value, errors_);
    if (errors_.count() > before) refused_.emplace(key.name);
    loaded_.origins[std::string(key.name)] = value.place;
  }

  void take_word(const Key& key, const std::string& place, const std::string& text) {
    take(key, Value{Value::Kind::word, text, std::string(key.name), place, "", {}});
  }

  // A round trip of 300 ms fits five times into the shortest wait, and into the spread of the
  // waits, on which it depends how often two stand at once.
  void take_wide_area_times() {
    for (const auto& [name, time] : {std::pair("raft.election_timeout", "1500..3000 ms"),
                                     std::pair("raft.heartbeat", "150 ms")}) {
      if (loaded_.origins.at(name) == "default") take_word(*find_key(name), "raft.profile", time);
    }
  }

  void walk(const Value& object) {
    for (const Value& value : object.children) {
      const std::string group = value.path + ".";
      const bool is_group = std::any_of(keys().begin(), keys().end(), [&](const Key& key) {
        return key.name.substr(0, group.size()) == group;
      });
      // A name with a dot inside makes the path of another key.
      const Key* key = value.name.find('.') == std::string::npos ? find_key(value.path) : nullptr;
      if (key != nullptr) {
        take(*key, value);
      } else if (!is_group) {
        errors_.add(value, "unknown key; " + hint(object, value));
      } else if (value.kind != Value::Kind::object) {
        errors_.add(value, "expected an object { … } of its keys");
      } else {
        walk(value);
      }
    }
  }

  static std::string hint(const Value& object, const Value& unknown) {
    const std::string prefix = object.path.empty() ? "" : object.path + ".";
    std::vector<std::string> beside;
    for (const Key& key : keys()) {
      const std::string_view name = key.name;
      const std::size_t dot = name.rfind('.');
      if (name == unknown.path ||
          (dot != std::string_view::npos && name.substr(dot + 1) == unknown.name))
        return fmt::format("write it as \"{}\": {{ \"{}\": … }} at the top level",
                           name.substr(0, dot), name.substr(dot + 1));
      if (name.substr(0, prefix.size()) != prefix) continue;
      const std::string_view rest = name.substr(prefix.size());
      const std::string next(rest.substr(0, rest.find('.')));
      if (beside.empty() || beside.back() != next) beside.push_back(next);
    }
    return suggestion(unknown.name, beside);
  }

  // Given, and not refused.
  [[nodiscard]] bool good(const std::string& key) const {
    return loaded_.origins.at(key) != "default" && !refused_.contains(key);
  }

  void fail(const std::string& key, const std::string& message) {
    const std::string& origin = loaded_.origins.at(key);
    errors_.add(origin == "default" ? file_ : origin, key, message);
  }

  void look_at_all() {
    for (const std::string key : {"id", "members", "data"}) {
      if (key == "members" && loaded_.config.join) continue;
      if (loaded_.origins.at(key) == "default") {
        fail(key, fmt::format("is not set; write it into the file, or set {} or --{}",
                              variable_of(key), key));
      }
    }
    const bool has_members = good("id") && good("members");
    if (has_members) look_at_members();
    if (refused_.empty()) {
      look_at_raft();
      look_at_security();
      look_at_joining();
      if (has_members && loaded_.config.election.mode) look_at_election();
      if (has_members && loaded_.config.messages.on) look_at_messages();
      if (has_members && loaded_.config.files.on) look_at_files();
      look_at_groups(has_members && !loaded_.config.join);
    }
  }

  void look_at_members() {
    const Config& config = loaded_.config;
    std::vector<std::uint32_t> ids;
    for (const Member& member : config.members) ids.push_back(member.id.value());
    if (std::find(ids.begin(), ids.end(), config.id.value()) == ids.end()) {
      return fail(
          "id", fmt::format("{} is not one of the members {}; add it to members, or choose one of "
                            "those IDs. To join a running cluster, set join instead of members, "
                            "and unset LOCKSTEP_MEMBERS",
                            config.id.value(), fmt::join(ids, ", ")));
    }
    look_at_addresses();
    const Address peer = config.listen_peer.value_or(config.self().peer);
    if (peer == config.listen_api.value_or(config.self().api))
      fail(good("listen.api") ? "listen.api" : "listen.peer",
           fmt::format("peers and clients cannot both use {}; choose another port", to_text(peer)));
  }

  // What others are told of: one member alone may be called anything.
  void look_at_addresses() {
    const Config& config = loaded_.config;
    for (const Member& member : config.members) {
      for (const auto& [address, name] : {std::pair{member.peer, "peer"}, {member.api, "api"}}) {
        if (config.members.size() == 1 || !stands_for_any(address.host)) continue;
        fail("members",
             fmt::format("the {} address {} of member {} cannot be reached by other hosts; use the "
                         "host's own address, and put {} into listen.{} on that member",
                         name, to_text(address), member.id.value(), to_text(address), name));
      }
    }
    for (const auto& [id, url] : config.advertise.each) {
      const auto is_it = [id = id](const Member& member) { return member.id == id; };
      if (std::none_of(config.members.begin(), config.members.end(), is_it))
        fail("advertise", fmt::format("{} is not a member; list only member IDs", id.value()));
    }
    const bool all =
        config.advertise.each.empty() || config.advertise.each.size() >= config.members.size();
    if (!all)
      fail("advertise", "lacks a member; give one URL for each member, or a single URL for all");
  }

  void look_at_raft() {
    const auto& raft = loaded_.config.kv.raft;
    const std::string flaw = raft::flaw_in(raft);
    if (flaw.empty()) return look_at_largest_value();
    fail(good("raft.heartbeat") ? "raft.heartbeat" : "raft.election_timeout",
         fmt::format("{}, but they are {} and {}; change one", flaw,
                     lockstep::to_text(raft.heartbeat),
                     to_text(Range{raft.election_timeout_low, raft.election_timeout_high})));
  }

  // No heartbeat leaves while a member copies and writes a value: 1 ms for each 64 KiB.
  void look_at_largest_value() {
    const Config& config = loaded_.config;
    const auto& raft = config.kv.raft;
    const Duration needed = milliseconds(static_cast<std::int64_t>(config.body_bytes / 65536));
    if (config.members.size() < 2 || needed <= raft.election_timeout_low) return;
    fail(good("limits.body_bytes") ? "limits.body_bytes" : "raft.election_timeout",
         fmt::format("a value of {} bytes would delay heartbeats for longer than the election "
                     "timeout {}; lower this limit, or raise the timeout to at least {}",
                     config.body_bytes,
                     to_text(Range{raft.election_timeout_low, raft.election_timeout_high}),
                     lockstep::to_text(needed)));
  }

  void look_at_election() {
    const Config& config = loaded_.config;
    const auto count = static_cast<std::uint32_t>(config.members.size());
    advanced_bully::Config machine = machine_config(config.election, config.cluster);
    const std::uint32_t highest = config.members.back().id.value();
    // They go by id, and only those of members count.
    if (const auto by_id = std::exchange(machine.weights, {}); by_id.size() >= highest) {
      for (const Member& member : config.members)
        machine.weights.push_back(by_id[member.id.value() - 1]);
    } else if (!by_id.empty()) {
      return fail("election.quorum",
                  fmt::format("weights must be empty or have one entry for each node; the ids "
                              "go up to {}",
                              highest));
    }
    // A cluster that is joined may be on its way to that many.
    if (config.join) machine.f = 0;
    const std::string flaw = advanced_bully::refusal(machine, count);
    if (!flaw.empty()) fail("election.quorum", flaw);
    for (const auto& [key, path] : {std::pair{"election.keys", config.election.keys},
                                    std::pair{"election.secret", config.election.secret}}) {
      if (path.empty()) fail(key, "is missing; lockstepctl keygen makes the keys of a node");
    }
  }

  void look_at_messages() {
    const Config& config = loaded_.config;
    const auto count = static_cast<std::uint32_t>(config.members.size());
    if (count > lamport::most_members)
      return fail("members", fmt::format("the message log supports at most {} members; use fewer",
                                         lamport::most_members));
    if (const auto flaw = lamport::refusal(config.messages.machine); !flaw.empty())
      fail("messages.mode", std::string(flaw));
  }

  void look_at_files() {
    const Config& config = loaded_.config;
    if (const auto flaw = flood::refusal(config.files.machine); !flaw.empty())
      fail("files.mode", std::string(flaw));
  }

  void look_at_groups(bool founds) {
    const Config& config = loaded_.config;
    const GroupsConfig& groups = config.groups;
    if (groups.count > 0 && !groups.shards.empty())
      fail("groups.count", "cannot be combined with groups.shards; set only one of them");
    if (!groups.members.empty() && !groups.is_on())
      fail("groups.members", "needs groups.shards or groups.count; set one");
    for (const auto& [name, ids] : groups.members) {
      for (const NodeId id : ids) {
        const auto is_it = [id](const Member& member) { return member.id == id; };
        if (founds && std::none_of(config.members.begin(), config.members.end(), is_it))
          fail("groups.members",
               fmt::format("{} of {} is not in members; name one that is", id.value(), name));
      }
    }
  }

  void look_at_joining() {
    const Config& config = loaded_.config;
    if (!config.join_as.empty() && !config.join)
      fail("join_as", "needs join, the API address of a running member; set it");
    if (config.join_key.size() > 64)
      fail("join_key", "is too long; use the key that lockstepctl members add printed");
  }

  // Whether the files are what they should be, the server says when it reads them.
  void look_at_https() {
    Config& config = loaded_.config;
    HttpsConfig& https = config.https;
    const bool has_own = !https.certificate.empty() || !https.key.empty();
    if (!good("https.enabled")) https.enabled = has_own;
    if (!https.enabled) {
      if (!https.client_authority.empty())
        fail("https.client_authority", "needs HTTPS; set https.enabled or https.certificate");
    } else if (has_own) {
      if (https.certificate.empty() || https.key.empty())
        fail(https.key.empty() ? "https.key" : "https.certificate",
             "is missing; set https.certificate and https.key, or neither");
    } else if (config.tls) {
      https.certificate = config.tls->certificate;
      https.key = config.tls->key;
    } else {
      fail("https.enabled", "needs a certificate; set https.certificate and https.key, or tls.*");
    }
  }

  void look_at_security() {
    Config& config = loaded_.config;
    if (!good("datagrams"))
      config.datagrams = config.datagram_probes = !config.datagram_key.empty();
    if (config.datagrams && config.datagram_key.empty())
      fail("datagrams", "needs datagram_key, the same secret text on every member; set it");
    if (!config.first_token.empty() && config.first_token.size() < 16)
      fail("auth.first_token", "is shorter than 16 characters; openssl rand -hex 32 makes one");
    look_at_https();
    if (!config.tls) return;
    const std::pair<std::string, std::string> files[] = {
        {"tls.certificate", config.tls->certificate},
        {"tls.key", config.tls->key},
        {"tls.authority", config.tls->authority}};
    for (const auto& [key, path] : files) {
      if (path.empty()) {
        fail(key, "is missing; set tls.certificate, tls.key and tls.authority, or none of them");
      } else if (std::ifstream in(path); !in || in.peek() == std::ifstream::traits_type::eof()) {
        fail(key, "the file " + in_quotes(path) +
                      " cannot be read or is empty; check its path and its permissions");
      }
    }
  }

  std::string file_;
  Loaded loaded_;
  Errors errors_;
  std::set<std::string, std::less<>> refused_;
  bool unreadable_ = false;
};

}  // namespace

bool stands_for_any(const std::string& host) {
  return host.find_first_not_of("0.:") == std::string::npos;
}

const Member& Config::self() const {
  const auto found = std::find_if(members.begin(), members.end(),
                                  [&](const Member& member) { return member.id == id; });
  check(found != members.end(), "this node is one of the members");
  return *found;
}

Loaded load_config(const std::string& file, const std::map<std::string, std::string>& environment,
                   const std::vector<std::pair<std::string, std::string>>& flags) {
  Loader loader(file);
  loader.read_file();
  for (const auto& [name, text] : environment) loader.read_variable(name, text);
  for (const auto& [name, text] : flags) loader.read_flag(name, text);
  return loader.finish();
}

std::string print_config(const Loaded& loaded) {
  constexpr std::size_t widest = 40;  // a longer value moves its own origin only
  std::size_t name_width = 0, value_width = 0;
  for (const Key& key : keys()) {
    name_width = std::max(name_width, key.name.size());
    const std::size_t size = key.show(loaded.config).size();
    if (size <= widest) value_width = std::max(value_width, size);
  }
  std::string text;
  for (const Key& key : keys()) {
    text += fmt::format("{:<{}} = {:<{}}   ({})\n", key.name, name_width, key.show(loaded.config),
                        value_width, one_line(loaded.origins.at(std::string(key.name))));
  }
  return text;
}

}  // namespace lockstep::node
