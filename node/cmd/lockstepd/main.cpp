// lockstepd: runs one member of a cluster (docs/reference/configuration.md).
#include <fmt/core.h>
#include <malloc.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <map>
#include <new>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/config/config.hpp"
#include "node/config/exposure.hpp"
#include "node/config/keys.hpp"
#include "node/config/open_files.hpp"
#include "node/config/processor_quota.hpp"
#include "node/crypto/certificates.hpp"
#include "node/membership/join.hpp"
#include "node/server/node.hpp"
#include "node/services/election/keyring.hpp"
#include "node/system/version.hpp"
#include "node/telemetry/async_log.hpp"
#include "support/allocator/small_blocks.hpp"
#include "support/command_line/word.hpp"

namespace {

using namespace lockstep;

constexpr int exit_internal = 70;
constexpr int exit_disk = 74;
constexpr int exit_taken = 75;
constexpr int exit_damaged = 76;
constexpr int exit_configuration = 78;
constexpr int exit_hung_up = 128 + SIGHUP;  // as a shell has it; systemd starts the node again

// Segments of the log, peers, strangers at the peers' port, monitors, and what is being opened.
constexpr std::size_t files_besides_clients = 330;

constexpr const char* exit_codes = R"(Exit codes:
  0    clean shutdown after SIGTERM
  64   invalid command line
  70   internal error
  74   the disk failed
  75   the data directory or an address is in use, or no cluster answers at the join address
  76   the log is damaged
  78   invalid configuration, or too little memory for the log
  129  the terminal was closed
  137  an admin injected a crash (enable_faults))";

struct Flags {
  std::string file;
  std::vector<std::pair<std::string, std::string>> keys;
  bool bootstrap = false, coordinator = false, check = false, print = false, version = false;
};

std::map<std::string, std::string> lockstep_environment() {
  std::map<std::string, std::string> found;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    if (text.starts_with("LOCKSTEP_"))
      found[text.substr(0, text.find('='))] = text.substr(text.find('=') + 1);
  }
  return found;
}

std::optional<quorum::Keyring> keyring_for(const node::Config& config) {
  if (!config.election.mode) return std::nullopt;
  return node::keyring_of(config);
}

// SIG_BLOCK: a SIGHUP waits until the node listens for it.
void mask_hang_up(int how) {
  sigset_t hang_up;
  sigemptyset(&hang_up);
  sigaddset(&hang_up, SIGHUP);
  pthread_sigmask(how, &hang_up, nullptr);
}

