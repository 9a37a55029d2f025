#include "sim/search/walk/moves.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "sim/hosted/administration/generator.hpp"
#include "sim/hosted/fuzzed_requests.hpp"

namespace lockstep::sim::walk {
namespace {

using guided::instant;
using guided::Names;

Names names_of(const Nodes& nodes) {
  Names names;
  for (const std::uint32_t node : nodes) names.push_back(node_name(node + 1));
  return names;
}

StepKind kind_of(const Output& output, bool serves) {
  std::uint64_t weight = output.kind == Output::Kind::next_write ? 6 : 1;
  if (output.kind == Output::Kind::broadcast) weight = serves ? 15 : 5;
  const auto kind = static_cast<std::uint64_t>(output.kind);
  return (mix_seed(output.type, kind, serves ? 1U : 0U) >> 16 << 4) | weight;
}

}  // namespace

bool includes(const Nodes& nodes, std::uint32_t node) {
  return std::ranges::count(nodes, node) > 0;
}

Moves::Moves(const FaultWriter& writer, const Style& style, const Plan& plan, LiveRun& run)
    : FaultWriter(writer),
      style_(style),
      plan_(plan),
      run_(run),
      has_leaders_(std::ranges::any_of(
          attacks_.roles, [](std::string_view role) { return plays(role, "leader"); })),
      has_requests_(
          sketch_.stage.format->definition &&
          (guided::accepts_probes(description_) || !hosted::fuzzed_requests(description_).empty())),
      probes_(writer) {}

bool Moves::is_over() const {
  const std::uint64_t most_steps =
      sketch_.stage.format->definition ? std::min(400 + 40 * nodes_ * nodes_, 10'000U) : 10'000;
  return run_.is_over() || is_restless_ || run_.steps() > most_steps;
}

// Fires timers of the node until one has an effect. A timer that sets itself again with the same
// duration may be a tick, of which the protocol counts many.
bool Moves::time_out(std::uint32_t node) {
  const std::uint64_t earlier = outputs_;
  std::map<std::string, std::pair<Duration, int>> fired;  // the latest duration, and how often
  for (int count = 0; count < 32 && outputs_ == earlier && goes_on(); ++count) {
    auto timers = run_.timers(node);
    std::erase_if(timers, [&](const auto& timer) {
      const auto& [duration, times] = fired[timer.first];
      return timer.second > style_.timescale * 8 || (times > 1 && timer.second != duration) ||
             (times > 0 && timer.second * 2 > style_.timescale) ||
             jumps_[node] + timer.second > style_.timescale * 64;
    });
    if (timers.empty()) break;
    const auto& [name, left] = dice_.pick(timers);
    fired[name] = {left, fired[name].second + 1};
    jumps_[node] = jumps_[node] + left;
    add_timed(DraftFault::at(soon()), "fire",
              Parameters().who(node_name(node + 1)).with("timer", name));
    commit();
    settle();
  }
  return outputs_ != earlier;
}

bool Moves::request(std::uint32_t node, bool is_last) {
  const std::uint64_t earlier = outputs_;
  add_any_request(node, is_last);
  settle();
  return outputs_ != earlier;
}

void Moves::add_any_request(std::uint32_t node, bool is_last) {
  if (!sketch_.stage.format->definition) return;
  DraftFaults& faults = sketch_.faults;
  const bool administers =
      !is_last && !style_.administered.empty() && chance(style_.administration);
  // There may be no node to add. A leader that removes itself soon is none any more.
  for (int tries = administers ? 3 : 0; tries > 0 && faults.size() == committed_; --tries) {
    hosted::draw_administration_request(sketch_, soon(), dice_.pick(style_.administered),
                                        node_name(node + 1));
    if (faults.size() > committed_ && tries > 1 && faults.back().name() == "remove_voter" &&
        faults.back().parameters().value("node", "") == node_name(node + 1) && !dice_.one_in(4))
      faults.pop_back();
  }
  if (faults.size() == committed_) probes_.write(soon(), names_of({node}));
  commit();
}

// A deposed leader is outside the quorum.
void Moves::read(bool everywhere) {
  if (!goes_on() || !guided::accepts_probes(description_)) return;
  const std::uint32_t node = includes(quorum_, leader_) ? leader_ : dice_.pick(quorum_);
  everywhere = has_leaders_ && (everywhere || style_.holds_answers || dice_.one_in(4));
  probes_.read(soon(), everywhere ? draw_names(nodes_) : names_of({node}));
  commit();
  const auto target = std::exchange(target_, std::nullopt);
  settle();
  target_ = target;
}

void Moves::interrupt(const Output& output) {
  target_.reset();
  interrupted_ = true;
  const bool writes = output.kind >= Output::Kind::write;
  if (writes && chance(style_.stalls)) return stall(output.node);
  if (writes && restarts_) return reboot(dice_.one_in(8) ? quorum_ : Nodes{output.node});
  Nodes reached = quorum_;
  std::erase(reached, output.node);
  dice_.shuffle(reached);
  const auto others = static_cast<std::uint32_t>(reached.size());
  // A late answer does harm only if it takes the place of an answer that never comes.
  if (answers_ && answers_->request && others > 0) {
    reached.resize(others - std::min<std::size_t>(others, answers_->senders.size()));
    reached.push_back(output.node);
    return separate(reached, end_);
  }
  if (others > 0 && has_requests_ && chance(style_.variety / 2)) {  // a rival instead of a fault
    interrupted_ = false;
    return add_any_request(reached.front(), false);
  }
  reached.resize(others < 2 || chance(style_.holds_answers ? 2 : 4) ? 0
                                                                    : dice_.between(1, others - 1));
  if (style_.holds_answers && others == 1 && dice_.one_in(2)) reached = quorum_;
  if (!includes(reached, output.node)) reached.push_back(output.node);
  if (chance(style_.variety)) interrupted_ = false;  // only this step's messages are lost
  if (style_.holds_answers && interrupted_) return hold_answers(output, reached);
  separate(reached, interrupted_ ? end_ : now_ + style_.hop);
  if (restarts_ && interrupted_ && chance(std::min(style_.reboots, style_.variety)))
    reboot({output.node});
}

// The write takes so long that the node times out meanwhile. The other nodes go on.
void Moves::stall(std::uint32_t node) {
  interrupted_ = false;
  const Duration from = soon();
  const Duration length =
      style_.fires_timers ? style_.hop * dice_.pick({30, 30, 130}) : draw_long_delay();
  add({from, from + length}, FaultType::stall_disk, Parameters::only(node_name(node + 1)));
  commit();
  if (!style_.fires_timers) return;
  settle();
  time_out(node);
}

// The answers to this step arrive in the same phase of a later turn, or soon after it.
void Moves::hold_answers(const Output& output, const Nodes& reached) {
  const bool is_broadcast = output.kind == Output::Kind::broadcast;
  Nodes missed = quorum_;
  std::erase_if(missed, [&](std::uint32_t node) { return includes(reached, node); });
  const Duration from = soon();
  if (is_broadcast && !missed.empty() && allows(FaultType::cut))
    add({from, end_}, FaultType::cut, Parameters().from(names_of(reached)).to(names_of(missed)));
  Duration delay =
      (end_ - begin_) * dice_.pick({1, 2, 2, 3}) + style_.hop * dice_.pick({0, 4, 8, 16});
  // The request is to be repeated just before the answers arrive, so elections must be over.
  const bool is_request = style_.fires_timers && serves_;
  if (is_request)
    delay = (end_ - begin_) * dice_.pick({1, 2, 2, 2, 3}) + (last_move_ - style_.hop * 4 - now_);
  if (!style_.fires_timers) delay = draw_long_delay();
  add({from, end_}, FaultType::delay,
      Parameters().to(names_of(is_broadcast ? Nodes{output.node} : quorum_)).by(delay));
  commit();
  if (!is_broadcast) return;
  LateAnswers& late =
      late_answers_.emplace_back(LateAnswers{now_ + delay, output.node, reached, {}});
  std::erase(late.senders, output.node);
  if (is_request && !late.senders.empty()) late.request = kind_of(output, true);
}

// The nodes lose their memory and their unsynced writes.
void Moves::reboot(const Nodes& nodes) {
  rebooted_ = nodes.front();
  const Duration at = soon();
  add({at, at + instant}, FaultType::crash, Parameters::only(names_of(nodes)));
  commit();
  quiet_at_ = std::max(quiet_at_, at + instant);
}

// After a clog or a pause, old messages arrive in a later turn. The separation lasts until that
// of the next turn has begun.
void Moves::separate(const Nodes& inside, Duration until) {
  Nodes outside;
  for (std::uint32_t node = 0; node < nodes_; ++node) {
    if (!includes(inside, node) && !includes(lost_, node)) outside.push_back(node);
  }
  if (outside.empty() || !style_.separation) return;
  const FaultType type = *style_.separation;
  const Duration from = soon();
  const guided::Window window{from, std::max(until, from) + instant * 2};
  const Names near = names_of(inside), far = names_of(outside);
  if (type->targets == FaultTraits::Targets::who) {
    add({from, std::max(until, from + instant)}, type, Parameters::only(far));
  } else {
    add(window, type, Parameters::separating(type, near, far));
    if (type->has_ends()) add(window, type, Parameters::separating(type, far, near));
  }
  commit();
}

// Lasts for some hops, into one of the next turns, or for about one of the protocol's timeouts.
Duration Moves::draw_long_delay() {
  const Duration turn = end_ - begin_;
  Duration delay = turn * dice_.between(1, 3) + style_.hop * dice_.between(1, 16);
  if (dice_.one_in(3)) delay = style_.hop * (1 << dice_.between(1, 5));
  const auto timers = run_.timers(dice_.pick(quorum_));
  if (!style_.fires_timers && !timers.empty() && !dice_.one_in(3)) {
    const Duration timeout = std::min(dice_.pick(timers).second, style_.timescale * 4);
    delay = timeout / 100 * dice_.pick({45, 90, 98, 110, 300});
  }
  return instant * (1 + std::max(delay, style_.hop).ns() / instant.ns());
}

Duration Moves::soon() { return latest_fault_ = run_.free_instant(std::max(now_, committed_at_)); }

void Moves::commit() {
  const std::span<const DraftFault> all = sketch_.faults;
  if (committed_ == all.size()) return;
  run_.add_faults(all.subspan(committed_));
  committed_ = all.size();
  committed_at_ = latest_fault_;
  quiet_at_ = std::max(quiet_at_, latest_fault_ + instant * 2);
}

void Moves::settle() {
  for (const Duration until = now_ + style_.hop * 25; now_ < std::min(quiet_at_, until);)
    run_until(std::min(quiet_at_, until));
  look();
}

void Moves::run_until(Duration until) {
  while (!is_over() && run_.perform(until)) {
    now_ = run_.now();
    for (const Output& output : run_.take_outputs()) note(output);
    if (hit_ && !run_.instant_goes_on()) interrupt(*std::exchange(hit_, std::nullopt));
  }
  now_ = std::max(now_, until);
  if (until >= end_) hit_.reset();  // the run may have paused before the step was interrupted
}

void Moves::note(const Output& output) {
  if (!includes(quorum_, output.node)) return;
  const bool writes = output.kind >= Output::Kind::write;
  ++outputs_;
  active_at_[output.node] = now_;
  if (output.kind == Output::Kind::notice) return;
  quiet_at_ = std::max(quiet_at_, now_ + (writes ? style_.sync * 2 : style_.hop));
  if (output.kind == Output::Kind::local_message) return;
  if (!writes) ++sends_;
  const StepKind kind = kind_of(output, serves_);
  const bool is_new = kinds_.insert(kind).second;
  if (!target_ || hit_ || now_ >= last_move_) return;
  // A write that no earlier turn had is probably part of a recovery, such as that of a snapshot.
  if (style_.stalls > 0 && writes && is_new && begin_ > Duration(0) && dice_.one_in(2)) {
    hit_ = output;
    return;
  }
  if (kind != *target_ && style_.variety == 0) return;
  // Several nodes make the same write, and any of them may be the one to lose it.
  if (kind == *target_ ? !writes || dice_.one_in(2)
                       : !std::ranges::binary_search(plan_.kinds, kind) && dice_.one_in(4))
    hit_ = output;
}

void Moves::look() {
  std::vector<NodeView> views = run_.views();
  const auto leads = [](const NodeView& view) { return plays(view.role, "leader"); };
  for (std::uint32_t node = 0; node < nodes_; ++node) {
    const bool is_new = !leads(views_[node]) || views_[node].term != views[node].term;
    if (!leads(views[node]) || !is_new) continue;
    if (!includes(quorum_, node) && leader_ < nodes_) continue;
    leader_ = node;
    ++elections_;
  }
  if (leader_ < nodes_ && !leads(views[leader_])) leader_ = nodes_;
  views_ = std::move(views);
}

}  // namespace lockstep::sim::walk
