#include "sim/protocols/flood/traffic.hpp"

#include <algorithm>

#include "core/flood/names.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/random_faults/harms.hpp"

namespace lockstep::sim {
namespace {

std::int64_t fetches_in(const FloodSetup& setup, std::optional<NodeId> node = std::nullopt) {
  return std::count_if(setup.orders.begin(), setup.orders.end(), [&](const FloodOrder& order) {
    return std::holds_alternative<flood::Fetch>(order.request) && (!node || order.node == node);
  });
}

Duration on_link(const Scenario& scenario, std::uint64_t bytes) {
  const auto bandwidth = narrowest_link(scenario);
  return bandwidth ? transmission_time(bytes, *bandwidth) : Duration(0);
}

Duration longest_chunk_timeout(const flood::TransferConfig& config) {
  return config.chunk_timeout * flood::Pace::longest_timeout;
}

// Small messages return within their timeouts, and a chunk does so within the longest timeout even
// if all peers share its link.
bool is_timely(const Scenario& scenario, const FloodSettings& settings) {
  const Network& network = scenario.network;
  const flood::Config& config = settings.machine;
  const Duration held = network.reorder.never() ? Duration(0) : network.reorder_by;
  const Duration round_trip = (longest_of(network.latency) + held + on_link(scenario, 1024)) * 2;
  const bool changes_clocks_or_lies =
      std::any_of(scenario.faults.begin(), scenario.faults.end(), [](const Fault& fault) {
        const Corrupts corrupts = spec_of(fault.action).corrupts;
        return corrupts == Corrupts::clock || corrupts == Corrupts::word;
      });
  const Duration look = config.directory.health_check;
  return !changes_clocks_or_lies && settings.rogues.empty() && network.checksum &&
         network.platform.empty() && !network.regions && !scenario.processors &&
         slowest_disk_bandwidth(scenario) == 0 && !scenario.disk.lies &&
         round_trip < std::min(config.transfer.chunk_timeout, config.search.answers_within) &&
         (look == Duration(0) || on_link(scenario, std::uint64_t{256} * scenario.nodes) < look) &&
         on_link(scenario, flood::chunk_size) * scenario.nodes * 2 <
             longest_chunk_timeout(config.transfer);
}

// A correct peer loses at most a window, and one chunk for each doubling of the timeout, whenever a
// source becomes slower: at the start, at each fault, and when other fetches begin.
std::int64_t allowance_in(const Scenario& scenario, const FloodSettings& settings,
                          const FloodSetup& setup) {
  constexpr std::int64_t doublings = 8;
  const flood::TransferConfig& config = settings.machine.transfer;
  std::int64_t chunks = 0;
  for (const FloodFile& file : setup.files) chunks += flood::chunks_of(file.size);
  const std::int64_t window = std::min(chunks, std::int64_t{config.window} * config.max_fetches);
  std::int64_t slowdowns = 1;
  for (const Fault& fault : scenario.faults) slowdowns += strikes_of(fault);
  return (window + doublings) * slowdowns + fetches_in(setup) * 2;
}

}  // namespace

std::optional<Duration> FloodTraffic::longest_stall(const Scenario& scenario,
                                                    const FloodSettings& settings,
                                                    const FloodSetup& setup) {
  constexpr std::int64_t most_fetches = 256;  // more may fill the places of parked fetches
  const flood::Config& config = settings.machine;
  const std::int64_t fetches = fetches_in(setup);
  if (!is_timely(scenario, settings) || fetches > most_fetches ||
      config.search.max_hits < scenario.nodes)
    return std::nullopt;
  const Duration search = config.search.answers_within + config.transfer.retry;
  return longest_chunk_timeout(config.transfer) * 2 + search * (fetches + 4) * 2 +
         on_link(scenario, flood::chunk_size) * scenario.nodes * 8 +
         longest_of(scenario.disk.latency) * 8;
}

FloodTraffic::FloodTraffic(const Scenario& scenario, const FloodSettings& settings,
                           const FloodSetup& setup)
    : settings_(settings), setup_(setup) {
  if (fetches_in(setup) == 0 || !is_timely(scenario, settings)) return;
  const Harms harms = harms_of(scenario);
  if (harms.unclear) return;
  allowance_ = allowance_in(scenario, settings, setup);
  const bool is_lossy = !scenario.network.loss.never() && !harms.calm;
  const bool loses_peers = !harms.nodes.empty() || harms.somebody > 0 || harms.spoilt > 0;
  const flood::DirectoryConfig& directory = settings.machine.directory;
  if (is_lossy || harms.bad_disks || (loses_peers && directory.health_check == Duration(0))) return;
  longest_stall_ = longest_stall(scenario, settings, setup);
  changed_ = harms.last + harms.late;
  if (loses_peers) changed_ = changed_ + directory.health_check * (directory.misses + 2);
}

std::int64_t FloodTraffic::fetches_of(NodeId node) const { return fetches_in(setup_, node); }

void FloodTraffic::started(NodeId node) { accounts_.erase(node); }

void FloodTraffic::stepped(Instant now, const flood::Flood& peer,
                           const Event<flood::Alphabet>& event, const flood::Out& effects,
                           std::vector<Violation>& violations) {
  if (const auto* sampled = std::get_if<Sampled>(&event))
    accounts_[peer.self()].is_full = sampled->vitals.disk_full;
  bool changes = std::holds_alternative<Requested<flood::Request>>(event) ||
                 std::holds_alternative<Started<flood::Record>>(event);
  bool writes = false;
  for (const auto& effect : effects) {
    writes = writes || std::holds_alternative<Persist<flood::Record>>(effect);
    if (const auto* notify = std::get_if<Notify<flood::Notice>>(&effect)) {
      changes = changes || std::holds_alternative<flood::NeighbourJoined>(notify->notice) ||
                std::holds_alternative<flood::NeighbourLost>(notify->notice) ||
                std::holds_alternative<flood::QueryDropped>(notify->notice);
    }
    const auto* send = std::get_if<Send<flood::Message>>(&effect);
    const auto* wanted =
        send == nullptr ? nullptr : std::get_if<flood::ChunkWanted>(&send->message);
    if (wanted == nullptr) continue;
    Account& account = accounts_[peer.self()];
    ++account.unanswered[{send->to, wanted->file, wanted->number}];
    account.sources.insert(send->to);
    if (account.is_full)
      violations.push_back({"bytes wasted", "sends " + to_text(*wanted) + " while its disk is full",
                            peer.self(), now});
  }
  if (changes || writes) changed_ = std::max(changed_, now);
  const auto* in = std::get_if<Received<flood::Message>>(&event);
  if (const auto* chunk = in == nullptr ? nullptr : std::get_if<flood::Chunk>(&in->message))
    count_chunk(now, peer, in->from, *chunk, writes, violations);
}

// A copy that the network made does not count. Against the rule, neither does a chunk of a fetch
// that has been cancelled or has ended.
void FloodTraffic::count_chunk(Instant now, const flood::Flood& peer, NodeId from,
                               const flood::Chunk& chunk, bool is_kept,
                               std::vector<Violation>& violations) {
  Account& account = accounts_[peer.self()];
  account.kept += is_kept ? 1 : 0;
  const auto asked = account.unanswered.find({from, chunk.file, chunk.number});
  if (asked == account.unanswered.end()) return;
  if (--asked->second == 0) account.unanswered.erase(asked);
  if (is_kept) return;
  wasted_bytes_ += chunk.content.size();
  const auto& fetches = peer.transfers().fetching();
  if (!allowance_ || std::none_of(fetches.begin(), fetches.end(), [&](const flood::Fetching& each) {
        return each.file == chunk.file;
      }))
    return;
  const std::int64_t timeouts =
      now.since_start().ns() / longest_chunk_timeout(settings_.machine.transfer).ns();
  const std::int64_t allowed =
      account.kept + (*allowance_ + timeouts) * std::ssize(account.sources);
  if (++account.wasted <= allowed) return;
  violations.push_back({"bytes wasted",
                        "has received " + std::to_string(account.wasted) +
                            " chunks that it asked for and did not write, and has written " +
                            std::to_string(account.kept),
                        peer.self(), now});
  account.wasted = 0;
}

// A neighbour that offers the only file of that name, which no other fetch of the peer brings.
std::optional<NodeId> FloodTraffic::source_for(const flood::Flood& peer, const std::string& title,
                                               const std::vector<const Rogue*>& machines) const {
  const auto answers = [&](const FloodFile& file) { return flood::answers_to(file.title, title); };
  if (std::count_if(setup_.files.begin(), setup_.files.end(), answers) != 1) return std::nullopt;
  const auto& fetches = peer.transfers().fetching();
  for (const auto& [node, neighbour] : peer.directory().neighbours()) {
    const Rogue* const other = machines[node.value() - 1];
    if (other == nullptr || !other->peer().directory().neighbours().contains(peer.self())) continue;
    const flood::Listing* const offered = other->peer().index().find(title);
    if (offered != nullptr &&
        std::none_of(fetches.begin(), fetches.end(), [&](const flood::Fetching& each) {
          return each.title != title && each.file == offered->file;
        }))
      return node;
  }
  return std::nullopt;
}

void FloodTraffic::finished(Instant now, const std::vector<const Rogue*>& machines,
                            std::vector<Violation>& violations) {
  const auto is_idle = [](const Rogue* machine) {
    return machine == nullptr || (machine->peer().transfers().fetching().empty() &&
                                  machine->peer().transfers().queued().empty());
  };
  const bool is_due = longest_stall_ && now - changed_ > *longest_stall_;
  has_judged_stalls_ = is_due || std::all_of(machines.begin(), machines.end(), is_idle);
  if (!is_due) return;
  for (const Rogue* const machine : machines) {
    if (machine == nullptr) continue;
    const flood::Flood& peer = machine->peer();
    std::set<std::string> titles;
    for (const flood::Fetching& each : peer.transfers().fetching()) titles.insert(each.title);
    for (const auto& [request, fetch] : peer.transfers().queued()) titles.insert(fetch.title);
    for (const std::string& title : titles) {
      const auto source = source_for(peer, title, machines);
      if (!source) continue;
      violations.push_back({"fetch stalled",
                            "has written nothing of " + title + " for " + to_text(now - changed_) +
                                ", although its neighbour n" + std::to_string(source->value()) +
                                " offers the file",
                            peer.self(), now});
    }
  }
}

void FloodTraffic::list_checks(CheckList& checks) const {
  if (fetches_in(setup_) == 0) return;
  const auto skip_unbounded = [&](const char* rule) {
    checks.skipped(rule, "no bound is known for these faults and this network",
                   "end all faults with 'heal', leave out rogue peers and clock faults, and keep "
                   "round trips below the timeouts");
  };
  if (!allowance_) skip_unbounded("bytes wasted");
  if (has_judged_stalls_) return;
  if (!longest_stall_) return skip_unbounded("fetch stalled");
  checks.skipped("fetch stalled", "the run ends before the deadline", "make it longer");
}

}  // namespace lockstep::sim
