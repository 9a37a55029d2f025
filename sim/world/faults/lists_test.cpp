// The lists of faults outside the specs: the table of traits, pages, the schema, and the lists of
// Go and Python. Each must agree with the specs and the traits.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/faults/server_specs.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

using Keys = std::set<std::string>;

std::string text_of_file(const std::string& path) {
  std::ifstream file(path);
  REQUIRE(file.good());
  return {std::istreambuf_iterator<char>(file), {}};
}

Keys keys_where(auto&& holds) {
  Keys keys;
  for (const FaultSpec* spec : fault_specs()) {
    if (holds(*spec)) keys.emplace(spec->key);
  }
  return keys;
}

Keys all_keys() {
  return keys_where([](const FaultSpec&) { return true; });
}

// Those that protocols add, and the one that fires a timer.
Keys verbs() {
  Keys verbs{"fire"};
  for (const Protocol& protocol : protocols())
    verbs.insert(protocol.format.verbs.begin(), protocol.format.verbs.end());
  return verbs;
}

Keys together(Keys keys, const Keys& more) {
  keys.insert(more.begin(), more.end());
  return keys;
}

// What stands in backticks in the first column of tables, from `begin` on to `end`.
Keys first_column(const std::string& path, const std::string& begin = "",
                  const char* end = "\n## ") {
  const std::string text = text_of_file(path);
  const std::size_t from = text.find(begin);
  REQUIRE(from != std::string::npos);
  std::istringstream lines(begin.empty() ? text
                                         : text.substr(from, text.find(end, from + 1) - from));
  Keys keys;
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("| `")) continue;
    const std::string cell = line.substr(2, line.find(" | ") - 2);
    // "`crash` with `torn`": what comes after "with" is an option of the key.
    std::istringstream words(cell.substr(0, cell.find(" with ")));
    for (std::string word; words >> word;) {
      std::erase_if(word, [](char c) { return c == '`' || c == ','; });
      keys.insert(word);
    }
  }
  return keys;
}

// The quoted words in a file from `after` to the next closing brace.
std::vector<std::string> quoted_in(const std::string& path, const std::string& after) {
  const std::string code = text_of_file(path);
  const std::size_t from = code.find(after);
  REQUIRE(from != std::string::npos);
  std::vector<std::string> words;
  const std::size_t end = code.find('}', from);
  for (std::size_t at = code.find('"', from); at < end; at = code.find('"', at + 1)) {
    const std::size_t begin = at + 1;
    at = code.find('"', begin);
    words.push_back(code.substr(begin, at - begin));
  }
  return words;
}

TEST_CASE("the table of traits has one row for each spec") {
  Keys rows;
  for (const FaultTraits& row : fault_table()) {
    CHECK(&fault_traits(row.key) == &row);
    rows.emplace(row.variant_of.empty() ? row.key : row.variant_of);
  }
  CHECK(rows == together(all_keys(), {"kill"}));
  for (const std::string& verb : verbs()) CHECK_FALSE(fault_traits(verb).disturbs());
}

TEST_CASE("the traits of a fault agree with its spec") {
  using Family = FaultTraits::Family;
  for (const FaultSpec* spec : fault_specs()) {
    const FaultTraits& row = fault_traits(spec->key);
    const Remedy remedies = spec->aftermath.undone_by;
    CAPTURE(row.key);
    CHECK((row.family == Family::byzantine) == (spec->corrupts == Corrupts::word));
    CHECK((row.family == Family::clock) == (spec->corrupts == Corrupts::clock));
    if (spec->corrupts == Corrupts::disk)
      CHECK((row.family == Family::damage && row.keeps_victims));
    if (row.family == Family::crash) CHECK(remedies == Remedy::restart);
    if (!row.disturbs()) CHECK(spec->lasts == Lasts::no);
    if (row.family != Family::network) continue;
    CHECK(remedies == Remedy::heal);
    CHECK(row.messages != FaultTraits::Messages::untouched);
  }
}

TEST_CASE("each of the simulator's coverage conditions has a fault that causes it") {
  Keys caused{"forged"};  // by a power of traitors, which is not an action
  for (const FaultTraits& row : fault_table()) {
    caused.emplace(row.sign);
    for (const std::string_view condition : row.leads_to) caused.emplace(condition);
  }
  caused.erase("");
  const auto conditions = with_those_of_the_world({}, true);
  CHECK(caused == Keys(conditions.begin(), conditions.end()));
}

