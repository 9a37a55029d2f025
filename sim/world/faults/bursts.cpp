#include "sim/world/faults/bursts.hpp"

#include <algorithm>

#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/world/faults/draw.hpp"
#include "sim/world/faults/injector.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {

std::vector<bool> Bursts::members(const EndpointSet& set) const {
  std::vector<bool> members(endpoints_.size(), set.empty());
  for (const auto endpoint : set) members[endpoint] = true;
  return members;
}

Bursts::RuleId Bursts::add(const Burst& burst, const EndpointSet& from, const EndpointSet& to) {
  rules_.push_back(
      {++last_, burst.kind, burst.ratio, burst.by, members(from), members(to), burst.messages});
  wants_kinds_ = wants_kinds_ || !burst.messages.empty();
  return last_;
}

bool Bursts::undo(RuleId rule) {
  return std::erase_if(rules_, [rule](const Rule& r) { return r.id == rule; }) > 0;
}

bool Bursts::fits(const Rule& rule, std::uint32_t from, std::uint32_t to) const {
  if (!rule.from[from] || !rule.to[to]) return false;
  return rule.messages.empty() ||
         (from < endpoints_.nodes && to < endpoints_.nodes &&
          std::any_of(rule.messages.begin(), rule.messages.end(),
                      [&](const std::string& kind) { return next_.is(kind); }));
}

bool Bursts::hits(Burst::Kind kind, std::uint32_t from, std::uint32_t to, Random& random) const {
  bool hit = false;
  for (const Rule& rule : rules_) {
    if (rule.kind == kind && fits(rule, from, to) && random.chance(rule.ratio)) hit = true;
  }
  return hit;
}

Duration Bursts::late(std::uint32_t from, std::uint32_t to, Random& random) {
  Duration late;
  for (const Rule& rule : rules_) {
    const bool delays = rule.kind == Burst::Kind::delay || rule.kind == Burst::Kind::reorder;
    if (delays && fits(rule, from, to) && random.chance(rule.ratio))
      late = late + draw_latency(rule.by, random);
  }
  delayed_ = delayed_ || late > Duration(0);
  return late;
}

// The faults that bring them.