int serve(const node::Loaded& loaded, std::optional<quorum::Keyring> keyring, const Flags& flags) {
  mask_hang_up(SIG_BLOCK);
  node::Config config = loaded.config;
  config.groups.is_coordinator = flags.coordinator;
  const bool terminal = isatty(STDERR_FILENO) != 0;
  const bool json = config.log_format == "json" || (config.log_format == "auto" && !terminal);
  node::AsyncLog::Options options;
  options.json = json;
  options.least = config.log_level;
  options.node = config.id;
  node::AsyncLog log(STDERR_FILENO, options);
  const auto failed = [&](int code, const char* what) {
    log.error(what, {{"exit_code", code}});
    return code;
  };
  const std::size_t ports = config.listen_agenda ? 2 : 1;
  const auto wanted = ports * config.connections + files_besides_clients;
  if (const auto allowed = node::allow_open_files(wanted); allowed < wanted) {
    // Clients must not take the descriptors that the log and the peers need.
    const auto reserved = std::min<std::size_t>(files_besides_clients, allowed / 2);
    config.connections =
        std::clamp<std::size_t>((allowed - reserved) / ports, 1, config.connections);
    log.warning("fewer open files are allowed than limits.connections needs; raise the hard limit",
                {{"allowed", allowed}, {"wanted", wanted}, {"connections", config.connections}});
  }
  if (loaded.origins.at("keep_awake") == "default" && node::has_processor_quota()) {
    config.keep_awake = Duration();
    log.info(
        "not keeping a processor awake, because a CPU quota applies; set keep_awake to override "
        "this");
  }
  try {
    std::optional<node::Node> node;
    try {
      node.emplace(config, std::move(keyring), log);
      if (flags.bootstrap) node->found();
      node->reads_configuration_by([&] {
        auto read = node::load_config(flags.file, lockstep_environment(), flags.keys);
        if (read.config.keep_awake == loaded.config.keep_awake)
          read.config.keep_awake = config.keep_awake;
        if (read.config.connections == loaded.config.connections)
          read.config.connections = config.connections;
        return read.config;
      });
      mask_hang_up(SIG_UNBLOCK);
      node->start();
      allocator::keep_small_blocks();
    } catch (const net::StorageFailed&) {
      throw;
    } catch (const node::ConfigError& error) {
      return failed(exit_configuration, error.what());
    } catch (const std::bad_alloc&) {
      return failed(exit_configuration,
                    "there is too little memory to start: raise the limit of the process or of the "
                    "service (MemoryMax=), or give the machine more");
    } catch (const std::runtime_error& error) {
      return failed(exit_taken, error.what());  // an address, or certificates
    }
    return node->run() == SIGHUP ? exit_hung_up : 0;
  } catch (const net::LogLocked& error) {
    return failed(exit_taken, error.what());
  } catch (const net::LogForeign& error) {
    return failed(exit_configuration, error.what());
  } catch (const net::LogTooLarge& error) {
    return failed(exit_configuration, error.what());
  } catch (const net::LogDamaged& error) {
    return failed(exit_damaged, error.what());
  } catch (const net::StorageFailed& error) {
    return failed(exit_disk, error.what());
  } catch (const std::exception& error) {
    return failed(exit_internal, error.what());
  }
}

