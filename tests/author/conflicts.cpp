// Each node decides what it is told. The checks name the two decisions that conflict.
#include <map>
#include <string>
#include <variant>

#include "sim/hosted/author/lockstep.hpp"

namespace conflicts {

using namespace lockstep;

struct Decide {
  int slot = 0, value = 0;
  LOCKSTEP_FIELDS(Decide, slot, value);
};

struct Asked {
  LOCKSTEP_FIELDS(Asked);
};

struct Decider {
  struct Alphabet : DefaultAlphabet {
    using Request = Decide;
    using Notice = std::variant<Asked, Decide>;
  };

  NodeId self;
  std::uint32_t nodes;
  int decisions = 0;
  LOCKSTEP_FIELDS(Decider, decisions);

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    const auto* asked = std::get_if<Requested<Decide>>(&event);
    if (asked == nullptr) return;
    ++decisions;
    out.emplace_back(Notify<Alphabet::Notice>{asked->request});
    out.emplace_back(Notify<Alphabet::Notice>{Asked{}});
  }
};

static std::string agreement(const Cluster<Decider>& cluster) {
  std::map<int, Observed<Decider::Alphabet::Notice>> first;  // copies, by slot
  for (const auto& notice : cluster.notices) {
    const auto* decided = std::get_if<Decide>(&notice.value);
    if (decided == nullptr) continue;
    const auto& other = first.try_emplace(decided->slot, notice).first->second;
    if (other.value != notice.value) return cluster.conflict("n1 and n2 differ", other, notice);
  }
  return "";
}

static Protocol<Decider> deciders() {
  Protocol<Decider> protocol("conflicts");
  protocol.always("agreement", agreement);
  protocol.at_end("final agreement", agreement);
  protocol.always("names none", [](const Cluster<Decider>& cluster) {
    return agreement(cluster).empty() ? "" : "n1 decides another value";
  });
  protocol.at_end("drops it", [](const Cluster<Decider>& cluster) {
    if (cluster.nodes == 2) (void)cluster.conflict("two nodes");
    return std::string();
  });
  return protocol;
}
LOCKSTEP_REGISTER(deciders);

}  // namespace conflicts
