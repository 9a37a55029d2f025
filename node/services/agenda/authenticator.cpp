#include "node/services/agenda/authenticator.hpp"

#include <algorithm>
#include <utility>

#include "net/driver/alarm.hpp"
#include "node/services/agenda/times.hpp"

namespace lockstep::agenda {
namespace {

constexpr Duration trusted_for = seconds(2), one_try = seconds(60);
constexpr std::int64_t free_tries = 10;
constexpr std::size_t most_triers = 10'000;

}  // namespace

ApiError unknown_caller() {
  return {401, "unknown", "invalid name, password or session; sign in with POST /sessions"};
}

void Authenticator::find(const std::string& name, const std::function<bool(const Person&)>& passes,
                         const Fail& fail, Then then) {
  if (!is_name(name)) return attempt(fail, [&] { then(nullptr); });
  const auto known = known_.find(name);
  if (known != known_.end() && net::now() < known->second->read + trusted_for &&
      passes(known->second->person))
    return attempt(fail, [&, found = known->second] { then(found); });
  cluster_.read(person_key(name), fail,
                [this, name, asked = net::now(), next = std::move(then)](Cluster::Value&& value) {
                  if (!value) {
                    forget(name);
                    return next(nullptr);
                  }
                  const Somebody found = std::make_shared<const Known>(
                      Known{name, record_in<Person>(person_key(name), *value), asked});
                  known_[name] = found;
                  next(found);
                });
}

void Authenticator::admit(const std::string& name, const std::function<bool(const Person&)>& passes,
                          const Fail& fail, Then then) {
  find(name, passes, fail, [passes, next = std::move(then)](Somebody found) {
    if (!found || !passes(found->person)) throw unknown_caller();
    next(std::move(found));
  });
}

void Authenticator::by_token(const std::string& token, const Fail& fail, Then then) {
  const auto has_it = [hash = digest_of(token)](const Person& person) {
    return std::any_of(person.sessions.begin(), person.sessions.end(),
                       [&](const Session& one) { return one.hash == hash && one.ends > now(); });
  };
  admit(token.substr(0, token.find('~')), has_it, fail, std::move(then));
}

void Authenticator::by_secret(const std::string& secret, const Fail& fail, Then then) {
  const auto has_it = [secret](const Person& person) { return are_same(person.secret, secret); };
  admit(secret.substr(0, secret.find('~')), has_it, fail, std::move(then));
}

// Only tries that are worked on count, so they are remembered no faster than hashes are made.
void Authenticator::count_try(const std::string& who) {
  passwords_.need_room();
  const Instant at = net::now();
  if (tries_.size() >= most_triers)
    std::erase_if(tries_, [at](const auto& one) { return one.second <= at; });
  const auto known = tries_.find(who);
  const Instant paid = known == tries_.end() ? at : std::max(at, known->second);
  if (paid > at + one_try * (free_tries - 1))
    throw ApiError(429, "too_often", "too many wrong passwords were tried; wait a minute");
  tries_[who] = paid + one_try;
}

void Authenticator::by_password(const std::string& name, const std::string& password,
                                const std::string& address, const Fail& fail, Then then) {
  if (password.size() > 1024) return fail(unknown_caller());
  const auto quick = [this, password](const Person& person) {
    return digest_of(pepper_ + person.password + password);
  };
  // Not for who is made to wait: that would be a way to guess without waiting.
  const std::string who = name.substr(0, 64) + " " + address;
  const auto was_right = [this, who, quick](const Person& person) {
    const auto checked = checked_.find(who);
    const auto tried = tries_.find(who);
    return checked != checked_.end() && checked->second == quick(person) &&
           (tried == tries_.end() || tried->second <= net::now() + one_try * (free_tries - 1));
  };
  find(name, was_right, fail, [=, this, next = std::move(then)](const Somebody& found) {
    if (found && was_right(found->person)) return next(found);
    count_try(who);
    passwords_.check(password, found ? found->person.password : "", fail, [=, this](bool is_right) {
      if (!is_right || !found) throw unknown_caller();
      tries_.erase(who);
      if (checked_.size() >= most_triers) checked_.clear();
      checked_[who] = quick(found->person);
      next(found);
    });
  });
}

}  // namespace lockstep::agenda
