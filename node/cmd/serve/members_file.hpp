// The file `members` in a generic node's data directory (docs/reference/storage.md). It ties the
// directory to the size of its cluster. All functions throw net::StorageFailed.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "net/log/log.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::serve {

class MembersFile {
 public:
  // Refuses a directory that was used with other members. `salt` is that of the directory's log.
  MembersFile(std::string directory, std::uint32_t salt, const sim::Scenario& scenario,
              net::Log& log);

  // Such as "nodes=3", or "nodes=5 proposer=2 acceptor=3".
  [[nodiscard]] const std::string& layout() const { return layout_; }
  // A retired directory of a peer has a successor, and must not come back.
  [[nodiscard]] bool is_retired(std::uint64_t id) const { return retired_.contains(id); }
  [[nodiscard]] const std::set<std::uint64_t>& retired() const { return retired_; }
  void retire(std::uint64_t id);

 private:
  // Returns false if there is no file for this log.
  bool read();
  void write();

  const std::string directory_;
  const std::uint32_t salt_;
  net::Log& log_;
  std::string layout_;
  std::set<std::uint64_t> retired_;
};

}  // namespace lockstep::serve
