// Authenticator: who a request to the agenda is from, by a session's token, a password or the
// secret of a subscription. What was good may pass here for two seconds after it has ended
// elsewhere.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "core/base/time.hpp"
#include "node/services/agenda/cluster.hpp"
#include "node/services/agenda/passwords.hpp"

namespace lockstep::agenda {

struct Known {
  std::string name;
  Person person;
  Instant read;
};
using Somebody = std::shared_ptr<const Known>;

[[nodiscard]] ApiError unknown_caller();

class Authenticator {
 public:
  using Then = std::function<void(Somebody)>;

  Authenticator(Cluster& cluster, Passwords& passwords)
      : cluster_(cluster), passwords_(passwords) {}

  // Tokens and secrets are "NAME~CHANCE".
  void by_token(const std::string& token, const Fail& fail, Then then);
  void by_secret(const std::string& secret, const Fail& fail, Then then);
  // After ten wrong ones for a name from one address, that gets one try a minute.
  void by_password(const std::string& name, const std::string& password, const std::string& address,
                   const Fail& fail, Then then);
  // That person has changed.
  void forget(const std::string& name) { known_.erase(name); }

 private:
  // As it was a moment ago where that passes the test, or else as it is; null: there is none.
  void find(const std::string& name, const std::function<bool(const Person&)>& passes,
            const Fail& fail, Then then);
  void admit(const std::string& name, const std::function<bool(const Person&)>& passes,
             const Fail& fail, Then then);
  void count_try(const std::string& who);

  Cluster& cluster_;
  Passwords& passwords_;
  std::map<std::string, Somebody> known_;
  // CalDAV sends the password with each request: a quick hash of the latest that was right.
  std::map<std::string, std::string> checked_;
  const std::string pepper_ = new_secret();
  std::map<std::string, Instant> tries_;  // when those of a name and an address will be paid off
};

}  // namespace lockstep::agenda
