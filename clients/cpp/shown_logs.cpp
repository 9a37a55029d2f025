#include "clients/cpp/shown_logs.hpp"

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <set>

namespace lockstep::node {

std::string origin_text(const lamport::Origin& origin) {
  return fmt::format("{}.{}", origin.client.value(), origin.sequence.value());
}

std::optional<lamport::Stamp> stamp_in(const nlohmann::json& json) {
  const auto stamp = json.find("stamp");
  if (stamp == json.end()) return std::nullopt;
  const auto time = stamp->find("time"), node = stamp->find("node");
  if (time == stamp->end() || node == stamp->end() || !time->is_number_unsigned() ||
      !node->is_number_unsigned())
    return std::nullopt;
  return lamport::Stamp{lamport::LamportTime(time->get<std::uint64_t>()),
                        NodeId(node->get<std::uint32_t>())};
}

std::string ShownLog::next_page() const {
  return fmt::format("/v1/messages?limit=1000&after={}.{}", after.time.value(), after.node.value());
}

bool ShownLog::add_page(const nlohmann::json& page) {
  if (!page.contains("messages") || !page.contains("more")) return false;
  const lamport::Stamp before = after;
  for (const auto& message : page["messages"]) {
    const auto stamp = stamp_in(message);
    if (!stamp || !message.contains("origin") || !message["origin"].is_string()) return false;
    lines.push_back({*stamp, message["origin"].get<std::string>()});
    after = std::max(after, *stamp);
  }
  whole = page["more"] == false;
  return whole || before < after;
}

LogFlaws flaws_in(const std::vector<ShownLog>& logs, std::span<const Receipt> receipts) {
  struct Seen {
    std::set<std::size_t> members;
    std::set<lamport::Stamp> stamps;
    bool twice = false, behind_later = false;
  };
  std::map<std::string, Seen> all;
  for (std::size_t member = 0; member < logs.size(); ++member) {
    lamport::Stamp before;
    for (const auto& [stamp, origin] : logs[member].lines) {
      Seen& seen = all[origin];
      if (!seen.members.insert(member).second) seen.twice = true;
      if (stamp <= before) seen.behind_later = true;
      seen.stamps.insert(stamp);
      before = stamp;
    }
  }
  LogFlaws flaws;
  for (const Receipt& receipt : receipts) {
    const Seen& seen = all[receipt.origin];
    if (seen.members.empty()) {
      ++flaws.lost;
      continue;
    }
    flaws.differ += seen.members.size() < logs.size() || seen.stamps.size() > 1;
    flaws.twice += seen.twice;
    flaws.out_of_order += seen.behind_later || *seen.stamps.begin() <= receipt.cause;
  }
  return flaws;
}

}  // namespace lockstep::node
