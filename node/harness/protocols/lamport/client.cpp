#include "node/harness/protocols/lamport/client.hpp"

#include "core/text/to_text.hpp"

namespace lockstep::processes {

LamportClient::LamportClient(const sim::Scenario& scenario, const ClientSetting& setting,
                             PostSightings& seen)
    : network_(setting.network),
      seen_(seen),
      endpoint_(scenario.nodes + setting.number - 1),
      remote_(setting.io, setting.servers,
              {.attempt_timeout = scenario.workload.attempt_timeout,
               .timeout = scenario.workload.timeout,
               .pause_low = scenario.workload.backoff.low,
               .pause_high = scenario.workload.backoff.high},
              lamport::ClientId(setting.number), setting.seed,
              std::bind_front(&LamportClient::carry, this)) {}

void LamportClient::start(const sim::HistoryOperation& operation, Answered answered) {
  ++seen_.posts;
  remote_.post(operation.value, [this, tell = std::move(answered)](const auto& receipt) {
    tell([&](sim::HistoryOperation& asked) {
      if (!receipt) {
        asked.reason = "timed_out";
        return;
      }
      asked.outcome = sim::HistoryOperation::Outcome::ok;
      asked.found = to_text(receipt->stamp);
      seen_.receipts.push_back(*receipt);
      seen_.acknowledged.push_back(asked.returned);
    });
  });
}

void LamportClient::carry(NodeId server, bool back, std::function<void()> arrive) {
  if (back) return network_.carry(server.value() - 1, endpoint_, std::move(arrive));
  ++seen_.attempts;
  network_.carry(endpoint_, server.value() - 1, std::move(arrive));
}

}  // namespace lockstep::processes
