#include "sim/scenario/parse_twins_sweep.hpp"

#include <algorithm>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/twins_sweep.hpp"

namespace lockstep::sim {
namespace {

std::vector<std::string> read_swept_phases(const Value& list, const ProtocolFormat& format) {
  std::vector<std::string> known = format.byzantine->phases, phases;
  for (const MessageFormat& message : format.messages) known.push_back(message.name);
  for (const Value& item : list.items()) {
    const std::string& phase = known[item.choice(known)];
    if (std::count(phases.begin(), phases.end(), phase) > 0)
      item.fail(in_quotes(phase) + " is named twice; name it once");
    phases.push_back(phase);
  }
  return phases;
}

TwinsSweep::Leaders read_swept_leaders(Reader& reader, bool has_leaders, std::uint32_t twins) {
  using Leaders = TwinsSweep::Leaders;
  Leaders leaders = !has_leaders ? Leaders::unchanged : twins > 0 ? Leaders::twins : Leaders::all;
  const auto value =
      key::read(reader, "leaders", key::choice("twins", "all", "default"), leaders,
                {"The possible leaders. `default` appoints none.",
                 "`twins`; `all` without twins; `default` in a protocol without leaders"});
  if (!value) return leaders;
  if (!has_leaders && leaders != Leaders::unchanged)
    value->fail("this protocol has no leaders; leave the key out");
  if (twins == 0 && leaders == Leaders::twins)
    value->fail("there are no twins that could lead; write 'all' or 'default'");
  return leaders;
}

}  // namespace

bool is_twins_search(const Value& twins) {
  return twins.json().is_object() && (twins.json().empty() || !twins.json().front().is_object());
}

std::shared_ptr<const TwinsSweep> read_twins_sweep(Reader sweep, const ParseContext& context) {
  const auto value = key::take(sweep, "twins", "object",
                               "A [Twins search](reference/byzantine_search.md#twins): one run for "
                               "each choice of partitions and leaders.");
  if (!value || !is_twins_search(*value)) return nullptr;
  Reader reader = value->object();
  const ProtocolFormat& format = context.format;
  if (!format.byzantine) {
    reader.fail("the protocol " + format.name +
                " makes no Byzantine declaration, so it has no rounds; leave the key out");
  }
  if (context.nodes > TwinsSweep::max_nodes) {
    reader.fail("a Twins search supports up to " + std::to_string(TwinsSweep::max_nodes) +
                " nodes; reduce 'nodes'");
  }
  const auto read = [&](const char* name, std::uint32_t& to, key::Integer bounds,
                        const char* description) {
    to = static_cast<std::uint32_t>(std::min<std::uint64_t>(to, bounds.most));
    key::read(reader, name, bounds, to, description);
  };
  TwinsSweep search{.nodes = context.nodes};
  read("twins", search.twins, {0, search.nodes, "`nodes`"},
       "The number of nodes, from `n1` on, that have a second copy. It may exceed f.");
  read("partitions", search.partitions,
       {1, std::min(TwinsSweep::max_partitions, search.nodes + search.twins),
        "100, or the number of copies"},
       "The number of groups in each partition.");
  read("rounds", search.rounds, {1, TwinsSweep::max_rounds},
       "The number of generated rounds. They follow the file's own `rounds`, if it has any.");
  key::read(reader, "static", key::boolean, search.is_static,
            "Holds one partition and one leader for all rounds.");
  search.leaders = read_swept_leaders(reader, format.byzantine->has_leaders, search.twins);
  if (const auto phases = key::take(reader, "phases", "list of names",
                                    "Phases or message types that get a further partition in each "
                                    "round. Each one counts against the limit of `rounds`.")) {
    search.phases = read_swept_phases(*phases, format);
    if (search.rounds * (search.phases.size() + 1) > TwinsSweep::max_rounds) {
      phases->fail("a scenario would have more than " + std::to_string(TwinsSweep::max_rounds) +
                   " partitions; use fewer phases or rounds");
    }
  }
  key::read(
      reader, "restarts", key::boolean, search.restarts,
      "Adds the scenarios in which one second copy restarts empty, in one round after the first.");
  if (!format.byzantine->has_rounds && (search.partitions > 1 || search.restarts)) {
    reader.fail("the Byzantine declaration of " + format.name +
                " names no round, so no partition or restart would apply; list the message fields "
                "that hold the round in the declaration's 'round'");
  }
  key::read(
      reader, "sample", key::Integer{1, TwinsSweep::max_runs}, search.sample,
      {"Runs only this many different scenarios, chosen uniformly with the file's `seed`.", "all"});
  reader.finish();
  return std::make_shared<TwinsSweep>(std::move(search));
}

}  // namespace lockstep::sim
