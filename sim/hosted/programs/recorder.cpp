#include "sim/hosted/programs/recorder.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/output_observer.hpp"
#include "sim/hosted/phase_observer.hpp"
#include "sim/hosted/server_observer.hpp"
#include "sim/scenario/crash_points.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/trace/stored_texts.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr RemarkKind unmodelled_behaviour{"unmodelled_behaviour"};
constexpr RemarkKind unknown_host{"unknown_host"};
constexpr RemarkKind missing_stack{"missing_stack"};

std::string names_of_machines(const std::set<NodeId>& machines) {
  std::vector<std::string> names;
  for (const NodeId id : machines) names.push_back(display_name(id));
  return fmt::format("{}", fmt::join(names, " "));
}

// A sentence for each predicate. If there are many, one without a predicate stands for the rest.
std::vector<std::pair<std::string, std::string>> unmodelled_sentences(
    const std::map<std::string, std::set<NodeId>>& unmodelled) {
  std::vector<std::pair<std::string, std::string>> sentences;
  for (const auto& [predicate, machines] : unmodelled) {
    sentences.emplace_back(
        predicate, fmt::format("the program on {} {}", names_of_machines(machines), predicate));
  }
  constexpr std::size_t most = 12;
  if (sentences.size() > most) {
    sentences[most - 1] = {
        "", fmt::format("{} more things are not modelled", sentences.size() - most + 1)};
    sentences.resize(most);
  }
  return sentences;
}

Message labelled(NodeId from, NodeId to, Packet&& packet) {
  const bool has_bytes = !packet.bytes.empty();
  if (has_bytes && is_client(from)) return Carried<Traffic::request>{std::move(packet)};
  if (has_bytes && is_client(to)) return Carried<Traffic::reply>{std::move(packet)};
  switch (packet.kind) {
    case PacketKind::syn: return Carried<Traffic::connect>{std::move(packet)};
    case PacketKind::data: return Carried<Traffic::data>{std::move(packet)};
    case PacketKind::fin: return Carried<Traffic::close>{std::move(packet)};
    case PacketKind::datagram: return Carried<Traffic::datagram>{std::move(packet)};
    case PacketKind::reset:
    case PacketKind::unreachable: return Carried<Traffic::reset>{std::move(packet)};
    case PacketKind::syn_ack:
    case PacketKind::ack:
    case PacketKind::probe: break;
  }
  return Carried<Traffic::ack>{std::move(packet)};
}

bool is_acknowledgement(const Message& message) {
  return std::holds_alternative<Carried<Traffic::ack>>(message);
}

std::string packet_text(const Message& message) {
  constexpr std::size_t shown = 48;
  const Packet& packet = *packet_in(message);
  std::string text =
      fmt::format("{} port {} to {}", alternative_name(message), packet.from.port, packet.to.port);
  if (packet.bytes.empty()) return text;
  return fmt::format("{}, {} bytes {}", text, packet.bytes.size(),
                     to_text(std::string(packet.bytes.view().substr(0, shown))));
}

std::string operation_text(const HistoryOperation& operation) {
  return fmt::format("#{} {} {}{}", operation.id, operation.verb, to_text(operation.key),
                     operation.value.empty() ? "" : " " + to_text(operation.value));
}

}  // namespace

const Packet* packet_in(const Message& message) {
  return std::visit(Overloaded{[](const Order&) -> const Packet* { return nullptr; },
                               [](const auto& carried) { return &carried.packet; }},
                    message);
}

Recorder::Recorder(const Scenario& scenario, const RunOptions& options)
    : options_(options),
      observer_(hosted::find_output_observer(options.observers)),
      limit_(Instant() + scenario.duration) {
  for (hosted::StepObserver* const one : options.observers) {
    if (auto* const found = dynamic_cast<hosted::PhaseObserver*>(one)) phases_ = found;
    if (auto* const found = dynamic_cast<hosted::ServerObserver*>(one)) servers_ = found;
  }
  for (const Fault& fault : scenario.faults) {
    if (fault.trigger.word.starts_with(log_trigger_prefix))
      awaited_lines_.emplace_back(fault.trigger.word);
    if (fault.trigger.word.starts_with(crash_point_prefix))
      awaited_points_.push_back({&fault, fault.trigger.index});
  }
}

void Recorder::begin(RunState& run, bool is_start_up) {
  run_ = &run;
  is_start_up_ = is_start_up;
  if (digest_of_start_up_) run.digest.word(*digest_of_start_up_);
}

void Recorder::end_start_up() {
  digest_of_start_up_ = run_->digest.value();
  if (phases_ != nullptr) phases_->start_up = run_->now.since_start();
}

