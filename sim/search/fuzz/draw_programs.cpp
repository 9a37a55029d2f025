#include "sim/search/fuzz/draw_programs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/search/fuzz/fault_model.hpp"
#include "sim/search/fuzz/server_campaign.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/random_faults/dice.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

// Each restart costs a program's start-up, and a failure with many faults is slow to shrink.
constexpr std::uint32_t most_program_faults = 8;
constexpr Duration shortest_fault_window = milliseconds(200);

// With both lists filled in.
FuzzLimits fuzz_limits_of(const FaultModel& model, const Scenario& scenario) {
  FuzzLimits limits = model.written();
  limits.faults = model.kinds();
  if (!limits.targets.empty()) return limits;
  const bool has_roles = has_role(*scenario.format, "leader");
  if (has_roles) limits.targets.emplace_back("leader");
  limits.targets.emplace_back("all");
  if (has_roles && scenario.nodes > 1) limits.targets.emplace_back("follower");
  for (std::uint32_t n = 1; n <= scenario.nodes; ++n) limits.targets.push_back(node_name(n));
  return limits;
}

struct FaultWindow {
  Duration from, until, end_of_round, longest;
};

// The start and the end of each round, which are separated by config.breaks.
std::vector<std::pair<Duration, Duration>> rounds_of(const Json& base, Duration duration) {
  std::vector<std::pair<Duration, Duration>> rounds{{Duration(), duration}};
  const Json breaks = subject_of(base).has_phases
                          ? base.value(Json::json_pointer("/config/breaks"), Json())
                          : Json();
  for (const Json& one : breaks) {
    rounds.back().second = parse_duration(one.value("from", "")).value();
    rounds.emplace_back(parse_duration(one.value("until", "")).value(), duration);
  }
  std::erase_if(rounds, [](const auto& round) { return round.first == round.second; });
  return rounds;
}

// Each round has the same time without faults at its start.
FaultWindow fault_window_of(const Scenario& scenario, const FuzzLimits& limits, Duration start,
                            Duration end) {
  const Duration from = start + limits.from.value_or(scenario.workload.start.since_start());
  const Duration stop = scenario.workload.stop.value_or(Instant(end.ns())).since_start();
  const Duration until = std::min(limits.until.value_or(stop), end);
  if (until - from < shortest_fault_window) {
    const bool is_whole_run = end - start == scenario.duration;
    throw ScenarioError(
        scenario.file, {}, is_whole_run ? "duration" : "config.breaks",
        fmt::format("the faults of a campaign would have to begin after {} and end before {}; make "
                    "{} longer, or set fuzz.from and fuzz.until",
                    to_text(from), to_text(until), is_whole_run ? "the run" : "that round"));
  }
  const Duration span = until - from;
  return {from, until, end, std::min(limits.longest.value_or(span * 2 / 3), span * 7 / 8)};
}

class ProgramFaults {
 public:
  // `disks_left` counts the disks whose data the run may still destroy.
  ProgramFaults(const Scenario& scenario, const FuzzLimits& limits, const ServerFuzzing& of_servers,
                FaultWindow window, std::uint64_t seed, Dice& dice, std::uint32_t& disks_left)
      : scenario_(scenario),
        limits_(limits),
        of_servers_(of_servers),
        disks_left_(disks_left),
        window_(window),
        dice_(dice),
        long_quarters_(dice.pick({0U, 1U, 2U, 4U})) {
    choose_kinds(seed);
  }

  void add_to(DraftFaults& faults) {
    const Duration span = window_.until - window_.from;
    const Duration wait = milliseconds(std::min<std::int64_t>(span.ns() / 8'000'000, 2000));
    const Duration margin = milliseconds(20);  // for the delay of a trigger, and for a sequel
    Duration now = window_.from;
    for (std::uint32_t count = 0; count < most_program_faults; ++count) {
      const FaultType kind = count == 0 ? kinds_.front() : dice_.pick(kinds_);
      // The end of the run ends every fault, but does not carry out a sequel.
      const bool may_overrun =
          window_.until == window_.end_of_round && kind != FaultType::clock && !outage_after(kind);
      const Duration left = window_.until - now - (may_overrun ? Duration(0) : wait + margin);
      if (left < span / 20) break;
      const Duration lasts = draw_length(left), slack = left - lasts;
      const Duration longest_gap = count == 0 ? span / 3 : span / 5;
      // Nothing overwrites what a fault at the very end has lost.
      const bool is_last = slack < longest_gap && dice_.one_in(2);
      const Duration start =
          now + (is_last ? slack : uniform(Duration(0), std::min(slack, longest_gap)));
      if (!destroys_data(kind) || disks_left_ > 0) {
        DraftFault fault;
        const TargetList who(
            draw_time(draw_victims(kind->in_programs.hits_several), start, wait, kind, fault));
        add(kind, std::move(fault), who, lasts, faults);
      }
      const bool overlaps = dice_.one_in(4);
      now = overlaps ? start : start + lasts;
    }
  }

