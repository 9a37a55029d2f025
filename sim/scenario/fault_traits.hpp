// FaultTraits: what campaigns, the shrinker and the notes on a run need to know about a kind of
// fault. Code that treats several kinds alike asks this table, and has no list of names.
//
// How a fault is read, strikes and ends is in its FaultSpec, which is installed and so cannot
// change freely. The table repeats nothing from there.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim {

struct FaultTraits {
  enum class Family : std::uint8_t {
    network,
    process,  // a node is late, but loses nothing
    crash,
    disk,    // a disk is slow or reports an error
    damage,  // a disk changes durable data without an error
    clock,
    byzantine,
    remedy,  // ends other faults
    order    // tells the nodes something, and disturbs nothing
  };
  // How a scenario names what the fault hits.
  enum class Targets : std::uint8_t {
    who,           // one list, which is the action's value or its member `who`
    groups,        // a list of lists
    ends,          // the members `from` and `to`
    optional_ends  // the same, but a missing end means everybody
  };
  // What happens to the messages that the fault meets. `held` ones wait until the fault ends, and
  // `queued` ones wait for a node.
  enum class Messages : std::uint8_t {
    untouched,
    lost,
    damaged,
    held,
    queued,
    delayed,
    reordered,
    copied
  };
  // The kinds of subject whose campaigns inject the fault by default.
  enum Subjects : std::uint8_t { no_subject = 0, users_protocols = 1, servers = 2, maelstrom = 4 };
  // How campaigns on servers and Maelstrom programs generate the fault.
  struct ProgramDraw {
    std::uint32_t turn = 0;  // from 1; the seeds take the kinds in this order
    std::uint32_t weight = 0;
    bool hits_several = false;
  };

  std::string_view key;  // in `fuzz.faults`, and in a scenario unless `variant_of` is set
  Family family;
  Targets targets = Targets::who;
  Messages messages = Messages::untouched;
  // The action that has this kind as an option.
  std::string_view variant_of = {};
  // The fault cuts links from its start to its end. Its effect shows as messages lost to a cut, and
  // `fuzz.faults` of servers and Maelstrom programs calls it a partition.
  bool is_cut = false;
  // The generators choose the victims within a bound, so `fuzz.targets` must not replace them.
  bool keeps_victims = false;
  // The ending of a generated run may contain the action, whatever the protocol declares.
  bool in_endings = false;

  // The coverage condition that shows an effect. Without one, every strike counts as an effect.
  std::string_view sign = {};
  // Why a run lacks the sign although the fault struck. Empty if a single run cannot tell.
  std::string_view why_idle = {};
  // Further coverage conditions, which a campaign can be expected to meet only with this fault.
  std::array<std::string_view, 4> leads_to = {};

  unsigned given_to = no_subject;  // Subjects
  ProgramDraw in_programs = {};

  // For `lockstep help`, the schema and the manual. Markdown, as in key.hpp.
  std::string_view example = {};
  std::string_view effect = {};

  [[nodiscard]] bool is_remedy() const { return family == Family::remedy; }
  [[nodiscard]] bool disturbs() const { return !is_remedy() && family != Family::order; }
  [[nodiscard]] bool has_ends() const {
    return targets == Targets::ends || targets == Targets::optional_ends;
  }
  [[nodiscard]] bool loses_messages() const { return messages == Messages::lost; }
  // The receiver discards a damaged message.
  [[nodiscard]] bool breaks_reliable_links() const {
    return loses_messages() || messages == Messages::damaged;
  }
  [[nodiscard]] bool delays_messages() const {
    return messages == Messages::held || messages == Messages::delayed ||
           messages == Messages::reordered;
  }
  // Whether messages are lost, or may wait for as long as the fault lasts.
  [[nodiscard]] bool is_untimely() const {
    return breaks_reliable_links() || messages == Messages::held || messages == Messages::queued;
  }
  [[nodiscard]] bool is_hidden_by_connections() const {
    return messages == Messages::reordered || messages == Messages::copied;
  }
  [[nodiscard]] bool causes(std::string_view condition) const;
};

// The order of the rows is that of the default faults, so it is part of what a seed means.
[[nodiscard]] std::span<const FaultTraits> fault_table();
// Any other key is a request to the protocol. Its traits are those of an order, with an empty key.
[[nodiscard]] const FaultTraits& fault_traits(std::string_view key);
[[nodiscard]] std::vector<std::string> default_faults(FaultTraits::Subjects subject);

}  // namespace lockstep::sim
