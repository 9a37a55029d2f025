// Api, status: what this member is, holds and knows of the others.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"
#include "net/address.hpp"
#include "node/api/api.hpp"
#include "node/config/described_json.hpp"
#include "node/config/json.hpp"
#include "node/config/readiness.hpp"
#include "node/services/messages/service.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

std::string text_of(const Address& address) {
  return net::address_text(address.host, address.port);
}

std::uint64_t parameter(const net::HttpRequest& request, std::string_view name,
                        std::uint64_t usual) {
  const auto* text = request.parameter(name);
  if (text == nullptr) return usual;
  std::uint64_t number = usual;
  std::from_chars(text->data(), text->data() + text->size(), number);
  return number;
}

Json fault_json(const net::LinkFault& fault) {
  Json json = Json::object();
  if (fault.cut) json["cut"] = true;
  if (fault.delay != Duration(0)) json["delay_ms"] = fault.delay.milliseconds();
  const auto ratio = [&](const char* name, Ratio share) {
    if (share.numerator != 0) json[name] = fmt::format("{}/{}", share.numerator, share.denominator);
  };
  ratio("drop", fault.drop);
  ratio("duplicate", fault.duplicate);
  return json;
}

Json faults_json(const net::LinkFaults& faults, NodeId peer) {
  Json json = Json::object();
  for (const auto& [link, fault] : faults.all()) {
    if (link.first == peer)
      json[link.second == net::Direction::in ? "in" : "out"] = fault_json(fault);
  }
  return json;
}

void add_progress(Json& json, const raft::Raft& raft, NodeId id) {
  const auto progress = raft.progress();
  json["match"] = json["next"] = json["in_flight"] = nullptr;
  const auto& ids = raft.members();
  const auto place = static_cast<std::size_t>(std::find(ids.begin(), ids.end(), id) - ids.begin());
  if (place >= progress.size()) return;
  json["match"] = progress[place].match.value();
  json["next"] = progress[place].next.value();
  json["in_flight"] = progress[place].entries_in_flight();
}

std::string entry_text(const raft::Entry& entry) {
  if (entry.kind == raft::EntryKind::noop) return "noop";
  if (entry.kind == raft::EntryKind::configuration) {
    const auto members = raft::configuration_in(entry);
    return members ? lockstep::to_text(*members) : "a configuration of another version";
  }
  const auto command = wire::decode<kv::Command>(entry.command.view());
  if (!command) return fmt::format("{} bytes", entry.command.size());
  const auto* request = std::get_if<kv::ClientRequest>(&*command);
  return request == nullptr ? lockstep::to_text(*command)
                            : lockstep::to_text(kv::plain_form(request->operation));
}

}  // namespace

std::string Api::status_json() const {
  const raft::Raft& raft = driver_.raft();
  const auto milliseconds_since = [](Instant then) {
    return then == Instant() ? Json() : Json((net::now() - then).milliseconds());
  };
  Json members = Json::array();
  const auto peers = driver_.transport().status();
  for (const Member& member : driver_.members()) {
    Json json{{"id", member.id.value()},
              {"peer", text_of(member.peer)},
              {"api", text_of(member.api)},
              {"self", member.id == config_.id}};
    const auto advertised = config_.advertise.each.find(member.id);
    if (advertised != config_.advertise.each.end()) json["advertise"] = advertised->second;
    add_progress(json, raft, member.id);
    const auto peer = std::find_if(peers.begin(), peers.end(),
                                   [&](const auto& one) { return one.id == member.id; });
    if (peer != peers.end()) {
      json["connected"] = peer->connected;
      json["last_contact_ms"] = milliseconds_since(driver_.heard_from(member.id));
      json["round_trip_ms"] = round_trip_ms(member.id);
      json["queued_bytes"] = peer->queued_bytes;
      json["dropped"] = peer->dropped_messages;
      json["datagrams"] = peer->sent_datagrams;
      json["faults"] = faults_json(driver_.transport().faults(), member.id);
    }
    members.push_back(std::move(json));
  }
  const auto& log = raft.log();
  const auto& sync = driver_.timings().sync;
  Json json{{"id", config_.id.value()},
            {"cluster", config_.cluster},
            {"version", version_text()},
            {"commit", commit_text()},
            {"role", name_of(raft.role())},
            {"term", raft.term().value()},
            {"leader", id_or_null(raft.leader())},
            {"successor", id_or_null(raft.successor())},
            {"vote", id_or_null(raft.vote())},
            {"log",
             {{"first", log.base().value() + 1},
              {"last", log.last_index().value()},
              {"snapshot", raft.snapshot_index().value()},
              {"writes_snapshot", raft.writes_snapshot()},
              {"durable", raft.durable_index().value()},
              {"commit", raft.commit().value()},
              {"applied", driver_.replica().applied().value()},
              {"left_behind", is_left_behind()},
              {"bytes", log.total_bytes()},
              {"bytes_on_disk", store_.bytes_on_disk()}}},
            {"uptime_seconds", (net::now() - started_).seconds()},
            {"ready", ready({}).status == 200},
            {"time", wall_clock_text()},
            {"faults_enabled", config_.enable_faults},
            {"disk",
             {{"sync_p50_ms", sync.quantile_ms(0.5)},
              {"sync_p99_ms", sync.quantile_ms(0.99)},
              {"room", !driver_.is_full()},
              {"stalled", !driver_.disk_monitor().problem(net::now()).empty()},
              {"delay_ms", driver_.disk_delay().milliseconds()}}},
            {"members", std::move(members)},
            {"kv",
             {{"keys", driver_.replica().store().data().size()},
              {"sessions", driver_.replica().store().session_count()}}}};
  for (std::size_t place = 0; place < enumerator_count(ServiceId{}); ++place) {
    const auto service = static_cast<ServiceId>(place);
    json[std::string(name_of(service))] = services_.find(service) != nullptr;
  }
  if (driver_.is_shut_out()) json["left"] = true;
  if (config_.listen_agenda) json["agenda"] = text_of(*config_.listen_agenda);
  if (is_behind_balancer(config_)) json["balancer"] = config_.advertise.all;
  service().add_status(json);
  json["health"] = health_json(health_.latest());
  if (leadership_ != nullptr) json["leaders"] = leadership_->json();
  return dumped(json);
}

