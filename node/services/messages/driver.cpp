#include "node/services/messages/driver.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/base/overloaded.hpp"
#include "core/lamport/records.hpp"
#include "node/system/wall_clock.hpp"

namespace lockstep::node {
namespace {

std::vector<lamport::Record> records_of(net::MachineLog& store, std::uint32_t highest) {
  auto records = decode_records<lamport::Record>(store.take_recovered());
  if (const std::string flaw = lamport::flaw_in(records); !flaw.empty())
    throw net::LogDamaged("the message log is invalid: " + flaw);
  if (store.releases()) return records;  // the log names the members, and they change
  for (const lamport::Record& record : records) {
    const auto* entry = std::get_if<lamport::Entry>(&record);
    if (entry != nullptr && entry->stamp.node.value() > highest) {
      throw net::LogForeign(
          fmt::format("the message log has a message from member {}, but there are {} members; "
                      "configure the members that the log was written with",
                      entry->stamp.node.value(), highest));
    }
  }
  return records;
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
      recovered_(records_of(store, config.members.back().id.value())) {}

void MessagesDriver::start() {
  begin(std::move(recovered_));
  started_ = true;
}

void MessagesDriver::end_of_burst(Duration sync) {
  synced(sync);
  store_.release_oldest(machine().obsolete());
  if (machine().obsolete() == 0) return;
  const lamport::Entry* const oldest = machine().log().oldest();
  const lamport::Stamp kept = oldest != nullptr ? oldest->stamp : machine().log().highest();
  late_.erase(late_.begin(), late_.lower_bound(kept));
  for (auto& [stream, times] : shown_) times.forget_below(kept.time.value());
}

void MessagesDriver::send(NodeId to, lamport::Message&& message) {
  if (const auto* copies = std::get_if<lamport::Copies>(&message)) {
    counts_.sent += copies->entries.size();
  } else if (const auto* named = std::get_if<lamport::MemberCopies>(&message)) {
    counts_.sent += named->entries.size();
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
  const auto report = [&](const char* kind, const std::string& fields) {
    if (reporter_) reporter_(kind, fmt::format("{}{{{}}}", kind, fields));
  };
  const auto report_leader = [&](NodeId leader) {
    report("messages_leader",
           fmt::format("leader=n{} appointed={}", leader.value(), machine().is_appointed()));
  };
  std::visit(
      Overloaded{
          [&](const bully::ElectionStarted&) {
            ++counts_.elections;
            report("messages_election", "");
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
            report("messages_leader_silent", fmt::format("leader=n{}", e.id.value()));
          }},
      notice);
}

}  // namespace lockstep::node
