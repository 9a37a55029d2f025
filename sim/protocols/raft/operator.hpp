// RaftOperator: does in the simulator what `lockstepctl backup`, `restore` and `recover` do, and
// consents to changes of members as the machines beside a real store would.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/kv/replica.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/world/console.hpp"

namespace lockstep::sim {

class RaftOperator {
 public:
  RaftOperator(Console<kv::Replica>& console, const Scenario& scenario, const StoreConfig& config)
      : console_(console), nodes_(scenario.nodes), config_(config) {}

  void begin();
  bool takes(std::uint32_t node, std::string_view verb);
  void hears(std::uint32_t node, const kv::Reply& reply);

 private:
  using Parts = std::vector<std::vector<kv::Saved>>;
  struct Reading {
    std::uint64_t name = 0;
    Parts parts;
    kv::Data values;  // of that node when it told the first
  };

  void finish_backup(std::uint32_t node);
  void recover(std::uint32_t node);
  void found(std::uint32_t node, Parts parts);

  Console<kv::Replica>& console_;
  const std::uint32_t nodes_;
  const StoreConfig& config_;
  std::uint64_t backups_ = 0;
  FlatMap<std::uint32_t, Reading> readings_;  // by node
  std::optional<Parts> backup_;               // the latest that was read whole
};

}  // namespace lockstep::sim
