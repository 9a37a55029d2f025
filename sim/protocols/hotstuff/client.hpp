// The client of HotStuff's key-value store. It signs each operation, sends it to every replica, and
// accepts a result once f + 1 replicas have reported it, because at least one of them is honest.
#pragma once

#include <memory>

#include "sim/hosted/definition.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// For hosted::Service::open_clients. REQUIRES: the options have a scenario.
[[nodiscard]] std::unique_ptr<hosted::Session> open_clients(const hosted::SessionOptions& options);

}  // namespace built_in
}  // namespace lockstep::hotstuff
