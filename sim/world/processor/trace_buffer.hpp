// A step appears in the trace at the time when it begins, together with the messages that it sent.
// If computing takes time, those messages leave later. This buffer holds the trace back until then,
// so that listeners get complete steps in their usual order.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

class TraceBuffer {
 public:
  // The options must outlive the buffer.
  TraceBuffer(const Scenario& scenario, const RunOptions& options);
  TraceBuffer(const TraceBuffer&) = delete;
  TraceBuffer& operator=(const TraceBuffer&) = delete;
  ~TraceBuffer();

  // The options for the run. Their listener is this buffer, if the run needs one.
  [[nodiscard]] const RunOptions& options() const { return buffered_ ? *buffered_ : original_; }

  // The step, which is about to be traced, stays here until complete() or flush().
  void keep_open(std::uint64_t step);
  void complete(std::uint64_t step, std::vector<TracedSend> sent);
  void flush();

 private:
  void add(TraceLine&& line);
  void pass_on_complete_lines();

  const RunOptions& original_;
  std::optional<RunOptions> buffered_;
  std::deque<TraceLine> lines_;
  std::map<std::uint64_t, TracedStep*> open_;  // by number; they point into `lines_`
};

}  // namespace lockstep::sim
