// A journal from calls with their intervals in milliseconds, and short words for what is in them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

inline Instant at_ms(std::int64_t ms) { return Instant() + milliseconds(ms); }

class Calls {
 public:
  Calls& told(std::int64_t from, std::int64_t to, kv::Action action, kv::Result result,
              kv::TokenId by = kv::anybody) {
    return add(from, to, {.by = by, .action = std::move(action)}, kv::Finished{std::move(result)});
  }
  Calls& open(std::int64_t from, kv::Action action) {
    return add(from, from + 1, {.action = std::move(action)}, kv::Unknown{});
  }
  Calls& sighted(std::int64_t at, std::uint64_t lease, bool is_alive) {
    events_.emplace(at,
                    [=](Journal& into) { into.sighted(at_ms(at), kv::LeaseId(lease), is_alive); });
    return *this;
  }

  [[nodiscard]] Journal journal() const {
    Journal made;
    for (const auto& [at, event] : events_) event(made);
    return made;
  }

 private:
  Calls& add(std::int64_t from, std::int64_t to, const kv::Authorized& asked,
             const kv::ClientReply& reply) {
    const NodeId client(client_base + 1);
    const std::uint64_t number = ++count_;
    events_.emplace(from, [=](Journal& into) { into.sent(at_ms(from), client, number, asked); });
    events_.emplace(to, [=](Journal& into) { into.ended(at_ms(to), client, number, reply); });
    return *this;
  }

  std::multimap<std::int64_t, std::function<void(Journal&)>> events_;
  std::uint64_t count_ = 0;
};

inline std::vector<const Call*> all_of(const Journal& journal) {
  std::vector<const Call*> all;
  for (const Call& call : journal.calls()) all.push_back(&call);
  return all;
}

// The rules that broke, with commas between them.
inline std::string rules_in(const Findings& findings) {
  std::string rules;
  for (const Violation& one : findings.violations) rules += (rules.empty() ? "" : ", ") + one.rule;
  return rules;
}

inline kv::Step gets(std::string key) { return {kv::Verb::get, std::move(key)}; }
inline kv::Step erases(std::string key) { return {kv::Verb::erase, std::move(key)}; }
inline kv::Step puts(std::string key, std::string value, std::uint64_t lease = 0) {
  return {kv::Verb::put, std::move(key), std::move(value), kv::LeaseId(lease)};
}
inline kv::Step appends(std::string key, std::string value) {
  return {kv::Verb::append, std::move(key), std::move(value)};
}
inline kv::Transaction does(std::vector<kv::Step> steps) { return {.then = std::move(steps)}; }

inline kv::Item item(std::string value, std::uint64_t revision, std::string key = "",
                     std::uint64_t lease = 0) {
  return {std::move(key), std::move(value), kv::Revision(revision), kv::LeaseId(lease)};
}
inline kv::Committed done_at(std::uint64_t revision, std::vector<kv::Item> found = {}) {
  return {kv::Revision(revision), true, std::move(found)};
}
inline kv::Page page_at(std::uint64_t revision, const std::vector<kv::Item>& items) {
  return {kv::Revision(revision), items, items.size()};
}

}  // namespace lockstep::sim::store
