#include "sim/hosted/programs/client_seat.hpp"

#include <set>
#include <utility>
#include <vector>

#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {

ClientSeat::ClientSeat(const Site& site, NodeId id)
    : site_(site), id_(id), computer_(site, id, program_of(*site.settings.client)) {}

void ClientSeat::begin_phase(Clients& clients) {
  next_clients_ = &clients;
  computer_.forget_timer();
}

void ClientSeat::step(const Event<ClientAlphabet>& event, Effects<ClientAlphabet>& effects) {
  RunState& state = site_.run;
  computer_.begin_step(site_.machine_time());
  if (Clients* const clients = std::exchange(next_clients_, nullptr)) {
    computer_.stop();
    client_ = clients->make(id_, *this, state.seed_for(Purpose::client, id_.value()));
  }
  if (const auto* received = std::get_if<Received<Message>>(&event)) {
    computer_.deliver(received->from, received->message);
    const Packet& packet = *packet_in(received->message);
    if (!packet.bytes.empty() || packet.kind == PacketKind::fin)
      client_->note_answer(!packet.bytes.empty());
  }
  if (const auto* asked = std::get_if<Requested<Nothing>>(&event)) {
    const HistoryOperation& operation = state.load.operation(asked->id.value());
    site_.recorder.invoked(operation);
    client_->invoke(state.now, operation);
  }
  std::vector<HistoryOperation> ended;
  const std::optional<Instant> due = client_->advance(state.now, ended);
  std::set<std::pair<NodeId, std::uint16_t>> connections;
  for (auto& [to, message] : computer_.take_packets()) {
    if (const Packet& packet = *packet_in(message); !packet.bytes.empty())
      connections.emplace(to, packet.from.port);
    effects.emplace_back(Send<Message>{to, std::move(message)});
  }
  if (!connections.empty()) client_->note_requests(connections.size());
  for (HistoryOperation& operation : ended) {
    const std::size_t place = operation.id - 1;
    site_.recorder.ended(operation);
    state.load.operation(place) = std::move(operation);
    effects.emplace_back(Answer<Nothing>{RequestId(place), {}});
  }
  if (const auto time =
          computer_.new_timer(due ? std::optional(*due + site_.origin) : std::nullopt))
    effects.emplace_back(
        SetTimer<MachineTimer>{MachineTimer::wake, TimerEpoch(), *time - site_.origin});
}

void ClientSeat::start(const Program& /*program*/) {
  computer_.stop();
  computer_.start(computer_.launch().commands);
}

std::string ClientSeat::telling_line() const {
  return computer_.log().telling_line(site_.machine_time());
}

}  // namespace lockstep::sim::programs