  // One fault after the other. None waits for an event that may not come.
  void add_in_turn(const std::vector<FaultType>& kinds, DraftFaults& faults) {
    // A fault that must meet a message or a write gets more time.
    const auto share = [](FaultType kind) {
      using Family = FaultTraits::Family;
      return kind->family == Family::network || kind->family == Family::disk ? 2 : 1;
    };
    std::int64_t shares = 0;
    for (const FaultType kind : kinds) shares += share(kind);
    const std::int64_t share_ms = (window_.until - window_.from).ns() / 1'000'000 / shares;
    Duration start = window_.from;
    for (const FaultType kind : kinds) {
      const Duration slot = milliseconds(share_ms * share(kind));
      const Duration lasts =
          std::min(window_.longest, milliseconds(share_ms * share(kind) * 5 / 8));
      DraftFault fault = DraftFault::at(start + uniform(Duration(0), slot / 8));
      const std::string victim = sure_victim(kind);
      if (kind == FaultType::partition && (scenario_.nodes > 1 || has_clients())) {
        fault.set_action(kind, Parameters::separating(kind, Names{victim}, Names{"rest"}));
        fault.set(FaultKey::length, lasts);
        faults.push_back(std::move(fault));
      } else {
        add(kind, std::move(fault), victim, lasts, faults);
      }
      if (kind == FaultType::lose) faults.back().edit_parameters()["ratio"] = "1/2";
      start = start + slot;
    }
  }

 private:
  // The leader has traffic and writes. But after a fault that ended it, there may be none.
  [[nodiscard]] std::string sure_victim(FaultType kind) {
    if (scenario_.nodes == 1) return "n1";
    const bool allows_any = lists(limits_.targets, "all");
    if (!needs_only_a_machine(kind) && (allows_any || lists(limits_.targets, "leader")))
      return "leader";
    if (allows_any) return some_nodes(1).get<std::string>();
    const auto is_node = [](const std::string& target) { return target[0] == 'n'; };
    const auto node = std::ranges::find_if(limits_.targets, is_node);
    return node != limits_.targets.end() ? *node : limits_.targets.front();
  }

  // After a full disk or a failed write, a correct server may refuse writes until its operator
  // restarts it. Only a power failure shows what a failed sync has dropped.
  [[nodiscard]] static std::optional<FaultType> outage_after(FaultType kind) {
    if (kind == FaultType::fail_sync) return FaultType::crash;
    if (kind == FaultType::full_disk || kind->key == "fail_write") return FaultType::kill;
    return std::nullopt;
  }

  Parameters draw_server_option(FaultType kind, const TargetList& who) {
    const std::string_view option = option_of_server_fault(kind->key);
    const std::vector<std::string> none;
    const std::vector<std::string>& values = option == "task"   ? of_servers_.tasks
                                             : option == "name" ? of_servers_.processes
                                             : option == "file" ? of_servers_.files
                                                                : none;
    if (values.empty()) return Parameters::only(who);
    return Parameters().who(who).with(option, dice_.pick(values));
  }

  [[nodiscard]] static bool lists(const std::vector<std::string>& list, std::string_view name) {
    return std::find(list.begin(), list.end(), name) != list.end();
  }