TEST_CASE("each default fault of programs has a weight and a turn of its own") {
  std::set<std::uint32_t> turns;
  for (const FaultTraits& row : fault_table()) {
    CAPTURE(row.key);
    if ((row.given_to & (FaultTraits::servers | FaultTraits::maelstrom)) == 0) continue;
    CHECK(row.in_programs.weight > 0);
    CHECK(turns.insert(row.in_programs.turn).second);
  }
  for (const std::string& key : optional_server_faults())
    CHECK(turns.insert(traits_for_servers(key).in_programs.turn).second);
  for (const FaultTraits& row : fault_table())
    CHECK((row.in_programs.weight > 0) == turns.contains(row.in_programs.turn));
}

TEST_CASE("each fault of servers has a spec, a sign, a row in the manual and a key in the schema") {
  const Keys documented = first_column("docs/reference/programs.md", "\n## Faults", "\n### ");
  const std::string schema = Json::parse(text_of_file("scenarios/scenario.schema.json"))
                                 .at(Json::json_pointer("/definitions/programs_fault"))
                                 .dump();
  for (const FaultTraits& row : server_fault_table()) {
    const std::string key(row.key);
    CAPTURE(key);
    CHECK(find_server_spec(key) != nullptr);
    CHECK_FALSE(row.sign.empty());
    CHECK_FALSE(row.why_idle.empty());
    CHECK(documented.contains(key));
    CHECK(schema.find('"' + key + '"') != std::string::npos);
    CHECK_FALSE(fault_traits(key).disturbs());  // as a request of a user's protocol
  }
}

TEST_CASE("the Go package has the default faults in their order") {
  CHECK(quoted_in("sim/hosted/go/src/lockstep/protocol.go", "fault := range []string{") ==
        default_faults(FaultTraits::users_protocols));
}

TEST_CASE("docs/explanation/faults.md lists every kind") {
  const Keys keys = all_keys();
  CHECK(first_column("docs/explanation/faults.md") == keys);
  CHECK(keys.size() > 25);
}

TEST_CASE("docs/reference/scenarios.md says how each is written") {
  Keys listed =
      first_column("docs/reference/scenarios.md", "\n| Action | Example | `for`", "\n### ");
  CHECK(listed == together(all_keys(), verbs()));
}

TEST_CASE("the schema has each, knows it for an action, and which of them last") {
  const Json schema = Json::parse(text_of_file("scenarios/scenario.schema.json"));
  const Json& fault = schema["definitions"]["fault"];
  const auto required = [](const Json& list) {
    Keys keys;
    for (const Json& one : list) keys.insert(one["required"][0].get<std::string>());
    return keys;
  };
  Keys properties;
  for (const auto& [key, value] : fault["properties"].items()) properties.insert(key);
  for (const char* when :
       {"at", "every", "random", "from", "until", "for", "when", "after", "times"})
    properties.erase(when);
  const Keys actions = together(all_keys(), verbs());
  CHECK(properties == actions);
  CHECK(required(fault["allOf"][1]["oneOf"]) == actions);
  const Keys momentary = keys_where([](const FaultSpec& spec) { return spec.lasts == Lasts::no; });
  CHECK(required(fault["allOf"][2]["then"]["not"]["anyOf"]) == together(momentary, verbs()));
  Keys lasting;
  for (const auto& [key, needs] : fault["dependencies"].items()) {
    if (needs == Json({"for"})) lasting.insert(key);
  }
  CHECK(lasting == keys_where([](const FaultSpec& spec) { return spec.lasts == Lasts::must; }));
}

TEST_CASE("figures of a run shade what makes the network rough, and mark what is done at once") {
  const auto listed = [](const std::string& after) {
    const auto words = quoted_in("sdk/python/lockstep/_plots/run_folder.py", after);
    return Keys(words.begin(), words.end());
  };
  // The plots shade cuts and nodes that are down or paused from other facts of the trace.
  for (const FaultTraits& row : fault_table()) {
    CAPTURE(row.key);
    if (row.family == FaultTraits::Family::network)
      CHECK(listed("WEATHER = {").contains(std::string(row.key)) ==
            !(row.loses_messages() && row.targets != FaultTraits::Targets::optional_ends));
    if (row.family == FaultTraits::Family::damage)
      CHECK(listed("AT_ONCE = {").contains(std::string(row.key)));
  }
  CHECK(listed("WEATHER = {") == keys_where([](const FaultSpec& spec) {
          return spec.story.looks == Looks::slow || spec.story.looks == Looks::rough;
        }));
  CHECK(listed("AT_ONCE = {") == together({"tell"}, keys_where([](const FaultSpec& spec) {
                                            return spec.story.looks == Looks::instant;
                                          })));
}

}  // namespace
}  // namespace lockstep::sim
