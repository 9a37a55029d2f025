#include "sim/protocols/groups/backups.hpp"

#include <fmt/format.h>

#include <utility>

namespace lockstep::sim::sharded {

void Backups::begin() {
  reader_.end();
  const Duration beat = plan_.node.raft.heartbeat;
  if (plan_.setup.backups) after(random_.between(beat * 2, beat * 12), &Backups::start);
}

// Cancels the previous action.
void Backups::after(Duration delay, void (Backups::*action)()) {
  console_.at(console_.now() + delay, [this, action, timer = ++timers_] {
    if (timer == timers_) (this->*action)();
  });
}

void Backups::start() {
  node_ = plan_.coordinators[random_.below(plan_.coordinators.size())].value() - 1;
  const groups::Node* const machine = console_.machine(node_);
  if (machine == nullptr || machine->level() < groups::one_store_level) return begin();
  reader_ = groups::CutReader(++cuts_);
  since_ = plan_.model->version();
  restored_ = kv::Store();
  restored_.restore({kv::SavedRevisions{kv::Revision(1)}});
  advance();
}

void Backups::hears(std::uint32_t node, const groups::Reply& reply) {
  const bool is_own = std::holds_alternative<groups::CutReply>(reply) ||
                      std::holds_alternative<groups::ShardMap>(reply);
  if (!is_own || node != node_ || reader_.status() != groups::CutReader::Status::waiting) return;
  reader_.hear(reply);
  after({}, &Backups::advance);
}

void Backups::advance() {
  using Status = groups::CutReader::Status;
  while (reader_.status() != Status::waiting && reader_.status() != Status::ended) {
    if (reader_.status() == Status::paused) {
      reader_.resume();
    } else if (reader_.status() == Status::ready) {
      reader_.read();
    } else if (reader_.status() == Status::has_part) {
      restored_.restore(reader_.take_part());
    } else {
      judge();
      reader_.end();
    }
  }
  reader_.status() == Status::ended ? begin() : after(plan_.node.patience(), &Backups::give_up);
  for (groups::Request& request : reader_.take_requests()) {
    if (console_.machine(node_) != nullptr) console_.request(node_, std::move(request));
  }
}

void Backups::give_up() {
  reader_.end();
  advance();
}

void Backups::judge() {
  const std::string backup = fmt::format("backup {} of {} keys", cuts_, restored_.data().size());
  if (plan_.model->was_equal(restored_, since_))
    return console_.narrate("backup_taken", backup + " is complete");
  console_.broke({"inconsistent backup",
                  backup + " holds a state that the store never had while the backup ran",
                  NodeId(node_ + 1), console_.now()});
}

}  // namespace lockstep::sim::sharded
