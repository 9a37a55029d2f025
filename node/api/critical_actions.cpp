#include "node/api/critical_actions.hpp"

#include <string>

#include "node/services/election/election.hpp"

namespace lockstep::node {
namespace {

const kv::Transaction* transaction_of(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return asked == nullptr ? nullptr : std::get_if<kv::Transaction>(&asked->action);
}

// One write is called what it is called as a plain one.
std::string_view word_for(const kv::Transaction& wish) {
  if (wish.then.size() != 1) return kv::Transaction::name;
  return wish.conditions.empty() ? name_of(wish.then.front().verb) : kv::CompareAndSet::name;
}

audit::CriticalAction beginning_of(const kv::Operation& operation) {
  if (const auto* wish = transaction_of(operation))
    return {wish->fence->token, kv::key_in(operation), std::string(word_for(*wish)), "begun"};
  if (const auto* guard = std::get_if<kv::Guard>(&operation))
    return {guard->fence.token, guard->key, guard->value ? "guard" : "unguard", "begun"};
  const auto& write = std::get<kv::Fenced>(operation);
  return {write.fence.token, kv::key_in(operation), std::string(alternative_name(write.write)),
          "begun"};
}

audit::CriticalAction end_of(audit::CriticalAction action, const kv::ClientReply& reply) {
  const auto* finished = std::get_if<kv::Finished>(&reply);
  if (finished == nullptr) {
    action.outcome = alternative_name(reply);
  } else if (const auto* issued = std::get_if<kv::Issued>(&finished->result)) {
    action.token = issued->token;
    action.outcome = "done";
  } else if (const auto* committed = std::get_if<kv::Committed>(&finished->result)) {
    action.outcome = !committed->succeeded                      ? kv::NotSwapped::name
                     : action.action == kv::CompareAndSet::name ? kv::Swapped::name
                                                                : kv::Done::name;
  } else {
    action.outcome = std::holds_alternative<kv::FencedOut>(finished->result)
                         ? "fenced"
                         : alternative_name(finished->result);
  }
  return action;
}

}  // namespace

bool is_critical(const kv::Operation& operation) {
  const auto* const wish = transaction_of(operation);
  if (wish == nullptr) return kv::needs_fencing(operation);
  return wish->fence && !wish->fence->issuer.starts_with(kv::lock_prefix);
}

bool CriticalActions::begin(kv::Operation operation, Attempt attempt) {
  if (election_ == nullptr) {
    attempt(std::move(operation), [](const kv::ClientReply&) {});
    return true;
  }
  const audit::Trail& trail = election_->machine().trail();
  const audit::Sequence before = trail.last();
  const audit::CriticalAction begun = beginning_of(operation);
  if (election_->has_room()) election_->order(begun);
  if (trail.last() == before) return false;
  unwritten_.emplace_back(
      trail.last(), [this, begun, write = std::move(operation), go = std::move(attempt)]() mutable {
        go(std::move(write), [this, begun](const kv::ClientReply& reply) {
          // On a full disk its beginning stands alone, as after a crash.
          if (!election_->is_full()) election_->order(end_of(begun, reply));
        });
      });
  return true;
}

void CriticalActions::end_of_burst() {
  while (!unwritten_.empty() && unwritten_.front().first <= election_->last_written()) {
    const auto go = std::move(unwritten_.front().second);
    unwritten_.pop_front();
    go();
  }
}

}  // namespace lockstep::node
