#include "sim/protocols/flood/watch.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/world/idle_remarks.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* disturbed_reason = "faults, rogue peers or the network may disturb a query";
constexpr const char* disturbed_remedy =
    "run the scenario on a plain network without faults, or use expect.ignore";

FloodQueries::Bounds bounds_of(const Scenario& scenario, const flood::SearchConfig& config) {
  return {.nodes = scenario.nodes,
          .max_ttl = config.max_ttl,
          .max_steps = config.max_steps,
          .seen_for = config.seen_for,
          .max_hits = config.max_hits,
          .query_rate = config.query_rate,
          .query_burst = config.query_burst};
}

// A query to the last peer within its TTL, and its hit.
Duration farthest_hit(const Scenario& scenario, const FloodSettings& settings) {
  return longest_of(scenario.network.latency) * 2 * settings.machine.search.max_ttl;
}

// All searches in vain, and the way of all files, one chunk at a time.
Duration longest_fetch(const Scenario& scenario, const FloodPlan& plan) {
  const flood::Config& config = plan.settings.machine;
  const Duration vain = config.search.answers_within + config.transfer.retry;
  std::int64_t messages = 64;
  for (const FloodFile& file : plan.setup.files)
    messages += std::int64_t{2} * flood::chunks_of(file.size);
  return vain * config.transfer.max_searches +
         (longest_of(scenario.network.latency) + longest_of(scenario.disk.latency)) * messages;
}

bool is_calm(const Scenario& scenario, const FloodSettings& settings) {
  const Network& network = scenario.network;
  const auto is_malicious = [](const auto& rogue) { return rogue.second.is_malicious(); };
  return scenario.faults.empty() && scenario.down.empty() &&
         std::ranges::none_of(settings.rogues, is_malicious) &&
         settings.machine.directory.start_linked &&
         farthest_hit(scenario, settings) < settings.machine.search.seen_for &&
         network.loss.never() && network.duplicate.never() && network.reorder.never() &&
         !narrowest_link(scenario) && network.platform.empty() && !network.regions &&
         !scenario.processors;
}

}  // namespace

FloodWatch::FloodWatch(const Scenario& scenario, const FloodPlan& plan)
    : plan_(plan),
      queries_(bounds_of(scenario, plan.settings.machine.search)),
      news_(plan.setup, scenario.nodes),
      traffic_(scenario, plan.settings, plan.setup),
      farthest_(farthest_hit(scenario, plan.settings)),
      search_takes_(longest_search(plan.settings.machine.search, plan.setup)),
      fetch_takes_(longest_fetch(scenario, plan)),
      calm_(is_calm(scenario, plan.settings)),
      even_(calm_ && scenario.network.latency.shape == Latency::Shape::constant),
      harms_(harms_of(scenario)),
      requests_(plan.settings.machine, plan.setup),
      planned_end_(Instant() + scenario.duration) {
  const auto exempt = [&](NodeId node) {
    queries_.exempt(node);
    files_.exempt(node);
  };
  for (const auto& [node, mischief] : plan.settings.rogues) {
    if (mischief.is_malicious()) exempt(node);
  }
  for (const FloodFile& file : plan.setup.files) files_.exists(content_of(file, scenario.seed));
  for (const Fault& fault : scenario.faults) {
    const Corrupts corrupts = spec_of(fault.action).corrupts;
    if (corrupts == Corrupts::clock) queries_.forgive_memory();
    if (corrupts != Corrupts::word) continue;
    const auto lists = target_lists(fault.action);
    for (const Target& target : lists.front())
      if (target.kind == Target::Kind::node) exempt(target.id);
  }
}

void FloodWatch::crashed(Instant, NodeId node, const Rogue&) {
  const auto first = open_.lower_bound({node, RequestId()});
  open_.erase(first, open_.lower_bound({node.next(), RequestId()}));
  requests_.crashed(node);
  changed_ = true;
}

