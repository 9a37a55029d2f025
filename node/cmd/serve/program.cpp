#include "node/cmd/serve/program.hpp"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

#include "core/text/one_line.hpp"
#include "node/cmd/serve/controlled.hpp"
#include "node/cmd/serve/describe.hpp"
#include "node/cmd/serve/standalone.hpp"
#include "node/config/exposure.hpp"
#include "node/crypto/key_files.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/utc_text.hpp"
#include "sim/real/keys.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/registry.hpp"
#include "support/command_line/word.hpp"

namespace lockstep::serve {
namespace {

using command_line::BadUsage;
using command_line::BadValue;

class StderrLog final : public net::Log {
 public:
  explicit StderrLog(net::Level least) : least_(least) {}

  void write(net::Level level, std::string_view message, std::vector<net::Field> fields) override {
    if (level < least_) return;
    std::string line = fmt::format("{} {}: {}", sim::utc_text(std::chrono::system_clock::now()),
                                   name_of(level), message);
    for (const net::Field& field : fields)
      std::visit([&](const auto& value) { line += fmt::format(" {}={}", field.key, value); },
                 field.value);
    std::fputs((text::one_line(line) + "\n").c_str(), stderr);
  }

 private:
  net::Level least_;
};

real::Address read_address(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0 || text.find_first_of("= ") != std::string::npos)
    throw BadValue("expected HOST:PORT, as in 10.0.0.1:7000 or [::1]:7000");
  std::string host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return {host,
          static_cast<std::uint16_t>(command_line::read_whole(text.substr(colon + 1), 1, 65535))};
}

real::Connect read_members(const std::string& text) {
  real::Connect all;
  std::istringstream list(text);
  for (std::string member; std::getline(list, member, ',');) {
    const real::Address address = read_address(member);
    if (std::count(all.members.begin(), all.members.end(), address) > 0)
      throw BadValue("expected a different address for each node");
    all.members.push_back(address);
  }
  return all;
}

command_line::Value not_empty(std::string& to) {
  return command_line::read_by([&to](const std::string& text) {
    if (text.empty()) throw BadValue("expected a value that is not empty");
    to = text;
  });
}

command_line::Value directory_ids(std::vector<FolderId>& to) {
  command_line::Value value = command_line::read_by([&to](const std::string& text) {
    if (to.size() == 8) throw BadValue("expected at most 8 directories");
    to.emplace_back(text == "unknown" ? 0 : command_line::read_whole(text, 1, UINT32_MAX));
  });
  value.repeats = true;
  return value;
}

struct Flags {
  std::string file;
  std::vector<std::string> overrides;
  std::uint32_t id = 0;
  real::Connect members;
  net::TlsFiles tls;
  std::string secret_key, public_keys;
  NodeOptions node;
  ClientOptions clients;
  HttpSettings http;
  std::string token_file;
  net::ServerCertificate https;
  bool requires_data = false;
  bool needs_http = false;         // one of the port's flags was given
  std::vector<std::string> empty;  // flags whose empty value leaves a feature off
};

// An unset variable in a script must not silently switch a protection off.
void add_file_flag(command_line::Word& word, Flags& flags, const std::string& name, std::string& to,
                   const char* help) {
  word.flag(name + " FILE", command_line::read_by([&flags, &to, name](const std::string& text) {
              if (text.empty()) flags.empty.push_back(name);
              to = text;
            }),
            help);
}

Duration read_timeout(const std::string& text) {
  const auto timeout = parse_duration(text);
  if (!timeout || *timeout <= Duration() || *timeout > seconds(86'400))
    throw BadValue("expected a duration of at most a day, such as '30 s'");
  return *timeout;
}

std::string read_token(const std::string& path) {
  constexpr std::size_t shortest = 16, longest = 1024;
  std::ifstream file(path);
  if (!file) throw BadUsage("cannot read --http-token-file " + path + "; check the path");
  std::string token(2 * longest, '\0');
  file.read(token.data(), std::ssize(token));
  token.resize(static_cast<std::size_t>(file.gcount()));
  token.erase(token.find_last_not_of(" \t\r\n") + 1);
  const auto is_printable = [](char c) { return c > ' ' && c <= '~'; };
  if (token.size() < shortest || token.size() > longest ||
      !std::all_of(token.begin(), token.end(), is_printable)) {
    throw BadUsage(
        fmt::format("{} must hold one word of {} to {} printable characters; create it "
                    "with: openssl rand -hex 32",
                    path, shortest, longest));
  }
  return token;
}

std::optional<HttpSettings> read_http(const Flags& flags, std::uint32_t nodes, net::Log& log) {
  HttpSettings http = flags.http;
  if (flags.https.certificate.empty() != flags.https.key.empty())
    throw BadUsage("HTTPS needs --https-certificate and --https-key; give both");
  if (!flags.https.key.empty()) http.tls = flags.https;
  if (!http.members.empty() && http.members.size() != nodes) {
    throw BadUsage(fmt::format("the scenario has {} nodes, but --http-members lists {}; list all",
                               nodes, http.members.size()));
  }
  if (http.listen.host.empty() && !http.members.empty()) http.listen = http.members[flags.id - 1];
  if (http.listen.host.empty()) {
    if (flags.needs_http || http.tls || !flags.token_file.empty())
      throw BadUsage("the HTTP options need a port; add --http PORT or --http-members LIST");
    return std::nullopt;
  }
  if (!flags.token_file.empty()) http.token = read_token(flags.token_file);
  if (node::is_here({http.listen.host, http.listen.port})) return http;
  if (http.token.empty()) {
    throw BadUsage(
        fmt::format("other hosts could reach the HTTP port at {}; add --http-token-file "
                    "FILE, or listen on 127.0.0.1",
                    http.listen.host));
  }
  if (!http.tls)
    log.warning("the HTTP token travels in clear text; add --https-certificate and --https-key");
  return http;
}

std::shared_ptr<const sim::SigningKeys> read_keys(const Flags& flags,
                                                  const sim::Scenario& scenario) {
  if (!real::needs_keys(scenario)) {
    if (flags.secret_key.empty() && flags.public_keys.empty()) return nullptr;
    throw BadUsage(scenario.protocol + " takes no keys; omit --secret-key and --public-keys");
  }
  if (flags.secret_key.empty() || flags.public_keys.empty())
    throw BadUsage(scenario.protocol +
                   " is a Byzantine protocol; create keys with lockstepctl keygen, and add "
                   "--secret-key FILE --public-keys DIR");
  node::Errors errors;
  const auto keyring = node::read_keyring(flags.public_keys, flags.secret_key, errors);
  if (!keyring) throw BadUsage(errors.text());
  if (keyring->self != NodeId(flags.id))
    throw BadUsage(fmt::format("{} is the key of node {}; use the key of node {}", flags.secret_key,
                               keyring->self.value(), flags.id));
  sim::SigningKeys keys{keyring->scheme};
  keys.secret_keys[keyring->self] = keyring->secret;
  // Other keys in the directory are left out, so that their owners cannot vote.
  for (NodeId member(1); member <= NodeId(scenario.nodes); ++member) {
    const quorum::PublicKey* const key = keyring->keys.find(member);
    if (key == nullptr)
      throw BadUsage(fmt::format("{0} has no public key of node {1}; copy node-{1}.pub there",
                                 flags.public_keys, member.value()));
    keys.public_keys[member] = *key;
  }
  return std::make_shared<const sim::SigningKeys>(std::move(keys));
}

void warn_of_ignored_keys(const sim::Scenario& scenario, net::Log& log) {
  const sim::Json written = sim::Json::parse(scenario.resolved);
  std::string ignored;
  for (const char* key : {"network", "disk", "processors", "workload", "faults", "down", "twins",
                          "rounds", "adversary", "edits", "expect"}) {
    if (written.contains(key)) ignored.append(ignored.empty() ? "" : ", ").append(key);
  }
  if (ignored.empty()) return;
  log.warning("a node that you start yourself ignores these keys of the scenario: " + ignored +
              "; they apply to 'lockstep run'");
}

int serve(const Flags& flags) {
  Console& console = Console::take_over();
  sim::Scenario scenario =
      sim::load_scenario(flags.file, sim::overrides_from(flags.file, flags.overrides, {}));
  const auto& members = flags.members.members;
  if (members.size() != scenario.nodes)
    throw BadUsage(
        fmt::format("the scenario has {} nodes, but --members lists {}; list them all, "
                    "or add --set nodes=N",
                    scenario.nodes, members.size()));
  if (flags.id > scenario.nodes)
    throw BadUsage(fmt::format("there is no node {}; use --id 1 to {}", flags.id, scenario.nodes));
  scenario.keys = read_keys(flags, scenario);
  NodeOptions options = flags.node;
  const int missing =
      flags.tls.certificate.empty() + flags.tls.key.empty() + flags.tls.authority.empty();
  if (missing == 1 || missing == 2)
    throw BadUsage("TLS needs --tls-certificate, --tls-key and --tls-authority; give all three");
  if (missing == 0) options.tls = flags.tls;

  real::Configure& settings = options.settings;
  settings.node = NodeId(flags.id);
  if (settings.cluster.empty()) settings.cluster = scenario.protocol;
  if (settings.cluster.size() > 255) throw BadUsage("--cluster is too long; use at most 255 bytes");
  if (settings.listen.host.empty()) settings.listen = members[flags.id - 1];
  settings.journal_setup = real::setup_for(scenario, settings.node);
  StderrLog log(net::Level::info);
  warn_of_ignored_keys(scenario, log);
  for (const std::string& name : flags.empty)
    log.warning(name + " is empty, and therefore has no effect; give it a value, or omit it");
  ClientOptions clients = flags.clients;
  clients.http = read_http(flags, scenario.nodes, log);
  if (flags.requires_data && !has_log(settings.data)) {
    throw net::StorageFailed(settings.data +
                             ": there is no log; check the path and that the disk is mounted, or "
                             "omit --require-data for the first start");
  }
  run_standalone(scenario, options, flags.members, clients, console.output(), log);
  return 0;
}

// `--describe FILE [PATH=VALUE…]`, like `--controlled`, is only for Lockstep's own commands.
int print_description(const std::string& file, const std::vector<std::string>& settings) {
  OutputQueue& output = Console::take_over().output();  // the protocol may print while it loads
  const sim::Scenario scenario = sim::load_scenario(file, sim::overrides_from(file, settings, {}));
  return output.push(describe_scenario(scenario) + "\n") ? 0 : sim::exit_internal;
}

void add_client_flags(command_line::Word& word, Flags& flags) {
  using command_line::read_by;
  word.flag("--json", flags.clients.prints_json,
            "print each answer, notice and refusal as a line of JSON");
  word.flag("--request-bytes N",
            command_line::within(flags.clients.request_bytes, 1, ClientOptions::most_request_bytes),
            "maximum size of a request");
  word.flag("--http ADDRESS", read_by([&flags](const std::string& text) {
              const bool is_port = text.find_first_not_of("0123456789") == std::string::npos;
              flags.http.listen = read_address(is_port ? "127.0.0.1:" + text : text);
            }),
            "serve requests, health and metrics at HOST:PORT, or at a PORT of 127.0.0.1 (default: "
            "this node's entry in --http-members, or no HTTP)");
  word.flag("--http-members LIST", read_by([&flags](const std::string& text) {
              if (text.empty()) flags.empty.emplace_back("--http-members");
              flags.http.members = read_members(text).members;
            }),
            "HTTP address of every node in order, for redirects to the leader");
  add_file_flag(
      word, flags, "--http-token-file", flags.token_file,
      "token that HTTP clients must send; required unless the address is a loopback address");
  word.flag("--http-timeout DURATION", read_by([&flags](const std::string& text) {
              flags.http.timeout = read_timeout(text);
              flags.needs_http = true;
            }),
            "how long an HTTP request waits for its reply (default: 10 s)");
  add_file_flag(word, flags, "--https-certificate", flags.https.certificate,
                "certificate of the HTTP port");
  add_file_flag(word, flags, "--https-key", flags.https.key, "private key of that certificate");
}

int read_command_line(int argc, char** argv) {
  using command_line::read_by;
  using command_line::within;
  Flags flags;
  real::Configure& settings = flags.node.settings;
  command_line::Word word(real::node_program,
                          "Run one node of any protocol on real sockets and a real disk. Read "
                          "requests from stdin, and print answers and notices. Optionally serve "
                          "clients over HTTP.");
  word.argument("FILE", flags.file, "scenario file with the protocol, its config and its setup");
  word.flag("--id N", within(flags.id, 1, 65535), "number of this node").required = true;
  word.flag("--members LIST",
            read_by([&](const std::string& text) { flags.members = read_members(text); }),
            "HOST:PORT of every node in order, separated by commas")
      .required = true;
  word.flag("--data DIR", not_empty(settings.data), "directory of the write-ahead log").required =
      true;
  word.flag("--require-data", flags.requires_data, "refuse to start with an empty data directory");
  word.flag("--replaces ID", directory_ids(flags.node.replaces),
            "make the peers accept this data directory in place of a lost one, at the risk of lost "
            "writes; may be repeated");
  word.flag("--listen HOST:PORT",
            read_by([&](const std::string& text) { settings.listen = read_address(text); }),
            "address to listen on (default: this node's entry in --members)");
  word.flag("--cluster NAME", settings.cluster,
            "refuse nodes and data of other clusters (default: the protocol's name)");
  word.flag("--set PATH=VALUE", flags.overrides, "override a scenario value; may be repeated");
  word.flag("--journal DIR", settings.journal,
            "record the node's inputs for lockstep replay; a journal is as secret as the data");
  word.flag("--journal-bytes N",
            within(flags.node.journal_bytes, net::JournalOptions::least_bytes, INT64_MAX),
            "maximum size of the journal");
  word.flag("--secret-key FILE", flags.secret_key,
            "this node's Ed25519 key, for a Byzantine protocol; a journal includes it");
  word.flag("--public-keys DIR", flags.public_keys, "directory with the public keys of all nodes");
  add_file_flag(word, flags, "--tls-certificate", flags.tls.certificate,
                "certificate with the name node-<id>");
  add_file_flag(word, flags, "--tls-key", flags.tls.key, "private key of that certificate");
  add_file_flag(word, flags, "--tls-authority", flags.tls.authority,
                "authority that signed all certificates");
  add_client_flags(word, flags);
  word.runs([&] { return serve(flags); });
  return command_line::start(word, argc, argv);
}

}  // namespace

int program(int argc, char** argv, std::vector<sim::Protocol> more) {
  const auto report = [](const std::exception& error, int code) {
    fmt::print(stderr, "{}: {}\n", real::node_program, error.what());
    return code;
  };
  try {
    for (sim::Protocol& protocol : more) sim::add_protocol(std::move(protocol));
    if (argc >= 3 && argv[1] == std::string_view("--describe"))
      return print_description(argv[2], {argv + 3, argv + argc});
    if (argc != 2 || argv[1] != std::string_view("--controlled"))
      return read_command_line(argc, argv);
    StderrLog log(net::Level::warning);
    run_controlled(log);
    return 0;
  } catch (const sim::ScenarioError& error) {
    return report(error, sim::exit_bad_scenario);
  } catch (const net::StorageFailed& error) {
    return report(error, sim::exit_cannot_create);
  } catch (const net::JournalUnusable& error) {
    return report(error, sim::exit_cannot_create);
  } catch (const std::exception& error) {
    return report(error, sim::exit_internal);
  }
}

}  // namespace lockstep::serve
