// The workloads `broadcast` and `g-set`: every acknowledged element reaches every node.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/maelstrom/topology.hpp"
#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

struct Element {
  const Rpc* add = nullptr;
  std::optional<Instant> known = {};  // when it was first acknowledged or read
  Instant last_missed = {};           // the start of the last read that lacked it
  const Rpc* last_seen_by = nullptr;
};
using Elements = std::map<std::int64_t, Element>;

void add_stable_latencies(const Elements& elements, Findings& findings) {
  std::vector<std::int64_t> latencies;
  for (const auto& [value, element] : elements) {
    if (element.known)
      latencies.push_back(std::max(element.last_missed - *element.known, Duration()).ns());
  }
  if (latencies.empty()) return;
  std::sort(latencies.begin(), latencies.end());
  for (const auto& [name, percent] :
       {std::pair{"p50", 50U}, {"p95", 95U}, {"p99", 99U}, {"max", 100U}}) {
    const std::size_t rank = std::min(latencies.size() * percent / 100, latencies.size() - 1);
    findings.metrics.emplace_back(fmt::format("stable_latency_{}_ms", name),
                                  Duration(latencies[rank]).milliseconds());
  }
}

class GrowingSet final : public Workload {
 public:
  explicit GrowingSet(const Settings& settings) : settings_(settings) {}

  Body generate(Random& random) override {
    if (random.below(2) == 0) return {{"type", "read"}};
    return {{"type", add_type_}, {element_key_, next_element_++}};
  }
  bool admit(const Body& request) override {
    const Body& element = member(request, element_key_);
    if (member(request, "type") != add_type_) return member(request, "type") == "read";
    return element.is_number_integer() && admitted_.insert(element.get<std::int64_t>()).second;
  }
  std::optional<Body> setup_request() const override {
    if (!is_broadcast_) return std::nullopt;
    return Body{{"type", "topology"}, {"topology", make_topology(settings_)}};
  }
  const char* missing(const Rpc& rpc, const Body& reply) const override {
    if (rpc.type() != "read" || (reply.contains(list_key_) && is_list(reply[list_key_])))
      return nullptr;
    return is_broadcast_ ? "a list in 'messages'" : "a list in 'value'";
  }
  bool has_final_requests() const override { return true; }

  void check(const History& history, Findings& findings) const override {
    Elements elements;
    for (const Rpc& rpc : history) {
      if (rpc.type() != add_type_) continue;
      Element& element = elements[rpc.request[element_key_].get<std::int64_t>()] = {&rpc};
      if (rpc.ok()) element.known = rpc.returned;
    }
    for (const Rpc& rpc : history) {
      if (rpc.type() != "read" || !rpc.ok()) continue;
      note_present(rpc, elements, findings);
      note_absent(rpc, elements, findings);
    }
    add_stable_latencies(elements, findings);
  }

 private:
  void note_present(const Rpc& read, Elements& elements, Findings& findings) const {
    for (const Body& value : read.replied(list_key_)) {
      const auto found =
          value.is_number_integer() ? elements.find(value.get<std::int64_t>()) : elements.end();
      if (found == elements.end() || found->second.add->invoked > read.returned) {
        findings.report("unwritten value", read.returned,
                        fmt::format("{} returned {}, which no client had sent", read.origin(),
                                    excerpt(value.dump())));
        continue;
      }
      Element& element = found->second;
      element.last_seen_by = &read;
      element.known = std::min(element.known.value_or(read.returned), read.returned);
    }
  }

  static void note_absent(const Rpc& read, Elements& elements, Findings& findings) {
    for (auto& [value, element] : elements) {
      if (element.last_seen_by == &read) continue;
      element.last_missed = std::max(element.last_missed, read.invoked);
      if (!read.is_final || !element.add->ok()) continue;
      findings.report("lost value", element.add->returned,
                      fmt::format("{} acknowledged {}, but the final read from {} lacks it",
                                  element.add->origin(), value, read.origin()));
    }
  }

  const Settings& settings_;
  bool is_broadcast_ = settings_.workload == "broadcast";
  std::string add_type_ = is_broadcast_ ? "broadcast" : "add";
  std::string element_key_ = is_broadcast_ ? "message" : "element";
  std::string list_key_ = is_broadcast_ ? "messages" : "value";
  std::int64_t next_element_ = 0;
  std::set<std::int64_t> admitted_;
};

}  // namespace

std::unique_ptr<Workload> set_workload(const Settings& settings) {
  return std::make_unique<GrowingSet>(settings);
}

}  // namespace lockstep::sim::maelstrom
