#include "node/harness/protocols/flood/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>

#include "net/http/target.hpp"
#include "node/harness/events.hpp"
#include "node/harness/json_parts.hpp"
#include "node/harness/node_process.hpp"

namespace lockstep::processes {
namespace {

namespace fs = std::filesystem;
using net::percent_encoded;

constexpr Duration told_within = seconds(1);

std::string bytes_of(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

FloodProtocol::FloodProtocol(const sim::Scenario& scenario)
    : scenario_(scenario),
      config_(sim::flood_settings(scenario)),
      setup_(sim::flood_setup(scenario)),
      peers_(scenario.nodes) {}

void FloodProtocol::stopped(std::uint32_t node) {
  peers_.at(node).neighbours.clear();
  peers_.at(node).chunks.clear();
  tally_.crashed(NodeId(node + 1));
}

NodeStatus FloodProtocol::read_status(std::uint32_t node, const nlohmann::json& status,
                                      Instant at) {
  std::set<std::uint64_t> neighbours;
  const auto list = status.find("neighbours");
  if (list != status.end() && list->is_array()) {
    for (const auto& each : *list) neighbours.insert(number_in(each, "node"));
  }
  const auto before = std::exchange(peers_.at(node).neighbours, neighbours);
  for (const auto id : before) {
    if (neighbours.contains(id)) continue;
    witnesses_.insert("neighbour_lost");
    tell(at, node, "neighbour_lost", sim::FloodStory::neighbour(id, false));
  }
  for (const auto id : neighbours) {
    if (before.contains(id)) continue;
    if (witnesses_.contains("neighbour_lost")) witnesses_.insert("neighbour_returned");
    tell(at, node, "neighbour_joined", sim::FloodStory::neighbour(id, true));
  }
  const std::uint64_t files = number_in(status, "files");
  if (files > 0 && number_in(status, "received_bytes") == 0 &&
      std::exchange(peers_.at(node).indexed, files) != files)
    tell(at, node, "indexed", sim::FloodStory::offers(files));
  if (number_in(status, "sent_bytes") > 0) senders_.insert(node + 1);
  if (number_in(status, "dropped_queries") > 0) witnesses_.insert("query_dropped");
  if (number_in(status, "false_chunks") > 0) witnesses_.insert("false_chunk");
  const std::uint64_t dropped = number_in(status, "dropped_sources");
  if (dropped > 0) witnesses_.insert("source_dropped");
  if (dropped > 0 && std::exchange(dropped_sources_[node], dropped) != dropped)
    tell(at, node, "source_dropped", "takes no more from a source");
  return {at, "peer", 0};
}

NodeEvent FloodProtocol::read_event(const nlohmann::json& event) const {
  NodeEvent read;
  read.number = number_in(event, "number");
  return read;
}

std::vector<ScheduledRequest> FloodProtocol::requests() const {
  std::vector<ScheduledRequest> requests;
  for (const sim::FloodOrder& order : setup_.orders)
    requests.push_back({order.at, order.node.value() - 1, requests.size()});
  return requests;
}

void FloodProtocol::send(const ScheduledRequest& scheduled, NodeProcess& node) {
  if (!node.answers()) return;
  const flood::Request& request = setup_.orders[scheduled.number].request;
  tell(node.now(), scheduled.node, "ordered", story_.ordered(scheduled.at, request));
  if (const auto* wish = std::get_if<flood::Search>(&request)) search(*wish, scheduled.at, node);
  if (const auto* wish = std::get_if<flood::Fetch>(&request))
    fetch(wish->title, scheduled.at, node);
}

void FloodProtocol::search(const flood::Search& search, Instant at, NodeProcess& node) {
  std::string target =
      fmt::format("/v1/search?{}={}{}", search.by == flood::By::name ? "name" : "words",
                  percent_encoded(search.text), search.everywhere ? "&everywhere=1" : "");
  if (search.ttl != 0) target += fmt::format("&ttl={}", search.ttl);
  // It may have to wait for those before it.
  const Duration patience = config_.machine.search.answers_within * 10 + seconds(6);
  const std::size_t number =
      tally_.search_asked(at, NodeId(node.place() + 1), search.text, has_file(node, search.text));
  node.call({.method = "GET", .target = std::move(target)}, patience,
            [this, &node, at, number, text = search.text](const net::HttpResult& result) {
              if (!is_over_) tally_.search(number).result = result_of(result);
              if (result.status == 200)
                return found(node, text, at, nlohmann::json::parse(result.body, nullptr, false));
              if (result.status == 503 || result.status == 409)
                return tell(
                    node.now(), node.place(), "gave_up",
                    story_.gave_up(
                        {at, node.now()}, text,
                        text_in(nlohmann::json::parse(result.body, nullptr, false), "reason")));
              if (node.answers())
                broken("search unanswered",
                       fmt::format("the search for {} returned status {} {}", text, result.status,
                                   result.error),
                       node.place(), node.now());
            });
}

// A source is true if the scenario has a file of that name and size.
sim::FloodTally::SearchResult FloodProtocol::result_of(const net::HttpResult& result) const {
  using enum sim::FloodTally::SearchResult;
  if (result.status == 503 || result.status == 409) return refused;
  const auto answer = nlohmann::json::parse(result.body, nullptr, false);
  if (result.status != 200 || !answer.is_object()) return open;
  const auto sources = answer.value("sources", nlohmann::json::array());
  for (const auto& source : sources) {
    const std::string title = text_in(source, "name");
    const auto is_it = [&](const sim::FloodFile& file) {
      return file.title == title && file.size == number_in(source, "size");
    };
    if (std::ranges::any_of(setup_.files, is_it)) return true_source;
  }
  return sources.empty() ? nothing : false_sources;
}

void FloodProtocol::found(NodeProcess& node, const std::string& text, Instant at,
                          const nlohmann::json& answer) {
  std::set<std::uint64_t> owners;
  std::map<std::string, std::set<std::uint64_t>> of_file;
  const auto sources = answer.is_object() ? answer.find("sources") : answer.end();
  if (sources != answer.end() && sources->is_array()) {
    for (const auto& each : *sources) {
      owners.insert(number_in(each, "node"));
      auto& own = of_file[text_in(each, "file")];
      own.insert(number_in(each, "node"));
      if (own.size() > 1) witnesses_.insert("found_at_several");
    }
  }
  ++searches_;
  with_hits_ += !owners.empty();
  if (owners.contains(node.place() + 1)) witnesses_.insert("found_here");
  if (owners.size() > owners.count(node.place() + 1)) witnesses_.insert("found_elsewhere");
  if (owners.empty()) witnesses_.insert("found_nothing");
  tell(node.now(), node.place(), "found", story_.found({at, node.now()}, text, owners));
}

bool FloodProtocol::has_file(const NodeProcess& node, const std::string& title) const {
  return whole_.contains({node.place(), title}) ||
         std::ranges::any_of(setup_.files, [&](const sim::FloodFile& file) {
           return file.title == title && std::ranges::count(file.on, NodeId(node.place() + 1)) > 0;
         });
}

void FloodProtocol::fetch(const std::string& title, Instant at, NodeProcess& node) {
  tally_.fetch_asked(at, NodeId(node.place() + 1), title, has_file(node, title));
  node.call({.method = "POST", .target = "/v1/files/" + percent_encoded(title) + "/fetch"},
            told_within, [this, &node, at, title](const net::HttpResult& result) {
              peers_.at(node.place()).wanted.emplace(title, at);
              const auto said = nlohmann::json::parse(result.body, nullptr, false);
              if (result.status != 202 && said.is_object()) ended(node, title, said);
            });
}

void FloodProtocol::ended(NodeProcess& node, const std::string& title, const nlohmann::json& end) {
  while (const auto order = peers_.at(node.place()).wanted.extract(title)) {
    const sim::FloodStory::Times times{order.mapped(), node.now()};
    if (text_in(end, "outcome") != "done") {
      tally_.fetch_failed(node.now(), NodeId(node.place() + 1), title);
      tell(node.now(), node.place(), "gave_up",
           story_.gave_up(times, title, text_in(end, "reason")));
      continue;
    }
    tally_.fetch_finished(node.now(), NodeId(node.place() + 1), title);
    const auto senders = end.value("sources", sim::FloodStory::Peers());
    sources_.insert(senders);
    witnesses_.insert("fetched");
    whole_.emplace(node.place(), title);
    tell(node.now(), node.place(), "fetched",
         story_.fetched(times, title, number_in(end, "size"), senders));
  }
}

void FloodProtocol::ask_more(NodeProcess& node) {
  Peer& peer = peers_.at(node.place());
  if (peer.wanted.empty() || std::exchange(peer.asking, true)) return;
  node.get("/v1/fetches", told_within, [this, &node](const nlohmann::json& fetches) {
    peers_.at(node.place()).asking = false;
    if (fetches.is_object()) look_at_fetches(node, fetches);
  });
}

void FloodProtocol::look_at_fetches(NodeProcess& node, const nlohmann::json& fetches) {
  std::set<std::string> under_way;  // an end of that name is an earlier fetch's
  const NodeId self(node.place() + 1);
  std::vector<std::string> queued;
  bool has_progressed = false;
  for (const auto& each : fetches.value("under_way", nlohmann::json::array())) {
    sources_.insert(each.value("sources", std::set<std::uint64_t>()));
    const std::string title = text_in(each, "name");
    under_way.insert(title);
    if (text_in(each, "state") == "queued") queued.push_back(title);
    const std::uint64_t chunks = number_in(each, "chunks_here");
    if (std::exchange(peers_.at(node.place()).chunks[title], chunks) >= chunks) continue;
    tally_.fetch_progressed(node.now(), self, title);
    has_progressed = true;
  }
  for (const std::string& title : queued) {
    if (has_progressed) tally_.fetch_progressed(node.now(), self, title);
  }
  for (const auto& each : fetches.value("ended", nlohmann::json::array())) {
    if (const std::string title = text_in(each, "name"); !under_way.contains(title))
      ended(node, title, each);
  }
}

bool FloodProtocol::order(NodeProcess& node, const std::string& verb) {
  if (verb != "log_in" && verb != "log_out") return false;
  node.command(verb == "log_in" ? "/v1/directory/login" : "/v1/admin/logout", "", [](bool) {});
  return true;
}

bool FloodProtocol::agreed(const std::vector<sim::EndpointSet>& groups) const {
  std::set<std::uint64_t> live;
  for (const auto& group : groups)
    for (const auto n : group) live.insert(n + 1);
  return std::all_of(live.begin(), live.end(), [&](std::uint64_t id) {
    const auto& own = peers_[id - 1].neighbours;
    return std::all_of(own.begin(), own.end(), [&](std::uint64_t other) {
      return live.contains(other) && peers_[other - 1].neighbours.contains(id);
    });
  });
}

void FloodProtocol::read_disk(const Home& home, const Clock&, Instant ended) {
  const fs::path shared = fs::path(home.data) / "files" / "shared";
  for (const sim::FloodFile& file : setup_.files) {
    const bool owes =
        whole_.contains({home.place, file.title}) ||
        std::find(file.on.begin(), file.on.end(), NodeId(home.place + 1)) != file.on.end();
    if (!owes && !fs::exists(shared / file.title)) continue;
    const std::string here = bytes_of(shared / file.title);
    const bool right =
        std::any_of(setup_.files.begin(), setup_.files.end(), [&](const sim::FloodFile& one) {
          return one.title == file.title && one.size == here.size() &&
                 content_of(one, scenario_.seed) == here;
        });
    if (!right)
      broken(
          "file differs",
          fmt::format("{} on n{} has {} bytes and differs from the file that the scenario provided",
                      file.title, home.place + 1, here.size()),
          home.place, ended);
  }
}

Conclusion FloodProtocol::conclude(const std::vector<sim::TracedFault>&, Instant) {
  Conclusion found;
  found.witnesses = witnesses_;
  found.violations = violations_;
  const bool several = std::any_of(sources_.begin(), sources_.end(), [&](const auto& sources) {
    return sources.size() > 1 &&
           std::includes(senders_.begin(), senders_.end(), sources.begin(), sources.end());
  });
  if (several) found.witnesses.insert("several_sources");
  std::stable_sort(events_.begin(), events_.end(),
                   [](const auto& a, const auto& b) { return a.at < b.at; });
  for (const NodeEvent& event : events_)
    found.steps.push_back(step_of(event, "peer", found.steps.size() + 1));
  double dropped = 0;
  for (const auto& [node, count] : dropped_sources_) dropped += static_cast<double>(count);
  // Under the names of the simulator, which counts messages as well.
  const std::pair<const char*, double> figures[] = {
      {"searches", static_cast<double>(searches_)},
      {"searches_with_hits", static_cast<double>(with_hits_)},
      {"files_fetched", static_cast<double>(whole_.size())},
      {"sources_dropped", dropped}};
  found.figures.assign(std::begin(figures), std::end(figures));
  return found;
}

void FloodProtocol::complete_figures(Instant ended, const sim::ServiceTimeline&,
                                     sim::Outcome& outcome) const {
  tally_.add_metrics(ended, outcome);
  for (const std::string& name : unmeasured()) sim::set_figure(name, std::nan(""), outcome);
  tally_.doubt_recovery(scenario_.expect, calm_since_, ended, outcome);
}

void FloodProtocol::tell(Instant at, std::uint32_t node, std::string kind, std::string text) {
  if (text.empty()) return;
  NodeEvent event;
  event.at = at;
  event.node = node;
  event.kind = std::move(kind);
  event.text = std::move(text);
  events_.push_back(std::move(event));
}

void FloodProtocol::broken(std::string rule, std::string text, std::uint32_t node, Instant at) {
  violations_.push_back({std::move(rule), std::move(text), NodeId(node + 1), at});
}

}  // namespace lockstep::processes
