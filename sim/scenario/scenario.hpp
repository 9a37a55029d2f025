// A scenario: a story with steps and claims, as read from a JSON file, defaults filled in. Times
// are nanoseconds, sizes bytes, probabilities exact ratios. What a protocol alone understands
// (config, setup) stays JSON until its protocol reads it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/scenario/claims/claims.hpp"
#include "sim/scenario/faults.hpp"
#include "sim/scenario/latency.hpp"
#include "sim/scenario/node_kinds.hpp"

namespace lockstep::byzantine {
struct Schedule;
}

namespace lockstep::sim {

struct DurationRange {
  Duration low;
  Duration high;  // >= low
  friend bool operator==(const DurationRange&, const DurationRange&) = default;
};

// One-way latencies between named regions.
struct Regions {
  std::vector<std::string> names;
  std::vector<std::vector<Duration>>
      one_way;                         // [from][to]; the diagonal is the latency inside a region
  std::vector<std::size_t> placement;  // region of node i is placement[i % size]
  std::vector<std::size_t> client_placement = {};  // the same for clients; empty: `placement`
  std::string note = {};  // what was assumed in reading the file; empty: nothing

  // The place in `names` of a node's or a client's region.
  [[nodiscard]] std::size_t of(NodeId id) const;
  friend bool operator==(const Regions&, const Regions&) = default;
};

struct Network {
  Latency latency{Latency::Shape::constant, milliseconds(1), milliseconds(1),
                  0};  // added to the regions' where both are given
  std::optional<Regions> regions;
  std::string platform;                    // path of a SimGrid platform XML, or empty
  std::optional<std::uint64_t> bandwidth;  // bits per second of each node's link; none: unlimited
  Ratio loss;
  Ratio duplicate;        // of the messages of which a second copy travels …
  Duration duplicate_by;  // … which is late by up to this long
  Ratio reorder;          // of the messages that are held back by up to reorder_by
  Duration reorder_by = milliseconds(10);
  bool fifo = false;     // "ordering": "fifo": no overtaking from one node to another
  bool wire = true;      // every message goes through encode and decode
  bool checksum = true;  // a frame that was damaged on its way is known for it and dropped
  std::uint64_t bulk_from =
      65536;                 // encoded bytes from which a message is a flow that shares bandwidth
  bool queues = true;        // messages wait for the links that they share
  bool connections = false;  // nodes talk over connections, which a lost message resets
  // The bytes that a flow sends in one turn on a link. By default they follow the bandwidth.
  std::optional<std::uint64_t> quantum = std::nullopt;
  bool headers = false;          // links also carry the headers of Ethernet, IP and TCP
  bool full_signatures = false;  // simulated signatures are as long as those of Ed25519
  // These replace `bandwidth` in one direction. See link_bandwidth() in capacities.hpp.
  std::optional<std::uint64_t> upload = std::nullopt, download = std::nullopt;
  friend bool operator==(const Network&, const Network&) = default;
};

// Of one node's or client's own link, in bits per second; 0: unlimited.
struct LinkBandwidth {
  std::uint64_t up = 0, down = 0;
};

struct Disk {
  Latency latency{Latency::Shape::constant, Duration(0), Duration(0), 0};
  bool lies =
      false;  // says "durable" at once; a crash still loses what the latency had not let through
  std::uint64_t bandwidth = 0;  // bits a second; 0: a sync takes its latency alone
  friend bool operator==(const Disk&, const Disk&) = default;
};

struct Operation {  // a scripted client operation
  Instant at;
  std::uint32_t client = 1;
  std::string verb;  // protocol's: "put", "get", "delete", "append", "cas"
  std::string key;
  std::string value;
  std::optional<std::string> expected;  // cas; none: that the key is absent
};

// The node to which a client sends first.
enum class Connect : std::uint8_t { random, nearest };

struct Workload {
  std::uint32_t clients = 0;
  std::optional<Ratio>
      rate;        // open loop: operations a second over all clients, Poisson; none: closed loop
  Duration think;  // closed loop: pause between an answer and the next operation
  std::uint32_t pipeline =
      1;  // operations a client may have open; a further one waits (open loop) or is not made
  std::uint32_t keys = 8;
  std::uint32_t value_bytes = 8;
  std::vector<std::pair<std::string, std::uint32_t>> mix{{"put", 3}, {"get", 5}, {"cas", 2}};
  Duration timeout = seconds(5);                 // per operation; after it the outcome is unknown
  Duration attempt_timeout = milliseconds(500);  // after it the client tries again, elsewhere
  DurationRange backoff{milliseconds(20), milliseconds(500)};
  Instant start;
  std::optional<Instant> stop;              // none: the scenario's end
  std::optional<std::uint64_t> operations;  // at most this many altogether
  std::vector<Operation> script;
  Duration warm_up = {};                        // from `start` to the measured window
  std::optional<Duration> window = {};          // length of the measured window; none: until `stop`
  std::optional<Ratio> zipf = {};               // exponent of the keys' popularity; none: uniform
  std::optional<bool> congestion_control = {};  // none: see uses_congestion_control()
  std::optional<Duration> max_pause = {};       // none: see max_client_pause()
  bool ycsb_keys = false;                       // keys are chosen as in YCSB, and not by `zipf`
  std::optional<Connect> connect = {};          // none: as `random`, but a run with regions says so
  // The share of operations on the key k1. The others use keys of their client. None: see `zipf`.
  std::optional<Ratio> conflict_rate = {};
  std::optional<Ratio> move = {};     // how often a service's client changes its node
  std::optional<Duration> poll = {};  // between the reads that measure the time to converge
};

struct Expect {
  std::optional<bool> linearizable;  // protocols with a history: checked unless false
  std::optional<Duration> recovers_within;
  bool steady = false;                        // … and from there on the leader stays
  std::vector<std::string> sometimes;         // witnesses that must have been seen
  std::string violates;                       // rule that must be broken; empty: none may be
  std::vector<std::string> may_violate = {};  // rules whose breaking is a result, and no failure
  RunClaims claims = {};
  bool strict = false;  // a check that was not judged makes a pass undecided
  std::string consistency = {};                   // replaces the model that a service declares
  std::optional<Duration> converges_within = {};  // none: see with_final_phase()
};

struct Until {
  std::optional<Duration> leader_stable_for;  // the run ends when one leader has stood this long
  std::optional<Duration> recovered_for;  // … when no fault is to come and this long has passed
                                          // since there was progress after the last one
};

// Path and value, as --set path=value gives them; see Document::set.
using Overrides = std::vector<std::pair<std::string, std::string>>;

struct SweepAxis {
  std::string path;                 // "config.election_timeout"
  std::vector<std::string> values;  // JSON text of each value
  // Where the values are names of cases: what each of them sets, or with null removes.
  std::vector<Overrides> cases = {};
  std::optional<std::size_t> follows = {};  // an earlier axis, with which this one advances
};

struct TwinsSweep;  // sim/scenario/twins_sweep.hpp

struct Sweep {
  std::vector<SweepAxis>
      axes;                  // the points: the product of those that follow none, the last fastest
  std::uint32_t repeat = 1;  // runs a point, with seeds seed, seed+1, …
  std::vector<SweepClaim> claims = {};           // "expect.sweep"
  std::shared_ptr<const TwinsSweep> twins = {};  // if set, each point runs all of its scenarios
};

// In what one node differs from the others.
struct ServerSettings {
  std::string config;  // JSON text of all of its config; empty: the scenario's
  std::optional<Latency> disk;
  std::optional<std::uint64_t> upload = {}, download = {}, disk_bandwidth = {};  // bits per second
};

// The order of messages, timers and syncs that are due at one instant.
enum class Ties : std::uint8_t { planned, reversed, shuffled };

struct Edits;
struct Exploration;
struct FaultLimits;
struct Processors;
struct ProtocolFormat;
struct SigningKeys;
struct Topology;

struct Scenario {
  std::string file;
  std::string title, why, source, protocol;
  const ProtocolFormat* format = nullptr;  // of the protocol; none where it was read from no text
  std::uint32_t nodes = 3;                 // 1..1'000'000
  std::vector<NodeId> down;                // not started at time 0
  std::uint64_t seed = 1;
  Duration duration = seconds(10);
  Until until;
  Network network;
  Disk disk;
  std::map<NodeId, ServerSettings> servers;
  Ties ties = Ties::planned;
  bool spare_majority = false;  // "budget": "majority": faults that would take one away are skipped
  Workload workload;
  std::vector<Fault> faults;
  Expect expect;
  Sweep sweep;
  std::shared_ptr<const Exploration> exploration = {};  // "explore" and "schedule"; may be null
  std::string config;  // JSON text of "config", "{}" when absent; the protocol read it once already
                       // without error
  std::string setup;   // JSON text of "setup"
  std::string effective;  // JSON text of the whole scenario after overrides, defaults left out
  std::string resolved;   // the same with its shared values put in
  std::shared_ptr<const byzantine::Schedule> byzantine = {};  // rounds.hpp; may be null
  std::shared_ptr<const SigningKeys> keys = {};       // of real nodes; null: simulated signatures
  std::shared_ptr<const Processors> processors = {};  // null: computing takes no time
  std::shared_ptr<const Edits> edits = {};            // edits.hpp; may be null
  std::vector<std::string> doubled = {};  // resources with twice their capacity: "link n1 out"
  NodeKinds kinds = {};
  std::shared_ptr<const Topology> topology = {};  // null: all nodes are neighbours
  std::shared_ptr<const FaultLimits> limits = {};  // fault_limits.hpp; may be null
  // Set only by hosted::with_final_phase(): the original end, and the time of the final reads.
  std::optional<Instant> final_phase = {}, final_reads = {};
  std::vector<std::string> ignore = {};  // `expect.ignore` as written; see ignored_rules()
};

// The scenario as a node sees it that has a config of its own.
[[nodiscard]] std::shared_ptr<const Scenario> with_config(const Scenario& scenario,
                                                          std::string config);

// The name of a node's or a client's region. Empty if the scenario has no regions.
[[nodiscard]] std::string region_of(const Scenario& scenario, NodeId id);
// The nodes, by their round trip from a client. Clients of one region take turns among equally near
// nodes. Without regions, all nodes are equally near.
[[nodiscard]] std::vector<NodeId> nearest_first(const Scenario& scenario, NodeId client,
                                                std::vector<NodeId> nodes);
// The list of nodes for a kv::Client or a lamport::Client with this seed, which makes that client
// follow `workload.connect`.
[[nodiscard]] std::vector<NodeId> in_connection_order(const Scenario& scenario, NodeId client,
                                                      std::vector<NodeId> nodes,
                                                      std::uint64_t seed);

template <class Action>
[[nodiscard]] bool has_fault(const Scenario& scenario) {
  for (const Fault& fault : scenario.faults) {
    if (std::holds_alternative<Action>(fault.action)) return true;
  }
  return false;
}

}  // namespace lockstep::sim
