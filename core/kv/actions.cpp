#include "core/kv/actions.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace lockstep::kv {
namespace {

bool has_prefix_of(std::string_view key, const std::vector<std::string>& prefixes) {
  return std::any_of(prefixes.begin(), prefixes.end(), [key](const std::string& prefix) {
    return prefix.empty() || key.starts_with(prefix);
  });
}

const Span* span_in(const Action& action) {
  if (const auto* range = std::get_if<Range>(&action)) return &range->span;
  const auto* const follow = std::get_if<Follow>(&action);
  return follow == nullptr ? nullptr : &follow->span;
}

template <class Part>
bool are_well_formed(const std::vector<Part>& parts) {
  return parts.size() <= most_steps && std::all_of(parts.begin(), parts.end(), [](const Part& one) {
           return !one.key.empty() && one.key.size() <= longest_key;
         });
}

bool has_good_keys(const Procedure& procedure) {
  const std::vector<std::string>& keys = procedure.keys;
  const auto is_long = [](const std::string& key) { return key.size() > longest_key; };
  return !keys.empty() && keys.size() <= most_procedure_keys && !keys.front().empty() &&
         std::adjacent_find(keys.begin(), keys.end(), std::greater_equal()) == keys.end() &&
         std::none_of(keys.begin(), keys.end(), is_long);
}

bool allows_all(const Roles& roles, const std::vector<Step>& steps) {
  return std::all_of(steps.begin(), steps.end(), [&](const Step& step) {
    return step.verb == Verb::get ? roles.may_read(step.key) : roles.may_write(step.key);
  });
}

}  // namespace

bool Roles::may_write(std::string_view key) const { return admin || has_prefix_of(key, write); }

bool Roles::may_read(std::string_view key) const {
  return may_write(key) || has_prefix_of(key, read);
}

Fence fence_of_lock(std::string key, Revision revision) {
  return {std::move(key), {Epoch(revision.value()), 1}};
}

bool grants_lease(Duration ttl, const std::vector<Step>& branch) {
  return ttl > Duration{} && std::any_of(branch.begin(), branch.end(), [](const Step& step) {
           return step.verb == Verb::put && step.lease == LeaseId{};
         });
}

std::size_t bytes_in(const Action& action) {
  if (const auto* procedure = std::get_if<Procedure>(&action)) {
    std::size_t bytes = procedure->command.size();
    for (const std::string& key : procedure->keys) bytes += key.size();
    return bytes;
  }
  const auto* const wish = std::get_if<Transaction>(&action);
  if (wish == nullptr) return 0;
  std::size_t bytes = 0;
  for (const Condition& one : wish->conditions) bytes += one.key.size() + one.value.size();
  for (const Step& step : wish->then) bytes += step.key.size() + step.value.size();
  for (const Step& step : wish->otherwise) bytes += step.key.size() + step.value.size();
  return bytes;
}

bool is_well_formed(const Action& action) {
  if (const auto* wish = std::get_if<Transaction>(&action))
    return are_well_formed(wish->conditions) && are_well_formed(wish->then) &&
           are_well_formed(wish->otherwise) && wish->ttl >= Duration{} && wish->ttl <= longest_ttl;
  if (const auto* procedure = std::get_if<Procedure>(&action))
    return has_good_keys(*procedure) && procedure->command.size() <= largest_command;
  if (const Span* span = span_in(action))
    return span->key.size() <= longest_key && (span->is_prefix || !span->key.empty());
  if (const auto* bound = std::get_if<GrantBoundLease>(&action))
    return is_well_formed(GrantLease{bound->ttl});
  const auto* const grant = std::get_if<GrantLease>(&action);
  return grant == nullptr || (grant->ttl > Duration{} && grant->ttl <= longest_ttl);
}

bool allows(const Roles& roles, const Action& action) {
  if (const auto* procedure = std::get_if<Procedure>(&action))
    return std::all_of(procedure->keys.begin(), procedure->keys.end(),
                       [&](const std::string& key) { return roles.may_write(key); });
  if (roles.admin) return true;
  // Both branches: which one is taken would tell of the conditions otherwise.
  if (const auto* wish = std::get_if<Transaction>(&action))
    return allows_all(roles, wish->then) && allows_all(roles, wish->otherwise) &&
           std::all_of(wish->conditions.begin(), wish->conditions.end(),
                       [&](const Condition& one) { return roles.may_read(one.key); });
  if (const Span* span = span_in(action)) return roles.may_read(span->key);
  return !roles.write.empty() && !std::holds_alternative<AddToken>(action) &&
         !std::holds_alternative<RevokeToken>(action);
}

}  // namespace lockstep::kv
