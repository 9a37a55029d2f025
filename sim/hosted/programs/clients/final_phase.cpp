#include "sim/hosted/programs/clients/final_phase.hpp"

#include <algorithm>
#include <set>

#include "sim/hosted/maelstrom/kafka_check.hpp"
#include "sim/hosted/programs/clients/log_check.hpp"
#include "sim/hosted/programs/clients/queue_check.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"

namespace lockstep::sim::programs {

std::optional<FinalPhase::Attempt> FinalPhase::next(const std::vector<HistoryOperation>& history) {
  if (stage_ == Stage::waiting)
    begin(history);
  else if (!plan_.empty())
    note_outcome(history);
  if (plan_.empty() && stage_ == Stage::reading) plan_more(history);
  if (plan_.empty()) {
    if (stage_ != Stage::ended) end_ = history.size();
    if (stage_ != Stage::waiting) stage_ = Stage::ended;
    return std::nullopt;
  }
  Attempt attempt = plan_.front();
  plan_.front().delay = {};
  if (stage_ == Stage::reading && type_ == KeyType::log)
    attempt.operation.value = std::to_string(next_offset(attempt));
  if (stage_ == Stage::writing && !attempt.operation.value.empty()) {
    const std::vector<HistoryOperation::Part>& steps = history[model_].parts;
    attempt.operation.value = "final" + std::to_string(history.size() + 1);
    if (!steps.empty())
      attempt.operation.value.insert(0, write_step_of(client_) + (" " + steps.front().key + " "));
  }
  return attempt;
}

// If nothing has ever succeeded, a failure would say nothing about recovery.
void FinalPhase::begin(const std::vector<HistoryOperation>& history) {
  const auto rank = [&](const HistoryOperation& operation) {
    if (operation.outcome != HistoryOperation::Outcome::ok) return 0;
    return operation.is(read_verb_of(type_)) ? 1 : is_single_write(type_, operation.verb) ? 3 : 2;
  };
  const auto model = std::ranges::max_element(history, {}, rank);
  if (model == history.end() || rank(*model) == 0) return;
  model_ = static_cast<std::size_t>(model - history.begin());
  stage_ = Stage::reading;
  first_ = history.size();
  std::set<std::string> keys;
  for (const HistoryOperation& operation : with_single_writes(client_, history)) {
    if (is_single_write(type_, operation.verb) && operation.was_sent()) keys.insert(operation.key);
  }
  if (client_.offers("get")) plan_reads({keys.begin(), keys.end()}, {});
}

void FinalPhase::plan_reads(const std::vector<std::string>& keys, Duration delay) {
  for (const std::string& key : keys) {
    for (std::size_t server = 0; server < readers(); ++server) {
      Attempt& attempt = plan_.emplace_back();
      attempt.operation.verb = read_verb_of(type_);
      attempt.operation.key = key;
      attempt.server = server;
      attempt.delay = std::exchange(delay, {});
    }
  }
}

std::int64_t& FinalPhase::next_offset(const Attempt& poll) {
  std::vector<std::int64_t>& offsets =
      next_offsets_.try_emplace(poll.operation.key, readers()).first->second;
  return offsets[poll.server % readers()];
}

// Leaves the read in the plan, unless it is a poll that has not advanced.
void FinalPhase::note_messages(const HistoryOperation& read) {
  if (++reads_with_messages_ > (100 + 3 * first_) * readers()) {
    is_cut_off_ = true;
    plan_.clear();
  } else if (type_ == KeyType::log) {
    const std::int64_t after = offset_after(read);
    if (std::exchange(next_offset(plan_.front()), after) == after) plan_.pop_front();
  }
}

void FinalPhase::note_outcome(const std::vector<HistoryOperation>& history) {
  const HistoryOperation& last = history.back();
  const std::size_t server = plan_.front().server, servers = client_.nodes.size();
  const bool is_read = stage_ == Stage::reading;
  if (last.outcome == HistoryOperation::Outcome::ok) {
    if (is_read) reads_[last.key][server] = history.size() - 1;
    failures_ = 0;
    if (is_read && has_messages(type_) && last.found) return note_messages(last);
    plan_.pop_front();
    return;
  }
  if (failures_++ == 0) failing_since_ = last.invoked;
  const bool any_server_will_do = !is_read || !client_.reads_each_node;
  if (any_server_will_do) {
    for (Attempt& attempt : plan_) attempt.server = (server + 1) % servers;
  }
  // The first attempt at a node may meet a connection that a fault has broken.
  if (failures_ < 2 * (any_server_will_do ? servers : 1)) return;
  if (!failure_ && last.returned - failing_since_ < patience_) return;
  if (!failure_) failure_ = {history.size() - 1, failing_since_, is_read};
  failures_ = 0;
  std::erase_if(plan_,
                [&](const Attempt& one) { return any_server_will_do || one.server == server; });
}

void FinalPhase::plan_more(const std::vector<HistoryOperation>& history) {
  if (failure_ || is_cut_off_) return;
  const std::vector<std::string> disputed = disputed_keys(history);
  const Instant now = history.back().returned;
  if (!disputed_since_) disputed_since_ = now;
  // The check of a log takes a message for lost after a number of empty polls.
  const bool is_log = type_ == KeyType::log;
  const bool may_repeat =
      is_log ? repetitions_++ < maelstrom::final_poll_attempts : now - *disputed_since_ < patience_;
  if (!disputed.empty() && may_repeat)
    return plan_reads(disputed, is_log ? patience_ / maelstrom::final_poll_attempts : seconds(1));
  stage_ = Stage::writing;
  const HistoryOperation& model = history[model_];
  Operation& operation = plan_.emplace_back().operation;
  operation.verb = model.verb;
  operation.key = model.key;
  operation.value = model.value;
  if (const auto read = reads_.find(model.key); read != reads_.end() && model.is("cas"))
    operation.expected = history[read->second.begin()->second].found;
}

std::vector<std::string> FinalPhase::disputed_keys(
    const std::vector<HistoryOperation>& history) const {
  std::vector<std::string> keys;
  if (type_ == KeyType::queue) {
    for (const auto& [key, missing] : check_queue(history, first_).missing) {
      if (!missing.is_explained_by_workload()) keys.push_back(key);
    }
    return keys;
  }
  if (type_ == KeyType::log) {
    for (const auto& [key, last] : last_offsets(history, first_)) {
      const auto next = next_offsets_.find(key);
      if (next != next_offsets_.end() && std::ranges::min(next->second) <= last)
        keys.push_back(key);
    }
    return keys;
  }
  for (const auto& [key, by_server] : reads_) {
    std::set<std::optional<std::string>> values;
    for (const auto& [server, place] : by_server) values.insert(history[place].found);
    if (values.size() > 1) keys.push_back(key);
  }
  return keys;
}

}  // namespace lockstep::sim::programs
