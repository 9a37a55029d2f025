// The workload `unique-ids`: no two replies contain the same id.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// Parsing rounds integers of more than 64 bits to floating-point numbers.
bool may_be_rounded(const Body& value) {
  if (!value.is_structured()) return value.is_number_float();
  return std::any_of(value.begin(), value.end(), may_be_rounded);
}

class UniqueIds final : public Workload {
 public:
  Body generate(Random&) override { return {{"type", "generate"}}; }
  bool admit(const Body& request) override { return member(request, "type") == "generate"; }
  const char* missing(const Rpc&, const Body& reply) const override {
    return reply.contains("id") ? nullptr : "the field 'id'";
  }

  void check(const History& history, Findings& findings) const override {
    std::map<std::string, const Rpc*> first_use;
    for (const Rpc& rpc : history) {
      if (!rpc.ok()) continue;
      const Body id = rpc.replied("id");
      const std::string text = may_be_rounded(id) ? member_text(rpc.reply, "id") : id.dump();
      const auto [first, is_new] = first_use.emplace(text, &rpc);
      if (is_new) continue;
      return findings.report("duplicate id", rpc.returned,
                             fmt::format("{} and {} both generated {}", first->second->origin(),
                                         rpc.origin(), excerpt(text)));
    }
  }
};

}  // namespace

std::unique_ptr<Workload> unique_ids_workload(const Settings&) {
  return std::make_unique<UniqueIds>();
}

}  // namespace lockstep::sim::maelstrom
