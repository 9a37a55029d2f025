// The clients of a run: each one queues its operations, chooses their nodes and limits their time.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/judging/judged_history.hpp"
#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/clients/carrier.hpp"
#include "sim/hosted/programs/clients/final_phase.hpp"
#include "sim/hosted/programs/clients/history_checks.hpp"
#include "sim/hosted/programs/clients/log_check.hpp"
#include "sim/hosted/programs/clients/message_verbs.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"

namespace lockstep::sim::programs {
namespace {

// The elements of a set become a sorted JSON list. Those of a stream are joined, as if they had
// been appended to a string.
std::optional<std::string> found_text(const Json& value, KeyType type) {
  if (value.is_null() || (value.is_array() && value.empty())) return std::nullopt;
  if (!value.is_array()) return bare_text(value);
  if (has_messages(type)) return lenient_dump(value);
  std::vector<std::string> elements;
  for (const Json& element : value) elements.push_back(bare_text(element));
  if (type == KeyType::transactional_list) return lenient_dump(elements);
  if (type != KeyType::set) return fmt::format("{}", fmt::join(elements, ""));
  std::ranges::sort(elements);
  elements.erase(std::unique(elements.begin(), elements.end()), elements.end());
  return lenient_dump(elements);
}

std::map<std::string, std::size_t> repeated_elements(const Json& set) {
  std::map<std::string, std::size_t> counts;
  for (const Json& element : set) ++counts[bare_text(element)];
  std::erase_if(counts, [](const auto& entry) { return entry.second == 1; });
  return counts;
}

class SequentialClient final : public Client {
 public:
  SequentialClient(ClientContext& context, const FinalPhase::Attempt& final_attempt, NodeId id,
                   ClientHost& host, std::uint64_t seed)
      : context_(context),
        final_attempt_(final_attempt),
        carrier_(context.settings.program ? make_program_carrier(context, id, host)
                                          : make_http_carrier(context, host)),
        seed_(seed),
        server_((id.value() - client_base - 1) % context.servers.size()) {
    if (workload_.connect != Connect::nearest) return;
    std::vector<NodeId> nodes;
    for (const ServerPort& server : context.servers) nodes.push_back(server.node);
    for (const NodeId node : nearest_first(context.scenario, id, nodes))
      by_distance_.push_back(
          static_cast<std::size_t>(std::ranges::find(nodes, node) - nodes.begin()));
    server_ = by_distance_.front();
  }

  void invoke(Instant now, const HistoryOperation& operation) override {
    const bool is_final = context_.final_places.contains(operation.id - 1);
    // A script's author wants each operation to be sent, whereas a load must not pile up.
    const bool is_script = workload_.operations == std::uint64_t{0};
    const Instant expires = now + (is_script ? workload_.timeout : workload_.attempt_timeout);
    queue_.push_back({operation, expires, is_final});
    if (is_transaction(context_.settings, operation.verb))
      add_steps(context_.settings, context_.scenario, queue_.back().operation);
    if (is_final) resumes_ = std::max(resumes_, now + final_attempt_.delay);
  }

  std::optional<Instant> advance(Instant now, std::vector<HistoryOperation>& ended) override {
    just_begun_.clear();
    do {
      std::optional<ClientResult> result = carrier_->advance(now);
      if (!result && current_ && now >= deadline_) result = carrier_->abandon();
      if (result) ended.push_back(finish(*std::move(result), now));
    } while (!current_ && now >= resumes_ && begin_next(now, ended));
    if (current_) return deadline_;
    return queue_.empty() ? std::nullopt : std::optional(resumes_);
  }

  void note_answer(bool has_data) override {
    if (!current_) return;
    OperationTraffic& traffic = context_.traffic[current_->id];
    traffic.is_answered = traffic.is_answered || has_data || traffic.requests > 0;
  }

  void note_requests(std::size_t connections) override {
    if (just_begun_.empty() && latest_) context_.traffic[*latest_ + 1].requests += connections;
    for (const std::uint64_t id : just_begun_) context_.traffic[id].requests += connections;
  }

 private:
  struct Waiting {
    HistoryOperation operation;
    Instant expires;
    bool is_final;
  };

  bool begin_next(Instant now, std::vector<HistoryOperation>& ended) {
    for (; !queue_.empty() && now > queue_.front().expires && !queue_.front().is_final;
         queue_.pop_front()) {
      HistoryOperation& operation = ended.emplace_back(std::move(queue_.front().operation));
      operation.outcome = HistoryOperation::Outcome::failed;
      operation.reason = never_sent_reason;
    }
    if (queue_.empty()) return false;
    current_ = std::move(queue_.front().operation);
    if (queue_.front().is_final) {
      server_ = final_attempt_.server;
    } else if (context_.settings.routing == ClientSettings::Routing::random) {
      // The choice stays the same when the shrinker removes other operations.
      server_ = mix_seed(seed_, static_cast<std::uint64_t>(current_->invoked.ns())) %
                context_.servers.size();
    }
    queue_.pop_front();
    if (context_.key_type == KeyType::queue && current_->is(dequeue_verb)) current_->value.clear();
    if (is_poll(*current_) && !first_offset_of(*current_))
      current_->value = std::to_string(next_offsets_[current_->key]);
    deadline_ = now + workload_.timeout;
    context_.asked[current_->id] = context_.servers[server_].node;
    context_.send_times.push_back(
        {current_->id - 1, now, std::exchange(latest_, current_->id - 1)});
    just_begun_.push_back(current_->id);
    carrier_->begin(*current_, context_.servers[server_]);
    return true;
  }

