// What the plain Bully election needs to be simulated.
#include "core/bully/bully.hpp"

#include <algorithm>
#include <cmath>
#include <set>
#include <type_traits>

#include "sim/protocols/bully/attacks.hpp"
#include "sim/protocols/bully/format.hpp"
#include "sim/protocols/bully/rules.hpp"
#include "sim/protocols/bully/writing_bully.hpp"
#include "sim/protocols/write_client.hpp"
#include "sim/world/no_client.hpp"
#include "sim/world/protocol.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {
namespace {

using bully::Bully;

template <class Machine>
class BullyWatch {
  using Alphabet = typename Machine::Alphabet;
  static constexpr bool has_writes = std::is_same_v<Machine, WritingBully>;

 public:
  static constexpr bool judges_quiet = true;
  explicit BullyWatch(const Scenario& scenario) : seen_(scenario.nodes) {}

  void started(Instant, NodeId node, const std::vector<Nothing>&) { seen_[node.value() - 1] = {}; }

  void stepped(Instant now, NodeId node, const Machine& machine, const Event<Alphabet>&,
               const Effects<Alphabet>& effects) {
    for (const auto& effect : effects) count(effect);
    Seen& before = seen_[node.value() - 1];
    const Seen after{machine.role(), machine.coordinator()};
    if (after == before) return;
    const bool was = before.role == bully::RoleName::coordinator;
    const bool is = after.role == bully::RoleName::coordinator;
    if (before.role == bully::RoleName::waiting && after.role == bully::RoleName::electing)
      restarted_ = true;
    if (!was && is) {
      if (last_coordinator_ != nobody && last_coordinator_ != node) ++changes_;
      last_coordinator_ = node;
      since_ = now;
    }
    coordinators_ += static_cast<int>(is) - static_cast<int>(was);
    two_ = two_ || coordinators_ > 1;
    before = after;
    service_changes_ += followers_matter_;
    changed_ = true;
  }

  void crashed(Instant, NodeId node, const Machine& machine) {
    if (machine.role() == bully::RoleName::coordinator) --coordinators_;
    seen_[node.value() - 1] = {};
    changed_ = true;
  }

  void corrupted(NodeId node) { traitors_.insert(node); }

  [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }

  // Every group of nodes that reach one another has one coordinator that all of it follow. A
  // traitor has a part in that only while an honest node follows it.
  [[nodiscard]] bool settled(const Cluster<Machine>& cluster) const {
    BullyView honest = view(cluster);
    for (auto& group : honest.groups) {
      std::set<NodeId> ignored = traitors_;
      for (const BullyMember& member : group) {
        if (!traitors_.contains(member.node)) ignored.erase(member.coordinator);
      }
      std::erase_if(group, [&](const BullyMember& one) { return ignored.contains(one.node); });
    }
    return rules_.check_quiet(honest).empty();
  }

  // A coordinator needs no lease, so it serves at once, unless its writes find no majority.
  [[nodiscard]] ServiceState service(const Cluster<Machine>& cluster) {
    followers_matter_ =
        !traitors_.empty() || (cluster.links != nullptr && !cluster.links->untouched());
    ServiceState state;
    const std::size_t largest = largest_group_size(cluster.groups);
    for (const EndpointSet& group : cluster.groups) {
      if (group.size() < largest) continue;
      for (const auto n : group) {
        if (!has_writes && followers_matter_ && follows_outsider(cluster, group, n))
          state.serves = true;
        if (state.serves && state.has_leader) return state;
        if (!leads(cluster, group, n)) continue;
        state.has_leader = true;
        state.serves = state.serves || !has_writes ||
                       reached_by(n, cluster.groups, cluster.links).size() > seen_.size() / 2;
      }
    }
    return state;
  }
  [[nodiscard]] std::uint64_t service_changes() const { return service_changes_; }
  static void complete_figures(Instant end, const ServiceTimeline& timeline, Outcome& outcome) {
    timeline.set_longest_vacancy(end, outcome);
  }

  void judge_quiet(Instant now, const Cluster<Machine>& cluster) {
    for (auto& violation : rules_.check_quiet(view(cluster), now)) {
      if (std::find(reported_.begin(), reported_.end(), violation.rule) != reported_.end())
        continue;
      reported_.push_back(violation.rule);
      violations_.push_back(std::move(violation));
    }
  }
  void finished(Instant, const Cluster<Machine>&) {}

  [[nodiscard]] std::optional<Instant> leader_since() const {
    return coordinators_ == 1 ? std::optional(since_) : std::nullopt;
  }
  [[nodiscard]] std::vector<Violation>& violations() { return violations_; }

  void add_witnesses(std::set<std::string>& witnesses) const {
    if (changes_ > 0) witnesses.insert("coordinator_changed");
    if (two_) witnesses.insert("two_coordinators");
    if (restarted_) witnesses.insert("election_restarted");
  }
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const {
    figures.emplace_back("elections", static_cast<double>(elections_));
    figures.emplace_back("election_messages", static_cast<double>(messages_));
    figures.emplace_back("coordinator_changes", static_cast<double>(changes_));
    figures.emplace_back("last_coordinator_ms", last_coordinator_ == nobody
                                                    ? std::nan("")
                                                    : since_.since_start().milliseconds());
    figures.emplace_back("last_coordinator", last_coordinator_.value());
    figures.emplace_back("longest_vacancy_ms", 0);  // see complete_figures()
  }

  // For the exhaustive search. The rules look only at the machines, when nothing is left to do.
  [[nodiscard]] CheckedRules checked_rules() const {
    return {.inputs = CheckedRules::Inputs::step,
            .at_end = {"one coordinator", "highest coordinator", "everyone knows"},
            .ignores_idle_steps = true};
  }
  // Only the coverage conditions need the roles.
  [[nodiscard]] std::string history() const {
    std::string roles;
    for (const Seen& seen : seen_) roles += static_cast<char>(seen.role);
    return roles;
  }

