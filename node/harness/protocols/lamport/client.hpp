// LamportClient: one client of the message log, with the network of the scenario between it and
// the nodes.
#pragma once

#include "clients/cpp/posting_client.hpp"
#include "node/harness/clients.hpp"

namespace lockstep::processes {

// What clients met together.
struct PostSightings {
  std::uint64_t posts = 0, attempts = 0;
  std::vector<node::Receipt> receipts;
  std::vector<Instant> acknowledged;  // of each receipt, ascending
};

class LamportClient final : public Client {
 public:
  LamportClient(const sim::Scenario& scenario, const ClientSetting& setting, PostSightings& seen);

  void start(const sim::HistoryOperation& operation, Answered answered) override;

 private:
  void carry(NodeId server, bool back, std::function<void()> arrive);

  ClientNetwork& network_;
  PostSightings& seen_;
  const std::uint32_t endpoint_;
  node::PostingClient remote_;
};

}  // namespace lockstep::processes
