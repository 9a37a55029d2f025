#include "node/harness/protocols/raft/client.hpp"

#include "sim/protocols/raft/clients.hpp"

namespace lockstep::processes {

RaftClient::RaftClient(const sim::Scenario& scenario, const ClientSetting& setting,
                       ClientSightings& seen)
    : network_(setting.network),
      seen_(seen),
      endpoint_(scenario.nodes + setting.number - 1),
      remote_(setting.io, setting.servers, sim::client_config(scenario), setting.number,
              setting.seed, this) {}

void RaftClient::start(const sim::HistoryOperation& operation, Answered answered) {
  call(sim::operation_of(operation), [tell = std::move(answered)](const kv::ClientReply& reply) {
    tell([&](sim::HistoryOperation& asked) { sim::close_operation(asked, reply); });
  });
}

void RaftClient::call(kv::Operation operation, node::RemoteClient::Done done) {
  ++seen_.operations;
  remote_.start(std::move(operation), std::move(done));
}

void RaftClient::to_server(NodeId server, const kv::Request&, std::function<void()> arrive) {
  ++seen_.requests;
  network_.carry(endpoint_, server.value() - 1, std::move(arrive));
}

void RaftClient::to_client(NodeId server, const kv::Reply& reply, std::function<void()> arrive) {
  seen_.not_leader = seen_.not_leader || std::holds_alternative<kv::NotLeader>(reply);
  network_.carry(server.value() - 1, endpoint_, std::move(arrive));
}

}  // namespace lockstep::processes
