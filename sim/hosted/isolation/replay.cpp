#include "sim/hosted/isolation/replay.hpp"

#include <signal.h>
#include <unistd.h>

#include <optional>

#include "core/base/digest.hpp"
#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"
#include "sim/base/process/fork_server.hpp"
#include "sim/base/process/heartbeat.hpp"
#include "sim/hosted/isolation/static_variables.hpp"

namespace lockstep::hosted {
namespace {

std::string text_of_output(const Machine& machine, const Effects& effects) {
  constexpr std::size_t longest = 300;
  std::string text;
  for (const Effect& effect : effects) text += (text.empty() ? "" : ", ") + to_text(effect);
  if (text.size() > longest) {
    std::size_t end = longest;
    while ((static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;  // within a character
    text = text.substr(0, end) + "...";
  }
  const Status status = machine.status();
  text = "[" + text + "]";
  if (status.role != Status().role) text += " as " + std::string(status.role);
  if (status.term != 0) text += " in term " + std::to_string(status.term);
  if (status.commit != 0) text += " with commit " + std::to_string(status.commit);
  return text;
}

template <class T>
std::string to_wire_bytes(const T& value) {
  std::string bytes;
  wire::encode(value, bytes);
  return bytes;
}

}  // namespace

std::uint64_t digest_of_output(const Machine& machine, const Effects& effects, std::size_t first) {
  std::string bytes;
  for (std::size_t i = first; i < effects.size(); ++i) wire::encode(effects[i], bytes);
  const Status status = machine.status();
  Digest digest;
  digest.bytes(bytes);
  digest.bytes(status.role);
  digest.word(status.term);
  digest.word(status.commit);
  return digest.value();
}

Replay::Replay(const Definition& definition, SessionOptions options)
    : definition_(definition), options_(std::move(options)) {
  options_.checks = false;
  options_.is_replay = true;
}

std::vector<Session*> Replay::sessions() const {
  std::vector<Session*> opened;
  if (nodes_) opened.push_back(nodes_.get());
  if (clients_) opened.push_back(clients_.get());
  return opened;
}

Session& Replay::session(bool of_clients) {
  std::unique_ptr<Session>& opened = of_clients ? clients_ : nodes_;
  if (opened) return *opened;
  SessionOptions options = options_;
  options.clients = of_clients;
  options.traced = options.traced && !of_clients;
  opened = of_clients ? definition_.description().service.value().open_clients(options)
                      : definition_.open(options);
  for (const NodeId node : faulty_) opened->corrupted(node);
  return *opened;
}

void Replay::make(const RecordedMachine& recorded) {
  const MachineOptions options{recorded.node, recorded.seed, recorded.config, recorded.folder};
  machines_[recorded.number] = {session(recorded.is_client).make(options), recorded.is_client};
}

void Replay::destroy(std::uint32_t number, ReplayResult& result) {
  const auto& [machine, is_client] = machines_.at(number);
  if (!is_client) result.states.emplace_back(number, machine->state_text());
  machines_.erase(number);
}

bool Replay::step(const RecordedInput& input, bool is_last, ReplayResult& result) {
  if (sim::Heartbeat::current != nullptr) sim::Heartbeat::current->beat();
  Machine& machine = *machines_.at(input.subject).first;
  Effects effects;
  machine.step(input.now, wire::decode<Event>(input.event).value(), effects);
  const bool matches = digest_of_output(machine, effects, 0) == input.output;
  if (is_last || !matches) result.last_output = text_of_output(machine, effects);
  return matches;
}

ReplayResult Replay::follow(const ReplayScript& script) {
  ReplayResult result;
  auto next = script.machines.begin();
  try {
    for (const RecordedInput& input : script.inputs) {
      if (input.kind == RecordedInput::make) make(*next++);
      if (input.kind == RecordedInput::destroy) destroy(input.subject, result);
      if (input.kind == RecordedInput::corrupt) {
        faulty_.emplace_back(input.subject);
        for (Session* opened : sessions()) opened->corrupted(faulty_.back());
      }
      if (input.kind == RecordedInput::step &&
          !step(input, &input == &script.inputs.back(), result))
        break;
      ++result.matched;
    }
  } catch (const MachineFailed& failed) {
    result.last_output = std::string("a failure (it ") + failed.what() + ")";
  }
  machines_.clear();
  return result;
}

Separable::Replayer forking_replayer(const Definition& definition, const SessionOptions& options) {
  const auto server = std::make_shared<ForkServer>([&](const std::string& request) {
    const auto script = wire::decode<ReplayScript>(request).value();
    signal(SIGALRM, SIG_DFL);  // a machine may wait for ever for a variable that another one sets
    alarm(static_cast<unsigned>(20 + script.inputs.size() / 1000));
    const auto before = script.wants_variables ? std::optional(StaticVariables()) : std::nullopt;
    ReplayResult result = Replay(definition, options).follow(script);
    if (before) result.variables = before->changed_by_author();
    return to_wire_bytes(result);
  });
  return [server](const ReplayScript& script) {
    const ForkServer::Reply reply = server->call(to_wire_bytes(script));
    if (reply.answered) return wire::decode<ReplayResult>(reply.text).value();
    // The step is unknown, so the first input is blamed.
    return ReplayResult{0, "a failure (its process ended with " + reply.text + ")", {}, {}};
  };
}

}  // namespace lockstep::hosted
