#include "sim/world/faults/clock.hpp"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "core/base/check.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/faults/limiter.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

constexpr std::int64_t million = 1'000'000;
constexpr Instant far(1'000'000'000'000'000'000);  // 31 years; jumps add up to no more

}  // namespace

// Rounded down to a nanosecond.
Instant NodeClock::shows(Instant world) const {
  const std::int64_t passed = (world - world_).ns();
  const std::int64_t rest = passed % million * ppm_;
  const std::int64_t below = rest < 0 && rest % million != 0 ? 1 : 0;
  return shown_ + Duration(passed + passed / million * ppm_ + rest / million - below);
}

void NodeClock::anchor(Instant world) {
  if (plain_) told_ = world;  // or less; nobody wrote it down
  shown_ = shows(world);
  world_ = world;
  plain_ = false;
}

Instant NodeClock::tell(Instant world) { return told_ = std::max(told_, shows(world)); }

Instant NodeClock::when(Instant time, Instant now) const {
  const std::int64_t wanted = (time - shown_).ns();
  if (time <= told_ || wanted <= 0) return now;
  const std::int64_t speed = million + ppm_;
  const std::int64_t rest = wanted % speed * million;
  return std::max(now, world_ + Duration(wanted / speed * million + (rest + speed - 1) / speed));
}

void NodeClock::jump(Instant world, Duration by) {
  anchor(world);
  shown_ = std::clamp(shown_ + by, Instant() - far.since_start(), far);
}

void NodeClock::drift(Instant world, std::int32_t ppm) {
  check(ppm > -million, "a clock goes on");
  anchor(world);
  ppm_ = ppm;
}

// The fault that changes it.

namespace {

constexpr Condition drifting{
    .name = "drifting",
    .undo = [](FaultInjector& faults,
               std::uint32_t n) { faults.simulation().change_clock(n, Duration(0), 0); },
    .heals = false,
    .loses = false,
    .slows = true};

FaultAction read_clock(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  ClockFault clock;
  clock.who = read_nodes(need_who(reader), context);
  const auto jump = key::take(reader, "jump", "signed duration",
                              "Moves the clock forward, or back as in `\"-3 s\"`.");
  const auto drift =
      key::take(reader, "drift", "ppm", "Makes the clock run fast, or slow as in `\"-200 ppm\"`.");
  reader.finish();
  if (!jump && !drift) reader.fail("nothing happens to the clock; add 'jump' or 'drift'");
  if (jump) clock.jump = jump->signed_duration();
  if (drift) clock.drift_ppm = drift->ppm();
  return clock;
}

Hold change_clocks(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  ClockFault change = std::get<ClockFault>(fault.action);
  if (FaultLimiter* limiter = faults.limiter())
    limiter->admit_clock(change, who[0], fault.lasts.value_or(faults.time_left()));
  const auto& [targets, jump, ppm] = change;
  if (jump == Duration(0) && !ppm) {
    faults.tell("skipped", "clock of " + faults.names({who[0]}) + " would exceed the limits", {});
    return {};
  }
  for (const auto node : who[0]) {
    faults.simulation().change_clock(node, jump, ppm);
    if (ppm) faults.put(node, drifting);
  }
  std::string text = "clock of " + faults.names({who[0]});
  if (jump != Duration(0)) {
    faults.saw("clock_jumped");
    text += (jump < Duration(0) ? " jumps back by " : " jumps ahead by ") +
            to_text(Duration(std::abs(jump.ns())));
  }
  if (ppm) {
    faults.saw("clock_drifted");
    text += (*ppm < 0 ? " is slow by " : " is fast by ") + std::to_string(std::abs(*ppm)) + " ppm";
  }
  faults.tell("clock", std::move(text), who[0]);
  return {.condition = &drifting, .who = who[0]};
}

// Clocks of this quality are everywhere; time-outs have room for them.
void leave_drift(const FaultAction& action, std::uint32_t, Harms& harms) {
  harms.unclear = harms.unclear || std::abs(*std::get<ClockFault>(action).drift_ppm) > 1000;
}

// Its time stands still until the clock has caught up, at half of the speed at worst.
Duration late_by_jump(const Scenario&, const Fault& fault) {
  const Duration jump = std::get<ClockFault>(fault.action).jump;
  return jump < Duration(0) ? (Duration(0) - jump) * (2 * strikes_of(fault)) : Duration(0);
}

// Mostly at a limit, where too small a safety margin shows.
void draw_within_clock_limits(Dice& dice, Duration beat, const hosted::Fuzzing& limits,
                              Json& clock) {
  const Duration any_jump = beat * 8;
  const Duration jump =
      std::min({any_jump, limits.max_jump.value_or(any_jump), limits.max_skew.value_or(any_jump)});
  const std::int64_t ppm = std::llround(limits.max_drift.value_or(0.4) * million);
  const std::string sign = dice.one_in(2) ? "-" : "";
  const int divisor = dice.pick({1, 1, 1, 2, 8});
  if (jump > Duration(0) && (ppm == 0 || dice.one_in(2))) {
    clock["jump"] = sign + to_text(std::max(jump / divisor, Duration(1)));
  } else {
    clock["drift"] = sign + std::to_string(std::max<std::int64_t>(ppm / divisor, 1)) + " ppm";
  }
}

Json draw_clock(Dice& dice, const Stage& stage) {
  Json clock = Json::object();
  clock["who"] = draw_nodes(dice, stage);
  if (stage.clocks_keep_time) {
    clock["drift"] = dice.pick({"50000 ppm", "-50000 ppm"});
    return clock;
  }
  if (stage.format != nullptr && stage.format->definition != nullptr) {
    const hosted::Fuzzing& limits = stage.format->definition->description().fuzzing;
    if (limits.max_drift || limits.max_jump || limits.max_skew) {
      draw_within_clock_limits(dice, stage.beat, limits, clock);
      return clock;
    }
  }
  const std::uint32_t shape = dice.below(4);
  if (shape != 0) {
    const std::string jump = dice.span(milliseconds(1), stage.beat * 8);
    clock["jump"] = (dice.one_in(2) ? "-" : "") + jump;
  }
  if (shape < 2)
    clock["drift"] =
        dice.pick({"200 ppm", "-200 ppm", "50000 ppm", "-50000 ppm", "400000 ppm", "-400000 ppm"});
  return clock;
}

}  // namespace

constinit const FaultSpec ClockFault::spec{
    .key = "clock",
    .read = read_clock,
    .lasts = Lasts::may,
    .objection = [](const FaultAction& action, bool lasts) -> std::string_view {
      if (!lasts || std::get<ClockFault>(action).drift_ppm) return "";
      return "a clock jump is instant and permanent; leave 'for' out";
    },
    .needs_disk = false,
    .strike = change_clocks,
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "clock of ", " runs evenly"); },
    .takes_nodes = false,
    .corrupts = Corrupts::clock,
    .story = {.noun = "the change of clock", .looks = Looks::instant},
    .aftermath = {.undone_by = Remedy::none,
                  .leaves = leave_drift,
                  .late = late_by_jump,
                  .survivable = always},
    .draw = draw_clock,
    .drawn_lasts =
        [](const Json& drawn) { return drawn.contains("drift") ? Lasts::must : Lasts::no; }};

}  // namespace lockstep::sim
