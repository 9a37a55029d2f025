// Records the steps of the store and the groups in the directory of the `journal` setting.
#pragma once

#include <cstdint>
#include <memory>

#include "core/kv/replica.hpp"
#include "net/driver/driver.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"

namespace lockstep::groups {
struct Alphabet;
struct Config;
}  // namespace lockstep::groups

namespace lockstep::node {

class StoreObserver : public net::StepObserver<kv::Replica::Alphabet> {
 public:
  // Returns the observer for a new groups::Node, which was constructed with these arguments.
  [[nodiscard]] virtual net::StepObserver<groups::Alphabet>* groups_observer(
      const groups::Config& config, std::uint64_t seed) = 0;
};

// Returns null if no journal is configured. The replica was constructed with `settings` and `seed`,
// and has taken no step yet. Throws ConfigError.
[[nodiscard]] std::unique_ptr<StoreObserver> open_store_journal(const Config& config,
                                                                const kv::Replica& replica,
                                                                const kv::Config& settings,
                                                                std::uint64_t seed, net::Log& log);

}  // namespace lockstep::node
