// Taking a leader's snapshot (Raft, figure 13): each piece goes to the disk and is acknowledged
// then. Until the last one is there the old log counts.
#include <utility>

#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

// What a correct leader sends.
bool is_well_formed(const InstallSnapshot& message) {
  if (message.term > highest_term || message.index == LogIndex{} || message.last_term == Term{} ||
      message.last_term > message.term)
    return false;
  if (!message.piece) return true;
  const auto* begin = std::get_if<SnapshotBegin>(&*message.piece);
  if (begin == nullptr) return message.place > 0;
  return message.place == 0 && begin->index == message.index && begin->term == message.last_term &&
         begin->configured != LogIndex{} && begin->configured <= begin->index &&
         flaw_in(begin->configuration).empty();
}

}  // namespace

void Raft::on(Turn& turn, NodeId leader, const InstallSnapshot& message) {
  if (folder_ == FolderId{} || !is_well_formed(message)) return;
  if (message.term < term_) return send(turn, leader, AppendRejected{term_, {}, {}, {}, {}});
  if (!follow(turn, leader, message.term)) return;
  keep_up(turn, message.index);
  if (message.index <= commit_) {  // all of it is here
    AppendEntries heartbeat;
    heartbeat.round = message.round;
    return accept(turn, leader, heartbeat, message.index);
  }
  const std::pair cut(message.term, message.cut);
  const auto pieces = [&] { return coming_ && coming_->cut == cut ? coming_->pieces : 0; };
  if (message.piece && message.place == pieces()) {
    if (const auto* part = std::get_if<SnapshotPart>(&*message.piece)) {
      take_part(turn, *part);
    } else if (!coming_ || coming_->cut < cut) {
      coming_ =
          Coming{cut, std::get<SnapshotBegin>(*message.piece), durability_.written().next(), 1};
      coming_->begin.own = false;
      writing_.reset();
      arrived_ = {.begins = true, .parts = {}};
      write_piece(turn, coming_->begin, {});
    }
  }
  if (message.index <= commit_)
    return owe(turn, leader, AppendAccepted{term_, message.index, message.round});
  owe(turn, leader,
      SnapshotTaken{term_, message.cut, pieces(), pieces() < message.place, message.round});
}

void Raft::take_part(Turn& turn, const SnapshotPart& part) {
  coming_->print = print_with(coming_->print, part);
  coming_->bytes += part.state.size();
  ++coming_->pieces;
  arrived_.parts.push_back(part.state);
  if (!part.last) return write_piece(turn, part, {});
  const Coming whole = *std::exchange(coming_, std::nullopt);
  if (part.print != whole.print) return;  // the parts that are down count for nothing
  install(turn, whole, part);
}

// Raft, figure 13: a log that has the snapshot's last entry goes on behind it; any other gives way.
void Raft::install(Turn& turn, const Coming& whole, const SnapshotPart& last) {
  const SnapshotBegin& is = whole.begin;
  const LogIndex configured_before = configured_at();
  if (log_.matches(is.index, is.term))
    log_.drop_until(is.index);
  else
    log_ = Log(is.index, is.term);
  durability_.truncated(LogIndex(1));  // until this record is down the disk has another log
  configurations_ = {{is.configured, is.configuration}};
  found_configurations(is.index.next());
  configure();
  write_piece(turn, last, log_.slice(is.index.next(), log_.last_index().value()));
  release_ = {whole.began, durability_.written()};
  snapshot_ = is.index;
  snapshot_bytes_ = whole.bytes;
  arrived_.ends = true;
  arrived_.index = is.index;
  commit_to(turn, is.index);
  std::get<Follower>(role_).nearer = turn.now;
  if (configured_at() != configured_before) notify(turn, ConfigurationChanged{configured_at()});
}

}  // namespace lockstep::raft
