// In each turn, a bare quorum works without the other nodes: one node times out and takes over, and
// then serves requests. Most turns are interrupted right after a step of a chosen kind, so that a
// broadcast reaches only some nodes, or a write is lost. The next quorum prefers the nodes that
// know least. It therefore depends on the one node that it shares with the previous quorum.
#include "sim/search/walk/turns.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <set>
#include <utility>

#include "sim/search/walk/moves.hpp"

namespace lockstep::sim::walk {
namespace {

using guided::instant;
using guided::Names;

class Turns : Moves {
 public:
  Turns(const FaultWriter& writer, const Style& style, const Plan& plan, LiveRun& run)
      : Moves(writer, style, plan, run) {}

  Report take_all(std::uint64_t seed) {
    const std::size_t repeated = plan_.turns.size();
    std::size_t count =
        repeated == 0 ? style_.turns
                      : std::min<std::size_t>(repeated + 2 + mix_seed(seed, 1) % 2, max_turns);
    Report report;
    int idle_turns = 0;
    std::set<std::uint64_t> facts;
    for (std::size_t turn = 0; turn < count && !is_over() && idle_turns < 2; ++turn) {
      const std::uint64_t own = turn < repeated ? plan_.turns[turn] : seed;
      dice_ = Dice(mix_seed(own, 0x7475726E, turn));
      // A branch often needs another accident than those that have led to it.
      is_loyal_ = own == plan_.root || mix_seed(own, 2) % 2 == 0;
      const std::uint64_t earlier = outputs_;
      // Late answers show their damage in a later turn.
      if (awaits_answers()) count = std::clamp<std::size_t>(turn + 2, count, max_turns);
      take_turn(turn == 0, turn + 1 == count && !style_.checks_liveness);
      idle_turns = outputs_ == earlier ? idle_turns + 1 : 0;
      if (turn + 1 == count || turn + 3 >= max_turns || is_over()) continue;
      if (turn + 1 < repeated) continue;
      for (std::uint64_t fact : run_.facts()) {
        if (awaits_answers()) fact = mix_seed(fact, 1);
        if (!facts.insert(fact).second || turn < repeated) continue;
        report.states.push_back(fact);
        report.turns.push_back(turn + 1);
      }
    }
    report.nodes.resize(nodes_);
    std::iota(report.nodes.begin(), report.nodes.end(), 1U);
    std::ranges::stable_sort(report.nodes, std::greater(),
                             [&](auto node) { return active_at_[node - 1]; });
    report.kinds.assign(kinds_.begin(), kinds_.end());
    sketch_.calm = end_ + instant * 2;
    report.is_restless = is_restless_;
    return report;
  }

 private:
  void take_turn(bool is_first, bool is_last) {
    interrupted_ = serves_ = false;
    target_.reset();
    if (style_.holds_answers && !style_.fires_timers && leader_ < nodes_) mislead_leader();
    draw_target(is_last);
    choose_quorum(is_first);
    begin_ = now_;
    const Duration wait = style_.fires_timers ? Duration(0) : draw_wait();
    last_move_ = now_ + style_.reconnection + wait + style_.hop * 70;
    end_ = last_move_ + style_.hop * 30;
    separate(quorum_, end_);
    if (!is_first) disturb();
    if (!is_first) run_until(now_ + style_.reconnection);
    settle();  // what the nodes do as they start, and what a clog has held back
    const bool has_started = is_first && sends_ > 0;
    if (!has_started || dice_.one_in(4)) take_over(wait);
    if (answers_ && answers_->request) await_answers();
    if (has_leaders_ || is_last || description_.service) serve(is_last);
    target_.reset();
    run_until(end_ - instant);
    is_restless_ = style_.fires_timers && sketch_.stage.clients == 0 && quiet_at_ > end_;
    run_until(end_);
  }

