#include "node/messages/messages_host.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/base/overloaded.hpp"
#include "core/lamport/records.hpp"
#include "node/guest/wall_clock.hpp"

namespace lockstep::node {
namespace {

using lamport::Record;

std::vector<Record> records_of(net::MachineLog& store, std::uint32_t highest) {
  auto records = decode_records<Record>(store.take_recovered());
  if (const std::string flaw = lamport::flaw_in(records); !flaw.empty())
    throw net::LogDamaged("the log of messages is not one: " + flaw);
  if (store.releases()) return records;  // the log names the members, and they change
  for (const Record& record : records) {
    const auto* entry = std::get_if<lamport::Entry>(&record);
    if (entry != nullptr && entry->stamp.node.value() > highest) {
      throw net::LogForeign(
          fmt::format("the log of messages has one of member {}, and there are {}; "
                      "list the members it was written with",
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

MessagesHost::MessagesHost(net::asio::io_context& io, const Config& config, FolderId folder,
                           net::MachineLog& store, net::Log& log, Carry carry)
    : GuestHost(io, machine_of(config, folder), store, wall_clock() - net::now(), std::move(carry)),
      log_(log),
      recovered_(records_of(store, config.members.back().id.value())) {}

void MessagesHost::start() {
  begin(std::move(recovered_));
  started_ = true;
}

void MessagesHost::end_of_burst(Duration sync) {
  synced(sync);
  store_.release_oldest(machine().obsolete());
  if (late_.empty()) return;
  const lamport::Entry* const oldest = machine().log().oldest();
  if (oldest != nullptr && machine().obsolete() > 0)
    late_.erase(late_.begin(), late_.lower_bound(oldest->stamp));
}

void MessagesHost::send(NodeId to, lamport::Message&& message) {
  if (const auto* copies = std::get_if<lamport::Copies>(&message)) {
    counts_.sent += copies->entries.size();
  } else if (const auto* named = std::get_if<lamport::MemberCopies>(&message)) {
    counts_.sent += named->entries.size();
  } else if (std::holds_alternative<lamport::Forward>(message)) {
    ++counts_.sent;
  }
  GuestHost::send(to, std::move(message));
}

void MessagesHost::written(const Record& record) {
  const auto* entry = std::get_if<lamport::Entry>(&record);
  if (entry != nullptr && lamport::node_of(entry->stamp.node) != machine().self())
    ++counts_.received;
}

void MessagesHost::notify(lamport::Notice&& notice) {
  std::visit(Overloaded{[&](const bully::Notice& e) { hear(e); },
                        [&](const lamport::Shown& e) {
                          if (!started_) return;  // it was shown before
                          ++counts_.shown;
                          shown_rate_.add(now());
                          if (watcher_) watcher_(e.stamp);
                        },
                        [&](const lamport::CausalityViolation& e) { late_.insert(e.stamp); },
                        [&](const lamport::AskedForGap&) { ++counts_.gaps; }, [](const auto&) {}},
             notice);
}

void MessagesHost::hear(const bully::Notice& notice) {
  std::visit(Overloaded{[&](const bully::ElectionStarted&) { ++counts_.elections; },
                        [&](const bully::BecameCoordinator&) { log_.info("leads the messages"); },
                        [&](const bully::AcceptedCoordinator& e) {
                          log_.info("follows in the messages", {{"leader", e.id}});
                        },
                        [&](const bully::SuspectedCoordinator& e) {
                          log_.warning("hears no leader of the messages", {{"leader", e.id}});
                        }},
             notice);
}

}  // namespace lockstep::node
