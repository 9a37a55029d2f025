#include "sim/world/processor/trace_buffer.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

TraceBuffer::TraceBuffer(const Scenario& scenario, const RunOptions& options) : original_(options) {
  if (!scenario.processors || !options.listener) return;
  buffered_ = options;
  buffered_->listener = [this](TraceLine&& line) { add(std::move(line)); };
}

TraceBuffer::~TraceBuffer() = default;

void TraceBuffer::keep_open(std::uint64_t step) { open_.emplace(step, nullptr); }

void TraceBuffer::complete(std::uint64_t step, std::vector<TracedSend> sent) {
  const auto open = open_.extract(step);
  check(open && open.mapped() != nullptr, "only an open step is completed");
  open.mapped()->sent = std::move(sent);
  pass_on_complete_lines();
}

void TraceBuffer::flush() {
  open_.clear();
  pass_on_complete_lines();
}

void TraceBuffer::add(TraceLine&& line) {
  if (auto* step = std::get_if<TracedStep>(&lines_.emplace_back(std::move(line)))) {
    const auto open = open_.find(step->number);
    if (open != open_.end() && open->second == nullptr) open->second = step;
  }
  pass_on_complete_lines();
}

void TraceBuffer::pass_on_complete_lines() {
  while (!lines_.empty()) {
    const auto* step = std::get_if<TracedStep>(&lines_.front());
    if (step != nullptr && !open_.empty() && open_.begin()->second == step) return;
    original_.listener(std::move(lines_.front()));
    lines_.pop_front();
  }
}

}  // namespace lockstep::sim