  // The seed itself chooses the first kind, so that even a short campaign tries every kind.
  void choose_kinds(std::uint64_t seed) {
    const std::vector<FaultType> allowed = kinds_by_turn(limits_.faults);
    std::vector<FaultType> turns;
    std::uint32_t rounds = 0;
    for (const FaultType kind : allowed) rounds = std::max(rounds, kind->in_programs.weight);
    for (std::uint32_t round = 0; round < rounds; ++round) {
      for (const FaultType kind : allowed) {
        if (kind->in_programs.weight > round) turns.push_back(kind);
      }
    }
    // Crash points take every second seed, so the other seeds must not always get the same turns.
    const bool shifts = subject_of(*scenario_.format).shows_system_calls && turns.size() % 2 == 0;
    kinds_.push_back(turns[(seed - 1 + (shifts ? (seed - 1) / turns.size() : 0)) % turns.size()]);
    for (std::uint32_t more = dice_.pick({0U, 1U, 1U, 2U, 4U}); more > 0; --more)
      kinds_.push_back(dice_.pick(turns));
  }

  Duration uniform(Duration low, Duration high) {
    const auto steps = static_cast<std::uint32_t>((high - low).ns() / 1'000'000);
    return low + milliseconds(dice_.between(0, steps));
  }

  // A short fault ends before most timeouts do. A long one lets the others elect a new leader.
  Duration draw_length(Duration left) {
    const Duration most =
        milliseconds(std::max<std::int64_t>(std::min(window_.longest, left).ns() / 1'000'000, 1));
    if (dice_.below(4) < long_quarters_) return most - uniform(Duration(0), most * 2 / 3);
    const Duration high = std::min(most, seconds(2));
    return dice_.duration(std::min(high, milliseconds(20)), high);
  }

  // The name of a target, or a list of nodes.
  Json draw_victims(bool several) {
    std::vector<std::uint32_t> weights;
    for (const std::string& target : limits_.targets) {
      const std::uint32_t share = target == "leader" ? 4 : target == "all" && several ? 4 : 1;
      weights.push_back(target[0] == 'n' ? 3 : share * scenario_.nodes);
    }
    const std::string& target = limits_.targets[dice_.weighted(weights)];
    if (scenario_.nodes == 1) return "n1";
    if (target != "all") return target;
    if (several && (scenario_.nodes == 2 || !dice_.one_in(3))) return target;
    const std::uint32_t count = several ? dice_.between(2, scenario_.nodes - 1) : 1;
    return some_nodes(count);
  }

  Json some_nodes(std::uint32_t count) {
    std::vector<std::string> names;
    for (std::uint32_t n = 1; n <= scenario_.nodes; ++n) names.push_back(fmt::format("n{}", n));
    dice_.shuffle(names);
    names.resize(count);
    std::sort(names.begin(), names.end());
    return count == 1 ? Json(names.front()) : Json(names);
  }

  // A trigger waits for at most `wait`. Returns the victims as the action must name them.
  Json draw_time(Json victims, Duration start, Duration wait, FaultType kind, DraftFault& fault) {
    enum Aim : std::uint8_t { instant, sync, reply, crash_point };
    const bool on_disk = kind->in_programs.hits_several;
    const bool can_wait = subject_of(*scenario_.format).shows_system_calls;
    const bool ends_processes = kind->family == FaultTraits::Family::crash;
    const auto aim = static_cast<Aim>(
        dice_.weighted({on_disk ? 2U : 4U, on_disk ? 2U : 1U, has_clients() ? 2U : 0U,
                        ends_processes && can_wait ? 2U : 0U}));
    if (aim == instant || !can_wait) {
      fault = DraftFault::at(start);
      return victims;
    }
    const bool is_one = victims.is_string() && victims != "all";
    // The node that answers the clients need not be the one that has the write in its hands.
    const bool own_event = is_one && (aim != reply || dice_.one_in(2));
    const std::string event = aim == sync ? "syncs"
                              : aim == reply
                                  ? "replies"
                                  : fmt::format("reaches crash point {}", dice_.between(1, 6));
    fault = DraftFault::on({own_event ? victims.get<std::string>() : "any", event}, start);
    fault.set(FaultKey::until, std::min(start + wait, window_.until));
    if (aim != crash_point && dice_.one_in(2))
      fault.set(FaultKey::after, dice_.duration(microseconds(20), milliseconds(5)));
    return own_event ? Json("it") : victims;
  }

  [[nodiscard]] bool has_clients() const { return scenario_.workload.clients > 0; }

