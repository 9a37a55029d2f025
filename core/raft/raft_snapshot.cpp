// Snapshots (Raft, section 7): written piece by piece, each when the one before is durable, and
// sent meanwhile to the members that lack entries which this leader has no longer.
//
// The state machine hands the parts over. It goes on working: what a part holds is the state at the
// beginning. When the last one is down the entries up to there are dropped, and the records before
// the beginning are needed no more.
//
// Receivers set the pace: the writer is a window ahead of the slowest, and where the log outruns
// the snapshot, proposals wait. So a slow member arrives. One that does not advance is dropped, and
// gets another snapshot when it answers a probe, which takes a disk that works and has room.
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

constexpr std::size_t most_pieces_in_flight = 64;

std::uint64_t size_of(const SnapshotPiece& piece) {
  const auto* part = std::get_if<SnapshotPart>(&piece);
  return part == nullptr ? 0 : part->state.size();
}

}  // namespace

bool Raft::lacks_entries(const Progress& progress) const {
  return progress.next.previous() < log_.base();
}

bool Raft::receives(Instant now, const Progress& progress) const {
  return progress.sending == Sending::snapshot &&
         now < progress.receipt.able + config_.election_timeout_high * 4;
}

// The newest that is committed.
const Raft::Configured& Raft::committed_configuration() const {
  return *std::find_if(configurations_.rbegin(), configurations_.rend(),
                       [this](const Configured& one) { return one.at <= commit_; });
}

std::uint32_t Raft::level() const {
  const Configured& counts = committed_configuration();
  return counts.at == LogIndex{} ? 1 : counts.is.level;
}

std::uint64_t Raft::bytes_between_snapshots() const {
  return std::max(config_.snapshot_bytes, snapshot_bytes_);
}

std::uint64_t Raft::bytes_ahead_of_snapshot() const {
  const std::uint64_t grown = log_.bytes_between(writing_->index, log_.last_index());
  return grown - std::min(grown, writing_->bytes);
}

std::uint64_t Raft::bytes_for_snapshot() const {
  const std::uint64_t all = snapshot_bytes_ + log_.bytes_between(snapshot_, log_.last_index());
  return all - (writing_ ? std::min(all, writing_->bytes) : 0);
}

bool Raft::outruns_snapshot() const {
  return writes_snapshot() && bytes_ahead_of_snapshot() > std::max(bytes_between_snapshots(),
                                                                   config_.max_uncommitted_bytes);
}

void Raft::on(Turn& turn, RequestId id, const TakeSnapshot&) {
  if (level() < 2) return answer(turn, id, ChangeRefused{NoChange::unnamed});
  snapshot_asked_ = writing_ ? !writing_->whole : snapshot_ < commit_;
  answer(turn, id, ChangeBegun{commit_});
}

// Older versions read a log that names nobody yet, and no snapshots.
bool Raft::wants_snapshot(Instant now, std::uint64_t least_bytes) const {
  if (writing_ || coming_ || !may_write_snapshot()) return false;
  const std::uint64_t enough = std::max(bytes_between_snapshots(), least_bytes);
  // Every step asks, so what is at hand comes first.
  const bool has_grown = config_.snapshot_bytes > 0 && log_.total_bytes() >= enough &&
                         log_.bytes_between(snapshot_, commit_) >= enough;
  const auto members = progress();
  const auto waits = [&](const Progress& member) { return receives(now, member); };
  return (snapshot_asked_ || has_grown || std::any_of(members.begin(), members.end(), waits)) &&
         level() >= 2;
}

void Raft::begin_snapshot(Instant now, Out& out) {
  check(wants_snapshot(now), "a snapshot begins when it is wanted");
  const Configured& counts = committed_configuration();
  const SnapshotBegin begin{commit_, log_.term_at(commit_), counts.at, counts.is, true};
  Turn turn{now, out};
  writing_ = Writing{commit_, begin.term, durability_.written().next(), {}, 0, {}};
  if (auto* leader = std::get_if<Leader>(&role_)) {
    for (Progress& member : leader->members) {
      if (receives(now, member)) member.receipt = {.takes = true, .able = now};
    }
  }
  write_piece(turn, begin, log_.slice(commit_.next(), log_.last_index().value()));
  send_pieces(turn);
}

bool Raft::wants_part() const {
  if (!writes_snapshot() || !may_write_snapshot() || !durability_.holds(writing_->latest))
    return false;
  return role() != RoleName::leader || (writing_->window.size() < most_pieces_in_flight &&
                                        writing_->window_bytes < config_.max_bytes_in_flight);
}

void Raft::add_part(Instant now, Bytes state, bool last, Out& out) {
  check(wants_part(), "a part is written when the one before is");
  SnapshotPart part{std::move(state), last, 0};
  writing_->print = print_with(writing_->print, part);
  writing_->bytes += part.state.size();
  writing_->whole = last;
  if (last) part.print = writing_->print;
  if (last) snapshot_asked_ = false;
  Turn turn{now, out};
  write_piece(turn, std::move(part), {});
  send_pieces(turn);
}

