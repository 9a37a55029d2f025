#include "sim/scenario/rounds.hpp"

#include <algorithm>

#include "sim/scenario/adversary.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_treason.hpp"

namespace lockstep::byzantine {
namespace {

namespace key = sim::key;
using sim::Reader;
using sim::Value;

constexpr std::uint64_t last_listed_round = 10'000;

class RoundReader {
 public:
  RoundReader(const sim::ParseContext& context, const std::vector<NodeId>& twins)
      : context_(context), twins_(twins), next_(context.format.byzantine->first_round) {}

  Round read(Reader reader) {
    Round round;
    read_numbers(reader, round);
    if (const auto leader = key::take(reader, "leader", "node",
                                      "The round's leader. If it is a twin, both copies lead.")) {
      if (!context_.format.byzantine->has_leaders)
        leader->fail_at_key("the protocol " + context_.format.name +
                            " takes no leaders from the scenario; leave the key out");
      round.leader = sim::read_node(*leader, context_.nodes);
    }
    if (const auto partition = key::take(
            reader, "partition", "list of groups",
            "Groups between which no message passes. A copy or client in no group reaches "
            "everyone. The group `[\"rest\"]` has the remaining nodes and copies."))
      round.partition = groups(*partition);
    Reader phases =
        key::object(reader, "phases",
                    "Partitions that replace `partition` for a phase or a message type, as in "
                    "`{\"vote\": [[\"n1\"], [\"rest\"]]}`. `[]` connects all nodes.");
    for (const std::string& phase : sim::phase_names(context_.format)) {
      if (const auto own = phases.take(phase)) round.phases.emplace_back(phase, groups(*own));
    }
    phases.finish();
    for (const Value& item :
         entries(reader, "drop",
                 "Messages that are lost in one direction, as in `[{\"from\": \"n2\", \"to\": "
                 "\"n3\", \"phase\": \"vote\"}]`. A missing key matches all nodes or phases."))
      round.drops.push_back(drop(item.object()));
    key::declare(reader, "changes[].from", "node or list of nodes",
                 {"The traitors that apply the strategy.", key::required});
    for (const Value& item : entries(
             reader, "changes",
             "[Strategies](reference/byzantine.md#strategies) of traitors. `from` is a node or a "
             "list, and includes both copies of a twin. These nodes are faulty from the start."))
      round.changes.push_back(change(item.object()));
    for (const Value& item :
         list(reader, "crash", "The copies that crash when the entry's first round begins."))
      round.crash.push_back(node(item));
    for (const Value& item :
         list(reader, "restart", "The copies that restart when the entry's first round begins."))
      round.restart.push_back(node(item));
    for (const Value& item :
         list(reader, "wipe",
              "The copies that restart with an empty disk when the entry's first round begins."))
      round.wipe.push_back(node(item));
    key::read(reader, "until_round", key::Integer{round.last + 1, 2 * last_listed_round},
              round.until_round,
              "Makes `partition`, `phases` and `drop` hold messages until this later round or a "
              "higher one begins, or until `calm.after` if that is earlier.");
    reader.finish();
    return round;
  }

 private:
  static std::vector<Value> entries(Reader& reader, const char* name, key::About about) {
    const auto value = key::take(reader, name, "list", about);
    return value ? value->items() : std::vector<Value>();
  }
  static std::vector<Value> list(Reader& reader, const char* name, key::About about) {
    const auto value = key::take(reader, name, "node or list of nodes", about);
    return value ? sim::one_or_more(*value) : std::vector<Value>();
  }

  void read_numbers(Reader& reader, Round& round) {
    round.first = next_;
    key::read(reader, "round", key::Integer{0, last_listed_round}, round.first,
              {"The round's number.", "counts up from the protocol's first round"});
    if (round.first < next_)
      reader.fail("round", "rounds are listed once each, in ascending order; write " +
                               std::to_string(next_) + " or more");
    std::uint64_t repeat = 1;
    key::read(reader, "repeat", key::Integer{1, last_listed_round}, repeat,
              "The number of consecutive rounds to which the entry applies.");
    next_ = round.first + repeat;
    round.last = next_ - 1;
    if (round.last > last_listed_round)
      reader.fail("goes past round " + std::to_string(last_listed_round) + "; list fewer rounds");
  }

  [[nodiscard]] Instance node(const Value& value) const {
    std::string name = value.string();
    const bool second = name.ends_with('\'');
    if (second) name.pop_back();
    const NodeId id = sim::node_named(name, value, context_.nodes);
    if (second && std::count(twins_.begin(), twins_.end(), id) == 0)
      value.fail(name + " has no second copy; add " + name + " to the scenario's 'twins'");
    return {id, second};
  }

