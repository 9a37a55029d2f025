// The workload watch.
#pragma once

#include "sim/protocols/store/jobs/job.hpp"

namespace lockstep::sim::store {

// write: up to three puts, appends and deletions at one revision.
struct WriteJob {
  static Move begin(Hands hands);
  static Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(WriteJob, WriteJob) = default;
};

// watch: goes on where this client was told up to, of the written keys, of one of them, or of the
// whole store. At first, and when that is too old, it reads a page and goes on from there.
struct WatchJob {
  kv::Span span;
  bool has_followed = false;
  Move begin(Hands hands);
  Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(const WatchJob&, const WatchJob&) = default;
};

}  // namespace lockstep::sim::store
