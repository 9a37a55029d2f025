#include "sim/protocols/flood/workload.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "core/base/random.hpp"
#include "sim/scenario/file_workload.hpp"
#include "sim/world/purpose.hpp"
#include "sim/world/workload/generator.hpp"

namespace lockstep::sim {
namespace {

enum class WorkloadStream : std::uint64_t { behaviour = 1, owners, arrivals, requesters };

std::uint64_t seed_of(const Scenario& scenario, WorkloadStream stream) {
  return mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::workload), stream);
}

// The liars are at the front, and the free riders at the back.
std::vector<NodeId> peers_by_behaviour(const Scenario& scenario) {
  std::vector<NodeId> peers;
  for (std::uint32_t n = 1; n <= scenario.nodes; ++n) peers.emplace_back(n);
  Random(seed_of(scenario, WorkloadStream::behaviour)).shuffle(peers);
  return peers;
}

// Floyd's sampling: each set of that size is equally likely.
std::set<NodeId> choose_owners(std::uint32_t copies, std::uint32_t nodes, Random& random) {
  std::set<NodeId> owners;
  for (std::uint32_t last = nodes - copies + 1; last <= nodes; ++last) {
    if (!owners.emplace(1 + random.below(last)).second) owners.emplace(last);
  }
  return owners;
}

// One of `honest` that is not among its subset `supplied`, or any if there is none.
NodeId choose_requester(std::span<const NodeId> honest, const std::set<NodeId>& supplied,
                        Random& random) {
  for (;;) {
    const NodeId peer = random.pick(honest);
    if (supplied.size() == honest.size() || !supplied.contains(peer)) return peer;
  }
}

}  // namespace

void add_workload_rogues(const Scenario& scenario, FloodSettings& settings) {
  const auto workload = file_workload_of(scenario);
  if (!workload) return;
  std::map<NodeId, Mischief> rogues;
  for (const auto& [node, mischief] : settings.rogues) rogues[node] = mischief;
  const std::vector<NodeId> peers = peers_by_behaviour(scenario);
  for (const NodeId peer : std::span(peers).first(workload->liars)) rogues[peer].false_hits = true;
  for (const NodeId peer : std::span(peers).last(workload->free_riders))
    rogues[peer].free_rides = true;
  settings.rogues.assign(rogues.begin(), rogues.end());
}

void add_workload_requests(const Scenario& scenario, FloodSetup& setup) {
  const auto workload = file_workload_of(scenario);
  if (!workload) return;
  std::vector<NodeId> honest = peers_by_behaviour(scenario);
  honest.erase(honest.begin(), honest.begin() + workload->liars);
  std::ranges::sort(honest);

  // By file: the honest peers that have it from the start, or have been ordered to fetch it.
  std::map<std::string, std::set<NodeId>> supplied;
  Random placement(seed_of(scenario, WorkloadStream::owners));
  for (std::uint32_t key = 1; key <= scenario.workload.keys; ++key) {
    const std::string title = "k" + std::to_string(key);
    const std::set<NodeId> owners = choose_owners(workload->copies, scenario.nodes, placement);
    setup.files.push_back({title, scenario.workload.value_bytes, {owners.begin(), owners.end()}});
    for (const NodeId owner : owners) {
      if (std::ranges::binary_search(honest, owner)) supplied[title].insert(owner);
    }
  }

  Workload load = scenario.workload;
  load.value_bytes = 1;  // a request carries no value
  Generator generator(load, Instant() + scenario.duration,
                      seed_of(scenario, WorkloadStream::arrivals));
  Random requesters(seed_of(scenario, WorkloadStream::requesters));
  for (auto at = generator.next_arrival(Instant()); at; at = generator.next_arrival(*at)) {
    const HistoryOperation operation = generator.draw();
    const NodeId peer = choose_requester(honest, supplied[operation.key], requesters);
    flood::Request request = flood::Search{
        .text = operation.key, .strategy = static_cast<flood::Strategy>(workload->strategy)};
    if (operation.verb == "fetch") {
      request = flood::Fetch{operation.key};
      supplied[operation.key].insert(peer);
    }
    setup.orders.push_back({*at, peer, std::move(request), true});
  }
  std::ranges::stable_sort(setup.orders, std::less(), &FloodOrder::at);
}

}  // namespace lockstep::sim
