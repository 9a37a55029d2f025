// Nodes n2 and n3 ping n1. The setting `mode` selects a mistake that must not pass, or a choice.
#include <cassert>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <random>

#include "sim/hosted/author/lockstep.hpp"

namespace {

using namespace lockstep;

struct Ping {
  LOCKSTEP_FIELDS(Ping);
};

// Comparisons overlook this count, and copies lose it unless they are `exact`.
template <bool exact>
struct HiddenCount {
  HiddenCount() = default;
  HiddenCount(const HiddenCount& other) : value(exact ? other.value : 0) {}
  HiddenCount& operator=(const HiddenCount&) = default;
  bool operator==(const HiddenCount&) const { return true; }
  int value = 0;
};

struct Pinged {
  struct Alphabet : DefaultAlphabet {
    using Message = Ping;
  };
  struct Config {
    std::string mode;
    LOCKSTEP_FIELDS(Config, mode);
  };

  NodeId self;
  std::uint32_t nodes;
  Config config;
  ChoiceSource choices;
  std::uint32_t input = 0;
  bool bad = false;
  HiddenCount<false> uncopied = {};
  HiddenCount<true> uncompared = {};
  LOCKSTEP_FIELDS(Pinged, input, bad);

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    if (const auto* in = std::get_if<Received<Ping>>(&event)) bad = goes_wrong(in->from);
    if (!std::holds_alternative<Started<Nothing>>(event)) return;
    if (config.mode == "choice") input = choices.below(2);
    if (self != NodeId(1)) out.push_back(Send<Ping>{NodeId(1), {}});
  }

  bool goes_wrong(NodeId sender) {
    static const std::vector<int> constant{10, 20, 30};
    const std::string& mode = config.mode;
    assert(mode != "assert");
    if (mode == "choice") return choices.pick(constant) == 30 && input == 1;
    if (++uncopied.value == 2 && mode == "copy") return true;
    if (++uncompared.value == 2 && mode == "comparison") return true;
    if (mode == "rand") return std::rand() == 7;
    if (mode == "device") return std::random_device()() == 7;
    if (mode == "time") return std::time(nullptr) == 7;
    if (mode == "chrono") return std::chrono::steady_clock::now().time_since_epoch().count() == 7;
    if (static int pings = 0; mode == "static") return ++pings < 0;
    if (thread_local int pings = 0; mode == "thread_local") return ++pings == 100;
    if (mode != "first") return false;
    static const NodeId first = sender;
    return first == NodeId(3);
  }
};

// Its memory is missing from LOCKSTEP_FIELDS.
struct Order {
  std::vector<NodeId> senders;
  LOCKSTEP_FIELDS(Order);

  std::string observe(NodeId, const Pinged& machine, const Event<Pinged::Alphabet>& event,
                      const auto&) {
    if (const auto* in = std::get_if<Received<Ping>>(&event)) senders.push_back(in->from);
    return machine.config.mode == "order" && senders == std::vector{NodeId(3), NodeId(2)}
               ? "reversed"
               : "";
  }
};

Protocol<Pinged> mistakes() {
  using Nodes = Cluster<Pinged>;
  Protocol<Pinged> protocol("mistakes");
  protocol.always("never bad",
                  [](const Nodes& cluster) { return !cluster.running.at(cluster.node)->bad; });
  protocol.always("needs a node", [](const Nodes& cluster) {
    if (cluster.running.empty()) std::abort();  // stands for a use of running.begin()
    return true;
  });
  protocol.always("a node runs", [](const Nodes& cluster) { return !cluster.running.empty(); });
  protocol.always("n2 survives", [](const Nodes& cluster) { return cluster.crashed != NodeId(2); });
  protocol.monitor("order", Order{});
  return protocol;
}
LOCKSTEP_REGISTER(mistakes);

}  // namespace
