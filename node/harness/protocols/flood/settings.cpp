// FloodProtocol, before the run: what nodes are told, and their files.
#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "node/harness/protocols/flood/protocol.hpp"
#include "sim/scenario/file_workload.hpp"

namespace lockstep::processes {
namespace {

namespace fs = std::filesystem;

// What a node has no word for must be as it is in every node.
template <class Value>
void want_usual(Settings& settings, const char* key, const Value& value, const Value& usual) {
  if (value != usual) settings.emplace_back(std::string("files.") + key, "");
}

}  // namespace

Settings FloodProtocol::settings() const {
  const flood::Config& machine = config_.machine;
  const auto& [directory, search, transfer] = machine;
  Settings settings{{"files.mode", "on"},
                    {"files.ttl", std::to_string(search.ttl)},
                    {"files.answers_within", to_text(search.answers_within)},
                    {"files.settles_after", to_text(search.settles_after)},
                    {"files.max_searches", std::to_string(search.max_open)},
                    {"files.max_files", std::to_string(transfer.max_files)},
                    {"files.max_fetches", std::to_string(transfer.max_fetches)},
                    {"files.max_queued", std::to_string(transfer.max_queued)},
                    {"files.first_searches", std::to_string(transfer.first_searches)},
                    {"files.max_sources", std::to_string(transfer.max_sources)},
                    {"files.window", std::to_string(transfer.window)},
                    {"files.chunk_timeout", to_text(transfer.chunk_timeout)}};
  const flood::Config usual;
  want_usual(settings, "max_neighbours", directory.max_neighbours, usual.directory.max_neighbours);
  want_usual(settings, "max_known", directory.max_known, usual.directory.max_known);
  want_usual(settings, "health_check", directory.health_check, usual.directory.health_check);
  want_usual(settings, "misses", directory.misses, usual.directory.misses);
  want_usual(settings, "login_backoff", directory.backoff_low, usual.directory.backoff_low);
  want_usual(settings, "login_backoff", directory.backoff_high, usual.directory.backoff_high);
  want_usual(settings, "max_ttl", search.max_ttl, usual.search.max_ttl);
  want_usual(settings, "max_waiting", search.max_waiting, usual.search.max_waiting);
  want_usual(settings, "max_hits", search.max_hits, usual.search.max_hits);
  want_usual(settings, "direct_hits", search.direct_hits, usual.search.direct_hits);
  want_usual(settings, "seen_for", search.seen_for, usual.search.seen_for);
  want_usual(settings, "seen_capacity", search.seen_capacity, usual.search.seen_capacity);
  want_usual(settings, "query_rate", search.query_rate, usual.search.query_rate);
  want_usual(settings, "query_burst", search.query_burst, usual.search.query_burst);
  want_usual(settings, "patience", transfer.patience, usual.transfer.patience);
  want_usual(settings, "retry", transfer.retry, usual.transfer.retry);
  want_usual(settings, "max_searches", transfer.max_searches, usual.transfer.max_searches);
  return settings;
}

std::string FloodProtocol::path_of(const std::string& key) const {
  return key == "files.max_searches" ? "config.max_open" : Protocol::path_of(key);
}

std::vector<Obstacle> FloodProtocol::obstacles() const {
  std::vector<Obstacle> found;
  if (config_.topology.shape != sim::Topology::Shape::complete)
    found.push_back({"config.topology", "real nodes always form a complete graph"});
  const auto workload = sim::file_workload_of(scenario_).value_or(sim::FileWorkload());
  if (workload.liars > 0) found.push_back({"workload.liars", "lockstepd cannot be made to lie"});
  if (workload.free_riders > 0)
    found.push_back({"workload.free_riders", "lockstepd offers all of its files"});
  if (!config_.rogues.empty())
    found.push_back({"config.rogues", "a real node cannot be made malicious"});
  for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
    const std::string key = sim::key_of(scenario_.faults[i].action);
    if (key == "checkpoint")
      found.push_back({fmt::format("faults[{}].{}", i, key),
                       "a real node decides itself when to write a checkpoint"});
  }
  for (const sim::FloodOrder& order : setup_.orders) {
    if (std::holds_alternative<flood::Unshare>(order.request))
      found.push_back(
          {"setup.orders",
           "unshare is not supported: a node shares a file for as long as the file exists"});
    const auto* search = std::get_if<flood::Search>(&order.request);
    if (search == nullptr) continue;
    if (search->strategy != flood::Strategy::flood || search->permille != 1000)
      found.push_back(
          {order.is_generated ? "workload.strategy" : "setup.orders",
           "strategy and permille are not supported: a real node searches only by flooding"});
  }
  return found;
}

std::vector<std::string> FloodProtocol::differences() const {
  if (!config_.machine.directory.start_linked) return {};
  return {"config.start_linked: nodes connect to each other when they start"};
}

const Names& FloodProtocol::rules() const {
  static const Names names{"file differs", "search unanswered"};
  return names;
}

const Names& FloodProtocol::unknowable() const {
  static const Names names{"query_covered_all", "query_repeated", "false_manifest", "resumed",
                           "records_lost"};
  return names;
}

Names FloodProtocol::unmeasured() const {
  return {"messages_per_search", "first_true_hit_p50_ms", "first_true_hit_p90_ms"};
}

Settings FloodProtocol::prepare(const Home& home) const {
  const fs::path shared = fs::path(home.data) / "files" / "shared";
  fs::create_directories(shared);
  for (const sim::FloodFile& file : setup_.files) {
    for (const NodeId node : file.on) {
      if (node.value() != home.place + 1) continue;
      fs::create_directories((shared / file.title).parent_path());
      std::ofstream(shared / file.title, std::ios::binary) << content_of(file, scenario_.seed);
    }
  }
  return {};
}

}  // namespace lockstep::processes
