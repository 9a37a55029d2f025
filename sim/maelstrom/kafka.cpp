// The workload `kafka`: clients append to logs, poll them, and commit their positions.
#include <algorithm>
#include <map>
#include <set>

#include "sim/maelstrom/kafka_check.hpp"
#include "sim/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

bool all_items(const Body& items, bool (*holds)(const Body&)) {
  return std::all_of(items.begin(), items.end(), holds);
}
bool is_offset_map(const Body& value) { return value.is_object() && all_items(value, is_int64); }
bool is_pair(const Body& pair) { return pair.is_array() && pair.size() == 2 && is_int64(pair[0]); }
bool is_pair_list(const Body& pairs) { return is_list(pairs) && all_items(pairs, is_pair); }

class Kafka final : public Workload {
 public:
  explicit Kafka(const Settings& settings)
      : keys_(settings.key_count.value_or(10), settings.max_writes_per_key) {}

  // The `keys` of a poll or commit become `offsets` when the request is sent.
  Body generate(Random& random) override {
    const std::uint64_t kind = random.below(10);
    if (kind < 4) {
      const auto [key, message] = keys_.for_write(random);
      return {{"type", "send"}, {"key", std::to_string(key)}, {"msg", message}};
    }
    std::set<std::string> keys;
    for (auto count = random.between(1, 4); count > 0; --count)
      keys.insert(std::to_string(keys_.for_read(random)));
    const char* type = kind < 8 ? "poll" : kind < 9 ? "commit_offsets" : "list_committed_offsets";
    return {{"type", type}, {"keys", keys}};
  }

  bool complete(std::uint32_t client, Body& request) override {
    const bool polls = request["type"] == "poll";
    if (request.contains("offsets") || (!polls && request["type"] != "commit_offsets")) return true;
    Body offsets = Body::object();
    for (const Body& item : request["keys"]) {
      const auto key = item.get<std::string>();
      const std::int64_t next = positions_[client][key];
      if (polls || next > 0) offsets[key] = polls ? next : next - 1;
    }
    request.erase("keys");
    request["offsets"] = offsets;
    return !offsets.empty();
  }

  bool admit(const Body& request) override {
    const Body &type = member(request, "type"), &keys = member(request, "keys");
    if (type == "poll" || type == "commit_offsets")
      return is_offset_map(member(request, "offsets"));
    if (type == "list_committed_offsets")
      return keys.is_array() && all_items(keys, [](const Body& key) { return key.is_string(); });
    return type == "send" && member(request, "key").is_string() && request.contains("msg") &&
           admitted_.insert(request["key"].dump() + request["msg"].dump()).second;
  }

  const char* missing(const Rpc& rpc, const Body& reply) const override {
    if (rpc.type() == "send" && !is_int64(member(reply, "offset"))) return "an integer in 'offset'";
    if (rpc.type() == "list_committed_offsets" && !is_offset_map(member(reply, "offsets")))
      return "an object of integers in 'offsets'";
    const Body& messages = member(reply, "msgs");
    if (rpc.type() == "poll" && !(messages.is_object() && all_items(messages, is_pair_list)))
      return "an object with lists of [offset, message] in 'msgs'";
    return nullptr;
  }

  void succeeded(const Rpc& rpc) override {
    if (rpc.type() == "send") {
      std::int64_t& last = unpolled_[rpc.request["key"]];
      last = std::max(last, rpc.replied("offset").get<std::int64_t>());
    } else if (rpc.type() == "poll") {
      const Body messages = rpc.replied("msgs");
      for (const auto& [key, pairs] : messages.items()) {
        if (!pairs.empty()) positions_[rpc.client][key] = pairs.back()[0].get<std::int64_t>() + 1;
      }
    } else if (rpc.type() == "list_committed_offsets") {
      // The client starts again, as a consumer does that has been assigned these keys.
      for (const Body& key : rpc.request["keys"])
        positions_[rpc.client].erase(key.get<std::string>());
    }
  }

  bool has_final_requests() const override { return true; }

  // Each log is read from its start to its last acknowledged offset, through one of the nodes.
  std::optional<Body> final_request(std::uint32_t node, const Rpc* previous) override {
    Scan& scan = scans_[node];
    if (previous != nullptr && positions_[previous->client][scan.key] > scan.next &&
        previous->ok() && !member(previous->replied("msgs"), scan.key).empty()) {
      scan.next = positions_[previous->client][scan.key];
      scan.attempts = 0;
    }
    if (scan.next > scan.last || scan.attempts == final_poll_attempts) {
      if (unpolled_.empty()) return std::nullopt;
      scan = {unpolled_.begin()->first, unpolled_.begin()->second};
      unpolled_.erase(unpolled_.begin());
    }
    ++scan.attempts;
    return Body{{"type", "poll"}, {"offsets", Body::object({{scan.key, scan.next}})}};
  }

  void check(const History& history, Findings& findings) const override {
    check_logs(history, findings);
  }

 private:
  struct Scan {
    std::string key;
    std::int64_t last = -1, next = 0;
    int attempts = 0;  // at the offset `next`
  };
  using Offsets = std::map<std::string, std::int64_t>;

  KeyPool keys_;
  std::map<std::uint32_t, Offsets> positions_;  // by client: the next offsets to poll
  Offsets unpolled_;                            // the last offsets of logs without a final scan
  std::map<std::uint32_t, Scan> scans_;         // by node
  std::set<std::string> admitted_;
};

}  // namespace

std::unique_ptr<Workload> kafka_workload(const Settings& settings) {
  return std::make_unique<Kafka>(settings);
}

}  // namespace lockstep::sim::maelstrom