  [[nodiscard]] bool is_poll(const HistoryOperation& operation) const {
    return context_.key_type == KeyType::log && operation.is(poll_verb);
  }

  HistoryOperation finish(ClientResult result, Instant now) {
    HistoryOperation operation = *std::exchange(current_, std::nullopt);
    // Many servers answer with nothing for an absent key, and only a script can write nothing.
    const KeyType type = context_.key_type;
    const auto writes_nothing = [&](const Operation& line) {
      return line.value.empty() && line.verb != read_verb_of(type) && line.verb != "delete";
    };
    if (result.value == "" && std::ranges::none_of(workload_.script, writes_nothing))
      result.value = nullptr;
    const bool reads_set = operation.is("get") && type == KeyType::set;
    const bool reads = operation.is(read_verb_of(type));
    if (reads_set && !result.value.is_null() && !result.value.is_array()) {
      result = ClientResult::unknown("the workload has 'add', but the value " +
                                     in_quotes(bare_text(result.value)) + " is not a list");
    }
    operation.outcome = result.outcome;
    if (result.is_ok()) {
      if (!is_standard_write(operation.verb) && operation.parts.empty())
        operation.found = found_text(result.value, reads ? type : KeyType::plain);
      if (is_poll(operation)) next_offsets_[operation.key] = offset_after(operation);
      if (auto repeated = repeated_elements(reads_set ? result.value : Json()); !repeated.empty())
        context_.repeated[operation.id] = std::move(repeated);
      for (std::size_t next = 0; HistoryOperation::Part & part : operation.parts) {
        if (!part.writes) part.value = found_text(result.value.at(next++), type);
        if (part.value == "") part.value.reset();
      }
      operation.swapped = operation.is("cas") && result.swapped;
      backoff_ = {};
      return operation;
    }
    if (reads && type == KeyType::queue) operation.found = found_text(result.value, type);
    operation.reason = display_name(context_.servers[server_].node) + ": " + result.reason;
    if (result.unexplained_status)
      context_.unexplained_statuses[operation.id] = *result.unexplained_status;
    // The pause is never 0, or operations that fail at once would stop the clock.
    backoff_ = std::max(std::clamp(backoff_ * 2, workload_.backoff.low, workload_.backoff.high),
                        milliseconds(1));
    resumes_ = now + backoff_;
    if (context_.settings.routing == ClientSettings::Routing::failover) {
      server_ = by_distance_.empty() ? (server_ + 1) % context_.servers.size()
                                     : by_distance_[++failovers_ % by_distance_.size()];
    }
    return operation;
  }

  ClientContext& context_;
  const Workload& workload_ = context_.scenario.workload;
  const FinalPhase::Attempt& final_attempt_;
  std::unique_ptr<Carrier> carrier_;
  std::uint64_t seed_;
  std::size_t server_;
  std::vector<std::size_t> by_distance_;  // the servers, if the client prefers near ones
  std::size_t failovers_ = 0;
  std::deque<Waiting> queue_;
  std::optional<HistoryOperation> current_;
  std::optional<std::size_t> latest_;      // the position of the operation that was sent last
  std::vector<std::uint64_t> just_begun_;  // the operations of the latest advance()
  std::map<std::string, std::int64_t> next_offsets_;  // to poll, by key
  Instant deadline_, resumes_;
  Duration backoff_;
};

std::vector<ServerPort> ports_for_clients(const Scenario& scenario, const Settings& settings) {
  const Port& wanted = settings.client->port;
  std::vector<ServerPort> servers;
  for (const NodeId node : settings.client->nodes) {
    const std::vector<Port>& ports = settings.node(node).ports;
    const auto port =
        wanted.name.empty() ? ports.begin() : std::ranges::find(ports, wanted.name, &Port::name);
    if (wanted.number == 0 && port == ports.end()) {
      throw ScenarioError(
          scenario.file, {}, "config.client.port",
          fmt::format("{} has no port {}for the clients; add it to config.ports",
                      display_name(node), wanted.name.empty() ? "" : in_quotes(wanted.name) + " "));
    }
    servers.push_back({node, wanted.number != 0 ? wanted.number : port->number});
  }
  return servers;
}

void forget_later_outcome(HistoryOperation& operation, Instant end) {
  if (operation.outcome == HistoryOperation::Outcome::unknown || operation.returned < end) return;
  operation.outcome = HistoryOperation::Outcome::unknown;
  operation.found.reset();
  operation.swapped = false;
  operation.parts.clear();
}

class ClientsOfRun final : public Clients {
 public:
  ClientsOfRun(const Scenario& scenario, const Settings& settings, const Hosts& hosts)
      : context_{scenario, *settings.client, hosts, ports_for_clients(scenario, settings),
                 key_type_of(*settings.client, scenario.workload)},
        patience_(scenario.expect.recovers_within.value_or(settings.recovery_timeout)) {
    begin_round();
  }

