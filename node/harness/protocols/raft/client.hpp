// RaftClient: one client of the replicated store, with the network of the scenario between it and
// the nodes.
#pragma once

#include "clients/cpp/remote_client.hpp"
#include "node/harness/clients.hpp"

namespace lockstep::processes {

// What clients met together.
struct ClientSightings {
  std::uint64_t operations = 0, requests = 0;
  bool not_leader = false;  // a node answered that it does not lead
};

class RaftClient final : public Client, private node::Road {
 public:
  RaftClient(const sim::Scenario& scenario, const ClientSetting& setting, ClientSightings& seen);

  void start(const sim::HistoryOperation& operation, Answered answered) override;
  void call(kv::Operation operation, node::RemoteClient::Done done);

 private:
  void to_server(NodeId server, const kv::Request& request, std::function<void()> arrive) override;
  void to_client(NodeId server, const kv::Reply& reply, std::function<void()> arrive) override;

  ClientNetwork& network_;
  ClientSightings& seen_;
  const std::uint32_t endpoint_;
  node::RemoteClient remote_;
};

}  // namespace lockstep::processes