  // Each client is on the victim's side, on the other side, or reaches both.
  void draw_cut(const std::string& victim, DraftFault& fault) {
    enum Shape : std::uint8_t { split, one_way, one_link, from_clients };
    const std::uint32_t nodes = scenario_.nodes, among_nodes = nodes > 1 ? 1 : 0;
    const auto shape = static_cast<Shape>(dice_.weighted(
        {8 * among_nodes, 2 * among_nodes, nodes > 2 ? 1U : 0U, has_clients() || nodes == 1}));
    if (shape == one_way) {
      return fault.set_action(FaultType::isolate,
                              Parameters().who(victim).with("way", dice_.pick({"in", "out"})));
    }
    if (shape == from_clients && !has_clients())
      return fault.set_action(FaultType::isolate, Parameters::only(victim));
    // "any" is a node that the fault has not named yet, so it also works beside "leader" and "it".
    Names near{victim}, far;
    if (shape != split) far.emplace_back(shape == one_link ? "any" : "clients");
    if (shape == split) {
      const std::uint32_t more = lists(limits_.targets, "all") ? dice_.below(nodes / 2) : 0;
      for (std::uint32_t n = 0; n < more; ++n) near.emplace_back("any");
      const bool reach_both = has_clients() && dice_.one_in(3);
      for (std::uint32_t c = 1; c <= scenario_.workload.clients && !reach_both; ++c) {
        if (dice_.one_in(2)) near.push_back(fmt::format("c{}", c));
      }
      for (std::uint32_t n = more + 1; n < nodes && reach_both; ++n) far.emplace_back("any");
      if (!reach_both) far.emplace_back("rest");
    }
    fault.set_action(FaultType::partition, Parameters::separating(FaultType::partition, near, far));
  }

  // The fault happens to a share of the messages from or to the victims, or delays all of them.
  Parameters draw_burst(FaultType kind, const TargetList& who) {
    Parameters burst;
    if (kind->messages != FaultTraits::Messages::delayed)
      burst.ratio(dice_.pick({"1/20", "1/5", "1/2"}));
    if (kind->delays_messages()) burst.by(dice_.duration(milliseconds(10), seconds(1)));
    return burst.at_end(dice_.pick({true, false}), who);
  }

  static DraftFault sequel_after(Duration delay, FaultType kind, Parameters parameters) {
    DraftFault sequel;
    sequel.set(FaultKey::after, delay);
    sequel.set_action(kind, std::move(parameters));
    return sequel;
  }

  void add(FaultType kind, DraftFault fault, const TargetList& who, Duration lasts,
           DraftFaults& faults) {
    const FaultSpec* const of_server = find_server_spec(kind->key);
    if (destroys_data(kind)) --disks_left_;
    if (kind == FaultType::clock) return add_clock_jump(std::move(fault), who, lasts, faults);
    if (kind == FaultType::partition) {
      draw_cut(who.json().get<std::string>(), fault);
    } else if (kind->targets == FaultTraits::Targets::optional_ends) {
      fault.set_action(kind, draw_burst(kind, who));
    } else if (kind->targets == FaultTraits::Targets::ends) {
      fault.set_action(kind, Parameters::separating(kind, who, "rest"));
    } else if (kind == FaultType::torn) {
      fault.set_action(FaultType::crash, Parameters().who(who).with("torn", true));
    } else if (kind == FaultType::slow_disk) {
      fault.set_action(kind,
                       Parameters().who(who).latency(dice_.duration(milliseconds(10), seconds(1))));
    } else if (of_server != nullptr) {
      fault.set_action(kind->key, draw_server_option(kind, who));
    } else {
      fault.set_action(kind, Parameters::only(who));
    }
    if (of_server == nullptr || of_server->lasts != Lasts::no) fault.set(FaultKey::length, lasts);
    faults.push_back(std::move(fault));
    const std::optional<FaultType> outage = outage_after(kind);
    if (!outage || !lists(limits_.faults, (*outage)->key)) return;
    faults.push_back(sequel_after(lasts + milliseconds(1), *outage, Parameters::only("it")));
    faults.back().set(FaultKey::length, milliseconds(10));
  }

  void add_clock_jump(DraftFault fault, const TargetList& who, Duration lasts,
                      DraftFaults& faults) {
    const Duration size = dice_.duration(milliseconds(100), seconds(120));
    const Duration jump = dice_.one_in(2) ? size : size * -1;
    fault.set_action(FaultType::clock, Parameters().who(who).with("jump", to_text(jump)));
    faults.push_back(std::move(fault));
    faults.push_back(sequel_after(lasts, FaultType::clock,
                                  Parameters().who("it").with("jump", to_text(jump * -1))));
  }

