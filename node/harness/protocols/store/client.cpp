#include "node/harness/protocols/store/client.hpp"

#include "sim/protocols/store/format.hpp"

namespace lockstep::processes {

StoreClient::StoreClient(const sim::Scenario& scenario, const ClientSetting& setting,
                         ClientSightings& seen, StoreCalls& calls)
    : clock_(setting.clock),
      calls_(calls),
      self_(client_base + setting.number),
      worker_(sim::store::habits_of(scenario), setting.number),
      caller_(scenario, setting, seen) {}

void StoreClient::start(const sim::HistoryOperation& operation, Answered answered) {
  const RequestId job(operation.id);
  make(job, worker_.begin(job, sim::store::wish_of(operation)), answered);
}

void StoreClient::make(RequestId job, const sim::store::Move& move, const Answered& answered) {
  const auto* const ask = std::get_if<sim::store::Ask>(&move);
  if (ask == nullptr) {
    answered([&](sim::HistoryOperation& asked) {
      sim::close_operation(asked, std::get<kv::ClientReply>(move));
    });
  } else if (ask->after == Duration()) {
    call(job, ask->call, answered);
  } else {
    clock_.at(clock_.now() + ask->after,
              [this, job, asked = ask->call, answered] { call(job, asked, answered); });
  }
}

void StoreClient::call(RequestId job, const kv::Authorized& asked, const Answered& answered) {
  if (calls_.over) return;
  const std::uint64_t number = ++last_call_;
  calls_.journal.sent(clock_.now(), self_, number, asked);
  caller_.call(asked, [this, job, number, answered](const kv::ClientReply& reply) {
    if (calls_.over) return;
    calls_.journal.ended(clock_.now(), self_, number, reply);
    make(job, worker_.hear(job, reply), answered);
  });
}

}  // namespace lockstep::processes
