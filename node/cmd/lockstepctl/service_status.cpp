// `lockstepctl election status` and `messages status`: what every member reports about a service,
// and where the members disagree. docs/reference/services_api.md describes the responses.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/cmd/lockstepctl/commands.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

using Json = nlohmann::json;

// The part of a status that both services have. All constructors throw Json::exception.
struct ServiceStatus {
  explicit ServiceStatus(const Json& json)
      : node(json.at("node").get<std::uint32_t>()), role(json.at("role").get<std::string>()) {
    if (!json.at("leader").is_null()) leader = json.at("leader").get<std::uint32_t>();
  }

  [[nodiscard]] std::string leader_text() const {
    return leader ? std::to_string(*leader) : "none";
  }

  std::uint32_t node;
  std::string role;
  std::optional<std::uint32_t> leader;
  std::vector<std::string> cells;  // one for each of the service's own columns
};

std::string struck_in(const Json& list) {
  std::string text;
  for (const Json& one : list) {
    text += fmt::format("{}{} ({})", text.empty() ? "" : ", ", one.at("node").get<std::uint32_t>(),
                        one.at("offence").get<std::string>());
  }
  return text.empty() ? "-" : text;
}

struct ElectionStatus : ServiceStatus {
  static constexpr const char* target = "/v1/election/status";
  static constexpr const char* service = "election";
  static constexpr const char* description = "an election status";
  static constexpr std::array columns{"EPOCH", "TOKEN", "LEASE", "SCORE", "FAILURE", "STRUCK"};

  explicit ElectionStatus(const Json& json)
      : ServiceStatus(json), epoch(json.at("epoch").get<std::uint64_t>()) {
    const Json& token = json.at("token");
    const Json& lease = json.at("lease_ms");
    cells = {std::to_string(epoch),
             token.is_null() ? "-"
                             : fmt::format("{}.{}", token.at("epoch").get<std::uint64_t>(),
                                           token.at("number").get<std::uint64_t>()),
             lease.is_null() ? "-" : fmt::format("{:.1f} s", lease.get<double>() / 1000),
             fmt::format("{:.3f}", json.at("score").at("total").get<double>() / 1000),
             fmt::format("{:.1f} %", json.at("prediction").at("probability").get<double>() / 10),
             struck_in(json.at("struck"))};
  }

  [[nodiscard]] bool is_available() const { return leader.has_value(); }

  std::uint64_t epoch;
};

std::vector<std::string> disagreements_among(const std::vector<ElectionStatus>& statuses) {
  std::set<std::pair<std::uint64_t, std::uint32_t>> views;
  std::vector<std::string> leading, opinions, lines;
  for (const ElectionStatus& one : statuses) {
    views.emplace(one.epoch, one.leader.value_or(0));
    opinions.push_back(
        fmt::format("node {} says {} in epoch {}", one.node, one.leader_text(), one.epoch));
    if (one.role == "coordinator")
      leading.push_back(fmt::format("node {} in epoch {}", one.node, one.epoch));
  }
  if (leading.size() > 1) {
    lines.push_back(
        fmt::format("{} members say that they lead: {}; resources refuse all tokens but the newest",
                    leading.size(), fmt::join(leading, ", ")));
  }
  if (leading.empty()) lines.emplace_back("none of the reachable members is the leader");
  if (views.size() > 1) {
    lines.push_back(fmt::format("members disagree about the leader or the epoch: {}",
                                fmt::join(opinions, ", ")));
  }
  return lines;
}

struct MessageLogStatus : ServiceStatus {
  static constexpr const char* target = "/v1/lamport";
  static constexpr const char* service = "messages";
  static constexpr const char* description = "a message log status";
  static constexpr std::array columns{"CLOCK",      "MESSAGES", "WAITING",
                                      "VIOLATIONS", "SHOWN/S",  "P99"};

