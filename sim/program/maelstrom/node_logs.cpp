#include "sim/program/maelstrom/node_logs.hpp"

#include <fmt/format.h>

#include <sstream>

#include "core/text/one_line.hpp"
#include "sim/check/maelstrom/message.hpp"

namespace lockstep::sim::maelstrom {

namespace {

constexpr std::size_t most_log_bytes = 32 << 20, most_traced_bytes = 500;

}  // namespace

void NodeLogs::take_from(TracedStep& step) {
  const std::uint32_t node = settings_.node_of(step.node);
  const auto print = [&](const std::string& line) {
    fmt::print(stderr, "{} {}: {}\n", time_text(step.at), settings_.name_of(node),
               text::one_line(line));
  };
  if (options_.log_net_recv && step.event == "received") print(step.text);
  for (const std::string& effect : step.effects) {
    // A notice is a message to or from a client or a service.
    const bool is_notice = effect.starts_with("notify");
    if ((options_.log_net_send && (is_notice || effect.starts_with("send"))) ||
        (options_.log_net_recv && is_notice))
      print(effect);
  }
  if (step.state.empty()) return;
  const auto errors = Body::parse(step.state).get<std::string>();
  step.state = "stderr: " + excerpt(errors, most_traced_bytes);
  if (options_.log_stderr) {
    std::istringstream lines(errors);
    for (std::string line; std::getline(lines, line);) print(line);
  }
  std::string& log = logs_[node];
  log += errors;
  if (log.size() > most_log_bytes)
    log.replace(0, log.size() - most_log_bytes / 2, "[earlier output was dropped]\n");
}

void NodeLogs::write(const RunFolder& folder) const {
  require_writable(folder.partial() / "node-logs");
  for (std::uint32_t node = 0; node < logs_.size(); ++node)
    folder.write("node-logs/" + settings_.name_of(node) + ".log", logs_[node]);
}

}  // namespace lockstep::sim::maelstrom
