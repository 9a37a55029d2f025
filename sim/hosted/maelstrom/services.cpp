#include "sim/hosted/maelstrom/services.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::sim::maelstrom {

namespace {

constexpr std::uint64_t greatest_lag = 31;  // of a read from seq-kv, in writes

std::string error_members(int code, const std::string& text) {
  return fmt::format(R"("type":"error","code":{},"text":{})", code, Body(text).dump());
}

// Applies a request to one key's value, and returns the members of the reply.
std::string apply_request(const std::string& request, std::optional<std::string>& value) {
  const Body type = Body::parse(member_text(request, "type"));
  if (type == "write") {
    value = member_text(request, "value");
    return R"("type":"write_ok")";
  }
  if (type != "read" && type != "cas")
    return error_members(error_code::not_supported, "the type must be read, write or cas");
  if (!value && (type == "read" || member_text(request, "create_if_not_exists") != "true"))
    return error_members(error_code::no_such_key, "key does not exist");
  if (type == "read") return R"("type":"read_ok","value":)" + *value;
  const std::string from = member_text(request, "from");
  if (value && *value != from && Body::parse(*value) != Body::parse(from)) {
    return error_members(error_code::precondition_failed,
                         fmt::format("current value {} is not {}", *value, from));
  }
  value = member_text(request, "to");
  return R"("type":"cas_ok")";
}

}  // namespace

bool is_service(std::string_view name) {
  return name == "lin-kv" || name == "seq-kv" || name == "lww-kv" || name == "lin-tso";
}

bool is_service_request(const Message& message) {
  const Body type = Body::parse(member_text(message.body, "type"));
  return message.dest == "lin-tso" ? type == "ts"
                                   : type == "read" || type == "write" || type == "cas";
}

Message Services::answer(const Message& request) {
  const std::string key = Body::parse(member_text(request.body, "key")).dump();
  std::string members;
  if (request.dest == "lin-kv")
    members = apply_request(request.body, linearizable_[key]);
  else if (request.dest == "seq-kv")
    members = sequential(request, key);
  else if (request.dest == "lww-kv")
    members = last_write_wins(request, key);
  else if (member_text(request.body, "type") == R"("ts")")
    members = fmt::format(R"("type":"ts_ok","ts":{})", timestamp_++);
  else
    members = error_members(error_code::not_supported, "the type must be ts");
  return {request.dest, request.src,
          fmt::format(R"({{{},"in_reply_to":{}}})", members, member_text(request.body, "msg_id"))};
}

// A request that changes nothing may act on an older state, but never on one older than its caller
// has seen. Every other request acts on the latest state.
std::string Services::sequential(const Message& request, const std::string& key) {
  const std::uint64_t oldest = latest_ - std::min(latest_, greatest_lag);
  std::uint64_t& seen = seen_by_[request.src];
  seen = std::max(seen, oldest);
  seen += random_.below(latest_ - seen + 1);

  std::deque<Stamped>& versions = versions_[key];
  if (versions.empty()) versions.emplace_back();
  while (versions.size() > 1 && versions[1].time <= oldest) versions.pop_front();
  const auto visible = std::find_if(versions.rbegin(), versions.rend(),
                                    [&](const Stamped& version) { return version.time <= seen; });
  Stored value = visible->value;
  std::string reply = apply_request(request.body, value);
  if (value == visible->value) return reply;

  value = versions.back().value;
  reply = apply_request(request.body, value);
  seen = ++latest_;
  versions.push_back({latest_, std::move(value)});
  return reply;
}

// Each request goes to a random replica. Before every second one, a replica updates the other.
std::string Services::last_write_wins(const Message& request, const std::string& key) {
  if (const std::uint64_t sender = random_.below(4); sender < replicas_.size()) {
    Replica &from = replicas_[sender], &to = replicas_[1 - sender];
    to.clock = std::max(to.clock, from.clock);
    for (const std::string& changed : std::exchange(from.unsent, {})) {
      if (from.values[changed].time > to.values[changed].time)
        to.values[changed] = from.values[changed];
    }
  }
  const std::uint64_t index = random_.below(replicas_.size());
  Replica& replica = replicas_[index];
  Stamped& entry = replica.values[key];
  const Stored before = entry.value;
  std::string reply = apply_request(request.body, entry.value);
  if (entry.value != before) {
    entry.time = ++replica.clock * replicas_.size() + index;  // no two writes tie
    replica.unsent.insert(key);
  }
  return reply;
}

}  // namespace lockstep::sim::maelstrom
