// The workload `kafka`: clients append to logs, poll them, and commit their positions.
#include <algorithm>
#include <map>
#include <set>

#include "sim/hosted/maelstrom/kafka_check.hpp"
#include "sim/hosted/maelstrom/workload.hpp"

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
      : nodes_(settings.nodes),
        keys_(settings.key_count.value_or(10), settings.max_writes_per_key) {}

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
      note_offset(rpc.request["key"], rpc.replied("offset").get<std::int64_t>());
    } else if (rpc.type() == "poll") {
      const Body messages = rpc.replied("msgs");
      for (const auto& [key, pairs] : messages.items()) {
        if (pairs.empty()) continue;
        const auto last = pairs.back()[0].get<std::int64_t>();
        positions_[rpc.client][key] = last + 1;
        if (!rpc.is_final) note_offset(key, last);
      }
    } else if (rpc.type() == "commit_offsets") {
      for (const auto& [key, offset] : rpc.request["offsets"].items())
        logs_[key].commits.add(rpc, offset);
    } else if (rpc.type() == "list_committed_offsets") {
      // The client starts again, as a consumer does that has been assigned these keys.
      for (const Body& key : rpc.request["keys"])
        positions_[rpc.client].erase(key.get<std::string>());
    }
  }

  bool has_final_requests() const override { return true; }

  // Each node polls each log from its start to its last known offset, and lists its commit.
  std::optional<Body> final_request(std::uint32_t node, const Rpc* previous) override {
    Scan& scan = scans_.try_emplace(node, Scan{logs_.begin()}).first->second;
    if (previous != nullptr && !may_continue_after(*previous)) return std::nullopt;
    if (previous != nullptr && previous->ok()) advance(scan, *previous);
    for (; scan.log != logs_.end(); scan = {std::next(scan.log)}) {
      const auto& [key, log] = *scan.log;
      if (scan.attempts == final_poll_attempts) continue;
      if (scan.next <= log.last)
        return Body{{"type", "poll"}, {"offsets", Body::object({{key, scan.next}})}};
      if (!scan.listed && log.commits.lowest_at(node) > 0)
        return Body{{"type", "list_committed_offsets"}, {"keys", Body::array({key})}};
    }
    return std::nullopt;
  }

  void check(const History& history, Findings& findings) const override {
    check_logs(history, findings);
    require_final_reads(history, nodes_, findings);
  }

 private:
  struct Log {
    std::int64_t last = -1;    // the highest offset that was acknowledged or polled
    CommittedOffsets commits;  // only the acknowledged ones
  };
  struct Scan {
    std::map<std::string, Log>::const_iterator log;
    std::int64_t next = 0;
    bool listed = false;
    int attempts = 0;  // replies in a row that brought no progress
  };
  using Offsets = std::map<std::string, std::int64_t>;

  void note_offset(const std::string& key, std::int64_t offset) {
    logs_[key].last = std::max(logs_[key].last, offset);
  }

  static void advance(Scan& scan, const Rpc& answered) {
    const auto& [key, log] = *scan.log;
    ++scan.attempts;
    if (answered.type() != "poll") {
      scan.listed = listed_offset(answered, key) >= log.commits.lowest_at(answered.node);
      return;
    }
    const Body messages = answered.replied("msgs");
    const Body& pairs = member(messages, key);
    if (pairs.empty() || pairs.back()[0].get<std::int64_t>() < scan.next) return;
    scan.next = pairs.back()[0].get<std::int64_t>() + 1;
    scan.attempts = 0;
  }

  std::uint32_t nodes_;
  KeyPool keys_;
  std::map<std::uint32_t, Offsets> positions_;  // by client: the next offsets to poll
  std::map<std::string, Log> logs_;
  std::map<std::uint32_t, Scan> scans_;  // by node
  std::set<std::string> admitted_;
};

}  // namespace

std::unique_ptr<Workload> kafka_workload(const Settings& settings) {
  return std::make_unique<Kafka>(settings);
}

}  // namespace lockstep::sim::maelstrom