  explicit MessageLogStatus(const Json& json)
      : ServiceStatus(json),
        mode(json.at("mode").get<std::string>()),
        messages(json.at("log").at("messages").get<std::uint64_t>()) {
    const auto dropped = json.at("log").value("dropped", std::uint64_t{0});
    length = dropped == 0 ? messages : dropped + json.at("log").at("entries").get<std::uint64_t>();
    cells = {std::to_string(json.at("clock").get<std::uint64_t>()),
             std::to_string(messages),
             std::to_string(json.at("waiting").get<std::uint64_t>()),
             std::to_string(json.at("violations").get<std::uint64_t>()),
             fmt::format("{:.1f}", json.at("per_s").at("shown").get<double>()),
             fmt::format("{:.1f} ms", json.at("posts").at("p99_ms").get<double>())};
  }

  [[nodiscard]] bool is_available() const { return leader || mode != "replicated"; }

  std::string mode;
  std::uint64_t messages;
  std::uint64_t length = 0;  // includes the messages that the member has dropped
};

std::vector<std::string> disagreements_among(const std::vector<MessageLogStatus>& statuses) {
  std::set<std::string> modes;
  std::set<std::uint32_t> leaders;
  std::set<std::uint64_t> lengths;
  std::vector<std::string> views, logs, lines;
  for (const MessageLogStatus& one : statuses) {
    modes.insert(one.mode);
    leaders.insert(one.leader.value_or(0));
    lengths.insert(one.length);
    views.push_back(fmt::format("node {} says {}", one.node, one.leader_text()));
    logs.push_back(fmt::format("node {} shows {}", one.node, one.messages));
  }
  if (modes.size() > 1) lines.emplace_back("members run different modes; give all the same one");
  if (leaders.size() > 1)
    lines.push_back(fmt::format("members disagree about the leader: {}", fmt::join(views, ", ")));
  if (modes.contains("replicated") && leaders == std::set<std::uint32_t>{0})
    lines.emplace_back("none of the reachable members knows a leader");
  if (lengths.size() > 1)
    lines.push_back(fmt::format("the members' logs differ: {}", fmt::join(logs, ", ")));
  return lines;
}

// Appends the member's status and returns "", or returns the reason why there is no status.
template <class Service>
std::string append_status(const Heard& heard, std::vector<Service>& statuses) {
  const auto& [server, answer] = heard;
  if (answer.status == 0) return "unreachable: " + answer.error;
  if (answer.status != 200)
    return fmt::format("no {} ({}): {}", Service::service, answer.status, reason_in(answer));
  try {
    const Service one(Json::parse(answer.body));
    if (server.id != 0 && one.node != server.id)
      return fmt::format("says that it is node {}", one.node);
    statuses.push_back(one);
    return "";
  } catch (const Json::exception&) {
    return fmt::format("its response is not {}", Service::description);
  }
}

template <class Service>
int print_service_status(const Common& common) {
  std::vector<Service> statuses;
  std::vector<Said> responses;
  std::vector<std::vector<std::string>> table{{"ID", "SERVER", "ROLE", "LEADER"}};
  table[0].insert(table[0].end(), Service::columns.begin(), Service::columns.end());
  for (const Heard& heard : ask_everybody(common, Service::target)) {
    const std::string error = append_status(heard, statuses);
    responses.push_back({heard.server, error.empty() ? heard.answer.body : "", error});
    if (!error.empty()) {
      table.push_back({name_of(heard.server), heard.server.place.text(), error});
      continue;
    }
    const Service& one = statuses.back();
    table.push_back(
        {name_of(heard.server), heard.server.place.text(), one.role, one.leader_text()});
    table.back().insert(table.back().end(), one.cells.begin(), one.cells.end());
  }
  const std::vector<std::string> lines = disagreements_among(statuses);
  if (common.json) {
    print_as_json(responses, lines);
  } else {
    print_columns(table);
    for (const std::string& line : lines) fmt::print("{}\n", line);
  }
  return std::ranges::any_of(statuses, &Service::is_available) ? exit_ok : exit_failed;
}

}  // namespace

int election_status(const Common& common) { return print_service_status<ElectionStatus>(common); }

int messages_status(const Common& common) { return print_service_status<MessageLogStatus>(common); }

}  // namespace lockstep::ctl
