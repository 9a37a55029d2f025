// The one header that the author of a protocol includes. A protocol is a state machine, its
// invariants, and one line that registers them:
//
//   #include <lockstep.hpp>
//   using namespace lockstep;
//
//   struct Hello {
//     LOCKSTEP_FIELDS(Hello);
//   };
//
//   struct Greeter {
//     struct Alphabet : DefaultAlphabet {
//       using Message = Hello;
//     };
//     NodeId self;
//     std::uint32_t nodes;
//     std::set<NodeId> heard = {};
//     LOCKSTEP_FIELDS(Greeter, heard);
//
//     void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
//       if (const auto* in = std::get_if<Received<Hello>>(&event)) heard.insert(in->from);
//       if (!std::holds_alternative<Started<Nothing>>(event)) return;
//       for (NodeId peer : peers_of(self, nodes)) out.push_back(Send<Hello>{peer, {}});
//     }
//   };
//
//   Protocol<Greeter> greeting() {
//     Protocol<Greeter> protocol("greeting");
//     protocol.always("no echo", [](const Cluster<Greeter>& cluster) {
//       return !cluster.running.at(cluster.node)->heard.contains(cluster.node);
//     });
//     return protocol;
//   }
//   LOCKSTEP_REGISTER(greeting);
//
// docs/reference/cpp_protocols.md describes everything that this header offers, and
// docs/tutorials/add_a_protocol.md builds a reliable broadcast with it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/fields.hpp"
#include "core/base/machine.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/author/protocol.hpp"

// An assert in a protocol is a check: it stays on in every build, and its failure is a violation.
// Including <cassert> again restores the standard macro, which aborts the program instead.
#undef NDEBUG
#undef assert
#define assert(...) \
  ((__VA_ARGS__)    \
       ? void()     \
       : ::lockstep::check_failed(__FILE__, __LINE__, "assert(" #__VA_ARGS__ ") failed"))

namespace lockstep {

// Derive a state machine's Alphabet from this, and name only the types that the protocol has.
struct DefaultAlphabet {
  using Message = Nothing;
  using Request = Nothing;
  using Reply = Nothing;
  using Record = Nothing;
  using Timer = Nothing;
  using Notice = Nothing;
};

// The nodes 1 to `nodes`, without `self`.
[[nodiscard]] inline std::vector<NodeId> peers_of(NodeId self, std::uint32_t nodes) {
  std::vector<NodeId> peers;
  for (NodeId id(1); id <= NodeId(nodes); ++id) {
    if (id != self) peers.push_back(id);
  }
  return peers;
}

// Joins texts and values of any field type: concat(node, " lacks ", 42) is "n3 lacks 42".
template <class... Parts>
[[nodiscard]] std::string concat(const Parts&... parts) {
  std::string joined;
  ((joined += author::display(parts)), ...);
  return joined;
}

}  // namespace lockstep

// Adds the Protocol that `function()` returns to the simulator and to the generic node.
#define LOCKSTEP_REGISTER(function)                                      \
  static const ::lockstep::author::Registration function##_registration( \
      []() -> std::shared_ptr<const ::lockstep::author::Definition> {    \
        return function().definition();                                  \
      })
