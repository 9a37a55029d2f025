// GuardedClient: the simulator's client of the election, with lockstepd's HTTP API and the network
// of the scenario between it and the nodes.
#pragma once

#include <cstdint>
#include <map>

#include "net/http/client.hpp"
#include "node/harness/clients.hpp"
#include "node/harness/protocols/advanced_bully/tokens.hpp"
#include "sim/protocols/write_client.hpp"

namespace lockstep::processes {

class GuardedClient final : public Client {
 public:
  // `tokens` gets the token of each acknowledged attempt.
  GuardedClient(const sim::Scenario& scenario, const ClientSetting& setting, Tokens& tokens);

  void start(const sim::HistoryOperation& operation, Answered answered) override;

 private:
  void step(const Event<sim::WriteClient::Alphabet>& event);
  void post(NodeId node, const sim::WriteAttempt& attempt);

  Clock& clock_;
  ClientNetwork& network_;
  Tokens& tokens_;
  const std::uint32_t endpoint_;
  const Duration attempt_timeout_;
  sim::WriteClient machine_;
  std::map<NodeId, net::HttpClient> connections_;
  std::map<RequestId, Answered> waiting_;
  RequestId last_write_;
};

}  // namespace lockstep::processes