void FloodWatch::started(Instant, NodeId node, const std::vector<flood::Record>& durable) {
  queries_.started(node);
  files_.started(node, durable);
  traffic_.started(node);
  changed_ = true;
}

void FloodWatch::stepped(Instant now, NodeId node, const Rogue& machine,
                         const Event<Alphabet>& event, const Effects<Alphabet>& effects) {
  now_ = now;
  requests_.stepped(now, machine.peer(), event, effects);
  queries_.stepped(now, node, machine.peer(), event, effects);
  files_.stepped(now, node, machine.peer().index(), event, effects);
  news_.stepped(now, machine.peer(), event, effects);
  traffic_.stepped(now, machine.peer(), event, effects, violations_);
  files_.released(now, node, machine.released());
  if (const auto* asked = std::get_if<Requested<flood::Request>>(&event))
    ask(now, machine.peer(), *asked);
  const auto* in = std::get_if<Received<flood::Message>>(&event);
  has_received_message_ |= in != nullptr;
  const auto* chunk = in == nullptr ? nullptr : std::get_if<flood::Chunk>(&in->message);
  if (chunk != nullptr) {
    auto& senders = senders_[chunk->file];
    senders.insert(in->from);
    if (senders.size() > 1) seen_.insert("several_sources");
  }
  for (const auto& effect : effects) {
    if (const auto* notify = std::get_if<Notify<flood::Notice>>(&effect)) look_at(notify->notice);
    if (const auto* answer = std::get_if<Answer<flood::Reply>>(&effect)) {
      open_.erase({node, answer->id});
      look_at(node, answer->reply);
    }
  }
  if (!queries_.violations().empty() || !files_.violations().empty()) collect();
}

void FloodWatch::collect() {
  for (auto& violation : queries_.violations()) violations_.push_back(std::move(violation));
  queries_.violations().clear();
  for (auto& violation : files_.violations()) violations_.push_back(std::move(violation));
  files_.violations().clear();
}

void FloodWatch::ask(Instant now, const flood::Flood& peer,
                     const Requested<flood::Request>& asked) {
  if (std::holds_alternative<Checkpoint>(asked.request)) return;  // it has no answer
  was_asked_to_search_ |= std::holds_alternative<flood::Search>(asked.request);
  was_asked_to_fetch_ |= std::holds_alternative<flood::Fetch>(asked.request);
  std::uint32_t& load = load_[peer.self()];
  open_[{peer.self(), asked.id}] = {now, load, asked.request,
                                    std::ssize(peer.transfers().queued())};
  load += std::holds_alternative<flood::Fetch>(asked.request)
              ? plan_.settings.machine.transfer.max_searches
              : 1;
}

// Where nothing disturbs them: every search is answered, and so is every fetch, at the latest when
// all that was asked before has had its time. If a peer has more fetches than slots, the later ones
// may also take turns with the earlier ones.
void FloodWatch::judge_requests(Instant now) {
  for (const auto& [who, open] : open_) {
    const bool search = std::holds_alternative<flood::Search>(open.request);
    const std::int64_t fetches = traffic_.fetches_of(who.first);
    const bool takes_turns = fetches > plan_.settings.machine.transfer.max_fetches;
    const std::int64_t before = takes_turns && !search ? load_[who.first] : open.before;
    const Duration searches = search_takes_ * (before + 2);
    const Duration fetch = fetch_takes_ * (takes_turns ? fetches : open.queued + 1);
    if (now - open.at <= (search ? searches : searches + fetch)) continue;
    const char* rule = search ? "search unanswered" : "fetch failed";
    violations_.push_back({rule,
                           to_text(open.request) + " of " + to_text(open.at) + " has no answer",
                           who.first, now});
  }
}

