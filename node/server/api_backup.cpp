// Api, this member's state at one moment: as a snapshot in its log, or as a backup, a part a call.
#include <charconv>
#include <optional>

#include "node/server/api.hpp"

namespace lockstep::node {
namespace {

// Absent is 0.
bool read_parameter(const net::HttpRequest& request, const char* name, std::uint64_t& number) {
  const std::string* const text = request.parameter(name);
  if (text == nullptr) return true;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  return error == std::errc() && end == text->data() + text->size();
}

net::HttpResponse backup_response(const std::optional<kv::Reply>& reply) {
  if (!reply || std::holds_alternative<kv::Busy>(*reply))
    return refused(
        503, "this member lags, or another backup is read from it; ask again, or another member");
  if (std::holds_alternative<kv::Stale>(*reply))
    return refused(410,
                   "this backup was given up: nobody read it for ten seconds, or the member "
                   "started again or took a leader's snapshot; begin another");
  return response_of(*reply);
}

}  // namespace

void Api::take_snapshot(Exchange& exchange) {
  const net::HttpAnswer& answer = exchange.answer;
  if (host_.is_full())
    return answer(refused(507, "the disk of this member is full; free some space"));
  if (coordinator_.part().runs()) coordinator_.part().ask(raft::TakeSnapshot{});
  gateway_.ask_once(config_.id, kv::TakeSnapshot{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply ? response_of(*reply) : refused(504, "nothing is known of it yet; look at it"));
  });
}

void Api::read_index(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  constexpr const char* unconfirmed =
      "no leader confirms how far the log is; backup --local takes what this member has";
  const NodeId leader = host_.raft().leader();
  if (leader == nobody) return answer(refused(503, unconfirmed));
  if (host_.transport().protocol_of(leader) == net::protocol_without_cards)
    return answer(refused(
        409, "the leader runs an older version; transfer its office, or say backup --local"));
  gateway_.ask_once(leader, kv::AskReadIndex{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply && std::holds_alternative<kv::ReadReady>(*reply) ? response_of(*reply)
                                                                  : refused(503, unconfirmed));
  });
}

void Api::read_backup(Exchange& exchange) {
  if (coordinator_.has_groups() && exchange.request.parameter("without_keys") == nullptr)
    return exchange.answer(refused(409,
                                   "the keys of this cluster are in groups, and not in these "
                                   "parts; use lockstepctl backup of this version"));
  const net::HttpAnswer& answer = exchange.answer;
  std::uint64_t name = 0, part = 0, after = 0;
  if (!read_parameter(exchange.request, "name", name) ||
      !read_parameter(exchange.request, "part", part) ||
      !read_parameter(exchange.request, "after", after))
    return answer(refused(400, "name, part and after are whole numbers"));
  // What it has applied then is its last snapshot, or nothing: far less than its log has.
  const raft::Raft& raft = host_.raft();
  if (part == 0 && (raft.commit().value() < host_.timings().committed_at_start ||
                    raft.commit() == raft::LogIndex()))
    return answer(
        refused(503,
                "no leader has told this member what of its log is committed since it started; ask "
                "another, or stop it and copy its folder for lockstepctl recover"));
  gateway_.ask_once(config_.id, kv::ReadBackup{name, part, raft::LogIndex(after)},
                    [answer](std::optional<kv::Reply>&& reply) { answer(backup_response(reply)); });
}

}  // namespace lockstep::node