void Recorder::count_calls(std::uint64_t calls) {
  if (phases_ != nullptr)
    (is_start_up_ ? phases_->calls_in_start_up : phases_->later_calls) += calls;
}

bool Recorder::reaches_crash_point(NodeId node) {
  const Instant now = run_->now;
  if (is_start_up_ || now >= limit_) return false;
  if (phases_ != nullptr && phases_->awaited_points == 0)
    phases_->crash_points[node].push_back(now);
  if (recovering_ && recovering_->first == node) ++phases_->points_in_recovery;
  bool is_awaited = false;
  for (auto& [fault, number, counts] : awaited_points_) {
    const Trigger& trigger = fault->trigger;
    if (now < fault->from || now > fault->until ||
        (trigger.node != nobody && trigger.node != node) || ++counts[node] != number)
      continue;
    signals_.push_back({trigger.word, {}});
    latest_point_ = number;
    is_awaited = true;
    const std::string point = fmt::format("crash point {} of {}", number, display_name(node));
    reached_points_.push_back(
        {now + trigger.after, trigger.after == Duration()
                                  ? fmt::format(", at {}: before ", point)
                                  : fmt::format(", {} after {}: ", to_text(trigger.after), point)});
  }
  if (is_awaited && phases_ != nullptr && phases_->awaited_points++ == 0)
    recovering_.emplace(node, now);
  return is_awaited;
}

void Recorder::name_crash_point(const std::string& call) {
  for (ReachedPoint& point : reached_points_) {
    if (point.call.empty()) point.call = text::one_line(call);
  }
}

void Recorder::unknown_name(NodeId who, const std::string& name) {
  constexpr std::size_t most_names = 1000;
  if (unknown_names_.size() < most_names || unknown_names_.contains(name))
    unknown_names_[name].insert(who);
}

std::map<std::string, std::string> Recorder::unknown_name_lines() const {
  std::map<std::string, std::string> lines;
  for (const auto& [name, machines] : unknown_names_) {
    const std::string shown = text::one_line(name);
    lines[shown] = fmt::format(
        "{} did not find the host {}; if it is a node, add the name to config.host_names",
        names_of_machines(machines), in_quotes(shown));
  }
  return lines;
}

void Recorder::announce_conditions() const {
  if (phases_ != nullptr) phases_->conditions = output_checks_.conditions();
}

void Recorder::add_remarks(Remarks& remarks) const {
  for (const auto& [predicate, sentence] : unmodelled_sentences(unmodelled_))
    remarks.add(unmodelled_behaviour, text::one_line(sentence), text::one_line(predicate));
  for (const auto& [name, line] : unknown_name_lines()) remarks.add(unknown_host, line, name);
  if (!stack_problem_.empty())
    remarks.add(missing_stack, "a crash has no stack, because " + text::one_line(stack_problem_));
}

void Recorder::begin_step() {
  received_ = {};
  signals_.clear();
  cause_.clear();
  effects_.clear();
}

void Recorder::arrived(NodeId from, const Message& message) {
  ++arrived_;
  if (is_client(from)) received_ = kind_of_message(message);
  if (options_.listener && !is_acknowledgement(message))
    cause_ = fmt::format("received {} {}", display_name(from), packet_text(message));
}

Message Recorder::sent(NodeId from, NodeId to, Packet packet, bool is_repeated) {
  ++sent_;
  Digest& digest = run_->digest;
  fold(digest, run_->now);
  fold(digest, from);
  fold(digest, packet);
  if (observer_ != nullptr && !is_repeated && !packet.bytes.empty()) {
    observer_->produced(run_->now, from,
                        fmt::format("sent to {}:{} from port {}", display_name(to), packet.to.port,
                                    packet.from.port),
                        packet.bytes.view());
  }
  Message message = labelled(from, to, std::move(packet));
  if (is_client(to) && !is_repeated) signals_.push_back(kind_of_message(message));
  if (options_.listener && !is_acknowledgement(message)) {
    effects_.push_back(fmt::format("{} {} {}", is_repeated ? "resend" : "send", display_name(to),
                                   packet_text(message)));
  }
  return message;
}

