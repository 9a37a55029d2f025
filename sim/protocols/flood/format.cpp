#include "sim/protocols/flood/format.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/base/random.hpp"
#include "core/flood/messages.hpp"
#include "core/flood/names.hpp"
#include "sim/protocols/flood/keys.hpp"
#include "sim/protocols/flood/tally.hpp"
#include "sim/protocols/flood/workload.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/topology/reading.hpp"
#include "sim/world/faults/described.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::sim {
namespace {

// In the order of flood::Strategy.
constexpr auto strategies = key::choice("flood", "ring", "walkers");

constexpr std::uint64_t most_shared = std::uint64_t{64} << 20;  // bytes of one file in a simulation

NodeId read_peer(const Value& value, std::uint32_t nodes) {
  const std::string name = value.string();
  for (std::uint32_t n = 1; n <= nodes && name.size() > 1 && name[0] == 'n'; ++n) {
    if (name.compare(1, std::string::npos, std::to_string(n)) == 0) return NodeId(n);
  }
  value.fail("expected a node, n1 to n" + std::to_string(nodes));
}

Mischief read_mischief(Reader& rogue) {
  Mischief mischief;
  key::read(rogue, "false_hits", key::boolean, mischief.false_hits,
            "The peer claims to have every file.");
  key::read(rogue, "bad_chunks", key::boolean, mischief.bad_chunks, "The peer sends wrong bytes.");
  key::read(rogue, "ignores_ttl", key::boolean, mischief.ignores_ttl,
            "The peer forwards queries as far as possible.");
  key::read(rogue, "storm", key::Integer{0, 10'000}, mischief.storm,
            "Number of queries with fresh ids that the peer sends at every health check.");
  key::read(rogue, "free_rides", key::boolean, mischief.free_rides,
            "The peer searches, fetches and forwards, but answers no query with its own files.");
  return mischief;
}

FloodSettings read_settings(Reader& config, std::uint32_t nodes) {
  FloodSettings settings;
  settings.topology = read_topology(
      key::object(config, "topology", {"The links between peers.", "complete graph"}), nodes);
  read_flood_keys(config, settings.machine);
  if (const auto rogues =
          key::take(config, "rogues", "list",
                    {"Malicious peers.", nullptr, "[{\"node\": \"n3\", \"false_hits\": true}]"})) {
    for (const Value& item : rogues->items()) {
      Reader rogue = item.object();
      const NodeId node = read_peer(key::need(rogue, "node", "node", "The peer."), nodes);
      settings.rogues.emplace_back(node, read_mischief(rogue));
      rogue.finish();
    }
  }
  config.finish();
  return settings;
}

std::string read_title(Reader& reader, const std::string& key) {
  const Value value = reader.need(key);
  std::string title = value.string();
  if (const auto why = flood::refusal_of_name(title); !why.empty()) value.fail(std::string(why));
  return title;
}

FloodFile read_file(Reader file, std::uint32_t nodes) {
  FloodFile read;
  key::declare(file, "name", "string", {"Name of the file.", key::required});
  read.title = read_title(file, "name");
  read.size = 1024;
  key::read(file, "size", key::size, read.size, "Size of the file, up to 64 MiB.");
  if (read.size > most_shared) file.fail("size", "at most 64 MiB in a simulation");
  const Value on = key::need(file, "on", "list of nodes", "The peers that have the file.");
  for (const Value& node : on.items()) read.on.push_back(read_peer(node, nodes));
  file.finish();
  return read;
}

flood::Request read_search(Reader& order) {
  flood::Search search;
  key::declare(order, "search", "string", "Text to search for, of 1 to 128 bytes.");
  search.text = order.need("search").string();
  if (search.text.empty() || search.text.size() > flood::longest_text)
    order.fail("search", "a query must be 1 to 128 bytes long");
  key::read(order, "by", key::choice("name", "words"), search.by, "Match by `name` or by `words`.");
  key::read(order, "strategy", strategies, search.strategy,
            "`flood`, `ring` (expanding ring) or `walkers` (random walks).");
  key::read(order, "ttl", key::Integer{1, 255}, search.ttl,
            {"Hop limit of the flood or of the last ring (at most `max_ttl`), or steps of each "
             "walker (at most `max_steps`).",
             "`config.ttl`, or `config.max_steps` for walkers"});
  key::read(order, "permille", key::Integer{1, 1000}, search.permille,
            "Probability, in thousandths, that a peer forwards the query to a given neighbour.");
  key::read(
      order, "everywhere", key::boolean, search.everywhere,
      "Ask other peers even if there is a local match, and wait for all hits before answering.");
  return search;
}

FloodOrder read_order(Reader order, std::uint32_t nodes) {
  FloodOrder read;
  Duration at;
  key::read(order, "at", key::duration, at, "Time of the request.");
  read.at = Instant() + at;
  read.node = read_peer(key::need(order, "node", "node", "The peer."), nodes);
  key::declare(order, "fetch", "string", "Name of a file to fetch.");
  key::declare(order, "unshare", "string",
               "Name of a file to stop sharing. This also cancels its fetch.");
  if (order.has("search")) {
    read.request = read_search(order);
  } else if (order.has("fetch")) {
    read.request = flood::Fetch{read_title(order, "fetch")};
  } else {
    read.request = flood::Unshare{read_title(order, "unshare")};
  }
  order.finish();
  return read;
}

FloodSetup read_setup(Reader& setup, std::uint32_t nodes) {
  FloodSetup read;
  if (const auto files = key::take(setup, "files", "list",
                                   {"Files with random content that peers have at the start.",
                                    nullptr, "[{\"name\": \"a\", \"on\": [\"n1\"]}]"})) {
    for (const Value& file : files->items()) read.files.push_back(read_file(file.object(), nodes));
  }
  if (const auto orders =
          key::take(setup, "orders", "list",
                    {"Scripted requests. Each has one of `search`, `fetch` and `unshare`.", nullptr,
                     "[{\"node\": \"n3\", \"search\": \"a\"}]"})) {
    for (const Value& order : orders->items())
      read.orders.push_back(read_order(order.object(), nodes));
  }
  setup.finish();
  std::stable_sort(read.orders.begin(), read.orders.end(),
                   [](const FloodOrder& a, const FloodOrder& b) { return a.at < b.at; });
  return read;
}

// A peer refuses to send a query farther than it would pass one on.
void judge_orders(const Value& config, const Value& setup, std::uint32_t nodes) {
  Reader keys = config.object();
  const flood::SearchConfig limits = read_settings(keys, nodes).machine.search;
  const auto orders = setup.object().take("orders");
  for (const Value& item : orders ? orders->items() : std::vector<Value>()) {
    Reader order = item.object();
    if (!order.has("search")) continue;
    const auto search = std::get<flood::Search>(read_search(order));
    const bool walks = search.strategy == flood::Strategy::walkers;
    const std::uint32_t most = walks ? limits.max_steps : limits.max_ttl;
    if (search.ttl <= most) continue;
    order.fail("ttl", "exceeds the hop limit: config." +
                          std::string(walks ? "max_steps" : "max_ttl") + " is " +
                          std::to_string(most) + "; raise the limit or lower this ttl");
  }
}

}  // namespace

FloodSettings flood_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  FloodSettings settings = read_settings(config, scenario.nodes);
  add_workload_rogues(scenario, settings);
  return settings;
}