namespace {

std::string text_of(Ratio ratio) {
  return std::to_string(ratio.numerator) + "/" + std::to_string(ratio.denominator);
}

std::string text_of(const Latency& by) {
  switch (by.shape) {
    case Latency::Shape::constant: return to_text(by.low);
    case Latency::Shape::uniform: return to_text(by.low) + " to " + to_text(by.high);
    case Latency::Shape::exponential: return to_text(by.low) + " on average";
    case Latency::Shape::lognormal: return to_text(by.low) + " in the median";
  }
  return "?";
}

// Which messages: from whom, to whom, of which kinds; each may be left out.
void read_some_ends(Reader& reader, const ParseContext& context, Burst& burst) {
  NoneTwice none_twice;
  const auto read = [&](const char* name, std::vector<Target>& targets, const char* description) {
    const auto value = key::take(reader, name, "targets", {description, "everyone"});
    if (!value) return;
    targets = read_targets(*value, context);
    none_twice.add(*value, targets);
  };
  read("from", burst.from, "The senders whose messages are affected.");
  read("to", burst.to, "The receivers whose messages are affected.");
  const auto kinds = key::take(reader, "messages", "name or list of names",
                               {"The types of message that are affected.", "all types"});
  if (!kinds) return;
  for (const Value& kind : kinds->json().is_array() ? kinds->items() : std::vector{*kinds})
    require_message(burst.messages.emplace_back(kind.string()), kind, context.format);
  if (burst.messages.empty())
    kinds->fail("is empty; name a message type, or leave the key out for all types");
}

Value need_ratio(Reader& reader) {
  return key::need(reader, "ratio", key::ratio, "The fraction of the messages that is affected.");
}

Ratio read_some(const Value& value) {
  const Ratio ratio = value.ratio();
  if (ratio.never()) value.fail("affects no messages; make it above 0");
  return ratio;
}

// "1/10" of all messages, or { "ratio": "1/10", "from": …, "to": … }.
template <Burst::Kind kind>
FaultAction read_ratio(const Value& value, const ParseContext& context) {
  Burst burst;
  burst.kind = kind;
  if (!value.json().is_object()) {
    burst.ratio = read_some(value);
    return burst;
  }
  Reader reader = value.object();
  burst.ratio = read_some(need_ratio(reader));
  read_some_ends(reader, context, burst);
  reader.finish();
  return burst;
}

FaultAction read_reorder(const Value& value, const ParseContext& context) {
  if (context.network->fifo)
    value.fail(
        "fifo ordering never reorders messages, but this fault does; leave out network.ordering");
  Reader reader = value.object();
  Burst burst;
  burst.kind = Burst::Kind::reorder;
  burst.ratio = read_some(need_ratio(reader));
  burst.by = {Latency::Shape::uniform, Duration(0),
              key::get(reader, "by", key::positive_duration,
                       "The longest time for which a message is held back."),
              0};
  read_some_ends(reader, context, burst);
  reader.finish();
  return burst;
}

FaultAction read_delay(const Value& value, const ParseContext& context) {
  Burst burst;
  burst.kind = Burst::Kind::delay;
  burst.ratio = {1, 1};
  if (!value.json().is_object()) {
    burst.by = value.latency();
    return burst;
  }
  Reader reader = value.object();
  burst.by = key::get(reader, "by", key::latency, "The added latency, sampled for each message.");
  read_some_ends(reader, context, burst);
  reader.finish();
  return burst;
}

// `what`: happens to its messages.
std::string effect_text(const Burst& burst) {
  switch (burst.kind) {
    case Burst::Kind::lose: return " are lost";
    case Burst::Kind::duplicate: return " arrive twice";
    case Burst::Kind::corrupt: return " are damaged";
    case Burst::Kind::reorder: return " are held back, by up to " + to_text(burst.by.high);
    case Burst::Kind::delay: return " are late by " + text_of(burst.by);
  }
  return "";
}

Hold begin_burst(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  const Burst& burst = std::get<Burst>(fault.action);
  const Hold hold{.rule = faults.bursts().add(burst, who[0], who[1])};
  if (!faults.is_traced()) return hold;
  std::string some =
      burst.kind == Burst::Kind::delay ? "messages" : text_of(burst.ratio) + " of the messages";
  for (const std::string& kind : burst.messages) some += " " + kind;
  const std::string from = who[0].empty() ? "" : " from " + faults.names({who[0]});
  const std::string to = who[1].empty() ? "" : " to " + faults.names({who[1]});
  faults.tell(spec_of(fault.action).key, some + from + to + effect_text(burst), {});
  return hold;
}

// What is lost, doubled or damaged: of all messages, or of those from or to somebody.
Json draw_burst(Dice& dice, const Stage& stage, const char* key, const Json& value) {
  Json burst = Json::object();
  burst[key] = value;
  switch (stage.nodes > 1 ? dice.below(5) : 0) {
    case 0: break;
    case 1: burst["from"] = draw_role(dice, stage); break;
    case 2: burst["to"] = draw_role(dice, stage); break;
    default: burst.update(draw_ends(dice, stage));
  }
  return burst;
}

Json draw_lose(Dice& dice, const Stage& stage) {
  const char* ratio = dice.pick({"1/10", "1/3", "9/10"});
  return draw_burst(dice, stage, "ratio", ratio);
}

Json draw_duplicate(Dice& dice, const Stage& stage) {
  const char* ratio = dice.pick({"1/10", "1/2", "1/1"});
  return draw_burst(dice, stage, "ratio", ratio);
}

Json draw_corrupt(Dice& dice, const Stage& stage) {
  const char* ratio = dice.pick({"1/100", "1/10", "1/2"});
  return draw_burst(dice, stage, "ratio", ratio);
}

Json draw_reorder(Dice& dice, const Stage& stage) {
  const char* ratio = dice.pick({"1/10", "1/2", "1/1"});
  Json reorder = draw_burst(dice, stage, "ratio", ratio);
  reorder["by"] = dice.span(milliseconds(1), stage.beat * 2);
  return reorder;
}

Json draw_delay(Dice& dice, const Stage& stage) {
  const Duration most = dice.duration(milliseconds(1), stage.beat * 2);
  const std::string by = "uniform " + to_text(most / 4) + ".." + to_text(most);
  return draw_burst(dice, stage, "by", by);
}

Duration late_by_latency(const Scenario&, const Fault& fault) {
  return longest_of(std::get<Burst>(fault.action).by) * strikes_of(fault);
}

void end_burst(FaultInjector& faults, const Hold& hold) {
  if (!faults.bursts().undo(hold.rule)) return;
  faults.world().disturbed();
  faults.world().links_changed(false);
  faults.tell("heal", hold.ending, {});
}

bool survives_burst(const Scenario& scenario, const FaultAction& action) {
  return std::get<Burst>(action).kind != Burst::Kind::corrupt || scenario.network.checksum;
}

constexpr FaultSpec burst_spec(std::string_view key, decltype(FaultSpec::read) read,
                               decltype(FaultSpec::draw) draw, bool (*fits)(const Stage&) = nullptr,
                               FaultStory story = {"the burst", Looks::rough}) {
  return {.key = key,
          .read = read,
          .lasts = Lasts::may,
          .needs_disk = false,
          .strike = begin_burst,
          .end = end_burst,
          .takes_nodes = false,
          .corrupts = Corrupts::nothing,
          .story = story,
          .aftermath = {.undone_by = Remedy::heal,
                        .leaves = leaves_unclear,
                        .late = late_by_latency,
                        .survivable = survives_burst},
          .draw = draw,
          .fits = fits};
}

}  // namespace

constinit const FaultSpec Burst::specs[] = {
    burst_spec("lose", read_ratio<Burst::Kind::lose>, draw_lose),
    burst_spec("duplicate", read_ratio<Burst::Kind::duplicate>, draw_duplicate),
    burst_spec("corrupt", read_ratio<Burst::Kind::corrupt>, draw_corrupt,
               [](const Stage& stage) { return stage.checksum; }),
    burst_spec("reorder", read_reorder, draw_reorder,
               [](const Stage& stage) { return !stage.fifo; }),
    burst_spec("delay", read_delay, draw_delay, nullptr, {"the slowdown", Looks::slow})};

}  // namespace lockstep::sim