  std::unique_ptr<Client> make(NodeId id, ClientHost& host, std::uint64_t seed) override {
    return std::make_unique<SequentialClient>(context_, final_attempt_, id, host, seed);
  }

  std::vector<std::string> keys() const override {
    const Workload& workload = context_.scenario.workload;
    const auto is_checked = [&](const std::string& verb) {
      return is_standard_operation(verb) || is_transaction(context_.settings, verb);
    };
    if (!context_.settings.offers("get") ||
        std::ranges::none_of(verbs_of_workload(workload), is_checked))
      return {};
    std::set<std::string> keys;
    const std::size_t count = context_.settings.reads_first_contents ? workload.keys : 1;
    for (std::size_t key = 1; key <= count && workload.operations != std::uint64_t{0}; ++key)
      keys.insert(fmt::format("k{}", key));
    for (const Operation& line : workload.script) {
      if (is_standard_operation(line.verb)) keys.insert(line.key);
      if (!is_transaction(context_.settings, line.verb)) continue;
      const auto steps = parse_steps(context_.settings, line.value);
      for (const HistoryOperation::Part& step : steps.value()) keys.insert(step.key);
    }
    return {keys.begin(), keys.end()};
  }

  std::vector<Operation> writes_behind(const HistoryOperation& read) const override {
    if (!read.found) return {};
    const KeyType type = context_.key_type;
    std::vector<Operation> writes;
    for (const Json& value :
         has_elements(type) ? Json::parse(*read.found) : Json::array({*read.found})) {
      Operation& write = writes.emplace_back();
      write.verb = type == KeyType::set ? "add" : type == KeyType::plain ? "put" : "append";
      write.key = read.key;
      write.value = value.get<std::string>();
    }
    return writes;
  }

  std::optional<Operation> final_operation(const std::vector<HistoryOperation>& history) override {
    if (!first_final_) first_final_ = history.size();
    const auto attempt = endings_.back().next(history);
    if (!attempt) return std::nullopt;
    final_attempt_ = *attempt;
    context_.final_places.insert(history.size());
    return attempt->operation;
  }

  bool has_recovered(const std::vector<HistoryOperation>& history) const override {
    const FinalPhase& ending = endings_.back();
    return !ending.failure() && !ending.is_cut_off() && ending.disputed_keys(history).empty();
  }

  void begin_round() final {
    endings_.emplace_back(context_.settings, context_.key_type, patience_);
    first_final_.reset();
  }

  void judge(const std::vector<HistoryOperation>& history, Instant healthy_since, Instant now,
             const RunOptions& options, std::vector<Violation>& violations,
             Outcome& outcome) override {
    std::vector<HistoryOperation> sent = history;
    judging::start_when_sent(sent, context_.send_times);
    judge_client_history(
        context_,
        {sent, history, first_final_.value_or(history.size()), endings_, healthy_since, now},
        options.search_steps, violations, outcome);
  }

  [[nodiscard]] std::vector<Violation> violations_before(
      Instant end, const std::vector<HistoryOperation>& history,
      const RunOptions& options) const override {
    std::vector<HistoryOperation> queued = history, sent = history;
    judging::start_when_sent(sent, context_.send_times);
    const auto later = std::ranges::find_if(
        history, [&](const HistoryOperation& one) { return one.invoked >= end; });
    for (std::vector<HistoryOperation>* operations : {&queued, &sent}) {
      operations->resize(static_cast<std::size_t>(later - history.begin()));
      for (HistoryOperation& one : *operations) forget_later_outcome(one, end);
    }
    std::deque<FinalPhase> endings;
    for (const FinalPhase& ending : endings_) {
      if (ending.has_ended_within(queued.size())) endings.push_back(ending);
    }
    endings.emplace_back(context_.settings, context_.key_type, patience_);

    judging::HistoryKeeper keeper;  // the result folder gets the whole history
    std::vector<Violation> violations;
    Outcome unused;
    judge_client_history(context_, {sent, queued, queued.size(), endings, end, end},
                         options.search_steps, violations, unused);
    // The client's own rules are reported for the whole run.
    std::erase_if(violations, [&](const Violation& one) { return one.at > end; });
    return violations;
  }

 private:
  ClientContext context_;
  Duration patience_;
  std::deque<FinalPhase> endings_;          // of each round so far
  std::optional<std::size_t> first_final_;  // of the latest round
  FinalPhase::Attempt final_attempt_;
};

}  // namespace

std::unique_ptr<Clients> make_clients(const Scenario& scenario, const Settings& settings,
                                      const Hosts& hosts) {
  return std::make_unique<ClientsOfRun>(scenario, settings, hosts);
}

}  // namespace lockstep::sim::programs
