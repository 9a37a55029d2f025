#include "sim/hosted/maelstrom/node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/world/faults/draw.hpp"

namespace lockstep::sim::maelstrom {

namespace {

constexpr Duration handshake_timeout = seconds(10), startup_poll = milliseconds(10);
// Messages from other nodes wait for the handshake, but not for ever: it may depend on them.
constexpr Duration longest_hold = seconds(1);
constexpr std::size_t longest_line = 16 << 20, kept_error_bytes = 4096;
constexpr const char* handshake_client = "c0";
// The type of a payload that holds a whole message, because `src` is not the sending node.
constexpr const char* forwarded_type = "forwarded";

hosted::Payload whole_message(std::string type, const Message& message) {
  return {std::move(type), fmt::format(R"({{"src":"{}","dest":"{}","body":{}}})", message.src,
                                       message.dest, message.body)};
}

hosted::Payload payload_of(Message message, const std::string& sender) {
  const std::string type = member_text(message.body, "type");
  std::string name = type.starts_with('"') ? type.substr(1, type.size() - 2) : "message";
  if (message.src != sender || name == forwarded_type)
    return whole_message(forwarded_type, message);
  return {std::move(name), std::move(message.body)};
}

// The line that most likely explains an exit: the last one that names an error, or the last one.
std::string_view telling_line(std::string_view errors) {
  errors = errors.substr(0, errors.find_last_not_of(" \r\n") + 1);
  std::size_t place = errors.size();
  for (const char* word : {"Exception", "Error", "fatal error", "panic: ", "panicked"}) {
    if (const auto found = errors.rfind(word); found != std::string_view::npos) place = found;
  }
  const std::size_t start = errors.rfind('\n', place) + 1;
  return errors.substr(start, errors.find('\n', place) - start);
}

}  // namespace

ProgramNode::ProgramNode(Testbed& testbed, NodeId id, std::uint64_t seed)
    : testbed_(testbed),
      node_(testbed.node_of(id)),
      name_(testbed.settings.name_of(node_)),
      random_(seed),
      is_restart_(testbed.now > Instant()),
      // Programs that seed their random numbers with the time must not start at the same instant.
      start_at_(testbed.now + milliseconds(2) * node_ + random_.between({}, milliseconds(1))) {
  if (!is_restart_) testbed.starting.insert(node_);
  Body names = Body::array();
  for (std::uint32_t node = 0; node < testbed.settings.nodes; ++node)
    names.push_back(testbed.settings.name_of(node));
  handshake_.push_back({{"type", "init"}, {"node_id", name_}, {"node_ids", names}});
  if (auto setup = testbed.workload->setup_request()) handshake_.push_back(*std::move(setup));
}

void ProgramNode::step(Instant clock, const hosted::Event& event, hosted::Effects& effects) {
  errors_.clear();
  if (std::holds_alternative<TimerFired<hosted::Timer>>(event)) timer_.reset();
  if (const auto* received = std::get_if<Received<hosted::Payload>>(&event)) {
    const auto& [type, body] = received->message;
    from_nodes_.push_back(
        type == forwarded_type
            ? parse_message(body)
            : Message{testbed_.settings.name_of(testbed_.node_of(received->from)), name_, body});
  }
  try {
    if (testbed_.now >= start_at_) advance(clock);
    set_timer(clock);
  } catch (const Failure& failure) {
    testbed_.findings.violations.push_back(
        {failure.rule, fmt::format("{} at {} {}", name_, time_text(testbed_.now), failure.text),
         testbed_.id_of(node_), testbed_.now});
  }
  for (hosted::Effect& effect : effects_) effects.push_back(std::move(effect));
  effects_.clear();
}

std::string ProgramNode::state_text() const {
  return errors_.empty() ? "" : Body(errors_).dump(-1, ' ', false, Body::error_handler_t::replace);
}

void ProgramNode::advance(Instant clock) {
  if (!program_) program_ = testbed_.start_program(random_.next());
  collect_input();
  if (!input_.empty() || (program_wakes_ && *program_wakes_ <= clock)) run_program(clock);
  if (handshake_.empty()) return;
  // Time in which the node was paused does not count.
  handshake_waited_ = handshake_waited_ + std::min(testbed_.now - last_step_, startup_poll);
  last_step_ = testbed_.now;
  if (handshake_waited_ <= std::max(handshake_timeout, *testbed_.settings.timeout)) return;
  throw Failure{"startup", fmt::format("has not answered {}; a reply needs in_reply_to and a line "
                                       "end, and stdout must be flushed",
                                       handshake_.front()["type"].get<std::string>())};
}

void ProgramNode::send_handshake() {
  handshake_.front()["msg_id"] = ++handshake_id_;
  const Message request{handshake_client, name_, handshake_.front().dump()};
  note(request);
  deliver(request);
}

void ProgramNode::receive_handshake(const Message& reply) {
  const Body body = Body::parse(reply.body);
  if (handshake_.empty() || member(body, "in_reply_to") != handshake_id_) return;
  const auto type = handshake_.front()["type"].get<std::string>();
  if (member(body, "type") != type + "_ok") {
    throw Failure{"startup", fmt::format("answered {0} with {1} instead of {0}_ok", type,
                                         excerpt(reply.body))};
  }
  handshake_.pop_front();
  if (handshake_.empty())
    testbed_.starting.erase(node_);
  else
    handshake_due_ = true;
}

void ProgramNode::collect_input() {
  const Instant now = testbed_.now;
  if (std::exchange(handshake_due_, false)) send_handshake();
  while (!service_traffic_.empty() && service_traffic_.begin()->first <= now) {
    Message message = std::move(service_traffic_.extract(service_traffic_.begin()).mapped());
    if (!is_service(message.dest)) {
      note(message);
      deliver(message);
    } else if (is_service_request(message)) {
      route(testbed_.services.answer(message));
    } else if (!testbed_.unanswered) {
      testbed_.unanswered = std::move(message);
    }
  }
  if (handshake_.empty() || handshake_waited_ > longest_hold) {
    for (; !from_nodes_.empty(); from_nodes_.pop_front()) deliver(from_nodes_.front());
  }
  if (!serving_ && handshake_.empty() && testbed_.starting.empty()) {
    serving_ = true;
    testbed_.clients.connect(node_, now, is_restart_);
  }
  if (!serving_) return;
  for (const Message& request : testbed_.clients.requests(node_, now)) {
    note(request);
    deliver(request);
  }
}

void ProgramNode::run_program(Instant clock) {
  const Instant time = testbed_.settings.real_time ? testbed_.now : clock;
  supervisor::Step step = program_->step(time, std::exchange(input_, {}));
  program_wakes_ = step.wake ? std::optional(clock + (*step.wake - time)) : std::nullopt;
  if (!step.repeatable) testbed_.repeatable = false;
  if (step.started_thread) testbed_.has_threads = true;
  testbed_.preemptions += step.preemptions;
  if (step.may_be_stuck) testbed_.earliest_end = testbed_.now + milliseconds(100);
  errors_ = std::move(step.errors);
  recent_errors_ += errors_;
  recent_errors_.erase(0,
                       recent_errors_.size() - std::min(recent_errors_.size(), kept_error_bytes));

  std::string_view rest = step.output;
  for (std::size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;) {
    handle_line(std::exchange(partial_line_, {}).append(rest.substr(0, end)));
    rest.remove_prefix(end + 1);
  }
  partial_line_ += rest;
  if (partial_line_.size() > longest_line)
    throw Failure{"malformed message", "wrote more than 16 MiB to stdout without a line end"};
  if (step.state == supervisor::Step::State::stuck) throw Failure{"node stuck", step.reason};
  if (step.state == supervisor::Step::State::exited) {
    const std::string_view line = telling_line(recent_errors_);
    throw Failure{"node exited",
                  step.reason + (line.empty() ? "" : "; stderr has " + excerpt(line))};
  }
}

void ProgramNode::handle_line(std::string_view line) {
  if (testbed_.now - counting_since_ >= seconds(1)) {
    counting_since_ = testbed_.now;
    lines_counted_ = 0;
    repetitions_.clear();
  }
  if (++lines_counted_ > testbed_.settings.message_limit) {
    throw Failure{"message storm",
                  fmt::format("sent more than {} messages in one second, such as {}; if that is "
                              "intended, raise --message-limit",
                              testbed_.settings.message_limit, excerpt(line))};
  }
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return;
  Message message;
  try {
    message = parse_message(line);
  } catch (const MalformedMessage& error) {
    throw Failure{"malformed message",
                  fmt::format("wrote {} to stdout, which {}; write one message per line, and logs "
                              "to stderr",
                              excerpt(line), error.what())};
  }
  for (const std::string& name : {message.src, message.dest}) {
    if (testbed_.settings.node_named(name) || number_in(name, 'c')) continue;
    if (is_service(name) && name != message.src) continue;
    throw Failure{"malformed message", fmt::format("wrote {}, but there is no node or client {}",
                                                   excerpt(line), excerpt(name))};
  }
  if (testbed_.settings.node_named(message.dest)) count_repetition(message);
  route(std::move(message));
}

// Finds a message that is forwarded for ever long before the node reaches its limit.
void ProgramNode::count_repetition(const Message& message) {
  // Acknowledgements of messages without an id all look the same.
  if (member_text(message.body, "in_reply_to") != "null") {
    const std::string type = member_text(message.body, "type");
    if (type.ends_with(R"(_ok")") || type == R"("error")") return;
  }
  std::string content = message.dest + message.body;
  const std::string id = R"("msg_id":)" + member_text(message.body, "msg_id");
  if (const auto place = content.find(id); place != std::string::npos)
    content.erase(place, id.size());
  const Ratio rate = testbed_.settings.rate.value_or(Ratio());
  const std::uint64_t limit =
      testbed_.settings.message_limit / 20 + 2 * rate.numerator / rate.denominator;
  if (++repetitions_[std::hash<std::string>()(content)] <= limit) return;
  throw Failure{
      "message storm",
      fmt::format("sent {} to {} more than {} times in one second; unless that message is "
                  "forwarded for ever, raise --message-limit",
                  excerpt(message.body), message.dest, limit)};
}

void ProgramNode::route(Message message) {
  if (number_in(message.dest, 'c')) {
    note(message);
    if (message.dest == handshake_client) return receive_handshake(message);
    try {
      return testbed_.clients.receive(message, testbed_.now);
    } catch (const MalformedMessage& error) {
      throw Failure{"malformed reply", error.what()};
    }
  }
  if (!number_in(message.src, 'c')) ++testbed_.server_messages;
  if (is_service(message.dest) || (is_service(message.src) && message.dest == name_)) {
    if (is_service(message.dest)) note(message);
    const Instant arrival = testbed_.now + draw_latency(testbed_.service_latency, random_);
    service_traffic_.emplace(arrival, std::move(message));
    return;
  }
  const NodeId to = testbed_.id_of(*testbed_.settings.node_named(message.dest));
  effects_.emplace_back(Send<hosted::Payload>{to, payload_of(std::move(message), name_)});
}

void ProgramNode::deliver(const Message& message) {
  input_ += line_of(message, testbed_.delivered++);
}

void ProgramNode::note(const Message& message) {
  effects_.emplace_back(Notify<hosted::Payload>{whole_message("message", message)});
}

void ProgramNode::set_timer(Instant clock) {
  const Instant now = testbed_.now;
  std::optional<Instant> next = program_wakes_;
  const auto consider = [&](std::optional<Instant> due) {
    if (due && (!next || clock + (*due - now) < *next)) next = clock + (*due - now);
  };
  if (!service_traffic_.empty()) consider(service_traffic_.begin()->first);
  if (serving_)
    consider(testbed_.clients.next_due(node_, now));
  else
    consider(program_ ? now + startup_poll : start_at_);
  if (next && std::exchange(timer_, next) != next)
    effects_.emplace_back(SetTimer<hosted::Timer>{{"wake"}, TimerEpoch(), *next});
}

}  // namespace lockstep::sim::maelstrom
