// The workload `unique-ids`: no two replies contain the same id.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/hosted/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// Equal for equal values. Parsing would round integers of more than 64 bits, so long integers are
// turned into strings first. A prefix keeps real strings apart from those.
std::string canonical_id(std::string_view json) {
  constexpr std::size_t exact_digits = 18;
  std::string marked;
  while (!json.empty()) {
    std::size_t length = 1;
    if (json.front() == '"') {
      while (json[length] != '"') length += json[length] == '\\' ? 2U : 1U;
      marked += fmt::format("\"s{}", json.substr(1, length++));
    } else {
      length = std::clamp(json.find_first_of("[]{},:"), length, json.size());
      const std::string_view token = json.substr(0, length);
      const bool is_long = length > exact_digits && token.find_first_of(".eE") == token.npos;
      marked += is_long ? fmt::format("\"{}\"", token) : std::string(token);
    }
    json.remove_prefix(length);
  }
  return Body::parse(marked).dump();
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
      const std::string text = member_text(rpc.reply, "id");
      const auto [first, is_new] = first_use.emplace(canonical_id(text), &rpc);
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