  // The leader is about to be cut off, but will go on receiving answers for about a timeout.
  void mislead_leader() {
    const Duration delay = draw_long_delay(), from = soon();
    const Duration length = instant * (1 + std::min(delay, style_.timescale).ns() / 2'000);
    add({from, from + length}, FaultType::delay, Parameters().to(node_name(leader_ + 1)).by(delay));
    commit();
    run_until(from + length - instant * 2);
    if (leader_ < nodes_) active_at_[leader_] = now_;
  }

  [[nodiscard]] bool awaits_answers() const {
    return std::ranges::any_of(
        late_answers_, [&](const LateAnswers& late) { return late.request && late.due > now_; });
  }

  // The node leads again, if need be after another leader has brought it up to date. Its next
  // request then meets the answers to the earlier one.
  void await_answers() {
    if (leader_ != answers_->asker && includes(quorum_, leader_)) {
      time_out(leader_);
      starter_ = answers_->asker;
      take_over(Duration(0));
    }
    if (!goes_on()) return;
    run_until(answers_->due - style_.hop);
    if (!chance(2)) target_ = answers_->request;
  }

  // A kind that most walks lack is rare enough to deserve attention whenever it occurs.
  void draw_target(bool is_last) {
    if (is_last || (awaits_answers() && !chance(2))) return;
    if (is_loyal_ && chance(style_.favourite)) {
      target_ = style_.favourite_kind;
    } else if (!chance(2)) {
      target_ = draw_kind(dice_, plan_.kinds);
    }
  }

  void choose_quorum(bool is_first) {
    look();
    if (!restarts_ && !is_first && dice_.one_in(style_.separation ? 8 : 2)) lose_node();
    quorum_.resize(nodes_);
    std::iota(quorum_.begin(), quorum_.end(), 0U);
    std::erase_if(quorum_, [&](std::uint32_t node) { return includes(lost_, node); });
    dice_.shuffle(quorum_);
    if (chance(style_.stale)) {
      std::ranges::stable_sort(quorum_, {}, [&](std::uint32_t node) { return active_at_[node]; });
    }
    // A node that is about to get late answers should have asked the same question again by then.
    const auto is_due = [&](const LateAnswers& late) {
      return late.due > now_ && late.due < now_ + (end_ - begin_) && includes(quorum_, late.asker);
    };
    const auto late = std::ranges::find_if(late_answers_, is_due);
    answers_ = late == late_answers_.end() ? std::nullopt : std::optional(*late);
    if (answers_) {
      std::stable_partition(quorum_.begin(), quorum_.end(),
                            [&](std::uint32_t node) { return !includes(late->senders, node); });
      const auto asker = std::ranges::find(quorum_, late->asker);
      std::rotate(quorum_.begin(), asker, asker + 1);
    }
    // Traitors can tell each quorum another story.
    std::stable_partition(quorum_.begin(), quorum_.end(), [&](std::uint32_t node) {
      return std::ranges::count(sketch_.stage.culprits, node + 1) > 0;
    });
    std::size_t size = nodes_ - minority_size();
    if (nodes_ % 2 == 0 && !description_.byzantine && chance(style_.variety)) size = nodes_ / 2;
    if (!description_.fuzzing.needs_majority) size = dice_.between(1, nodes_);
    if (!style_.separation || chance(is_first ? (has_leaders_ ? 2 : 4) : style_.variety))
      size = nodes_;
    size = std::clamp<std::size_t>(size, 1, quorum_.size());
    if (!sketch_.stage.kinds.empty() && size < nodes_ && !dice_.one_in(4))
      return keep_quorum_of_each_kind();
    // The link to the previous quorum is not always the node that was left out longest.
    const auto rest = static_cast<std::uint32_t>(quorum_.size() - size + 1);
    if (chance(late_answers_.empty() ? 4 : 1))
      std::swap(quorum_[size - 1], quorum_[size - 1 + dice_.below(rest)]);
    const auto rebooted = std::ranges::find(quorum_, std::exchange(rebooted_, nodes_));
    if (rebooted != quorum_.end() &&
        rebooted >= quorum_.begin() + static_cast<std::ptrdiff_t>(size) && !dice_.one_in(4))
      std::swap(quorum_[size - 1], *rebooted);
    quorum_.resize(size);
    starter_ = answers_ || dice_.one_in(2) ? quorum_.front() : dice_.pick(quorum_);
  }

  // Work usually needs every kind of machine. Of a kind with two nodes, one is probably a standby.
  void keep_quorum_of_each_kind() {
    const std::uint32_t rebooted = std::exchange(rebooted_, nodes_);
    if (!dice_.one_in(4))
      std::stable_partition(quorum_.begin(), quorum_.end(),
                            [&](auto one) { return one == rebooted; });
    Nodes kept, serving;
    for (const NodeKind& kind : sketch_.stage.kinds) {
      Nodes members = quorum_;
      std::erase_if(members, [&](std::uint32_t node) { return !kind.has(NodeId(node + 1)); });
      if (members.empty()) continue;
      std::uint32_t away = kind.count == 2 ? 1 : spare_nodes(kind);
      if (away > 0 && !description_.fuzzing.needs_majority) away = dice_.between(1, away);
      const auto size = std::min<std::size_t>(kind.count - away, members.size());
      const auto rest = static_cast<std::uint32_t>(members.size() - size + 1);
      if (size > 1 && dice_.one_in(2))
        std::swap(members[size - 1], members[size - 1 + dice_.below(rest)]);
      members.resize(size);
      kept.insert(kept.end(), members.begin(), members.end());
      if (kind.serves) serving.insert(serving.end(), members.begin(), members.end());
    }
    quorum_ = std::move(kept);
    if (serving.empty()) serving = quorum_;
    starter_ = dice_.one_in(2) ? serving.front() : dice_.pick(quorum_);
    if (answers_ && includes(quorum_, answers_->asker)) starter_ = answers_->asker;
  }

  void lose_node() {
    const std::uint32_t node = leader_ < nodes_ && dice_.one_in(2) ? leader_ : dice_.below(nodes_);
    if (!can_lose_node() || includes(lost_, node)) return;
    lost_.push_back(node);
    add_timed(DraftFault::at(soon()), FaultType::crash, Parameters::only(node_name(node + 1)));
    commit();
  }

  // Reboots a node of the quorum, and makes some messages or writes very late.
  void disturb() {
    if (restarts_ && chance(style_.reboots)) {
      const auto latest = std::ranges::max(quorum_, {}, [&](auto one) { return active_at_[one]; });
      reboot(dice_.one_in(6) ? quorum_ : Nodes{dice_.one_in(3) ? dice_.pick(quorum_) : latest});
      run_until(quiet_at_);
    }
    if (allows(FaultType::slow_disk) && chance(style_.slow_disks)) {
      const std::string who = node_name(dice_.pick(quorum_) + 1);
      add({soon(), end_}, FaultType::slow_disk, Parameters().who(who).latency(draw_long_delay()));
    }
    if (allows(FaultType::delay) && chance(style_.delays)) {
      Parameters messages;
      if (const Names types = draw_types(1); !types.empty() && !dice_.one_in(4))
        messages.messages(types.front());
      const bool is_sender = dice_.pick({true, false});
      messages.at_end(is_sender, node_name(dice_.pick(quorum_) + 1));
      messages.by(draw_long_delay());
      add({soon(), end_}, FaultType::delay, std::move(messages));
    }
    commit();
  }

  // A single timer may be a tick, of which the protocol counts many.
  Duration draw_wait() {
    Duration longest;
    for (const std::uint32_t node : quorum_) {
      for (const auto& timer : run_.timers(node)) longest = std::max(longest, timer.second);
    }
    if (longest < style_.timescale / 8 || dice_.one_in(3)) longest = style_.timescale;
    return milliseconds(1 + std::min(longest, style_.timescale * 2).ns() / 1'000'000) *
           dice_.pick({1, 2, 2, 3});
  }

  void take_over(Duration wait) {
    const bool may_stay = has_leaders_ && includes(quorum_, leader_) && leader_ != starter_;
    if (may_stay && !answers_ && chance(style_.keeps)) return;
    bool has_effect = !has_leaders_ && has_requests_ && !description_.service &&
                      chance(style_.requests) && request(starter_);
    const std::uint64_t earlier = elections_;
    const bool insists = style_.fires_timers && (answers_ || chance(style_.insistence));
    const auto is_done = [&] {
      return !goes_on() || (elections_ != earlier && (!insists || leader_ == starter_));
    };
    if (!style_.fires_timers) {
      for (const Duration until = now_ + wait; now_ < until && !has_effect && !is_done(); look())
        run_until(std::min(until, now_ + style_.hop * 4));
      return settle();
    }
    // The first attempt of a stale node may only teach it the current term. If it fails again, a
    // node that knows more takes its place.
    const bool is_crowd = chance(style_.crowds);
    const std::uint32_t attempts =
        has_leaders_ ? (insists ? nodes_ + 3 : 5) : dice_.pick({1U, 2U, 2U, 3U});
    std::uint64_t failures = 0, seen = elections_;
    std::size_t next = quorum_.size();
    for (std::uint32_t attempt = has_effect ? 1 : 0; attempt < attempts && !is_done(); ++attempt) {
      if (std::exchange(seen, elections_) != elections_) failures = 0;
      if (++failures > (insists ? 3U : 2U) && has_leaders_ && next > 0) {
        starter_ = quorum_[--next];
        failures = 2;
      }
      bool has_fired = time_out(starter_);
      for (const std::uint32_t node : quorum_) {
        if (node == starter_ || is_done() || (!is_crowd && (has_fired || has_effect))) continue;
        if (time_out(node) && !std::exchange(has_fired, true)) starter_ = node;
      }
      if (!has_fired) break;
      has_effect = true;
    }
    if (!has_effect && has_requests_ && goes_on()) request(starter_);
  }

  // Damage shows when the quorum reads, or decides something else in the place of what it has lost.
  void serve(bool is_last) {
    serves_ = has_leaders_;
    const bool repeats = answers_ && answers_->request;
    if (!repeats && (is_last || chance(style_.reads))) read(is_last);
    const bool is_wanted =
        repeats || (is_last ? !description_.service || dice_.one_in(2) : chance(style_.requests));
    const std::uint32_t count = !is_wanted ? 0 : chance(style_.variety) ? dice_.between(2, 3) : 1;
    for (std::uint32_t i = 0; i < count && goes_on(); ++i) {
      const std::uint32_t node = includes(quorum_, leader_) ? leader_
                                 : i == 0                   ? starter_
                                                            : dice_.pick(quorum_);
      // A leader may collect requests until a timer fires.
      const std::uint64_t earlier = sends_;
      if (request(node, is_last) && sends_ == earlier && style_.fires_timers) time_out(node);
    }
    // A leader that has been cut off does not know it yet, and its log grows.
    if (interrupted_ && count > 0 && includes(quorum_, leader_) && chance(style_.backlog)) {
      const std::uint32_t node = leader_;
      for (int more = dice_.pick({1, 2}); more > 0 && !is_over() && now_ < last_move_; --more)
        request(node);
    }
    if (style_.fires_timers && includes(quorum_, leader_) && chance(style_.variety))
      time_out(leader_);
    if (count > 0 && (is_last || chance(style_.reads))) read(is_last);
    if (sketch_.stage.clients > 0 && goes_on()) run_until(now_ + style_.hop * 20);
  }

  bool is_loyal_ = true;  // to the favourite kind of step
};

}  // namespace

StepKind draw_kind(Dice& dice, const Numbers& kinds) {
  if (kinds.empty()) return 0;
  // However many kinds have the lowest weight, together they count as at most six.
  const auto plain = static_cast<std::uint32_t>(std::ranges::count(kinds, 1U, weight_of));
  std::vector<std::uint32_t> weights;
  for (const StepKind kind : kinds)
    weights.push_back(weight_of(kind) == 1 ? 6 : weight_of(kind) * std::max(plain, 6U));
  return kinds[dice.weighted(weights)];
}

Report take_turns(const guided::FaultWriter& writer, const Style& style, const Plan& plan,
                  std::uint64_t seed, LiveRun& run) {
  return Turns(writer, style, plan, run).take_all(seed);
}

}  // namespace lockstep::sim::walk
