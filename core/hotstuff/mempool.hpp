// The commands that were submitted to one replica. Each command is committed at most once: it is
// proposed again only after another block has been committed at the height of its own.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/hotstuff/messages.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

class Mempool {
 public:
  void submit(RequestId id, const std::string& command, Effects<Alphabet>& out);
  // Puts waiting commands into the proposal. REQUIRES: the rest of its block is final.
  void fill(Proposal& proposal);
  // Answers the commands in this block. Commands at skipped heights are dropped without an answer,
  // because their outcome is unknown.
  void committed(const BlockInfo& block, Effects<Alphabet>& out);

  friend bool operator==(const Mempool&, const Mempool&) = default;

 private:
  struct Pending {
    RequestId id;
    std::string command;
    std::optional<BlockInfo> proposed_in;
    friend bool operator==(const Pending&, const Pending&) = default;
  };
  std::vector<Pending> pending_;  // oldest first
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
