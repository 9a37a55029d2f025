// Sessions that each do one operation after another, from one thread, counted as wrk counts.
// They are opened before the clock starts.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/time.hpp"
#include "tools/bench/node/load_result.hpp"
#include "tools/bench/node/zookeeper/session.hpp"

namespace lockstep::processes::zookeeper {

// What one session does over and over.
class Routine {
 public:
  // unfinished: the operation needs another request, and its time runs on.
  enum class Verdict : std::uint8_t { right, wrong, unfinished };

  virtual ~Routine() = default;
  virtual void ask(Session& session) = 0;
  // Of the answer to the latest ask(); `done` is false where it was refused.
  [[nodiscard]] virtual Verdict judge(const Session& session, bool done) = 0;
};
using Routines = std::vector<std::unique_ptr<Routine>>;

// A session for each routine. Wrong answers count as answers and as errors. Throws
// std::runtime_error with a sentence when a session cannot be opened or nothing is answered.
[[nodiscard]] LoadResult run_closed_loop(std::uint16_t port, Duration length,
                                         const Routines& routines);

}  // namespace lockstep::processes::zookeeper
