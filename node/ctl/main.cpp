// lockstepctl: the client of a Lockstep cluster (docs/reference/lockstepctl.md).
#include <fmt/core.h>

#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <utility>
#include <vector>

#include "node/ctl/cluster.hpp"
#include "node/ctl/exit_codes.hpp"
#include "node/ctl/words.hpp"

namespace {

using namespace lockstep::ctl;

constexpr const char* exit_codes = R"(Exit codes:
  0   done
  1   no: the key is missing, nothing was swapped, the log or a backup is damaged,
      the audit trail was changed, a file that is to be made is there already,
      an experiment found a flaw, another holds the lock, a position is too old,
      a server is not ready
  2   unknown: it may have taken effect, or may yet
  3   failed: no leader answered in time, and nothing was changed;
      of a status: nobody who answers knows a leader
  64  the command is wrong
  66  no log can be read in that folder, no audit trail, backup, key or
      certificate in that file
  69  no server can be reached
  70  internal error
  74  the answer cannot be written to stdout, or a key, backup or result not to its file
  75  the lock was lost, and its command ended; otherwise lock has the command's code
  77  the server refuses: a value above limits.body_bytes, the token or its roles, a full
      store, admin.remote, enable_faults, a call that it does not know

Without --token and LOCKSTEP_TOKEN the token is that of LOCKSTEP_ADMIN_TOKEN.
A value that starts with "-" comes after "--": lockstepctl put KEY -- -x)";

Word command_line_of(Common& common) {
  Word program("lockstepctl", "The client of a Lockstep cluster.");
  program.more = exit_codes;
  program
      .flag("--servers HOST:PORT,…", common.servers,
            "API addresses (one is enough); https://HOST:PORT for TLS")
      .variable = "LOCKSTEP_SERVERS";
  program.flag("--json", common.json, "answers as JSON");
  // The flag, or its own variable, goes before the one that has always held the admin's.
  if (const char* const admin = std::getenv("LOCKSTEP_ADMIN_TOKEN")) common.login.token = admin;
  const auto into_token = [&common](const std::string& text) { common.login.token = text; };
  program.flag("--token TOKEN", lockstep::command_line::read_by(into_token), "sent with every call")
      .variable = "LOCKSTEP_TOKEN";
  auto& trust = common.login.trust;
  program.flag("--authority FILE", trust.authority, "who signed the servers' certificates")
      .variable = "LOCKSTEP_AUTHORITY";
  program.flag("--certificate FILE", trust.certificate, "of this client, where servers want one")
      .variable = "LOCKSTEP_CERTIFICATE";
  program.flag("--key FILE", trust.key, "of that certificate").variable = "LOCKSTEP_KEY";
  program.flag("--timeout TIME", time_into(common.timeout), "of an operation, 5s unless said");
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
