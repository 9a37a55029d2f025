// `lockstepctl lock`: a command that runs only while this process holds a lock.
#include "clients/cpp/lock.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <stdexcept>

#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/servers.hpp"
#include "node/cmd/lockstepctl/timed_command.hpp"
#include "node/cmd/lockstepctl/words.hpp"

namespace lockstep::ctl {
namespace {

struct LockWords {
  std::string name;
  std::vector<std::string> command;
  node::LockOptions options;
};

constexpr auto between_looks_at_lock = std::chrono::milliseconds(20);

int exit_code_of(const node::StoreError& error) {
  switch (error.kind) {
    case node::StoreError::Kind::unreachable: return exit_no_server;
    case node::StoreError::Kind::refused:
    case node::StoreError::Kind::fenced_out: return exit_refused;
    case node::StoreError::Kind::failed: return exit_failed;
    case node::StoreError::Kind::unknown: return exit_unknown;
  }
  return exit_internal;
}

std::unique_ptr<node::Lock> take_lock(const Common& common, LockWords words) {
  words.options.note = fmt::format("process {} at {}", getpid(), net::asio::ip::host_name());
  try {
    node::RemoteStore store(members(common), common.timeout);
    if (auto lock = node::Lock::take(store, words.name, words.options)) return lock;
  } catch (const node::StoreError& error) {
    throw Stop(exit_code_of(error), fmt::format("the command was not run: {}", error.what()));
  } catch (const std::invalid_argument& error) {
    throw Stop(exit_usage, error.what());
  }
  throw Stop(exit_no, fmt::format("another client holds the lock, and the command was not run; "
                                  "`lockstepctl get {}{}` shows the holder",
                                  kv::lock_prefix, words.name));
}

// Until nothing of it is left. Whether it ended while the lock could be counted on.
bool run_while_held(TimedCommand& command, const node::Lock& lock, Duration time_to_live) {
  using Clock = TimedCommand::Clock;
  const std::chrono::nanoseconds ttl(time_to_live.ns());
  // A process takes a moment to die, and the leader's clock may be faster than this one.
  const auto margin = ttl / 10;
  const auto grace = std::min<std::chrono::nanoseconds>(ttl / 5, std::chrono::seconds(30));
  command.start("LOCKSTEP_FENCING_TOKEN=" + lock.token(), lock.until() - margin);
  const auto is_safe = [&] { return Clock::now() < lock.until() - margin - grace; };
  while (!command.exit_code() && is_safe()) {
    command.allow(lock.until() - margin);
    command.wait(between_looks_at_lock);
  }
  const bool held = is_safe() && command.exit_code();
  const auto last = Clock::now() + grace;
  command.signal(SIGTERM);
  while (!command.is_gone()) {
    command.allow(std::min(last, lock.until() - margin));
    command.wait(between_looks_at_lock);
  }
  return held;
}

int run_locked(const Common& common, const LockWords& words) {
  TimedCommand command(words.command);
  const auto lock = take_lock(common, words);
  const bool held = run_while_held(command, *lock, words.options.ttl);
  const std::string trouble = lock->trouble();
  try {
    lock->release();
  } catch (const node::StoreError& error) {
    fmt::print(stderr, "lockstepctl: the lock will not be released until its lease expires: {}\n",
               error.what());
  }
  if (held) return *command.exit_code();
  throw Stop(exit_lock_lost,
             fmt::format("the lock {} was lost, and the command was ended: {}; a longer --ttl "
                         "tolerates longer outages",
                         words.name, trouble.empty() ? "no keep-alive came in time" : trouble));
}

}  // namespace

Word lock_word(const Common& common) {
  Word word("lock", "Run a command while holding a lock");
  word.more = R"(lockstepctl lock nightly -- ./backup.sh --all

The command has the lock's fencing token in LOCKSTEP_FENCING_TOKEN, gets the signals that this
program gets, and its exit code is this program's. Where the lease cannot be kept alive, its
process group gets SIGTERM, then SIGKILL, before the lease can have ended: exit code 75. What it
leaves in that group is ended likewise before the lock is released.)";
  auto& words = word.keep<LockWords>();
  word.argument("NAME", words.name, "Lock name: up to 200 letters, digits and ._-/");
  word.argument("COMMAND…", words.command, "Command and its arguments, after --");
  word.flag("--ttl TIME", ttl_into(words.options.ttl),
            "Time until the lock is released if its holder dies (default: 15s)");
  const auto into_wait = [&words](const std::string& text) {
    const bool none = text == "0" || parse_duration(text) == Duration{};
    words.options.wait = none ? Duration{} : parse_time(text);
  };
  word.flag("--wait TIME", command_line::read_by(into_wait),
            "Time to wait for the lock; 0 does not wait (default: wait forever)");
  asks_servers(word, common, [&] { return run_locked(common, words); });
  return word;
}

}  // namespace lockstep::ctl
