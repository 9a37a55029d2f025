#include "sim/cmd/registration.hpp"

#include "sim/world/registry.hpp"

// This is not in built_in.cpp, because a program may define that file's functions itself.
void lockstep_register_protocols() {
  namespace sim = lockstep::sim;
  sim::register_linked_protocols({.built_in = sim::detail::built_in_protocols,
                                  .load = sim::detail::load_protocol,
                                  .run_scheduled = sim::run_scheduled});
}

// Runs before the constructors of static objects, which may already read scenarios.
[[gnu::constructor(101)]] static void register_at_start() { lockstep_register_protocols(); }