void Recorder::happened(ProgramEvent event) {
  using Kind = ProgramEvent::Kind;
  event.at = run_->now;
  if (event.kind == Kind::sync_began || event.kind == Kind::sync_ended ||
      event.kind == Kind::lost) {
    Digest& digest = run_->digest;
    fold(digest, event.at);
    fold(digest, event.node);
    fold(digest, event.kind);
    fold(digest, event.text);
    if (observer_ != nullptr && event.kind != Kind::sync_ended)
      observer_->produced(event.at, event.node, "synced or lost, by file name", event.text + "\n");
    if (event.kind != Kind::lost)
      signals_.push_back({event.kind == Kind::sync_began ? "sync" : "synced", {}});
  }
  for (const std::string_view word : awaited_lines_) {
    if (event.kind == Kind::log &&
        event.text.find(word.substr(log_trigger_prefix.size())) != std::string::npos)
      signals_.push_back({word, {}});
  }
  if (is_start_up_ && (event.kind == Kind::sync_began || event.kind == Kind::sync_ended)) return;
  if (is_start_up_) event.at = Instant();
  if (options_.listener) append_program_event(news_, event);
}

void Recorder::invoked(const HistoryOperation& operation) {
  if (options_.listener) cause_ = "requested " + operation_text(operation);
}

// The reason stays out, because it may quote a log.
void Recorder::ended(const HistoryOperation& operation) {
  Digest& digest = run_->digest;
  fold(digest, run_->now);
  fold(digest, operation.invoked);
  fold(digest, operation.id);
  for (const std::string* text : {&operation.verb, &operation.key, &operation.value})
    fold(digest, *text);
  fold(digest, operation.expected);
  fold(digest, operation.outcome);
  fold(digest, operation.found);
  fold(digest, operation.swapped);
  for (const HistoryOperation::Part& part : operation.parts) fold(digest, part.value);
  if (recovering_ && operation.outcome == HistoryOperation::Outcome::ok &&
      operation.invoked > recovering_->second)
    recovering_.reset();
  if (!options_.listener && observer_ == nullptr) return;
  constexpr const char* outcomes[] = {"ok", "failed", "unknown"};
  std::string text = fmt::format("answer {} {}{}", operation_text(operation),
                                 outcomes[static_cast<std::size_t>(operation.outcome)],
                                 operation.found ? " " + to_text(*operation.found) : "");
  if (observer_ != nullptr)
    observer_->produced(run_->now, operation.client, "reported", text + "\n");
  if (!operation.reason.empty()) text += " " + to_text(operation.reason);
  effects_.push_back(std::move(text));
}

void Recorder::end_node_step(std::uint32_t node, std::string_view role) {
  if (run_->faults.triggers().none() || (signals_.empty() && received_.name.empty())) return;
  run_->faults.changed({.node = node, .role = role, .received = received_, .sent = signals_});
}

std::string Recorder::unmodelled_text() const {
  std::vector<std::string> clauses;
  for (const auto& [predicate, sentence] : unmodelled_sentences(unmodelled_))
    clauses.push_back(sentence);
  return fmt::format("{}", fmt::join(clauses, ", and "));
}

void Recorder::pass_on(TraceLine&& line) {
  if (const auto* drop = std::get_if<TracedDrop>(&line); drop && hidden_.erase(drop->message) > 0)
    return;
  if (auto* fault = std::get_if<TracedFault>(&line)) {
    constexpr std::string_view usual = crash_text_start;
    if (fault->kind == "crash" && fault->text.starts_with(usual))
      fault->text.replace(0, usual.size(), "power failure of ");
    const auto point = std::ranges::find(reached_points_, fault->at, &ReachedPoint::due);
    if (point != reached_points_.end()) {
      fault->text += point->text + point->call;
      reached_points_.erase(point);
    }
  }
  if (auto* step = std::get_if<TracedStep>(&line)) {
    std::erase_if(step->sent, [&](const TracedSend& send) {
      if (send.name == "ack" && send.lost.empty()) hidden_.insert(send.id);
      return send.name == "ack";
    });
    const bool has_hidden_cause = hidden_.erase(step->message) > 0;
    const bool is_idle = cause_.empty() && effects_.empty() && news_.empty();
    if (is_idle && step->event != "started") return;
    if (has_hidden_cause || (cause_.empty() && step->event != "started")) {
      step->event = "timer_fired";
      step->name = cause_ = "wake";
      step->message = 0;
      step->from = nobody;
    } else if (step->message == 0 && step->event == "requested") {
      step->name = "operation";
    }
    step->text = cause_.empty() ? step->event : std::move(cause_);
    step->effects = std::move(effects_);
    step->news = std::exchange(news_, {});
    step->role.clear();
  }
  options_.listener(std::move(line));
}

void Recorder::flush(std::uint64_t number, Instant at) {
  if (news_.empty()) return;
  TracedStep step;
  step.number = number;
  step.at = at;
  step.node = NodeId(1);
  step.event = "timer_fired";
  step.name = step.text = "end";
  step.news = std::exchange(news_, {});
  options_.listener(std::move(step));
}

}  // namespace lockstep::sim::programs
