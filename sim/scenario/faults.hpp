// What a scenario does to its nodes and their network: whom, what, when and for how long. docs/
// scenarios.md says how each is written, docs/explanation/faults.md what it means.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/scenario/latency.hpp"
#include "sim/scenario/target.hpp"
#include "sim/scenario/treason.hpp"

namespace lockstep::sim {

// Each struct below is one kind of fault and what a scenario says of it; its `spec` is all that the
// simulator knows of the kind (sim/scenario/fault_spec.hpp). Where `kind` tells several apart, each
// has a spec of its own, in the order of the enum.
struct FaultSpec;
enum class Lasts : std::uint8_t { no, may, must };  // whether "for" undoes it

struct Partition {
  std::vector<std::vector<Target>> groups;
  static const FaultSpec spec;
};  // links between different groups are cut, both ways
struct Cut {
  std::vector<Target> from, to;
  static const FaultSpec spec;
};  // one way
struct Isolate {
  enum class Way : std::uint8_t { both, in, out };
  std::vector<Target> who;
  Way way = Way::both;
  static const FaultSpec spec;
};
struct Swizzle {
  std::vector<Target> who;
  static const FaultSpec spec;
};  // isolated one by one in the first half of "for", healed in another order in the second
struct Heal {
  static const FaultSpec spec;
};  // what the network and the disks suffer is undone
struct Clog {
  std::vector<Target> from, to;
  static const FaultSpec spec;
};  // one way; messages wait, and travel on when it ends
// Messages from `from` to `to`, one way, nobody named meaning everybody: those that `ratio` picks.
struct Burst {
  enum class Kind : std::uint8_t { lose, duplicate, corrupt, reorder, delay };
  Kind kind = Kind::lose;
  std::vector<Target> from, to;
  Ratio ratio;  // delay: all
  Latency by;   // reorder, delay: what is added to the latency
  std::vector<std::string> messages = {};  // the kinds that it hits; none named: all
  static const FaultSpec specs[5];
};
struct SlowLink {
  std::vector<Target> from, to;
  Duration by;
  static const FaultSpec spec;
};  // added to each one-way latency, both directions
struct Throttle {
  std::vector<Target> who;
  std::uint64_t bandwidth = 0;  // bits a second of each one's own link
  static const FaultSpec spec;
};
struct Crash {
  std::vector<Target> who;
  std::uint32_t again = 0;  // while it recovers it crashes again, this many times
  bool torn = false;        // of the write under way a part is there
  static const FaultSpec spec;
};  // loses what was not durable; "for" restarts it
struct Wipe {
  std::vector<Target> who;
  static const FaultSpec spec;
};  // a crash that leaves an empty disk, also of those that are down
struct Restart {
  std::vector<Target> who;
  static const FaultSpec spec;
};  // those of `who` that are down ("all": every one)
struct Pause {
  std::vector<Target> who;
  static const FaultSpec spec;
};  // takes no step until resumed; what arrives waits
struct Resume {
  std::vector<Target> who;
  static const FaultSpec spec;
};
struct SlowDisk {
  std::vector<Target> who;
  Duration latency;
  static const FaultSpec spec;
};
struct SlowProcessor {
  std::vector<Target> who;
  Ratio speed;  // as a fraction of the normal speed
  static const FaultSpec spec;
};
struct DiskFault {
  // stall: no sync ends. full: what needs room is refused. fail_sync: the next sync fails, and the
  // node ends. flip: one bit of what is durable. misdirect: the next write lands elsewhere.
  // The last two crash the node first. flip_last: one bit of its last record changes. lose_tail:
  // its last durable records disappear.
  enum class Kind : std::uint8_t { stall, full, fail_sync, flip, misdirect, flip_last, lose_tail };
  std::vector<Target> who;
  Kind kind = Kind::flip;
  std::uint32_t records = 1;  // the most that lose_tail removes
  bool unreplicated = false;  // lose_tail also removes records that no intact majority has
  static const FaultSpec specs[7];
};
struct ClockFault {
  std::vector<Target> who;
  Duration jump;                          // back where negative; stays
  std::optional<std::int32_t> drift_ppm;  // fast, or slow where negative
  static const FaultSpec spec;
};
struct Traitor {
  std::vector<Target> who;
  std::vector<Treason> does;
  static const FaultSpec spec;
};  // its messages to other nodes go through an adversary's hands
struct Twins {
  std::vector<Target> who;
  std::vector<Target> second;  // whom the second copy talks to; nobody named: both talk to all
  static const FaultSpec spec;
};  // beside each runs a second copy, with its name and what is on its disk
struct Measure {
  std::vector<Target> who;
  Ratio cpu, memory;  // of their capacity
  static const FaultSpec spec;
};  // what nodes find when they measure themselves, from then on
struct ChangeMembers {
  std::vector<Target> who, second;  // who is to be a member, and who no longer
  bool learners = false;            // those who come do not vote
  bool cancel = false;              // what waits is taken back
  static const FaultSpec spec;
};  // whoever rules the cluster is told to change it
struct Tell {
  std::vector<Target> who;
  std::string verb;
  std::vector<Target> second = {};  // in whose favour, of a verb that can say so
  std::string timer = {};           // of the simulator's own verb "fire", and otherwise empty
  static const FaultSpec spec;
};  // a protocol's own verb, as {"campaign": "n1"}

using FaultAction =
    std::variant<Partition, Cut, Isolate, Swizzle, Heal, Clog, Burst, SlowLink, Throttle, Crash,
                 Wipe, Restart, Pause, Resume, SlowDisk, DiskFault, ClockFault, Traitor, Twins,
                 Measure, ChangeMembers, Tell, SlowProcessor>;

[[nodiscard]] const FaultSpec& spec_of(const FaultAction& action);
// The key of the action in a scenario file: "partition", "lose", a verb of the protocol.
[[nodiscard]] std::string key_of(const FaultAction& action);
// Whom it names, list by list: `who`, `from` and `to`, `who` and `second`, or `groups`.
[[nodiscard]] std::vector<std::vector<Target>> target_lists(const FaultAction& action);

// What a node does that sets a fault off.
struct Trigger {
  // struck: it is the first whom the fault before this one in the list hits.
  enum class Kind : std::uint8_t { becomes, sends, receives, commits, starts, struck };
  Kind kind = Kind::struck;
  NodeId node;              // nobody: whichever …
  std::string role;         // … has this role, unless it is empty
  std::string word;         // the role it comes to have, the kind of message
  std::uint64_t index = 0;  // that its commit index reaches
  Duration after;
  std::string text;  // for people
};

struct Fault {
  // at: once. every: at from + k * period. times: that many instants, uniform in [from, until].
  // event: each of the first `times` that the trigger happens in [from, until].
  enum class When : std::uint8_t { at, every, random, event };
  When when = When::at;
  Instant from;     // at: the instant; every: the first one (default: the period); random: start of
                    // the window
  Instant until;    // every and random: end of the window (default: the scenario's duration)
  Duration period;  // every
  std::uint32_t times = 1;  // random
  std::optional<Duration>
      lasts;  // "for": undone after this long (a crash restarts, a pause resumes, a cut heals)
  FaultAction action;
  Trigger trigger = {};
  // If set, each end is chosen randomly, for each node on its own, and `lasts` is the upper bound.
  std::optional<Latency> random_lasts = {};
};

[[nodiscard]] bool fires_timer(const FaultAction& action);

// The nodes whose second copies the action names.
[[nodiscard]] std::vector<NodeId> copies_named(const FaultAction& action);
[[nodiscard]] bool can_hit_copies(const FaultAction& action);

}  // namespace lockstep::sim