  const Scenario& scenario_;
  const FuzzLimits& limits_;
  const ServerFuzzing& of_servers_;
  std::uint32_t& disks_left_;
  const FaultWindow window_;
  Dice& dice_;
  const std::uint32_t long_quarters_;  // the share of long faults in this run
  std::vector<FaultType> kinds_;
};

}  // namespace

Json with_only_late_starts(Json scenario) {
  Draft draft = draft_of(std::move(scenario));
  std::erase_if(draft.faults, [&](const DraftFault& fault) {
    return !draft.settings.contains("down") || !fault.is(FaultType::restart) ||
           !fault.has(FaultKey::at);
  });
  draft.settings["faults"] = Json::array();
  return written_scenario(std::move(draft));
}

Json without_particulars(Json scenario) {
  for (const char* key : {"fuzz", "sweep", "until", "edits"}) scenario.erase(key);
  if (!scenario.contains("expect")) return scenario;
  for (const char* key : {"sometimes", "violates", "sweep"}) scenario["expect"].erase(key);
  for (const char* key : keys_of_run_claims) scenario["expect"].erase(key);
  return scenario;
}

ProgramScenarios::ProgramScenarios(const Json& base, const std::string& file)
    : base_(with_only_late_starts(without_particulars(base))),
      parsed_(read_generated(file, base_)),
      limits_(fuzz_limits_of(FaultModel(protocol_named(parsed_.protocol), base, file), parsed_)),
      of_servers_(server_fuzzing_of(base, parsed_, limits_)) {}

Json ProgramScenarios::draw(std::uint64_t seed, Budget budget) const {
  Dice dice(mix_seed(seed, 0x70726F67));
  Draft draft = draft_of(base_);
  Json& scenario = draft.settings;
  scenario["title"] = fmt::format("Seed {} of a campaign: {}", seed, parsed_.title);
  scenario["seed"] = seed;
  // No fault can strike during a sync that takes no time.
  const char* const latency =
      dice.pick({"uniform 0.2..1 ms", "uniform 1..4 ms", "uniform 4..12 ms"});
  if (subject_of(base_).shows_system_calls &&
      !scenario.contains(Json::json_pointer("/disk/latency")))
    scenario["disk"]["latency"] = latency;
  const std::vector<FaultType> tour = subject_of(base_).shows_system_calls
                                          ? tour_of_seed(seed, limits_.faults)
                                          : std::vector<FaultType>();
  Scenario varied = parsed_;
  vary_workload(of_servers_, seed, !tour.empty(), scenario, varied.workload);
  std::uint32_t disks_left = std::max((parsed_.nodes - 1) / 2, 1U);
  const auto rounds = rounds_of(base_, parsed_.duration);
  std::uint64_t turn = (seed - 1) * rounds.size();
  for (const auto& [start, end] : rounds) {
    const FaultWindow window = fault_window_of(parsed_, limits_, start, end);
    ProgramFaults faults(varied, limits_, of_servers_, window, ++turn, dice, disks_left);
    if (start == rounds.front().first && !tour.empty()) {
      faults.add_in_turn(tour, draft.faults);
    } else {
      faults.add_to(draft.faults);
    }
  }
  if (budget == Budget::none && scenario.contains("expect"))
    scenario["expect"].erase("recovers_within");
  return written_scenario(std::move(draft));
}

std::string forbidden_fault(const Json& scenario, const Json& base) {
  const Protocol& protocol = protocol_named(base.value("protocol", ""));
  const Json only_kinds{{"fuzz", {{"faults", FaultModel(protocol, base).kinds()}}}};
  const auto excesses = FaultModel(protocol, only_kinds).excesses(scenario, faults_in(scenario));
  std::vector<std::string> kinds = faults_of_programs(protocol.format);
  if (subject_of(protocol.format).shows_system_calls) {
    for (std::string& kind : optional_server_faults()) kinds.push_back(std::move(kind));
  }
  for (const std::string& kind : kinds) {
    if (excesses.contains(kind)) return kind;
  }
  return {};
}

}  // namespace lockstep::sim
