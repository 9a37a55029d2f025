// A durable grow-only set that uses every part of <lockstep.hpp>. Its setting `flaw` plants the
// mistakes that the tests expect Lockstep to report.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "sim/hosted/author/lockstep.hpp"

namespace {

using namespace lockstep;
using Values = std::set<std::uint16_t>;

LOCKSTEP_ENUM(Flaw, none, answers_early, throws, aborts, uses_process_id, prints);
LOCKSTEP_ENUM(Role, leader, follower);

struct Add {
  std::uint16_t value = 0;
  LOCKSTEP_FIELDS(Add, value);
};
struct Added {
  std::uint16_t value = 0;
  LOCKSTEP_FIELDS(Added, value);
};
struct Gossip {
  Values values;
  LOCKSTEP_FIELDS(Gossip, values);
};
struct Holds {
  Values values;
  LOCKSTEP_FIELDS(Holds, values);
};
struct GossipTo {
  NodeId peer;
  LOCKSTEP_FIELDS(GossipTo, peer);
};

struct Ledger {
  struct Alphabet {
    using Message = Gossip;
    using Request = Add;
    using Reply = Added;
    using Record = Added;
    using Timer = GossipTo;
    using Notice = Holds;
  };
  struct Config {
    Duration interval = milliseconds(100);
    Flaw flaw = Flaw::none;
    LOCKSTEP_FIELDS(Config, interval, flaw);
  };
  using Out = Effects<Alphabet>;

  NodeId self;
  std::uint32_t nodes;
  Config config;
  Random random;
  Role role = self == NodeId(1) ? Role::leader : Role::follower;
  Values values = {};
  std::uint64_t recovered = 0;
  Instant clock = {};
  RecordSeq written = {};
  std::map<RecordSeq, Answer<Added>> waiting = {};
  std::uint64_t commit = 0;  // the number of values when no request last waited for the disk
  LOCKSTEP_FIELDS(Ledger, role, values, recovered, clock, commit);

  void step(Instant now, const Event<Alphabet>& event, Out& out) {
    clock = now;
    const std::size_t before = values.size();
    std::visit([&](const auto& one) { this->on(one, out); }, event);
    if (waiting.empty()) commit = values.size();
    if (values.size() != before) out.push_back(Notify<Holds>{{values}});
  }

  void on(const Started<Added>& started, Out& out) {
    recovered = started.records.size();
    for (const Added& record : started.records) values.insert(record.value);
    for (const NodeId peer : peers_of(self, nodes)) on(TimerFired<GossipTo>{{peer}, {}}, out);
  }
  void on(const TimerFired<GossipTo>& fired, Out& out) {
    out.push_back(Send<Gossip>{fired.timer.peer, {values}});
    const Instant next = clock + random.between(config.interval / 2, config.interval);
    out.push_back(SetTimer<GossipTo>{fired.timer, {}, next});
  }
  void on(const Received<Gossip>& in, Out&) {
    values.insert(in.message.values.begin(), in.message.values.end());
  }
  void on(const Requested<Add>& asked, Out& out) {
    Added added{asked.request.value};
    if (config.flaw == Flaw::throws) throw std::out_of_range("the ledger is closed");
    if (config.flaw == Flaw::aborts) std::_Exit(3);
    if (config.flaw == Flaw::prints) std::puts("debugging output");
    if (config.flaw == Flaw::uses_process_id) added.value = static_cast<std::uint16_t>(getpid());
    values.insert(added.value);
    out.push_back(Persist<Added>{{added}});
    waiting[++written] = {asked.id, added};
    if (config.flaw == Flaw::answers_early) on(Persisted{written}, out);
  }
  void on(const Persisted& persisted, Out& out) {
    while (!waiting.empty() && waiting.begin()->first <= persisted.upto)
      out.push_back(waiting.extract(waiting.begin()).mapped());
  }
  void on(const Sampled&, Out&) {}
};

using Nodes = Cluster<Ledger>;

Protocol<Ledger> ledger() {
  Protocol<Ledger> protocol("ledger");
  protocol.validate([](const Ledger::Config& config, std::uint32_t) {
    return config.interval < milliseconds(1) ? "interval must be at least 1 ms" : "";
  });
  protocol.always("durability", [](const Nodes& cluster) -> std::string {
    const Values& held = cluster.running.at(cluster.node)->values;
    for (const auto& reply : cluster.replies) {
      if (reply.node == cluster.node && !held.contains(reply.value.value))
        return concat(reply.node, " has lost ", reply.value);
    }
    return "";
  });
  protocol.eventually("convergence", [](const Nodes& cluster) {
    for (const auto& group : cluster.groups) {
      for (const NodeId id : group) {
        if (cluster.running.at(id)->values != cluster.running.at(group[0])->values) return false;
      }
    }
    return true;
  });
  protocol.at_end("nothing invented", [](const Nodes& cluster) {
    return std::all_of(cluster.notices.begin(), cluster.notices.end(), [&](const auto& notice) {
      return notice.value.values.size() <= cluster.requests.size();
    });
  });
  protocol.sometimes("answered", [](const Nodes& cluster) { return !cluster.replies.empty(); });
  protocol.metric("answers", "Number of answered requests",
                  [](const Nodes& cluster) { return cluster.replies.size(); });
  protocol.examples("interval", {"200 ms", "300 ms"});
  protocol.fuzzing().max_nodes = 3;
  return protocol;
}
LOCKSTEP_REGISTER(ledger);

}  // namespace
