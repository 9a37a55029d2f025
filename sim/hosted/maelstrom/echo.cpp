// The workload `echo`: every request comes back unchanged.
#include <fmt/format.h>

#include "sim/hosted/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

class Echo final : public Workload {
 public:
  Body generate(Random& random) override {
    return {{"type", "echo"}, {"echo", fmt::format("Please echo {}", random.below(128))}};
  }
  bool admit(const Body& request) override {
    return member(request, "type") == "echo" && request.contains("echo");
  }
  const char* missing(const Rpc&, const Body& reply) const override {
    return reply.contains("echo") ? nullptr : "the field 'echo'";
  }

  void check(const History& history, Findings& findings) const override {
    for (const Rpc& rpc : history) {
      if (rpc.ok() ? rpc.replied("echo") == rpc.request["echo"] : rpc.met_fault) continue;
      findings.report(
          "wrong echo", rpc.invoked,
          fmt::format("{} answered {} with {}", rpc.origin(), excerpt(rpc.request.dump()),
                      rpc.reply.empty() ? "nothing" : excerpt(rpc.reply)));
    }
  }
};

}  // namespace

std::unique_ptr<Workload> echo_workload(const Settings&) { return std::make_unique<Echo>(); }

}  // namespace lockstep::sim::maelstrom