void FloodWatch::look_at(const flood::Notice& notice) {
  if (std::holds_alternative<flood::NeighbourLost>(notice)) {
    seen_.insert("neighbour_lost");
    changed_ = true;
  } else if (std::holds_alternative<flood::NeighbourJoined>(notice)) {
    if (seen_.contains("neighbour_lost")) seen_.insert("neighbour_returned");
    changed_ = true;
  } else if (std::holds_alternative<flood::QueryDropped>(notice)) {
    seen_.insert("query_dropped");
    ++dropped_;
  } else if (const auto* source = std::get_if<flood::SourceDropped>(&notice)) {
    ++sources_dropped_;
    seen_.insert("source_dropped");
    if (source->flaw == flood::Flaw::false_chunk) seen_.insert("false_chunk");
    if (source->flaw == flood::Flaw::false_manifest) seen_.insert("false_manifest");
  }
}

void FloodWatch::look_at(NodeId node, const flood::Reply& reply) {
  if (std::holds_alternative<flood::Fetched>(reply)) {
    ++fetched_;
    seen_.insert("fetched");
  }
  const auto* found = std::get_if<flood::Found>(&reply);
  if (found == nullptr) return;
  ++searches_;
  found_ += !found->sources.empty();
  bool here = false, elsewhere = false;
  std::map<flood::FileId, std::set<NodeId>> owners;
  for (const flood::Source& source : found->sources) {
    here = here || source.owner == node;
    elsewhere = elsewhere || source.owner != node;
    auto& own = owners[source.file.file];
    own.insert(source.owner);
    if (own.size() > 1) seen_.insert("found_at_several");
  }
  if (here) seen_.insert("found_here");
  if (elsewhere) seen_.insert("found_elsewhere");
  if (found->sources.empty()) seen_.insert("found_nothing");
}

// Every two peers that reach one another and say that they are neighbours agree on it.
bool FloodWatch::settled(const Cluster<Rogue>& cluster) const {
  for (const EndpointSet& group : cluster.groups) {
    for (const auto n : group) {
      for (const auto& [peer, neighbour] : cluster.machines[n]->peer().directory().neighbours()) {
        const Rogue* other = cluster.machines[peer.value() - 1];
        // A peer that is heard but does not hear keeps logging in.
        const bool is_half_open =
            harms_.one_way && other != nullptr &&
            (harms_.nodes.contains(n + 1) || harms_.nodes.contains(peer.value()) ||
             std::ranges::count(group, peer.value() - 1) == 0);
        if (is_half_open) continue;
        if (other == nullptr || !other->peer().directory().neighbours().contains(NodeId(n + 1)))
          return false;
      }
    }
  }
  return true;
}

// Where latencies are long, neighbours are lost by mistake.
bool FloodWatch::is_undisturbed() const { return calm_ && !seen_.contains("neighbour_lost"); }

void FloodWatch::finished(Instant now, const Cluster<Rogue>& cluster) {
  now_ = now;
  traffic_.finished(now, cluster.machines, violations_);
  settled_ = now - farthest_;
  const bool whole = is_undisturbed();
  if (whole) queries_.judge_hits(now, settled_);
  if (whole) judge_requests(now);
  if (whole && even_ && dropped_ == 0) queries_.judge_reach(now, settled_, plan_.graph);
  collect();
}

void FloodWatch::list_query_checks(CheckList& checks) const {
  for (const std::string rule : {"hit lost", "reach", "flood miscounted"}) {
    const bool is_exact = rule != "hit lost";
    const auto first = queries_.first_flood(is_exact);
    if (!first) continue;
    if (!is_undisturbed()) {
      checks.skipped(rule, disturbed_reason, disturbed_remedy);
    } else if (is_exact && !even_) {
      checks.skipped(rule, "the latency varies", "use a constant network.latency");
    } else if (is_exact && dropped_ > 0) {
      checks.skipped(rule, "peers dropped queries", "search less often");
    } else if (*first >= settled_) {
      checks.skipped(rule, "the run ends before the deadline", "make it longer");
    }
  }
  if (queries_.judges_memory()) return;
  for (const char* rule : {"passed on twice", "hit off the way", "stormed through"})
    checks.skipped(rule, "a clock fault changes how long a query is remembered", "leave it out");
}

