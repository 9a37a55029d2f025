// The workloads on values: register, set and append.
#pragma once

#include "sim/protocols/store/jobs/job.hpp"

namespace lockstep::sim::store {

// get, put, delete, and cas, which reads and then writes if the revision is still the same. It ends
// as these operations do on a plain store, so its history is judged as theirs.
struct RegisterJob {
  static Move begin(Hands hands);
  static Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(RegisterJob, RegisterJob) = default;
};

// add: a key of its own joins a set. list: all of a set, in pages that grow.
struct SetJob {
  kv::Range range;
  Move begin(Hands hands);
  Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(const SetJob&, const SetJob&) = default;
};

// transact: up to four appends and reads. Some have conditions and a second branch, and some a last
// step that must be refused, and with it all of them.
struct AppendJob {
  // Lists are left for fresh ones, so that reads stay small and each history short enough to
  // search.
  static constexpr std::uint64_t wishes_a_folder = 48;
  static Move begin(Hands hands);
  static Move hear(Hands /*hands*/, const kv::Result& /*result*/) { return finished(); }
  friend bool operator==(AppendJob, AppendJob) = default;
};

}  // namespace lockstep::sim::store
