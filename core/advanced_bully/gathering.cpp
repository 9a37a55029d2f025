// Under a joint roster, each new voter copies the guarded values of the old voters.
//
// It takes a value only if the leader announced it here, or more old voters witness it than can
// lie. It is done when it has, for every key, at least the tokens that a quorum of the old voters
// report. That quorum shares an honest member with the quorum of every acknowledged write. The
// joint roster ends when a quorum of the new voters is done. docs/protocols/election.md has the
// whole argument.
#include <algorithm>

#include "core/advanced_bully/advanced_bully.hpp"
#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::advanced_bully {
namespace {

constexpr int most_pauses = 8;

// At 1 Mbit/s, in whole KiB.
Duration time_to_send(const std::vector<fencing::Action>& piece) {
  std::size_t bytes = 0;
  for (const fencing::Action& action : piece) bytes += action.key.size() + action.value.size();
  return milliseconds(8) * static_cast<std::int64_t>(bytes / 1024);
}

Hash name_of_write(const Intent& intent) {
  std::string bytes;
  wire::encode(pack(intent), bytes);
  return sha256(bytes);
}

// Resources that were full of different keys have merged, but a liar's list must end.
std::uint64_t most_reported(const Config& config) {
  constexpr std::uint64_t merged = 16;
  return merged * config.resource.keys + Intents::max_count;
}

}  // namespace

void AdvancedBully::begin_gathering() {
  gathering_ = {};
  if (!may_lead()) return;
  for (const Seat& old : roster_.outgoing) {
    const bool is_replaced =
        lists_.candidates().find(old.node) != nullptr && !is_among(roster_.voters, old);
    if (old.node != self() && !is_replaced) gathering_.sources[old.node] = {};
  }
}

void AdvancedBully::ask_for_values(Turn& turn, NodeId of) {
  const auto* source = gathering_.sources.find(of);
  if (source != nullptr && !source->at_end && source->disputed.empty())
    send(turn, of, ValuesWanted{source->next});
}

bool AdvancedBully::has_gathered(bool counts_disputed) const {
  if (gathering_.sources.empty()) return true;
  std::vector<NodeId> done;
  for (const Seat& old : roster_.outgoing) {
    const auto* source = gathering_.sources.find(old.node);
    if (source == nullptr || source->is_covered || (counts_disputed && !source->disputed.empty()))
      done.push_back(old.node);
  }
  return lists_.is_old_quorum(done, {});
}

bool AdvancedBully::lacks_values() const {
  return lists_.old_voters_may_lie() && (durable_ < gathering_.copied || !has_gathered(false));
}

std::optional<std::string> AdvancedBully::disputed_key() const {
  std::optional<std::string> lowest;
  for (const auto& [node, source] : gathering_.sources) {
    for (const fencing::Action& action : source.disputed) {
      if (!lowest || action.key < *lowest) lowest = action.key;
    }
  }
  return lowest;
}

// Where nobody may lie there are no disputes, so the leader's voters were done before they voted.
bool AdvancedBully::new_voters_have_values() const {
  if (!lists_.old_voters_may_lie()) return true;
  std::vector<NodeId> done;
  for (const Seat& seat : roster_.voters) {
    const Report* report = std::get<Leading>(role_).reports.find(seat.node);
    const bool says_so =
        report != nullptr && report->score != still_gathering && report->score != unable;
    if (seat.node == self() ? !lacks_values() : says_so) done.push_back(seat.node);
  }
  return lists_.candidates().reaches(done);
}

// A dispute does not hold up the election, because a leader can end it by writing the key again.
bool AdvancedBully::waits_for_values(Turn& turn) {
  if (gathering_.retry_at || has_gathered(true)) return false;
  for (const Seat& old : roster_.outgoing) ask_for_values(turn, old.node);
  return true;
}