void FloodWatch::list_checks(CheckList& checks) const {
  traffic_.list_checks(checks);
  list_query_checks(checks);
  // A request that has been answered needs no deadline.
  for (const auto& [who, open] : open_) {
    const bool search = std::holds_alternative<flood::Search>(open.request);
    const char* rule = search ? "search unanswered" : "fetch failed";
    if (is_undisturbed()) {
      checks.skipped(rule, "the run ends before the deadline", "make it longer");
    } else {
      checks.skipped(rule, disturbed_reason, disturbed_remedy);
    }
  }
}

void FloodWatch::add_signs(PremiseSigns& signs) const {
  queries_.add_signs(signs);
  signs.add("file_stored", files_.has_records());
  signs.add("chunk_bytes_kept", files_.bytes() > 0);  // a search has no metrics
  signs.add("search_requested", was_asked_to_search_);
  signs.add("fetch_requested", was_asked_to_fetch_);
  for (const FloodOrder& order : plan_.setup.orders) {
    if (std::holds_alternative<flood::Search>(order.request)) signs.expect("search_requested");
    if (std::holds_alternative<flood::Fetch>(order.request)) signs.expect("fetch_requested");
  }
}

void FloodWatch::add_witnesses(std::set<std::string>& witnesses) const {
  witnesses.insert(seen_.begin(), seen_.end());
  const auto sum = queries_.sum();
  if (sum.covered_all) witnesses.insert("query_covered_all");
  if (files_.resumed()) witnesses.insert("resumed");
  if (sum.repeated > 0) witnesses.insert("query_repeated");
}

void FloodWatch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  const auto sum = queries_.sum();
  const std::pair<const char*, std::uint64_t> counts[] = {
      {"searches", searches_},
      {"searches_with_hits", found_},
      {"queries", sum.queries},
      {"query_messages", sum.messages},
      {"query_messages_repeated", sum.repeated},
      {"most_reached_by_a_query", sum.most_reached},
      {"most_messages_of_a_query", sum.most_messages},
      {"hits_come_home", sum.hits},
      {"queries_dropped", dropped_},
      {"files_fetched", fetched_},
      {"files_finished", files_.finished()},
      {"chunk_bytes_kept", files_.bytes()},
      {"sources_dropped", sources_dropped_},
      {"chunk_bytes_wasted", traffic_.wasted_bytes()}};
  for (const auto& [name, count] : counts) figures.emplace_back(name, static_cast<double>(count));
  Outcome measured;
  tally().add_metrics(now_, measured);
  figures.insert(figures.end(), measured.figures.begin(), measured.figures.end());
}

// Adds what add_figures() has no place for.
void FloodWatch::complete_figures(Instant, const ServiceTimeline&, Outcome& outcome) const {
  Outcome measured;
  tally().add_metrics(now_, measured);
  for (std::string& name : measured.lower_bounds) outcome.lower_bounds.push_back(std::move(name));
  outcome.remarks += measured.remarks;
  if (plan_.graph.nodes() > 1 && !has_received_message_)
    outcome.remarks.add(
        isolated_peers,
        std::string("no peer received a message, so the search was not tested; ") +
            (plan_.graph.links() == 0 ? "give config.topology some links"
                                      : "keep two neighbours running and connected for longer"));
  const auto late = std::ranges::count_if(plan_.setup.orders, [&](const FloodOrder& order) {
    return !order.is_generated && order.at > planned_end_;
  });
  if (late == 0) return;
  outcome.remarks.add(unused_key,
                      "the run ends at " + to_text(planned_end_) + ", before " +
                          std::to_string(late) +
                          " of setup.orders; lower their 'at', or make the duration longer",
                      "setup.orders");
}

}  // namespace lockstep::sim
