#include "clients/cpp/store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <thread>
#include <utility>

#include "clients/cpp/find_members.hpp"
#include "net/driver/alarm.hpp"
#include "net/true_random.hpp"

namespace lockstep::node {
namespace {

using Kind = StoreError::Kind;

// A leader keeps the question for a while when nothing has happened, unless it has too many.
constexpr Duration between_questions = milliseconds(100);

kv::ClientConfig config_within(Duration timeout) {
  kv::ClientConfig config;
  config.timeout = timeout;
  // Even a short time is to reach beyond a member that is silent.
  config.attempt_timeout = std::min(config.attempt_timeout, timeout / 2);
  config.backoff_high = std::clamp(timeout / 8, config.backoff_low, config.backoff_high);
  return config;
}

StoreError lack_of_result(bool unknown, kv::Reason reason, const Refusal& refusal,
                          Duration timeout) {
  const bool rejected = reason == kv::Reason::rejected;
  std::string text = "the client's session has expired";
  if (reason == kv::Reason::timed_out || reason == kv::Reason::never_sent) {
    text = "no leader answered within " + to_text(timeout);
  } else if (rejected && refusal.status == 0) {
    text = "the leader finds it too large";
  } else if (rejected) {
    text = fmt::format("node {} says ({}): {}", refusal.server.value(), refusal.status,
                       refusal.reason);
  }
  if (unknown)
    return StoreError::with_advice(
        Kind::unknown, text, "it may have taken effect, or may yet: read the key to find out");
  return StoreError::with_advice(rejected ? Kind::refused : Kind::failed, text,
                                 "nothing was changed");
}

template <class Wanted>
Wanted result_as(kv::Result result) {
  if (auto* const wanted = std::get_if<Wanted>(&result)) return std::move(*wanted);
  if (const auto* const refused = std::get_if<kv::Refused>(&result))
    throw StoreError(Kind::refused, std::string(kv::advice_on(refused->why)), refused->why);
  if (std::holds_alternative<kv::FencedOut>(result))
    throw StoreError::with_advice(Kind::fenced_out, "the fencing token is no longer valid",
                                  "acquire the lock again");
  throw StoreError::with_advice(Kind::unknown, "unexpected response from the leader",
                                "check its version");
}

}  // namespace

RemoteStore::RemoteStore(std::string_view servers, const Login& login, Duration timeout)
    : RemoteStore(find_members(places_in(servers, login, means_https(servers, login)), timeout),
                  timeout) {}

RemoteStore::RemoteStore(std::vector<Server> servers, Duration timeout)
    : servers_(std::move(servers)),
      timeout_(timeout),
      client_(io_, servers_, config_within(timeout), 1, net::true_random()) {}

kv::Result RemoteStore::perform(kv::Action action) {
  if (!kv::is_well_formed(action)) return kv::Refused{kv::Why::malformed};
  std::optional<kv::ClientReply> reply;
  client_.start(kv::Authorized{.action = std::move(action)},
                [&reply](const kv::ClientReply& answer) { reply = answer; });
  io_.restart();
  while (!reply) io_.run_one();
  if (const auto* const unknown = std::get_if<kv::Unknown>(&*reply))
    throw lack_of_result(true, unknown->reason, client_.refusal(), timeout_);
  if (const auto* const failed = std::get_if<kv::Failed>(&*reply))
    throw lack_of_result(false, failed->reason, client_.refusal(), timeout_);
  return std::move(std::get<kv::Finished>(*reply).result);
}

std::optional<kv::Item> RemoteStore::get(const std::string& key) {
  kv::Page found = page({.span = {key}});
  if (found.items.empty()) return std::nullopt;
  found.items.front().key = key;
  return std::move(found.items.front());
}

kv::Revision RemoteStore::put(std::string key, std::string value, kv::LeaseId lease) {
  return transact({.then = {{kv::Verb::put, std::move(key), std::move(value), lease}}}).revision;
}

kv::Revision RemoteStore::append(std::string key, std::string value) {
  return transact({.then = {{kv::Verb::append, std::move(key), std::move(value)}}}).revision;
}

kv::Revision RemoteStore::erase(std::string key) {
  return transact({.then = {{kv::Verb::erase, std::move(key)}}}).revision;
}

Transacted RemoteStore::transact(kv::Transaction transaction) {
  if (transaction.ttl == Duration())
    return {result_as<kv::Committed>(perform(std::move(transaction)))};
  Transacted done{result_as<kv::Committed>(perform(transaction))};
  const std::vector<kv::Step>& branch = done.succeeded ? transaction.then : transaction.otherwise;
  std::size_t gets = 0;
  for (const kv::Step& step : branch) gets += step.verb == kv::Verb::get ? 1 : 0;
  if (kv::grants_lease(transaction.ttl, branch)) done.lease = kv::lease_granted(done, gets);
  return done;
}

kv::Page RemoteStore::page(kv::Range range) {
  return result_as<kv::Page>(perform(std::move(range)));
}

kv::Page RemoteStore::list(const std::string& prefix, kv::Detail detail) {
  kv::Page all = page({{prefix, true}, detail});
  while (all.more_after) {
    kv::Page next = page({{prefix, true}, detail, *all.more_after});
    std::move(next.items.begin(), next.items.end(), std::back_inserter(all.items));
    all.count += next.count;
    all.more_after = next.more_after;
  }
  return all;
}

kv::LeaseId RemoteStore::grant(Duration ttl) {
  return kv::lease_granted(result_as<kv::Committed>(perform(kv::GrantLease{ttl})), 0);
}

bool RemoteStore::perform_on_lease(kv::Action action) {
  kv::Result result = perform(std::move(action));
  if (result == kv::Result(kv::Refused{kv::Why::no_lease})) return false;
  return result_as<kv::Committed>(std::move(result)).succeeded;
}

bool RemoteStore::keep_alive(kv::LeaseId lease) { return perform_on_lease(kv::KeepAlive{lease}); }

bool RemoteStore::revoke(kv::LeaseId lease) { return perform_on_lease(kv::RevokeLease{lease}); }

kv::Followed RemoteStore::changes(const kv::Span& span, kv::Revision after, Duration wait) {
  const Instant begin = net::now();
  for (;;) {
    const Instant asked = net::now();
    auto followed = result_as<kv::Followed>(perform(kv::Follow{span, after}));
    const Duration left = wait - (net::now() - begin);
    if (!followed.changes.empty() || left <= Duration{}) return followed;
    after = followed.upto;
    const Duration pause = between_questions - (net::now() - asked);
    std::this_thread::sleep_for(std::chrono::nanoseconds(std::min(pause, left).ns()));
  }
}

void RemoteStore::watch(const kv::Span& span, kv::Revision after,
                        const std::function<bool(const kv::Change&)>& told) {
  for (;;) {
    kv::Followed followed{after};
    try {
      followed = changes(span, after, timeout_);
    } catch (const StoreError& error) {
      if (error.kind != Kind::failed) throw;  // the next leader has these changes as well
    }
    if (!std::all_of(followed.changes.begin(), followed.changes.end(), std::cref(told))) return;
    after = followed.upto;
  }
}

}  // namespace lockstep::node
