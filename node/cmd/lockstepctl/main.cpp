// lockstepctl: the client of a Lockstep cluster (docs/reference/lockstepctl.md).
#include <fmt/core.h>

#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <utility>
#include <vector>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"

namespace {

using namespace lockstep::ctl;

constexpr const char* exit_codes = R"(Exit codes:
  0   success
  1   negative result: the key is missing, cas did not swap, the log or a backup is damaged,
      the audit trail was changed, an output file already exists, an experiment found a
      flaw, another client holds the lock, a watch position is too old, or a server is not ready
  2   unknown result: the operation may have taken effect, or may still do so
  3   failed: no leader answered in time, and nothing was changed;
      for status subcommands: no responding member knows a leader
  64  invalid command line
  66  unreadable input: the directory has no log, or the file is not an audit trail,
      backup, key or certificate
  69  no server can be reached
  70  internal error
  74  cannot write to stdout, or cannot write a key, backup or result file
  75  the lock was lost and its command was stopped; otherwise lock exits with the
      command's exit code
  77  the server refuses the request: a value exceeds limits.body_bytes, the token is invalid
      or lacks a role, the store is full, admin.remote or enable_faults is off, or the
      server does not support the request

If neither --token nor LOCKSTEP_TOKEN is set, LOCKSTEP_ADMIN_TOKEN is used.
Put "--" before a value that starts with "-": lockstepctl put KEY -- -x)";

Word command_line_of(Common& common) {
  Word program("lockstepctl", "Command-line client for a Lockstep cluster.");
  program.more = exit_codes;
  program
      .flag("--servers HOST:PORT,…", common.servers,
            "API addresses of the members (one is enough); use https://HOST:PORT for TLS")
      .variable = "LOCKSTEP_SERVERS";
  program.flag("--json", common.json, "Print results as JSON");
  // The flag, or its own variable, goes before the one that has always held the admin's.
  if (const char* const admin = std::getenv("LOCKSTEP_ADMIN_TOKEN")) common.login.token = admin;
  const auto into_token = [&common](const std::string& text) { common.login.token = text; };
  program
      .flag("--token TOKEN", lockstep::command_line::read_by(into_token),
            "Authentication token to send with every request")
      .variable = "LOCKSTEP_TOKEN";
  auto& trust = common.login.trust;
  program
      .flag("--authority FILE", trust.authority,
            "Certificate of the CA that signed the servers' certificates")
      .variable = "LOCKSTEP_AUTHORITY";
  program
      .flag("--certificate FILE", trust.certificate,
            "Client certificate, for servers that require one")
      .variable = "LOCKSTEP_CERTIFICATE";
  program.flag("--key FILE", trust.key, "Private key of the client certificate").variable =
      "LOCKSTEP_KEY";
  program.flag("--timeout TIME", time_into(common.timeout),
               "Timeout for each operation (default: 5s)");
  const auto add = [&](std::vector<Word> words) {
    std::move(words.begin(), words.end(), std::back_inserter(program.words));
  };
  add({status_word(common), ready_word(common)});
  add(key_words(common));
  add({list_word(common), watch_word(common), lock_word(common), tokens_word(common)});
  add(admin_words(common));
  add(member_words(common));
  add(group_words(common));
  add({election_word(common), messages_word(common), files_word(common), bench_word(common),
       experiment_word(common), wal_word(common), backup_word(common), restore_word(common),
       recover_word(), audit_word(common), keygen_word(common)});
  return program;
}

}  // namespace

int main(int argc, char** argv) {
  int code = 0;
  try {
    Common common;
    code = lockstep::command_line::start(command_line_of(common), argc, argv);
  } catch (const Stop& stop) {
    fmt::print(stderr, "lockstepctl: {}\n", stop.what());
    code = stop.code;
  } catch (const std::exception& error) {
    fmt::print(stderr, "lockstepctl: internal error: {}\n", error.what());
    code = exit_internal;
  }
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    fmt::print(stderr, "lockstepctl: the answer cannot be written to stdout\n");
    code = exit_cannot_write;
  }
  return code;
}
