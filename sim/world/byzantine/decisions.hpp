// The invariants on what the honest nodes decide: agreement, integrity, validity and progress.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/world/byzantine/declaration.hpp"
#include "sim/world/byzantine/slot_archive.hpp"

namespace lockstep::byzantine {

class Decisions {
 public:
  explicit Decisions(const Declaration& declaration) : declaration_(&declaration) {}

  void corrupted(NodeId node) { faulty_.insert(node); }
  void started(NodeId node) {
    ++nodes_[node].starts;
    archive_.started(node);
  }
  void message_altered() { altered_ = true; }
  void proposed(NodeId node, const Payload& notice);
  [[nodiscard]] std::vector<sim::Violation> decided(Instant now, NodeId node,
                                                    const Payload& notice);

  // When the node last decided a slot for the first time.
  [[nodiscard]] std::optional<Instant> latest(NodeId node) const;
  // Describes the progress that one of these honest nodes has not made; empty if all have.
  [[nodiscard]] std::string missing(const std::vector<NodeId>& running, Instant calm_since) const;

  [[nodiscard]] bool is_faulty(NodeId node) const { return faulty_.contains(node); }
  // For the exhaustive search: everything that can affect a later verdict, apart from times.
  [[nodiscard]] std::string history() const;

 private:
  // Slots and values are JSON. A notice without a slot has the empty one.
  struct Entry {
    NodeId node;
    std::string slot, value;
  };
  struct Log {
    std::uint32_t starts = 0;
    std::map<std::string, std::uint32_t> slots;  // after which start each was last decided
    std::optional<Instant> latest;
  };

  [[nodiscard]] bool is_valid(const Entry& decision, NodeId proposer) const;
  [[nodiscard]] std::string missing_delivery(const std::vector<NodeId>& running) const;
  void archive_old_slots();

  static constexpr std::size_t recent_slots = 1024;  // are never archived

  const Declaration* declaration_;
  std::set<NodeId> faulty_;
  bool altered_ = false;
  std::multimap<std::string, Entry> proposals_;  // by value
  std::map<std::string, Entry> first_;           // the first decision of each slot
  std::map<NodeId, Log> nodes_;
  SlotArchive archive_;
  std::size_t archives_at_ = 2 * recent_slots;  // a size of first_
};

}  // namespace lockstep::byzantine
