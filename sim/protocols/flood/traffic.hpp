// FloodTraffic: the rules about the cost and the progress of downloads.
//
// "bytes wasted": a peer asks for a chunk while its disk is full, or receives far more of the
// chunks that it asked for than it writes. "fetch stalled": long after the last fault nothing is
// written anywhere, although a neighbour of a fetching peer offers the file. Each rule is judged
// only where the scenario's network and timeouts allow a correct peer to keep it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "core/flood/flood.hpp"
#include "sim/check/history.hpp"
#include "sim/protocols/flood/format.hpp"
#include "sim/protocols/flood/rogue.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim {

class FloodTraffic {
 public:
  // `settings` and `setup` outlive this.
  FloodTraffic(const Scenario& scenario, const FloodSettings& settings, const FloodSetup& setup);

  // How long a correct peer may go without writing a chunk that a neighbour offers, on a network
  // without faults. Nothing: there is no such limit.
  [[nodiscard]] static std::optional<Duration> longest_stall(const Scenario& scenario,
                                                             const FloodSettings& settings,
                                                             const FloodSetup& setup);

  void started(NodeId node);
  void stepped(Instant now, const flood::Flood& peer, const Event<flood::Alphabet>& event,
               const flood::Out& effects, std::vector<Violation>& violations);
  // `machines`: by place; null while down.
  void finished(Instant now, const std::vector<const Rogue*>& machines,
                std::vector<Violation>& violations);
  void list_checks(CheckList& checks) const;

  // In the whole scenario.
  [[nodiscard]] std::int64_t fetches_of(NodeId node) const;
  [[nodiscard]] std::uint64_t wasted_bytes() const { return wasted_bytes_; }

 private:
  struct Account {  // of one incarnation
    std::map<std::tuple<NodeId, flood::FileId, std::uint32_t>, std::uint32_t> unanswered;
    std::set<NodeId> sources;
    std::int64_t kept = 0, wasted = 0;  // chunks
    bool is_full = false;
  };

  void count_chunk(Instant now, const flood::Flood& peer, NodeId from, const flood::Chunk& chunk,
                   bool is_kept, std::vector<Violation>& violations);
  [[nodiscard]] std::optional<NodeId> source_for(const flood::Flood& peer, const std::string& title,
                                                 const std::vector<const Rogue*>& machines) const;

  const FloodSettings& settings_;
  const FloodSetup& setup_;
  std::optional<std::int64_t> allowance_;  // wasted chunks for each source; nothing: not judged
  std::optional<Duration> longest_stall_;  // nothing: not judged
  Instant changed_;  // the latest fault, record, request or change of neighbours
  std::map<NodeId, Account> accounts_;
  std::uint64_t wasted_bytes_ = 0;
  bool has_judged_stalls_ = false;
};

}  // namespace lockstep::sim