// What a coordinator keeps there is of no use to its next start.
class Scratch {
 public:
  Scratch() {
    std::error_code untold;
    path_ = (std::filesystem::temp_directory_path(untold) / "lockstep-coordinator-XXXXXX").string();
    if (untold || mkdtemp(path_.data()) == nullptr)
      throw node::ConfigError("--coordinator: cannot create a temporary directory; set TMPDIR");
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch() {
    std::error_code left;  // to whoever cleans there
    std::filesystem::remove_all(path_, left);
  }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

void become_coordinator(Flags& flags, const Scratch& scratch) {
  flags.keys.emplace_back("data", scratch.path());
  flags.keys.emplace_back("id", "1000");
  const char* const needs =
      "--coordinator: needs --join with the API address of a member, and --join_as PEER/API with "
      "the coordinator's own addresses";
  node::Config config;
  try {
    config = node::load_config(flags.file, lockstep_environment(), flags.keys).config;
  } catch (const node::ConfigError& error) {
    throw node::ConfigError(fmt::format("{}\n{}", error.what(), needs));
  }
  if (!config.join || config.join_as.empty()) throw node::ConfigError(needs);
  if (!config.groups.hold.empty())
    throw node::ConfigError("--coordinator: a coordinator holds no group; remove groups.hold");
  if (!flags.check && !flags.print)
    flags.keys.back().second = std::to_string(node::id_to_join_with(config).value());
}

// What the cluster tells counts as if it had been given as flags.
node::Loaded load_and_join(Flags& flags) {
  node::Loaded loaded = node::load_config(flags.file, lockstep_environment(), flags.keys);
  if (flags.print && access((loaded.config.data + "/identity").c_str(), F_OK) == 0)
    loaded.origins["members"] +=
        "; used for the first start only: the membership is now stored in the log, see lockstepctl "
        "members";
  if (!loaded.config.join || flags.check || flags.print) return loaded;
  if (flags.bootstrap)
    throw node::ConfigError(
        "--bootstrap: a node cannot both bootstrap and join a cluster; remove --bootstrap or join");
  const node::Joined joined = node::join(loaded.config);
  flags.keys.emplace_back("cluster", joined.cluster);
  flags.keys.emplace_back("members", joined.members);
  if (!joined.key.empty()) flags.keys.emplace_back("join_key", joined.key);
  return node::load_config(flags.file, lockstep_environment(), flags.keys);
}

void check_https(const node::Config& config) {
  try {
    if (const auto shown = node::certificate_for_clients(config)) net::check_certificate(*shown);
  } catch (const std::runtime_error& error) {
    throw node::ConfigError(std::string("https: ") + error.what());
  }
}

int run(Flags flags) {
  if (flags.version) {
    fmt::print("lockstepd {} ({})\n", node::version_text(), node::commit_text());
    return 0;
  }
  try {
    std::optional<Scratch> scratch;
    if (flags.coordinator) become_coordinator(flags, scratch.emplace());
    const node::Loaded loaded = load_and_join(flags);
    auto keyring = keyring_for(loaded.config);
    if (!flags.print) check_https(loaded.config);
    if (flags.check) {
      const auto flaws = node::flaws_in_certificate(loaded.config, std::time(nullptr));
      if (!flaws.empty()) throw node::ConfigError(node::text_of(flaws, loaded.origins));
    }
    if (flags.print) fmt::print("{}", node::print_config(loaded));
    if (flags.check && !flags.print) fmt::print("the configuration is good\n");
    if (flags.check) {
      const auto end = node::certificate_end(loaded.config);
      if (const std::string soon = node::ending_soon(end, std::time(nullptr)); !soon.empty())
        fmt::print(stderr, "warning: tls.certificate: {}\n", soon);
      const auto https_end = node::https_certificate_end(loaded.config);
      if (const std::string soon = node::ending_soon(https_end, std::time(nullptr)); !soon.empty())
        fmt::print(stderr, "warning: https.certificate: {}\n", soon);
      if (const std::string open = node::exposure_of(loaded.config, false); !open.empty())
        fmt::print(stderr, "warning: unless the cluster already has tokens, {}\n", open);
    }
    if (flags.print || flags.check) return 0;
    return serve(loaded, std::move(keyring), flags);
  } catch (const node::ConfigError& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_configuration;
  } catch (const node::NobodyToJoin& error) {
    fmt::print(stderr, "{}\n", error.what());
    return exit_taken;
  } catch (const net::FileError& error) {
    fmt::print(stderr, "{}: the data directory must belong to this user and have free space\n",
               error.what());
    return exit_disk;
  }
}

}  // namespace

int main(int argc, char** argv) {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGXFSZ, SIG_IGN);  // a limit on file sizes is a full disk, not the end
  // Buffers grow and shrink with every burst; giving their pages back each time costs more.
  mallopt(M_TRIM_THRESHOLD, 4 << 20);
  // Before there is a second thread. One with its own arena keeps its own memory, and takes 64 MiB
  // of a limited address space, perhaps just after the start has reckoned with them.
  mallopt(M_ARENA_MAX, 1);
  command_line::Word program("lockstepd", "Run one node of a Lockstep cluster.");
  Flags flags;
  program.flag("--config FILE", flags.file, "Configuration file; flags override its values");
  program.flag("--bootstrap", flags.bootstrap,
               "Bootstrap a new cluster; use once, on the first start of one member");
  program.flag("--coordinator", flags.coordinator,
               "Run as a stateless router that forwards client requests to the groups of the "
               "cluster at --join");
  program.flag("--check-config", flags.check,
               "Validate the configuration and exit with 0 (valid) or 78 (invalid)");
  program.flag("--print-config", flags.print,
               "Print every configuration value and where it came from");
  program.flag("--version", flags.version, "Print the version");
  program.others = &flags.keys;
  const node::Config defaults;
  for (const node::Key& key : node::keys())
    program.known_others.emplace_back(
        fmt::format("--{}", key.name),
        fmt::format("{} ({}; default {})", key.help, key.takes, key.show(defaults)));
  program.more = exit_codes;
  program.runs([&] { return run(flags); });
  return command_line::start(program, argc, argv);
}