std::string Api::log_json(const Request& request) const {
  const auto& raft = driver_.raft();
  const std::uint64_t last = raft.log().last_index().value();
  const std::uint64_t first = raft.log().base().value() + 1;
  const std::uint64_t from = std::max<std::uint64_t>(parameter(request, "from", 1), first);
  const std::uint64_t limit = std::min<std::uint64_t>(parameter(request, "limit", 100), 1000);
  Json entries = Json::array();
  std::size_t bytes = 0;
  for (auto index = from; index <= last && index - from < limit && bytes < kv::page_bytes;
       ++index) {
    const raft::Entry& entry = raft.log().entry(raft::LogIndex(index));
    bytes += entry.command.size();
    entries.push_back({{"index", index},
                       {"term", entry.term.value()},
                       {"kind", name_of(entry.kind)},
                       {"text", entry_text(entry)},
                       {"committed", index <= raft.commit().value()}});
  }
  return dumped({{"first", first}, {"last", last}, {"entries", std::move(entries)}});
}

std::string Api::events_json(const Request& request) const {
  std::string lines;
  for (const EventLine& line : events_.after(parameter(request, "after", 0))) {
    if (!lines.empty()) lines += ',';
    lines += event_json(line);
  }
  return fmt::format(R"({{"events":[{}],"next":{}}})", lines, events_.next());
}

// Clients are not sent away for a moment in which this process had no processor.
bool Api::is_left_behind() const { return driver_.raft().is_left_behind(net::now() - seconds(2)); }

net::HttpResponse Api::ready(const Request& request) const {
  const std::string waits = driver_.membership().waits_for(driver_.raft());
  const bool leader = driver_.raft().leader() != nobody && waits.empty();
  const bool room = !driver_.is_full();
  const std::string stall = driver_.disk_monitor().problem(net::now());
  const bool behind = is_left_behind();
  const auto line = [](bool good, const char* what, const char* yes, const char* no) {
    return readiness_label(good, what) + (good ? yes : no) + "\n";
  };
  const auto* messages = services_.find<MessagesService>();
  const bool replicated =
      messages != nullptr && config_.messages.machine.mode == lamport::Mode::replicated;
  const bool takes_posts = !replicated || messages->leader();
  const std::optional<bool> routes = service().reaches_groups();
  const std::string& awaited = catch_up_.awaited();
  const bool good = leader && room && stall.empty() && !behind && !retired_ && takes_posts &&
                    routes.value_or(true) && awaited.empty();
  std::string text = good ? "ready\n" : "not ready\n";
  if (request.parameter("verbose") != nullptr || !good) {
    text = line(leader, "leader", "known",
                ("none known" + (waits.empty() ? "" : ": " + waits)).c_str()) +
           line(room && stall.empty(), "disk", "has room",
                room ? stall.c_str() : "full: writes are rejected") +
           line(!behind, "log", "keeps up", "behind the leader and not catching up") +
           line(!retired_, "running", "yes", "shutting down");
    if (replicated) text += line(takes_posts, "messages", "leader known", "no leader known");
    if (routes)
      text += line(*routes, "groups", "known", "the leader of the shard map is not reached");
    if (!awaited.empty())
      text += readiness_label(false, "replicas") +
              fmt::format("not caught up with group {} yet\n", awaited);
  }
  return {good ? 200U : 503U, "text/plain", std::move(text), {}};
}

std::string Api::rates_json() {
  const Timings& timings = driver_.timings();
  const Instant now = net::now();
  const double seconds = last_tick_ == Instant() ? 0 : (now - last_tick_).seconds();
  const Histogram put = timings.put.since(last_timings_.put);
  const Histogram get = timings.get.since(last_timings_.get);
  const auto rate = [&](std::uint64_t count) {
    return seconds > 0 ? static_cast<double>(count) / seconds : 0;
  };
  const Json json{{"commits_per_s", rate(timings.committed - last_timings_.committed)},
                  {"requests_per_s", rate(put.count() + get.count())},
                  {"put_p50_ms", put.quantile_ms(0.5)},
                  {"put_p99_ms", put.quantile_ms(0.99)},
                  {"get_p50_ms", get.quantile_ms(0.5)},
                  {"get_p99_ms", get.quantile_ms(0.99)}};
  last_timings_ = timings;
  last_tick_ = now;
  return dumped(json);
}

}  // namespace lockstep::node
