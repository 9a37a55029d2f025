#include "node/harness/protocols/advanced_bully/client.hpp"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "net/http/target.hpp"
#include "node/harness/json_parts.hpp"

namespace lockstep::processes {
namespace {

std::vector<NodeId> ids_of_servers(const std::vector<node::Server>& servers) {
  std::vector<NodeId> ids;
  for (const node::Server& server : servers) ids.push_back(server.id);
  return ids;
}

// The client treats all refusals alike.
advanced_bully::Reply reply_to_guarded_write(const net::HttpResult& result) {
  const auto body = nlohmann::json::parse(result.body, nullptr, false);
  if (!body.is_object()) return advanced_bully::Doubtful{};
  if (result.status == 200) return advanced_bully::Guarded{token_in(body)};
  if (result.status != 307) return advanced_bully::Doubtful{};
  return advanced_bully::NotLeader{NodeId(static_cast<std::uint32_t>(number_in(body, "leader")))};
}

}  // namespace

GuardedClient::GuardedClient(const sim::Scenario& scenario, const ClientSetting& setting,
                             Tokens& tokens)
    : clock_(setting.clock),
      network_(setting.network),
      tokens_(tokens),
      endpoint_(scenario.nodes + setting.number - 1),
      attempt_timeout_(scenario.workload.attempt_timeout),
      machine_(ids_of_servers(setting.servers), scenario.workload, setting.seed) {
  for (const node::Server& server : setting.servers)
    connections_.try_emplace(server.id, setting.io, server.host, server.port);
}

void GuardedClient::start(const sim::HistoryOperation& operation, Answered answered) {
  const RequestId id = ++last_write_;
  waiting_.emplace(id, std::move(answered));
  step(Requested<advanced_bully::Guard>{id, sim::WithWriteClients::operation(operation)});
}

void GuardedClient::step(const Event<sim::WriteClient::Alphabet>& event) {
  sim::WriteClient::Out effects;  // an answer may start the next write
  machine_.step(clock_.now(), event, effects);
  for (const auto& effect : effects) {
    if (const auto* send = std::get_if<Send<sim::WriteAttempt>>(&effect)) {
      network_.carry(endpoint_, send->to.value() - 1,
                     [this, sent = *send] { post(sent.to, sent.message); });
    } else if (const auto* timer = std::get_if<SetTimer<sim::WriteTimer>>(&effect)) {
      clock_.at(timer->at, [this, set = *timer] {
        step(TimerFired<sim::WriteTimer>{set.timer, set.epoch});
      });
    } else if (const auto* answer = std::get_if<lockstep::Answer<advanced_bully::Reply>>(&effect)) {
      const Answered answered = std::move(waiting_.extract(answer->id).mapped());
      answered([answer](sim::HistoryOperation& operation) {
        sim::WithWriteClients::close(operation, answer->reply);
      });
    }
  }
}

// As in the simulator, a node that is down gives no answer, and the attempt times out.
void GuardedClient::post(NodeId node, const sim::WriteAttempt& attempt) {
  const auto done = [this, node, number = attempt.attempt,
                     asked = clock_.now()](const net::HttpResult& result) {
    if (result.status == 0) return;
    const advanced_bully::Reply reply = reply_to_guarded_write(result);
    if (const auto* guarded = std::get_if<advanced_bully::Guarded>(&reply))
      tokens_.answered(asked, clock_.now(), guarded->token);
    network_.carry(node.value() - 1, endpoint_, [this, node, number, reply] {
      step(Received<sim::WriteAttempt>{node, {number, reply}});
    });
  };
  connections_.at(node).call({.method = "POST",
                              .target = "/v1/guarded/" + net::percent_encoded(attempt.payload.key),
                              .body = attempt.payload.value},
                             attempt_timeout_, done);
}

}  // namespace lockstep::processes
