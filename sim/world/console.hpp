// Console: what an operator can see of a simulated cluster and do to it.
//
// A protocol has a P::Operator where a verb of a scenario is more than one request, or where
// somebody outside the machines has to answer them. Nodes are counted from 0.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/time.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim {

template <class Machine>
class Console {
 public:
  using Records = std::vector<typename Machine::Alphabet::Record>;

  [[nodiscard]] virtual Instant now() const = 0;
  virtual void at(Instant when, std::function<void()> what) = 0;

  [[nodiscard]] virtual const Machine* machine(std::uint32_t node) const = 0;  // null: it is down
  [[nodiscard]] virtual Instant clock(std::uint32_t node) const = 0;
  [[nodiscard]] virtual std::uint32_t wiped(std::uint32_t node) const = 0;  // how often
  [[nodiscard]] virtual bool is_cut(std::uint32_t from, std::uint32_t to) const = 0;
  // Crosses no link. The operator hears the answer, if there is one.
  virtual void request(std::uint32_t node, typename Machine::Alphabet::Request asked) = 0;

  // What a start would find now; nothing where the disk is damaged.
  [[nodiscard]] virtual std::optional<Records> read_disk(std::uint32_t node) const = 0;
  // Every node is stopped and wiped, and this one finds these records. It starts, and so do those
  // that ran. Nothing that the old cluster has sent reaches them.
  virtual void refound(std::uint32_t node, Records records) = 0;

  virtual void narrate(const char* witness, std::string text) = 0;  // a line of the run's story
  virtual void disturbed() = 0;                                     // recovery is owed from here on
  virtual void broke(Violation violation) = 0;

  // Crashes the node if it runs, and empties its disk if `wipes` is set.
  virtual void stop_node(std::uint32_t /*node*/, bool /*wipes*/) {
    check(false, "this console can stop nodes");
  }
  virtual void start_node(std::uint32_t /*node*/) { check(false, "this console can start nodes"); }

 protected:
  ~Console() = default;
};

// What an operator has, and the one of a protocol without.
struct NoOperator {
  NoOperator(const auto& /*console*/, const auto& /*scenario*/, const auto& /*config*/) {}
  void begin() {}
  // False: the verb is a request to that node, P::tell(verb).
  static bool takes(std::uint32_t /*node*/, std::string_view /*verb*/) { return false; }
  void hears(std::uint32_t /*node*/, const auto& /*reply*/) {}
};
template <class P>
struct OperatorOf {
  using type = NoOperator;
};
template <class P>
requires requires { typename P::Operator; }
struct OperatorOf<P> {
  using type = typename P::Operator;
};

}  // namespace lockstep::sim