// With every heartbeat. A disputed value may have been written after its witnesses had answered, so
// they are asked again.
void AdvancedBully::keep_gathering(Turn& turn) {
  if (!lists_.old_voters_may_lie() || has_gathered(false)) return;
  review_disputes(turn);
  const std::optional<std::string> key = disputed_key();
  if (key && has_gathered(true) && gathering_.retry_at <= turn.now) {
    const bool is_first = !std::exchange(gathering_.retry_at, turn.now + config_.election_timeout);
    for (auto& [node, source] : gathering_.sources) {
      if (is_first || (!source.at_end && source.disputed.empty())) continue;
      source.next = *key;
      source.told = 0;
      source.disputed.clear();
      source.at_end = false;
      if (source.witnessed.size() > most_reported(config_)) source.witnessed.clear();
    }
  }
  for (const Seat& old : roster_.outgoing) ask_for_values(turn, old.node);
}

void AdvancedBully::answer_early_requests(Turn& turn) {
  if (durable_ < gathering_.listed) return;
  for (const auto& [node, request] : std::exchange(gathering_.early, {})) on(turn, node, request);
}

// A new voter asks again at every timeout and every ELECTION, while the piece may still be on a
// slow link. The piece is repeated only after its time at 1 Mbit/s, and then ever more seldom.
void AdvancedBully::on(Turn& turn, NodeId from, const ValuesWanted& message) {
  if (!roster_.is_joint()) return;
  // After a crash that undid the roster, this node could acknowledge a write that the piece lacks.
  if (durable_ < gathering_.listed) {
    gathering_.early[from] = message;
    return;
  }
  std::optional<SentPiece>& latest = peers_[from].piece;
  const bool again = latest && latest->from == message.from;
  if (again && turn.now < latest->at + latest->pause) return;
  Values values{message.from, intents_.piece(resource_, message.from)};
  const Duration least = time_to_send(values.piece);
  const Duration pause = again ? std::clamp(latest->pause * 2, least, least * most_pauses) : least;
  latest = SentPiece{message.from, turn.now, pause};
  send(turn, from, std::move(values));
}

void AdvancedBully::on(Turn& turn, NodeId from, const Values& message) {
  auto* const source = gathering_.sources.find(from);
  if (source == nullptr || source->next != message.from) return;
  if (source->at_end || !source->disputed.empty()) return;
  if (message.piece.empty()) {
    source->at_end = source->is_covered = true;
    return;
  }
  source->told += message.piece.size();
  if (source->told > most_reported(config_)) return;
  for (const fencing::Action& action : message.piece) {
    const std::optional<Intent> intent = unpack_intent(action);
    if (covers(resource_, action.key, intent ? intent->token : action.token)) continue;
    source->witnessed.insert(name_of_write(intent ? *intent : intent_of(action)));
    if (!action.token.none()) source->disputed.push_back(action);
    // A member that is not heard now may have the value, and report it in the next change.
    if (intent && announces_ && !intents_.contains(*intent) && is_vouched(*intent))
      gathering_.copied = keep_intent(turn, *intent);
  }
  source->next = message.piece.back().key + '\0';
  ask_for_values(turn, from);
  review_disputes(turn);
}

bool AdvancedBully::is_vouched(const Intent& intent) const {
  const Hash write = name_of_write(intent);
  std::vector<NodeId> witnesses;
  for (const auto& [node, source] : gathering_.sources) {
    if (source.witnessed.contains(write)) witnesses.push_back(node);
  }
  return lists_.vouches(witnesses) || intents_.contains(intent);
}

// Takes the values that have enough witnesses, and goes on with each source that is then covered.
void AdvancedBully::review_disputes(Turn& turn) {
  const auto is_settled = [&](const fencing::Action& action) {
    return covers(resource_, action.key, action.token);
  };
  for (const auto& [node, source] : gathering_.sources) {
    for (const fencing::Action& action : source.disputed) {
      if (is_vouched(intent_of(action)) && resource_.take_over(action))
        gathering_.copied = persist(turn, Retained{action});
    }
  }
  for (auto& [node, source] : gathering_.sources) {
    if (std::erase_if(source.disputed, is_settled) > 0) ask_for_values(turn, node);
  }
}

}  // namespace lockstep::advanced_bully
