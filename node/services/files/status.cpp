// FilesApi, status: whom this member knows, what it offers, what is on its way, and what it counts.
#include <algorithm>

#include "node/services/answers.hpp"
#include "node/services/files/api.hpp"

namespace lockstep::node {
namespace {

// HOST:PORT at which clients reach that member.
std::string client_address(const Config& config, const Member& member) {
  const std::string url = api_url(config, member);
  std::string address = url.substr(url.find("://") + 3);
  if (address.ends_with(']') || address.find(':') == std::string::npos)
    address += url.starts_with("https:") ? ":443" : ":80";
  return address;
}

}  // namespace

Json FilesApi::own_json() const {
  const flood::Flood& machine = host_.machine();
  const std::string problem = host_.problem();
  Json neighbours = Json::array();
  for (const auto& [id, neighbour] : machine.directory().neighbours())
    neighbours.push_back({{"node", id.value()},
                          {"heard_ms", (host_.now() - neighbour.heard).milliseconds()},
                          {"misses", neighbour.misses}});
  return {{"node", config_.id.value()},
          {"neighbours", std::move(neighbours)},
          {"files", machine.index().size()},
          {"open_searches", machine.searches().open()},
          {"room", !host_.is_out_of_room()},
          {"problem", problem.empty() ? Json() : Json(problem)},
          {"sent_bytes", host_.counts().bytes_sent},
          {"received_bytes", host_.counts().bytes_received},
          {"dropped_sources", host_.counts().dropped_sources},
          {"dropped_queries", host_.counts().dropped_queries},
          {"false_chunks", host_.counts().false_chunks}};
}

std::string FilesApi::directory_json() const {
  Json directory = own_json();
  directory["logged_in"] = !is_logged_out();
  for (const Member& member : members_) {
    const bool is_present = member.id == config_.id
                                ? !is_logged_out()
                                : host_.machine().directory().neighbours().contains(member.id);
    directory["members"].push_back({{"node", member.id.value()},
                                    {"address", client_address(config_, member)},
                                    {"present", is_present}});
  }
  return dumped(directory);
}

Json FilesApi::search_json(const Heard& heard) const {
  Json sources = Json::array();
  for (const flood::Source& source : heard.sources) {
    const auto owner = std::find_if(members_.begin(), members_.end(),
                                    [&](const Member& each) { return each.id == source.owner; });
    sources.push_back({{"node", source.owner.value()},
                       {"name", source.file.title},
                       {"size", source.file.size},
                       {"file", source.file.file.hash.hex()},
                       {"here", source.owner == config_.id}});
    if (owner != members_.end() && owner->id != config_.id)
      sources.back()["address"] = client_address(config_, *owner);
  }
  Json json{{"sources", std::move(sources)}};
  if (heard.query == flood::QueryId()) return json;
  json["query"] = std::to_string(heard.query.value());
  json["listening"] = heard.listening;
  return json;
}

net::HttpResponse FilesApi::files(const net::HttpRequest& request) const {
  if (auto no = not_started()) return std::move(*no);
  constexpr std::size_t most = 1000;
  const auto* after = request.parameter("after");
  const auto& files = host_.machine().index().files();
  auto next = after == nullptr
                  ? files.begin()
                  : std::upper_bound(files.begin(), files.end(), *after,
                                     [](const std::string& name, const flood::Listing& each) {
                                       return name < each.title;
                                     });
  Json page = Json::array();
  for (; next != files.end() && page.size() < most; ++next)
    page.push_back({{"name", next->title}, {"size", next->size}, {"file", next->file.hash.hex()}});
  return answers::json(200, {{"files", std::move(page)}, {"more", next != files.end()}});
}

Json FilesApi::fetch_json(const flood::Fetching& fetching) const {
  Json sources = Json::array();
  for (const auto& [node, supplier] : fetching.suppliers) sources.push_back(node.value());
  const std::uint64_t size = fetching.verified ? fetching.manifest.size : 0;
  const std::uint64_t here = std::min(std::uint64_t{fetching.kept} * flood::chunk_size, size);
  const char* state = fetching.finishing   ? "finishing"
                      : !fetching.verified ? "searching"
                      : fetching.parked    ? "waiting"
                                           : "fetching";
  double rate = 0;
  if (const auto begun = under_way_.find(fetching.title); begun != under_way_.end()) {
    const double seconds = (net::now() - begun->second.begun).seconds();
    const std::uint32_t had = fetching.outdated.empty() ? begun->second.had : 0;
    const double bytes = double{flood::chunk_size} * (fetching.kept - had);
    rate = seconds > 0 ? bytes / seconds : 0;
  }
  return {{"name", fetching.title},
          {"state", state},
          {"size", fetching.verified ? Json(size) : Json()},
          {"here", here},
          {"chunks", fetching.verified ? fetching.chunks() : 0},
          {"chunks_here", fetching.kept},
          {"sources", std::move(sources)},
          {"searches_in_vain", fetching.in_vain},
          {"bytes_per_s", rate}};
}

Json FilesApi::under_way_json() const {
  Json open = Json::array();
  for (const flood::Fetching& each : host_.machine().transfers().fetching())
    open.push_back(fetch_json(each));
  for (const auto& [request, fetch] : host_.machine().transfers().queued()) {
    flood::Fetching waiting;
    waiting.title = fetch.title;
    open.push_back(fetch_json(waiting));
    open.back()["state"] = "queued";
  }
  return open;
}

net::HttpResponse FilesApi::fetches() const {
  if (auto no = not_started()) return std::move(*no);
  Json over = Json::array();
  for (auto each = ended_.rbegin(); each != ended_.rend(); ++each) {
    Json end{{"name", each->name}, {"outcome", each->outcome}};
    if (!each->reason.empty()) end["reason"] = each->reason;
    end["size"] = each->size;
    end["seconds"] = each->seconds;
    end["sources"] = Json::array();
    for (const NodeId node : each->senders) end["sources"].push_back(node.value());
    over.push_back(std::move(end));
  }
  return answers::json(200, {{"under_way", under_way_json()}, {"ended", std::move(over)}});
}

std::string FilesApi::status_json() const {
  Json status = own_json();
  status["fetches"] = under_way_json();
  return dumped(status);
}

void FilesApi::add_metrics(Exposition& out) const {
  const flood::Flood& machine = host_.machine();
  const auto& counts = host_.counts();
  const auto add = [&](const char* type, const char* name, const char* help, auto number) {
    out.metric(name, type, help);
    out.value(static_cast<double>(number));
  };
  add("gauge", "lockstep_files_neighbours", "Neighbours in the search network.",
      machine.directory().neighbours().size());
  add("gauge", "lockstep_files_offered", "Files this member offers.", machine.index().size());
  add("gauge", "lockstep_files_fetches", "Fetches in progress.",
      machine.transfers().fetching().size());
  add("gauge", "lockstep_files_queued_fetches", "Fetches waiting in the queue.",
      machine.transfers().queued().size());
  add("gauge", "lockstep_files_open_searches", "Searches in progress on this member.",
      machine.searches().open());
  add("gauge", "lockstep_files_wal_bytes", "Bytes of the log on disk.", host_.bytes_on_disk());
  add("counter", "lockstep_files_searches_total", "Searches requested by this member's clients.",
      searches_);
  add("counter", "lockstep_files_found_total", "Client searches that found at least one file.",
      found_);
  add("counter", "lockstep_files_queries_total", "Queries started by this member.", counts.queries);
  add("counter", "lockstep_files_dropped_queries_total",
      "Queries dropped because there were too many, including those of this node.",
      counts.dropped_queries);
  add("counter", "lockstep_files_sent_bytes_total", "Bytes of files sent to other members.",
      counts.bytes_sent);
  add("counter", "lockstep_files_received_bytes_total", "Bytes of files received and verified.",
      counts.bytes_received);
  add("counter", "lockstep_files_false_chunks_total", "Chunks received with a wrong hash.",
      counts.false_chunks);
  add("counter", "lockstep_files_unreadable_total", "Requested chunks that could not be read.",
      counts.unreadable);
  add("counter", "lockstep_files_lost_chunks_total",
      "Times that downloads paused because the disk was full.", counts.lost);
  add("counter", "lockstep_files_dropped_sources_total",
      "Sources that were too slow, lacked the file or sent wrong data.", counts.dropped_sources);
  add("counter", "lockstep_files_finished_total", "Fetches completed.", counts.finished);
  add("counter", "lockstep_files_failed_fetches_total", "Fetches abandoned.", failed_fetches_);
  add("counter", "lockstep_files_syncs_total", "Disk syncs of the shared directory.", counts.syncs);
}

}  // namespace lockstep::node
