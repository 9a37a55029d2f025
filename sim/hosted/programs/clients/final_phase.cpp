#include "sim/hosted/programs/clients/final_phase.hpp"

#include <algorithm>
#include <set>

#include "sim/hosted/programs/clients/transactions.hpp"

namespace lockstep::sim::programs {

std::optional<FinalPhase::Attempt> FinalPhase::next(const std::vector<HistoryOperation>& history) {
  if (stage_ == Stage::waiting)
    begin(history);
  else if (!plan_.empty())
    note_outcome(history);
  if (plan_.empty() && stage_ == Stage::reading) plan_more(history);
  if (plan_.empty()) {
    if (stage_ != Stage::waiting) stage_ = Stage::ended;
    return std::nullopt;
  }
  Attempt attempt = plan_.front();
  plan_.front().delay = {};
  if (stage_ == Stage::writing && !attempt.operation.value.empty()) {
    const std::vector<HistoryOperation::Part>& steps = history[model_].parts;
    attempt.operation.value = (steps.empty() ? "" : "put " + steps.front().key + " ") + "final" +
                              std::to_string(history.size() + 1);
  }
  return attempt;
}

// If nothing has ever succeeded, a failure would say nothing about recovery.
void FinalPhase::begin(const std::vector<HistoryOperation>& history) {
  const auto rank = [](const HistoryOperation& operation) {
    if (operation.outcome != HistoryOperation::Outcome::ok) return 0;
    return operation.is("get") ? 1 : is_standard_write(operation.verb) ? 3 : 2;
  };
  const auto model = std::ranges::max_element(history, {}, rank);
  if (model == history.end() || rank(*model) == 0) return;
  model_ = static_cast<std::size_t>(model - history.begin());
  stage_ = Stage::reading;
  std::set<std::string> keys;
  for (const HistoryOperation& operation : with_single_writes(history)) {
    if (is_standard_write(operation.verb) && operation.was_sent()) keys.insert(operation.key);
  }
  if (client_.offers("get")) plan_reads({keys.begin(), keys.end()}, {});
}

void FinalPhase::plan_reads(const std::vector<std::string>& keys, Duration delay) {
  const std::size_t readers = client_.reads_each_node ? client_.nodes.size() : 1;
  for (const std::string& key : keys) {
    for (std::size_t server = 0; server < readers; ++server) {
      Attempt& attempt = plan_.emplace_back();
      attempt.operation.verb = "get";
      attempt.operation.key = key;
      attempt.server = server;
      attempt.delay = std::exchange(delay, {});
    }
  }
}

void FinalPhase::note_outcome(const std::vector<HistoryOperation>& history) {
  const HistoryOperation& last = history.back();
  const std::size_t server = plan_.front().server, servers = client_.nodes.size();
  const bool is_read = stage_ == Stage::reading;
  if (last.outcome == HistoryOperation::Outcome::ok) {
    if (is_read) reads_[last.key][server] = history.size() - 1;
    failures_ = 0;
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
  if (failure_) return;
  const std::vector<std::string> disputed = disputed_keys(history);
  const Instant now = history.back().returned;
  if (!disputed_since_) disputed_since_ = now;
  if (!disputed.empty() && now - *disputed_since_ < patience_)
    return plan_reads(disputed, seconds(1));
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
  for (const auto& [key, by_server] : reads_) {
    std::set<std::optional<std::string>> values;
    for (const auto& [server, place] : by_server) values.insert(history[place].found);
    if (values.size() > 1) keys.push_back(key);
  }
  return keys;
}

}  // namespace lockstep::sim::programs
