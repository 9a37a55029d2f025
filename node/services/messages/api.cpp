#include "node/services/messages/api.hpp"

#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "net/true_random.hpp"
#include "node/config/value.hpp"
#include "node/services/answers.hpp"
#include "node/services/parse_unsigned.hpp"

namespace lockstep::node {
namespace {

using answers::failed, answers::refused, answers::unknown;
using lamport::LamportTime, lamport::node_of, lamport::Origin, lamport::Stamp;

constexpr std::uint64_t furthest_jump = std::uint64_t{1} << 32;  // of a clock, by one client
constexpr std::uint64_t usual_limit = 100, largest_limit = 1000;
constexpr std::size_t page_bytes = 1024 * 1024;  // of texts; a longer one stands alone

struct Pair {
  std::uint64_t first, second;
};
// "17.3"
std::optional<Pair> pair_of(std::string_view text) {
  const std::size_t dot = text.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const auto first = parse_unsigned(text.substr(0, dot)),
             second = parse_unsigned(text.substr(dot + 1));
  if (!first || !second) return std::nullopt;
  return Pair{*first, *second};
}

// TIME.NODE does not say which of the node's streams is meant.
Stamp last_stamp_named(Pair name) {
  constexpr std::uint64_t last_node = (1U << lamport::node_bits) - 1;
  const std::uint64_t stream = ~last_node | std::min(name.second, last_node);
  return {LamportTime(name.first), NodeId(static_cast<std::uint32_t>(stream))};
}

// Nothing, or the name a client gave.
std::optional<Origin> origin_in(const net::HttpRequest& request) {
  const auto* key = request.header("idempotency-key");
  const auto pair = key == nullptr ? std::nullopt : pair_of(*key);
  if (!pair || pair->first == 0 || pair->second == 0) return std::nullopt;
  return Origin{lamport::ClientId(pair->first), lamport::Sequence(pair->second)};
}

}  // namespace

MessagesApi::MessagesApi(const Config& config, MessagesDriver& host)
    : config_(config), host_(host), origin_(net::true_random() | 1) {}

bool MessagesApi::lacks_leader() const {
  const lamport::Lamport& machine = host_.machine();
  return config_.messages.machine.mode == lamport::Mode::replicated && machine.leader() == nobody;
}

std::optional<net::HttpResponse> MessagesApi::refusal(const net::HttpRequest& request,
                                                      const std::string& no_room) {
  const auto no = [&](unsigned status, const std::string& reason) {
    return counted(Outcome::refused, refused(status, reason));
  };
  if (request.header("idempotency-key") != nullptr && !origin_in(request))
    return no(400, "Idempotency-Key must be ORIGIN.SEQUENCE, two positive integers");
  if (const auto* time = request.header("lamport-time")) {
    const auto number = parse_unsigned(*time);
    if (!number || *number > host_.machine().time().value() + furthest_jump)
      return no(400, "Lamport-Time must be the highest time that a member has returned");
  }
  if (request.body.size() > config_.messages.machine.max_text_bytes) {
    return no(413, fmt::format("a message must have at most {} bytes",
                               config_.messages.machine.max_text_bytes));
  }
  if (!is_utf8(request.body)) return no(400, "a message must be valid UTF-8");
  if (host_.is_full()) return counted(Outcome::failed, answers::disk_full());
  if (!no_room.empty()) {
    // The repetition of a stored post needs no room, and a refusal would deny that it is stored.
    const auto origin = origin_in(request);
    if (!origin || host_.machine().log().find(*origin) == nullptr) return no(507, no_room);
  }
  if (held_.size() >= config_.messages.machine.max_waiting)
    return counted(Outcome::failed, failed("busy"));
  if (lacks_leader()) return counted(Outcome::failed, failed("no_leader"));
  return std::nullopt;
}

void MessagesApi::post(const net::HttpRequest& request, const Respond& answer,
                       const std::string& no_room) {
  if (auto no = refusal(request, no_room)) return answer(std::move(*no));
  lamport::Post post;
  if (const auto* time = request.header("lamport-time"))
    post.time = LamportTime(*parse_unsigned(*time));
  const auto named = origin_in(request);
  post.origin = named ? *named : Origin{origin_, ++sequence_};
  post.text = request.body;
  pending_bytes_ += post.text.size() + message_overhead;
  held_.push_back({std::move(post), answer, net::now()});
  go_on();
}

void MessagesApi::go_on() {
  while (!held_.empty()) {
    // In multicast a post waits for the cluster to be founded, as it does for any member.
    const bool room = host_.has_room() && !host_.machine().roster().voters.empty();
    const bool late = net::now() - held_.front().begun > config_.messages.machine.patience;
    if (!room && !host_.is_full() && !late) return;
    Held held = std::move(held_.front());
    held_.pop_front();
    if (room) {
      ask(std::move(held));
    } else {
      pending_bytes_ -= held.post.text.size() + message_overhead;
      held.answer(
          counted(Outcome::failed, host_.is_full() ? answers::disk_full() : failed("busy")));
    }
  }
}

void MessagesApi::ask(Held&& held) {
  // The machine gives up first, with a word of its own.
  const Duration patience = config_.messages.machine.patience + seconds(1);
  const Origin origin = held.post.origin;
  const std::uint64_t bytes = held.post.text.size() + message_overhead;
  host_.ask(std::move(held.post), patience,
            [this, answer = std::move(held.answer), origin, bytes,
             begun = held.begun](std::optional<lamport::Reply>&& reply) {
              pending_bytes_ -= bytes;
              if (!reply) return answer(counted(Outcome::unknown, unknown("timed_out")));
              if (std::holds_alternative<lamport::Posted>(*reply)) {
                const Instant now = net::now();
                times_.add(now - begun);
                latest_.add(now, now - begun);
              }
              answer(response_of(*reply, origin));
            });
}

net::HttpResponse MessagesApi::counted(Outcome outcome, net::HttpResponse response) {
  ++outcomes_[static_cast<std::size_t>(outcome)];
  if (outcome == Outcome::done) posted_.add(net::now());
  return response;
}

net::HttpResponse MessagesApi::response_of(const lamport::Reply& reply, const Origin& origin) {
  return std::visit(
      Overloaded{[&](const lamport::Posted& e) {
                   std::string text = fmt::format(
                       R"({{"outcome":"done","stamp":{{"time":{},"node":{}}},"origin":"{}.{}"}})",
                       e.stamp.time.value(), node_of(e.stamp.node).value(), origin.client.value(),
                       origin.sequence.value());
                   return counted(Outcome::done, {200, "application/json", std::move(text), {}});
                 },
                 [&](const lamport::Busy&) { return counted(Outcome::failed, failed("busy")); },
                 [&](const lamport::TooLong& e) {
                   return counted(
                       Outcome::refused,
                       refused(413, fmt::format("a message must have at most {} bytes", e.limit)));
                 },
                 [&](const auto&) { return counted(Outcome::unknown, unknown("timed_out")); }},
      reply);
}

net::HttpResponse MessagesApi::read(const net::HttpRequest& request) const {
  const auto& order = host_.machine().log().order();
  const auto number = [&](const char* name, std::uint64_t usual) {
    const auto* text = request.parameter(name);
    return text == nullptr ? std::optional(usual) : parse_unsigned(*text);
  };
  const auto limit = number("limit", usual_limit), last = number("last", 0);
  const auto* after = request.parameter("after");
  const auto from = after == nullptr ? std::optional(Pair{0, 0}) : pair_of(*after);
  if (!limit || !last || *limit == 0)
    return refused(400, "limit and last must be whole numbers above 0");
  if (!from || from->second > UINT32_MAX)
    return refused(400, "after must be a message timestamp, TIME.NODE");
  const bool tail = *last > 0;
  const std::uint64_t most = std::min(tail ? *last : *limit, largest_limit);
  if (!tail) {
    const Stamp reached = last_stamp_named(*from);
    return {200, "application/json", page(host_.machine().first_after(reached), most, reached), {}};
  }
  const auto first = host_.machine().first_after({});
  auto begin = order.end();
  for (std::uint64_t left = most; left > 0 && begin != first; --left) --begin;
  return {200, "application/json", page(begin, most, std::nullopt), {}};
}

bool MessagesApi::is_ahead(const net::HttpRequest& request) const {
  const auto* after = request.parameter("after");
  const auto from = after == nullptr ? std::nullopt : pair_of(*after);
  return from && from->first > host_.machine().time().value();
}

// Without `after`, the page is the end of the log, and `more` refers to earlier messages.
std::string MessagesApi::page(Place next, std::uint64_t most, std::optional<Stamp> after) const {
  const lamport::Lamport& machine = host_.machine();
  const auto& order = machine.log().order();
  bool more = !after && next != machine.first_after({});
  Stamp reached = std::max(after.value_or(Stamp()), machine.log().horizon());
  std::string messages;
  for (; next != order.end() && most > 0; ++next, --most) {
    const std::string message = message_json(next->first);
    if (!messages.empty() && messages.size() + message.size() > page_bytes) break;
    if (!messages.empty()) messages += ',';
    messages += message;
    reached = next->first;
  }
  more = more || next != order.end();
  return fmt::format(
      R"({{"messages":[{}],"more":{},"clock":{},"next":"{}.{}","missed":{},"final":{}}})", messages,
      more, machine.time().value(), reached.time.value(), node_of(reached.node).value(),
      after && machine.log().has_dropped_after(*after), machine.is_order_final());
}

std::string MessagesApi::message_json(Stamp stamp) const {
  const lamport::Log& log = host_.machine().log();
  const lamport::Entry& entry = log.at(stamp.node, log.order().at(stamp));
  const std::optional<Instant> shown = host_.shown_at(stamp);
  return fmt::format(
      R"({{"stamp":{{"time":{},"node":{}}},"origin":"{}.{}","text":{},"violation":{},)"
      R"("shown_at_ms":{}}})",
      stamp.time.value(), node_of(stamp.node).value(), entry.origin.client.value(),
      entry.origin.sequence.value(), dumped(entry.text), host_.is_violation(stamp),
      shown ? std::to_string(shown->ns() / 1'000'000) : "null");
}

}  // namespace lockstep::node
