// The workload `lin-kv`: reads, writes and compare-and-set operations are linearizable.
#include "sim/check/linearizable.hpp"
#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

HistoryOperation register_operation(const Rpc& rpc, std::uint64_t id) {
  HistoryOperation operation = history_operation(rpc, id);
  operation.key = rpc.request["key"].dump();
  operation.found.reset();
  if (rpc.type() == "read") {
    operation.verb = "get";
    if (const Body value = rpc.replied("value"); !value.is_null()) operation.found = value.dump();
  } else if (rpc.type() == "write") {
    operation.verb = "put";
    operation.value = rpc.request["value"].dump();
  } else {
    operation.expected = rpc.request["from"].dump();
    operation.value = rpc.request["to"].dump();
  }
  return operation;
}

class LinKv final : public Workload {
 public:
  explicit LinKv(const Settings& settings)
      : keys_(settings.key_count.value_or(2), settings.max_writes_per_key) {}

  Body generate(Random& random) override {
    constexpr std::uint64_t values = 5;  // so few that many comparisons match
    if (random.below(2) == 0) return {{"type", "read"}, {"key", keys_.for_read(random)}};
    const std::uint64_t key = keys_.for_write(random).first, value = random.below(values);
    if (random.below(2) == 0) return {{"type", "write"}, {"key", key}, {"value", value}};
    return {{"type", "cas"}, {"key", key}, {"from", random.below(values)}, {"to", value}};
  }
  bool admit(const Body& request) override {
    const Body& type = member(request, "type");
    const auto has = [&](const char* key) { return !member(request, key).is_null(); };
    return has("key") && (type == "read" || (type == "write" && has("value")) ||
                          (type == "cas" && has("from") && has("to")));
  }
  const char* missing(const Rpc& rpc, const Body& reply) const override {
    return rpc.type() != "read" || reply.contains("value") ? nullptr : "the field 'value'";
  }
  bool is_result(const Rpc& rpc, const Body& code) const override {
    return (code == error_code::no_such_key && rpc.type() != "write") ||
           (code == error_code::precondition_failed && rpc.type() == "cas");
  }

  void check(const History& history, Findings& findings) const override {
    std::vector<HistoryOperation> operations;
    for (const Rpc& rpc : history) operations.push_back(register_operation(rpc, operations.size()));
    const Linearizability result = check_linearizable(operations);
    if (result.verdict == Verdict::undecided)
      findings.doubts.push_back("linearizability: " + result.text);
    if (result.verdict == Verdict::violated)
      findings.report("linearizability", history.at(result.stuck.value_or(0)).returned,
                      result.text);
  }

 private:
  KeyPool keys_;
};

}  // namespace

std::unique_ptr<Workload> lin_kv_workload(const Settings& settings) {
  return std::make_unique<LinKv>(settings);
}

}  // namespace lockstep::sim::maelstrom
