// The old slots of a replicated log in about 16 bytes each, which is enough to check the agreement
// and the integrity of a late decision.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep::byzantine {

// The slot as a number, if its JSON is one.
[[nodiscard]] std::optional<std::uint64_t> slot_number(std::string_view slot);

class SlotArchive {
 public:
  struct Decision {
    bool agrees = true;
    bool is_new = true;     // the node had never decided the slot
    bool repeated = false;  // the node had decided the slot since its last start
  };

  // Returns false, and adds nothing, unless the slot is above all slots in the archive.
  bool add(std::uint64_t slot, std::string_view value);
  // Notes that the node has decided the slot that was added last.
  void add_decider(NodeId node, bool since_start);
  [[nodiscard]] bool contains(std::string_view slot) const { return find(slot).has_value(); }

  void started(NodeId node) { since_start_.erase(node); }
  // Returns nothing if the slot is not in the archive.
  std::optional<Decision> decide(NodeId node, std::string_view slot, std::string_view value);

  void append_to(std::string& key) const;  // see sim/check/state_key.hpp

 private:
  [[nodiscard]] std::optional<std::size_t> find(std::string_view slot) const;

  std::deque<std::pair<std::uint64_t, std::uint64_t>> slots_;  // number and digest of the value
  std::map<NodeId, std::vector<bool>> ever_, since_start_;     // decided, by position in slots_
};

}  // namespace lockstep::byzantine
