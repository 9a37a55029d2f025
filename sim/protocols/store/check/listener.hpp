// Listener: what a client of a stream of changes may be told, held against all that has happened.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/kv/operation.hpp"

namespace lockstep::sim::store {

// `all`: the changes of the whole log, in its order. Both calls give what is wrong, or nothing.
struct Listener {
  kv::Span span;
  kv::Revision upto;  // it has been told everything up to here

  // They are all its own of the next revision that has any.
  [[nodiscard]] std::string hear(std::span<const kv::Change> all,
                                 const std::vector<const kv::Change*>& changes);
  // "Go on from here": nothing of its own lies between.
  [[nodiscard]] std::string hear_position(std::span<const kv::Change> all, kv::Revision position);
};

}  // namespace lockstep::sim::store
