#include "node/services/messages/driver.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/base/overloaded.hpp"
#include "core/lamport/records.hpp"
#include "node/system/free_memory.hpp"
#include "node/system/wall_clock.hpp"

namespace lockstep::node {
namespace {

void check_messages(const std::vector<lamport::Record>& records, const net::MachineLog& store,
                    std::uint32_t highest) {
  if (const std::string flaw = lamport::flaw_in(records); !flaw.empty())
    throw net::LogDamaged("the message log is invalid: " + flaw);
  if (store.releases()) return;  // the log names the members, and they change
  for (const lamport::Record& record : records) {
    const auto* entry = std::get_if<lamport::Entry>(&record);
    if (entry != nullptr && entry->stamp.node.value() > highest) {
      throw net::LogForeign(
          fmt::format("the message log has a message from member {}, but there are {} members; "
                      "configure the members that the log was written with",
                      entry->stamp.node.value(), highest));
    }
  }
}

lamport::Lamport machine_of(const Config& config, FolderId folder) {
  lamport::Config machine = config.messages.machine;
  machine.keep_for = days(config.messages.keep_days);
  return {Seat{config.id, folder}, machine};
}

}  // namespace

MessagesDriver::MessagesDriver(net::asio::io_context& io, const Config& config, FolderId folder,
                               net::MachineLog& store, net::Log& log, Carry carry)
    : ServiceDriver(io, machine_of(config, folder), store, wall_clock() - net::now(),
                    std::move(carry)),
      config_(config),
      log_(log),
      recovered_(recover_messages(store, config.messages.machine, free_memory())) {
  check_messages(recovered_.records, store, config.members.back().id.value());
}

void MessagesDriver::start() {
  if (recovered_.dropped > 0) {
    before_ = store_.append(encoded(recovered_.records.back()));
    log_.warning("dropped messages beyond messages.keep_bytes that do not fit into memory",
                 {{"messages", recovered_.dropped}});
  }
  begin(std::move(recovered_.records));
  started_ = true;
}

bool MessagesDriver::deliver(NodeId from, std::string_view bytes) {
  auto message = wire::decode<lamport::Message>(bytes);
  if (!message) return false;
  // A leader that is heard is not to be taken for dead because a disk is full.
  if (is_full() && lamport::needs_room(*message)) return true;
  if (!lamport::is_bulk(*message) || (has_room() && deferred_.empty())) {
    receive(from, std::move(*message));
  } else if (deferred_bytes_ < config_.messages.machine.max_bytes_in_flight * 4) {
    deferred_.push_back({from, std::move(*message), bytes.size()});
    deferred_bytes_ += bytes.size();
  }
  return true;
}

void MessagesDriver::deliver_deferred() {
  for (std::size_t bytes = 0; !deferred_.empty() && bytes < lamport::Window::step_bytes;) {
    if (!has_room() && !is_full()) return;
    Deferred next = std::move(deferred_.front());
    deferred_.pop_front();
    deferred_bytes_ -= next.bytes;
    bytes += next.bytes;
    if (has_room()) receive(next.from, std::move(next.message));
  }
}

void MessagesDriver::log_obstacle() {
  using lamport::Obstacle;
  const Obstacle obstacle = machine().obstacle();
  if (obstacle == Obstacle::probation || std::exchange(obstacle_, obstacle) == obstacle) return;
  if (obstacle == Obstacle::none) return log_.info("can lead the message log again");
  log_.warning(obstacle == Obstacle::no_majority
                   ? "cannot lead the message log, because no majority answers; check the other "
                     "members and the network in both directions"
               : obstacle == Obstacle::behind
                   ? "cannot lead the message log until it has copied the messages that it missed"
               : obstacle == Obstacle::full_disk
                   ? "cannot lead the message log, because the disk is full; free some space"
                   : "cannot lead the message log, because a write is overdue; check the disk");
  if (reporter_)
    reporter_("messages_stands_aside",
              fmt::format("messages_stands_aside{{reason={}}}", name_of(obstacle)),
              {{"reason", name_of(obstacle)}});
}

void MessagesDriver::log_loss() {
  const std::uint64_t lost = machine().lost_entries();
  if (std::exchange(lacks_own_, lost > 0) == (lost > 0)) return;
  if (lost == 0) return log_.info("copied the lost messages back from another member");
  log_.warning(
      "this member's disk has lost messages that it had stamped, so it stamps none until it has "
      "copied them back; check the disk, and replace the member if this lasts",
      {{"messages", lost}});
}

void MessagesDriver::end_of_burst(Duration sync) {
  synced(sync);
  if (const bool full = is_full(); started_ && std::exchange(reported_full_, full) != full)
    report_disk(full);
  deliver_deferred();
  log_obstacle();
  log_loss();
  if (store_.releases() && store_.durable() >= before_)
    store_.release_oldest(recovered_.in_log(machine().obsolete()));
  if (machine().obsolete() == 0) return;
  const lamport::Entry* const oldest = machine().log().oldest();
  const lamport::Stamp kept = oldest != nullptr ? oldest->stamp : machine().log().highest();
  late_.erase(late_.begin(), late_.lower_bound(kept));
  for (auto& [stream, times] : shown_) times.forget_below(kept.time.value());
}

void MessagesDriver::send(NodeId to, lamport::Message&& message) {
  if (const auto* copies = std::get_if<lamport::Copies>(&message)) {
    if (!lamport::is_note(copies->entries)) counts_.sent += copies->entries.size();
  } else if (const auto* named = std::get_if<lamport::MemberCopies>(&message)) {
    if (!lamport::is_note(named->entries)) counts_.sent += named->entries.size();
  } else if (std::holds_alternative<lamport::Forward>(message)) {
    ++counts_.sent;
  }
  ServiceDriver::send(to, std::move(message));
}

void MessagesDriver::written(const lamport::Record& record) {
  const auto* entry = std::get_if<lamport::Entry>(&record);
  if (entry != nullptr && lamport::node_of(entry->stamp.node) != machine().self())
    ++counts_.received;
}

void MessagesDriver::notify(lamport::Notice&& notice) {
  std::visit(Overloaded{[&](const bully::Notice& e) { hear(e); },
                        [&](const lamport::Shown& e) { note_shown(e.stamp); },
                        [&](const lamport::CausalityViolation& e) { late_.insert(e.stamp); },
                        [&](const lamport::AskedForGap&) { ++counts_.gaps; }, [](const auto&) {}},
             notice);
}

void MessagesDriver::note_shown(lamport::Stamp stamp) {
  if (!started_) return;  // it was shown before
  const Instant at = now();
  ++counts_.shown;
  shown_rate_.add(at);
  shown_[stamp.node].note(stamp.time.value(), at, milliseconds(1));
  // Asked here, since the fields of a line that nobody reads would cost every message.
  if (config_.log_level == net::Level::debug) {
    log_.debug("shows a message", {{"lamport_time", stamp.time},
                                   {"stamped_by", lamport::node_of(stamp.node)},
                                   {"clock", machine().time()},
                                   {"violation", is_violation(stamp) ? "yes" : "no"}});
  }
  if (watcher_) watcher_(stamp);
}

std::optional<Instant> MessagesDriver::shown_at(lamport::Stamp stamp) const {
  const auto stream = shown_.find(stamp.node);
  return stream == shown_.end() ? std::nullopt : stream->second.when(stamp.time.value());
}

void MessagesDriver::hear(const bully::Notice& notice) {
  const auto report = [&](const char* kind, const std::string& text, const Json& fields) {
    if (reporter_) reporter_(kind, fmt::format("{}{{{}}}", kind, text), fields);
  };
  const auto report_leader = [&](NodeId leader) {
    report("messages_leader",
           fmt::format("leader=n{} appointed={}", leader.value(), machine().is_appointed()),
           {{"leader", leader.value()}, {"appointed", machine().is_appointed()}});
  };
  std::visit(
      Overloaded{
          [&](const bully::ElectionStarted&) {
            ++counts_.elections;
            report("messages_election", "", Json::object());
          },
          [&](const bully::BecameCoordinator&) {
            log_.info("became leader of the message log");
            report_leader(machine().self());
          },
          [&](const bully::AcceptedCoordinator& e) {
            log_.info("following a leader of the message log", {{"leader", e.id}});
            report_leader(e.id);
          },
          [&](const bully::SuspectedCoordinator& e) {
            log_.warning("lost contact with the leader of the message log", {{"leader", e.id}});
            report("messages_leader_silent", fmt::format("leader=n{}", e.id.value()),
                   {{"leader", e.id.value()}});
          }},
      notice);
}

}  // namespace lockstep::node
