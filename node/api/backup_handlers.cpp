// Api, this member's state at one moment: as a snapshot in its log, or as a backup, a part a call.
#include <charconv>
#include <optional>

#include "core/wire/codec.hpp"
#include "node/api/api.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

// Absent is 0.
bool read_parameter(const net::HttpRequest& request, const char* name, std::uint64_t& number) {
  const std::string* const text = request.parameter(name);
  if (text == nullptr) return true;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  return error == std::errc() && end == text->data() + text->size();
}

// Older versions of lockstepctl cannot read these records.
void omit_bound_leases(kv::BackupPart& part) {
  auto saved = wire::decode<std::vector<kv::Saved>>(part.state.view());
  const auto is_mark = [](const kv::Saved& one) {
    return std::holds_alternative<kv::SavedBoundLeases>(one);
  };
  if (!saved || std::erase_if(*saved, is_mark) == 0) return;
  std::string state;
  wire::encode(*saved, state);
  part.state = std::move(state);
}

net::HttpResponse backup_response(const std::optional<kv::Reply>& reply) {
  if (!reply || std::holds_alternative<kv::Busy>(*reply))
    return refused(503,
                   "this member is lagging, a group is unavailable, or another backup is running; "
                   "retry, or use another member");
  if (std::holds_alternative<kv::Stale>(*reply))
    return refused(410,
                   "this backup was aborted: it was not read for ten seconds, or a member "
                   "restarted or installed a leader's snapshot; start a new backup");
  return response_of(*reply);
}

}  // namespace

void Api::take_snapshot(Exchange& exchange) {
  const net::HttpAnswer& answer = exchange.answer;
  if (driver_.is_full())
    return answer(refused(507, "the disk of this member is full; free some space"));
  service().ask_groups(raft::TakeSnapshot{}, nullptr);
  gateway_.ask_once(config_.id, kv::TakeSnapshot{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply ? response_of(*reply)
                 : answers::unknown(
                       "the result is not known yet; check the current state before retrying"));
  });
}

void Api::read_index(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  constexpr const char* unconfirmed =
      "no leader confirmed the commit index; use backup --local to back up this member's local "
      "state";
  const NodeId leader = driver_.raft().leader();
  if (leader == nobody) return answer(refused(503, unconfirmed));
  if (driver_.transport().protocol_of(leader) == net::protocol_without_cards)
    return answer(refused(
        409, "the leader runs an older version; transfer leadership, or use backup --local"));
  gateway_.ask_once(leader, kv::AskReadIndex{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply && std::holds_alternative<kv::ReadReady>(*reply) ? response_of(*reply)
                                                                  : refused(503, unconfirmed));
  });
}

void Api::read_backup(Exchange& exchange) {
  const bool wants_keys = exchange.request.parameter("without_keys") == nullptr;
  if (wants_keys && lacks(Feature::backup_with_keys, exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  std::uint64_t name = 0, part = 0, after = 0;
  if (!read_parameter(exchange.request, "name", name) ||
      !read_parameter(exchange.request, "part", part) ||
      !read_parameter(exchange.request, "after", after))
    return answer(refused(400, "name, part and after must be whole numbers"));
  // What it has applied then is its last snapshot, or nothing: far less than its log has.
  const raft::Raft& raft = driver_.raft();
  if (part == 0 && (raft.commit().value() < driver_.timings().committed_at_start ||
                    raft.commit() == raft::LogIndex()))
    return answer(refused(
        503,
        "this member has not learned the commit index from a leader since it started; use another "
        "member, or stop this one and copy its data directory for lockstepctl recover"));
  const kv::ReadBackup asked{name, part, raft::LogIndex(after)};
  const bool wants_bound = exchange.request.parameter("bound_leases") != nullptr;
  const auto done = [answer, wants_bound](std::optional<kv::Reply>&& reply) {
    auto* const read = reply ? std::get_if<kv::BackupPart>(&*reply) : nullptr;
    if (read != nullptr && !wants_bound) omit_bound_leases(*read);
    answer(backup_response(reply));
  };
  const auto read_part = [this, wants_keys, asked, done] {
    wants_keys ? service().read_backup(asked, done) : gateway_.ask_once(config_.id, asked, done);
  };
  // The services are read after the store, so it is enough that they are current now.
  part == 0 && after != 0 ? await_services(answer, read_part) : read_part();
}

void Api::read_backup_of(ServiceId service, Exchange& exchange) {
  const Service* const hosted = services_.find(service);
  exchange.answer(hosted != nullptr ? hosted->read_backup(exchange.request.body)
                                    : refused(404, std::string(kind_of(service).missing)));
}

}  // namespace lockstep::node