 private:
  struct Seen {
    bully::RoleName role = bully::RoleName::follower;
    NodeId coordinator;
    friend bool operator==(const Seen&, const Seen&) = default;
  };

  void count(const Effect<Alphabet>& effect) {
    if (const auto* send = std::get_if<Send<typename Alphabet::Message>>(&effect)) {
      messages_ += std::holds_alternative<bully::Election>(send->message) ||
                   std::holds_alternative<bully::Answer>(send->message) ||
                   std::holds_alternative<bully::Coordinator>(send->message);
    } else if (const auto* notify = std::get_if<Notify<bully::Notice>>(&effect)) {
      elections_ += std::holds_alternative<bully::ElectionStarted>(notify->notice);
    }
  }
  // With traitors, the role alone proves nothing. At least half of the others must follow a
  // traitor, and must not have turned from an honest coordinator to another node.
  bool leads(const Cluster<Machine>& cluster, const EndpointSet& group, std::uint32_t n) const {
    if (cluster.machines[n]->role() != bully::RoleName::coordinator) return false;
    if (traitors_.empty()) return true;
    const NodeId self(n + 1);
    const bool is_honest = !traitors_.contains(self);
    if (group.size() == 1) return is_honest || cluster.groups.size() == 1;
    const auto supporters = std::ranges::count_if(group, [&](std::uint32_t other) {
      const NodeId followed = cluster.machines[other]->coordinator();
      return other != n && (followed == self || (is_honest && followed == nobody));
    });
    return static_cast<std::size_t>(supporters) * 2 >= group.size() - 1;
  }
  // A node that cannot send still hears its coordinator, and has no reason to elect another.
  static bool follows_outsider(const Cluster<Machine>& cluster, const EndpointSet& group,
                               std::uint32_t n) {
    const NodeId followed = cluster.machines[n]->coordinator();
    if (followed == nobody || cluster.links == nullptr) return false;
    const std::uint32_t other = followed.value() - 1;
    return other < cluster.machines.size() && cluster.machines[other] != nullptr &&
           cluster.machines[other]->role() == bully::RoleName::coordinator &&
           !std::ranges::binary_search(group, other) && !cluster.links->is_cut(other, n) &&
           !cluster.links->is_clogged(other, n);
  }
  static BullyView view(const Cluster<Machine>& cluster) {
    BullyView view;
    for (const EndpointSet& group : cluster.groups) {
      view.groups.emplace_back();
      for (const auto n : group) {
        if (follows_outsider(cluster, group, n)) continue;
        view.groups.back().push_back({NodeId(n + 1), cluster.machines[n]->coordinator()});
      }
    }
    return view;
  }

  BullyRules rules_;
  std::vector<Seen> seen_;
  std::vector<Violation> violations_;
  std::vector<std::string> reported_;
  std::set<NodeId> traitors_;
  bool followers_matter_ = false;  // service() depends on whom the nodes follow
  NodeId last_coordinator_;
  Instant since_;
  int coordinators_ = 0;
  bool changed_ = false, two_ = false, restarted_ = false;
  std::uint64_t elections_ = 0, messages_ = 0, changes_ = 0, service_changes_ = 0;
};

template <class Node>
struct BullyNodes {
  using Machine = Node;
  using Config = bully::Config;
  using Watch = BullyWatch<Machine>;
  using Request = typename Machine::Alphabet::Request;

  static Config config(const Scenario& scenario) { return bully_settings(scenario); }
  static Machine make(NodeId node, const Scenario& scenario, const Config& config,
                      std::uint64_t seed) {
    return Machine(node, scenario.nodes, config, seed);
  }
  static std::vector<std::vector<Nothing>> initial_records(const Scenario&) { return {}; }
  static RoleView role(const Machine& machine) { return {name_of(machine.role()), 0, 0}; }
  static std::string field(const Machine& machine, const std::string& /*leader*/) {
    return nodes_field({machine.coordinator()});
  }
  static std::string state_text(const Machine& machine) { return to_text(machine); }
  static std::optional<Request> tell(std::string_view verb) {
    if (verb == "start_election") return Request(bully::StartElection{});
    return std::nullopt;
  }
};

struct BullyProtocol : BullyNodes<Bully>, WithoutClients {
  static constexpr HookSet hooks = {Hook::field, Hook::checked_rules, Hook::corrupted};
};
struct WritingBullyProtocol : BullyNodes<WritingBully>, WithWriteClients {
  static constexpr HookSet hooks = {Hook::field, Hook::checked_rules, Hook::corrupted,
                                    Hook::client_connections, Hook::has_registers};
};

// Without clients, the nodes run the bare election, whose messages take a single byte.
const Protocol& bully_variant_for(const Scenario& scenario) {
  static const Protocol bare = simulated_protocol<BullyProtocol>({});
  static const Protocol writing = simulated_protocol<WritingBullyProtocol>({});
  return scenario.workload.clients == 0 ? bare : writing;
}

}  // namespace

inline namespace built_in {
Protocol bully_protocol() {
  return {.format = bully_format(),
          .run =
              [](const Scenario& scenario, Fabric& fabric, const RunOptions& options) {
                return bully_variant_for(scenario).run(scenario, fabric, options);
              },
          .attacks = bully_attacks(),
          .make_machine = [](const Scenario& s) { return bully_variant_for(s).make_machine(s); },
          .make_replay = [](const Scenario& s) { return bully_variant_for(s).make_replay(s); }};
}
}  // namespace built_in

}  // namespace lockstep::sim