// `behind`: the log behind the snapshot, where it goes on with this record.
void Raft::write_piece(Turn& turn, SnapshotPiece piece, std::span<const Entry> behind) {
  auto& persist = std::get<Persist<Record>>(turn.out.emplace_back(Persist<Record>{}));
  Record& record = persist.records.emplace_back(Record{term_, vote_, LogIndex{}, {}});
  record.entries.push_back(entry_of(term_, piece));
  record.entries.insert(record.entries.end(), behind.begin(), behind.end());
  std::uint64_t bytes = 0;
  for (const Entry& entry : record.entries) bytes += size_in_bytes(entry);
  durability_.wrote(turn.now, log_.last_index(), false, bytes);
  if (!writing_) return;
  writing_->latest = durability_.written();
  writing_->window_bytes += size_of(piece);
  writing_->window.push_back(std::move(piece));
  ++writing_->pieces;
}

// Each receiver gets what was not sent to it, parts once it has the beginning. What all have goes.
void Raft::send_pieces(Turn& turn) {
  auto& window = writing_->window;
  const std::size_t first = writing_->pieces - window.size();
  std::uint32_t needed = writing_->pieces;
  auto* const leader = std::get_if<Leader>(&role_);
  for (std::size_t i = 0; leader != nullptr && i < leader->members.size(); ++i) {
    Receipt& receipt = leader->members[i].receipt;
    if (!receipt.takes) continue;
    needed = std::min(needed, receipt.pieces);
    for (; receipt.sent < (receipt.pieces == 0 ? 1 : writing_->pieces); ++receipt.sent) {
      send(turn, members()[i],
           InstallSnapshot{term_, writing_->began, writing_->index, writing_->term, receipt.sent,
                           leader->reads.newest(), window.at(receipt.sent - first)});
    }
  }
  const auto kept = window.begin() + static_cast<std::ptrdiff_t>(needed - first);
  for (auto piece = window.begin(); piece != kept; ++piece)
    writing_->window_bytes -= size_of(*piece);
  window.erase(window.begin(), kept);
}

// With each heartbeat. The answer tells whether a piece was lost, without any being sent twice.
void Raft::probe_receivers(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  for (std::size_t i = 0; i < leader.members.size(); ++i) {
    Progress& member = leader.members[i];
    if (member.sending != Sending::snapshot) continue;
    if (member.receipt.takes && !receives(turn.now, member)) {
      member.receipt.takes = false;
      notify(turn, ReceiverDropped{members()[i]});
    }
    member.receipt.resent = false;
    InstallSnapshot probe{
        term_, {}, log_.base(), log_.term_at(log_.base()), 0, leader.reads.newest(), {}};
    if (member.receipt.takes)
      probe = {
          term_, writing_->began, writing_->index, writing_->term, member.receipt.sent, probe.round,
          {}};
    send(turn, members()[i], std::move(probe));
  }
  if (writing_) send_pieces(turn);
}

// Members that are a little behind still get entries, and so does one that is catching up: it may
// just have taken the snapshot before this one.
LogIndex Raft::unneeded_until(Instant now) const {
  const LogIndex oldest = log_.oldest_within(snapshot_, 2 * bytes_between_snapshots());
  LogIndex until = log_.oldest_within(snapshot_, config_.snapshot_bytes / 8);
  for (const Progress& member : progress()) {
    if (member.match >= oldest && now < member.heard + config_.election_timeout_high)
      until = std::min(until, member.match);
  }
  return until;
}

// The last part is down: what it stands for goes.
void Raft::settle_snapshot(Turn& turn) {
  if (release_ && durability_.holds(release_->second)) {
    released_ = release_->first;
    release_.reset();
  }
  if (!writing_ || !writing_->whole || !durability_.holds(writing_->latest)) return;
  if (released_ < writing_->began) {
    snapshot_ = writing_->index;
    snapshot_bytes_ = writing_->bytes;
    released_ = writing_->began;
    log_.drop_until(unneeded_until(turn.now));
    while (configurations_.size() > 1 && configurations_[1].at <= log_.base())
      configurations_.erase(configurations_.begin());
  }
  const auto members = progress();
  const bool is_awaited = std::any_of(members.begin(), members.end(),
                                      [](const Progress& member) { return member.receipt.takes; });
  if (!is_awaited) writing_.reset();
}

void Raft::on(Turn& turn, std::size_t from, const SnapshotTaken& message) {
  Progress* progress = heard_from(turn, from, message.term, message.round);
  if (!progress) return;
  Receipt& receipt = progress->receipt;
  if (!receipt.takes) receipt.able = turn.now;
  if (!receipt.takes || message.cut != writing_->began || message.pieces > writing_->pieces) return;
  // It has lost what came before; the next snapshot is for it.
  if (message.pieces == 0 && receipt.pieces > 0) receipt.takes = false;
  if (message.pieces > receipt.pieces || message.pieces == writing_->pieces)
    receipt = {true, message.pieces, std::max(receipt.sent, message.pieces), false, turn.now};
  if (message.gap && message.pieces == receipt.pieces && !std::exchange(receipt.resent, true))
    receipt.sent = receipt.pieces;
  send_pieces(turn);
}

}  // namespace lockstep::raft