  [[nodiscard]] Instance endpoint(const Value& value) const {
    if (!value.string().starts_with('c')) return node(value);
    return {NodeId(client_base + sim::read_client(value, context_))};
  }

  [[nodiscard]] Groups groups(const Value& value) const {
    Groups result;
    std::set<Instance> named;
    std::optional<std::size_t> rest;
    for (const Value& group : value.items()) {
      result.emplace_back();
      for (const Value& item : sim::one_or_more(group)) {
        const bool is_rest = item.string() == "rest";
        if (is_rest ? std::exchange(rest, result.size() - 1).has_value()
                    : !named.insert(result.back().emplace_back(endpoint(item))).second)
          item.fail(item.string() + " is named twice in one partition; name it once");
      }
    }
    if (!rest) return result;
    const auto add = [&](Instance one) {
      if (!named.contains(one)) result[*rest].push_back(one);
    };
    for (NodeId id(1); id <= NodeId(context_.nodes); ++id) add({id});
    for (const NodeId twin : twins_) add({twin, true});
    return result;
  }

  [[nodiscard]] Drop drop(Reader reader) const {
    Drop result;
    for (const Value& item :
         list(reader, "from", {"The senders whose messages are lost.", "everyone"}))
      result.from.push_back(endpoint(item));
    for (const Value& item :
         list(reader, "to", {"The receivers whose messages are lost.", "everyone"}))
      result.to.push_back(endpoint(item));
    const auto phases = sim::phase_names(context_.format);
    if (const auto phase = key::take(reader, "phase", "name",
                                     {"The phase or type of the lost messages.", "all phases"}))
      result.phase = phases[phase->choice(phases)];
    reader.finish();
    return result;
  }

  [[nodiscard]] Change change(Reader reader) const {
    Change result;
    for (const Value& item : sim::one_or_more(reader.need("from")))
      result.from.push_back(sim::read_node(item, context_.nodes));
    result.does = sim::read_treason(std::move(reader), context_);
    return result;
  }

  const sim::ParseContext& context_;
  const std::vector<NodeId>& twins_;
  std::uint64_t next_;
};

Calm read_calm(Reader reader, const sim::ProtocolFormat& format) {
  Calm calm;
  key::read(reader, "after", key::positive_duration, calm.after,
            {"The time from the beginning of each round until its `partition`, `phases` and `drop` "
             "heal. Its `changes` stay.",
             "never"});
  if (const auto within =
          key::read(reader, "progress_within", key::positive_duration, calm.progress_within,
                    {"The deadline for `progress`. It counts from the last fault or request, the "
                     "last listed round that began or healed, and `limits.stable_from`.",
                     "not checked"})) {
    if (format.byzantine->progress == Progress::none)
      within->fail_at_key("the protocol " + format.name +
                          " declares no kind of progress; use expect.recovers_within");
  }
  key::read(reader, "stop", key::boolean, calm.stop,
            "Whether the run ends as soon as `progress` has been checked.");
  reader.finish();
  return calm;
}

}  // namespace

std::set<NodeId> Schedule::faulty() const {
  std::set<NodeId> nodes(twins.begin(), twins.end());
  if (adversary) nodes.insert(adversary->traitors.begin(), adversary->traitors.end());
  for (const Round& round : rounds) {
    for (const Change& change : round.changes) nodes.insert(change.from.begin(), change.from.end());
  }
  return nodes;
}

const Round* Schedule::find(std::uint64_t round) const {
  const auto found = std::partition_point(rounds.begin(), rounds.end(),
                                          [&](const Round& entry) { return entry.last < round; });
  return found != rounds.end() && found->first <= round ? &*found : nullptr;
}

std::shared_ptr<const Schedule> read_schedule(Reader& top, const sim::ParseContext& context) {
  const auto twins = top.take("twins"), rounds = top.take("rounds"), calm = top.take("calm");
  const auto adversary = top.take("adversary");
  if (!twins && !rounds && !calm && !adversary) return nullptr;
  for (const auto* key : {&twins, &rounds, &calm, &adversary}) {
    if (*key) sim::require_declaration(**key, context.format);
  }
  auto schedule = std::make_shared<Schedule>();
  if (twins) {
    for (const Value& item : twins->items()) {
      const NodeId node = sim::read_node(item, context.nodes);
      if (std::count(schedule->twins.begin(), schedule->twins.end(), node) != 0)
        item.fail(item.string() + " is named twice; name it once");
      schedule->twins.push_back(node);
    }
  }
  if (rounds) {
    RoundReader reader(context, schedule->twins);
    for (const Value& item : rounds->items())
      schedule->rounds.push_back(reader.read(item.object()));
  }
  if (calm) schedule->calm = read_calm(calm->object(), context.format);
  if (adversary) schedule->adversary = read_adversary(*adversary, context);
  return schedule;
}

}  // namespace lockstep::byzantine