FloodSetup flood_setup(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.setup);
  Reader setup(document);
  FloodSetup read = read_setup(setup, scenario.nodes);
  add_workload_requests(scenario, read);
  return read;
}

Graph flood_graph(const Scenario& scenario, const Topology& topology) {
  return graph_of(topology, scenario.nodes,
                  mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::topology)));
}

std::string content_of(const FloodFile& file, std::uint64_t seed) {
  Digest name;
  name.bytes(file.title);
  Random random(mix_seed(seed, static_cast<std::uint64_t>(Purpose::files), name.value()));
  std::string content(file.size, '\0');
  for (std::size_t at = 0; at < content.size(); at += 8) {
    const std::uint64_t word = random.next();
    for (std::size_t i = 0; i < 8 && at + i < content.size(); ++i)
      content[at + i] = static_cast<char>(word >> (8 * i));
  }
  return content;
}

ProtocolFormat flood_format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "flood",
      .read_config = [](Reader& config,
                        std::uint32_t nodes) { (void)read_settings(config, nodes); },
      .read_setup = [](Reader& setup, std::uint32_t nodes) { (void)read_setup(setup, nodes); },
      .judge_parts = judge_orders,
      .has_clients = false,
      .has_records = true,
      .outlives_disks = [](const Scenario&) { return true; },
      .roles = {},
      .verbs = {"log_out", "log_in", "checkpoint"},
      .messages = messages_of<flood::Message>(),
      .operations = {"search", "fetch"},
      .witnesses = with_those_of_the_world(
          {"query_covered_all", "query_repeated", "found_here", "found_elsewhere",
           "found_at_several", "found_nothing", "neighbour_lost", "neighbour_returned",
           "query_dropped", "several_sources", "source_dropped", "false_chunk", "false_manifest",
           "resumed", "fetched"},
          true),
      .other_roles = {"peer", "away"},
      .figures = {{"searches", count, "Searches that were answered"},
                  {"searches_with_hits", count,
                   "Searches that found at least one source, true or false"},
                  {"queries", count, "Queries sent; an expanding-ring search sends several"},
                  {"query_messages", count, "Messages that carried a query one hop"},
                  {"query_messages_repeated", count,
                   "Query messages that reached a peer that had already seen the query"},
                  {"most_reached_by_a_query", count,
                   "Largest number of peers reached by one query, including the peer that sent it"},
                  {"most_messages_of_a_query", count,
                   "Largest number of messages used by one query"},
                  {"hits_come_home", count, "Hits that reached the searching peer"},
                  {"queries_dropped", count,
                   "Queries dropped because of the rate limit or a full table of seen queries"},
                  {"files_fetched", count,
                   "Fetch requests that were answered with the complete file"},
                  {"files_finished", count, "Files that were completed on a peer's disk"},
                  {"chunk_bytes_kept", bytes, "Total size of the fetched chunks that were written"},
                  {"sources_dropped", count, "Source peers that a fetch stopped using"},
                  {"chunk_bytes_wasted", bytes,
                   "Total size of the requested chunks that arrived and were not written"}}};
  add_missing(all.figures, FloodTally::metrics());
  all.search_strategies = {strategies.words.begin(), strategies.words.end()};
  add_rules(all, flood_rule_table());
  return all;
}

}  // namespace lockstep::sim
