// `lockstepctl status`: what every member says, beside one another, and where they disagree.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/leaders.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

struct Row {
  Known server;
  std::optional<Status> status;
  std::string why;  // there is none
};

std::vector<Row> all_rows(const Common& common, const std::vector<Known>& members) {
  std::vector<Row> rows;
  for (const Heard& heard : ask_everybody(common, members, "/v1/status")) {
    Row row{heard.server, std::nullopt, why_nothing(heard.answer)};
    if (heard.answer.status == 200) row.status = parse_status(heard.answer.body);
    if (row.status && row.server.id != 0 && row.status->id != row.server.id) {
      row.why = fmt::format("says that it is node {}", row.status->id);
      row.status.reset();
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

std::vector<std::string> disagreements(const std::vector<Row>& rows) {
  std::vector<std::string> lines;
  std::set<std::uint64_t> terms;
  std::set<std::uint32_t> followed;
  std::string leaders, opinions;
  std::size_t leading = 0;
  for (const Row& row : rows) {
    if (!row.status) continue;
    const Status& status = *row.status;
    terms.insert(status.term);
    followed.insert(status.leader.value_or(0));
    const auto list = [](std::string& to, const std::string& item) {
      to += (to.empty() ? "" : ", ") + item;
    };
    list(opinions,
         fmt::format("node {} says {}", status.id,
                     status.leader ? fmt::format("{} in term {}", *status.leader, status.term)
                                   : fmt::format("none in term {}", status.term)));
    if (status.role != "leader") continue;
    ++leading;
    list(leaders, fmt::format("node {} in term {}", status.id, status.term));
  }
  if (leading > 1) {
    lines.push_back(
        fmt::format("{} members say that they lead: {}; only the one of the highest "
                    "term can commit",
                    leading, leaders));
  }
  if (leading == 0) lines.emplace_back("none of the reachable members is the leader");
  if (terms.size() > 1 || followed.size() > 1)
    lines.push_back("members disagree about the leader or the term: " + opinions);
  return lines;
}

std::string uptime(double uptime_seconds) {
  const auto whole = static_cast<std::uint64_t>(std::max(uptime_seconds, 0.0));
  if (whole < 120) return fmt::format("{} s", whole);
  if (whole < 7200) return fmt::format("{} min", whole / 60);
  if (whole < 172800) return fmt::format("{} h", whole / 3600);
  return fmt::format("{} d", whole / 86400);
}

using Cells = std::vector<std::string>;

Cells cells_of(const Status& status, const Place& place, std::uint64_t highest_commit) {
  return {fmt::format("{}", status.id),
          place.text(),
          status.role,
          fmt::format("{}", status.term),
          status.leader ? fmt::format("{}", *status.leader) : "none",
          fmt::format("{}", status.last),
          fmt::format("{}", status.commit),
          fmt::format("{}", status.applied),
          fmt::format("{}", highest_commit - std::min(highest_commit, status.applied)),
          fmt::format("{}/{}", status.connected, status.members.size() - 1),
          uptime(status.uptime_seconds),
          fmt::format("{:.2f} ms", status.sync_p99_ms)};
}

void print_table(const std::vector<Row>& rows, const std::vector<std::string>& lines) {
  std::uint64_t highest = 0;
  for (const Row& row : rows) highest = std::max(highest, row.status ? row.status->commit : 0);
  std::vector<Cells> table{{"ID", "SERVER", "ROLE", "TERM", "LEADER", "LAST", "COMMIT", "APPLIED",
                            "LAG", "PEERS", "UPTIME", "DISK P99"}};
  for (const Row& row : rows) {
    table.push_back(row.status ? cells_of(*row.status, row.server.place, highest)
                               : Cells{name_of(row.server), row.server.place.text(),
                                       "unreachable: " + row.why});
  }
  print_columns(table);
  for (const std::string& line : lines) fmt::print("{}\n", line);
}

bool is_worse(const nlohmann::json& health, const nlohmann::json& other) {
  const auto rank = [](const nlohmann::json& one) {
    const auto figure = one.value("failures_tolerated", nlohmann::json());
    // An older version does not report the contents.
    return std::tuple(figure.is_number_unsigned() ? figure.get<std::uint64_t>() : UINT64_MAX,
                      one.value("healthy", nlohmann::json()) == true, !one.contains("contents"));
  };
  return other.is_null() || rank(health) < rank(other);
}

// The health in a member's status can be a second old, so all members are asked to poll again.
// Returns the worst answer, preferring the leader's, or null if all members run an older version.
nlohmann::json lowest_health(const Common& common, const std::vector<Row>& rows) {
  std::vector<const Status*> asked;
  std::vector<Question> questions;
  for (const bool leads : {true, false}) {
    for (const Row& row : rows) {
      if (!row.status || (row.status->role == "leader") != leads) continue;
      asked.push_back(&*row.status);
      questions.push_back({.place = row.server.place, .target = "/v1/status?fresh"});
    }
  }
  nlohmann::json lowest;
  if (asked.empty()) return lowest;
  const std::vector<Answer> answers = ask(questions, common.timeout, common.timeout);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const std::string& body = answers[i].status == 200 ? answers[i].body : asked[i]->json;
    auto json = nlohmann::json::parse(body, nullptr, false);
    if (!json.contains("health") || !json["health"].is_object()) continue;
    if (!is_worse(json["health"], lowest)) continue;
    lowest = std::move(json["health"]);
    lowest["member"] = asked[i]->id;
  }
  return lowest;
}

void print_json(const std::vector<Row>& rows, const std::vector<std::string>& lines,
                const nlohmann::json& health) {
  std::vector<Said> members;
  for (const Row& row : rows)
    members.push_back({row.server, row.status ? row.status->json : "", row.why});
  print_as_json(members, lines, R"(,"health":)" + health.dump());
}

void print_health(nlohmann::json health) {
  if (health.is_null()) return;
  const nlohmann::json figure = health["failures_tolerated"];
  if (!figure.is_number())
    return fmt::print(
        "redundancy unknown: the cluster is not bootstrapped, or is being upgraded\n");
  fmt::print("{}: {} more {} may fail\n", health["healthy"] == true ? "healthy" : "not healthy",
             figure.dump(), figure == 1 ? "member" : "members");
  for (const auto& problem : health["problems"]) {
    if (problem.is_string()) fmt::print("  {}\n", node::one_line(problem.get<std::string>()));
  }
  const nlohmann::json& services = health["by_service"];
  const auto differs = [&](const nlohmann::json& one) { return one != figure; };
  if (!services.is_object() || std::none_of(services.begin(), services.end(), differs)) return;
  std::string list;
  for (const auto& one : services.items())
    list += fmt::format("{}{} {}", list.empty() ? "" : ", ", one.key(), one.value().dump());
  fmt::print("  failures tolerated by each service: {}\n", node::one_line(list));
}

void print_contents(const nlohmann::json& health) {
  if (health.is_null()) return;
  const nlohmann::json contents = health.value("contents", nlohmann::json());
  std::string list;
  for (const auto& one : contents.items()) {
    if (!one.value().contains("state") || !one.value()["state"].is_string()) continue;
    std::string state = one.value()["state"].get<std::string>();
    std::replace(state.begin(), state.end(), '_', ' ');
    const nlohmann::json age = one.value().value("age_seconds", nlohmann::json());
    if (state == "equal" && age.is_number()) state += fmt::format(" {} s ago", age.dump());
    list += fmt::format("{}{} {}", list.empty() ? "" : ", ", one.key(), state);
  }
  fmt::print("contents: {}\n", list.empty() ? "not compared" : node::one_line(list));
}

int status(const Common& common) {
  const Servers servers = find_servers(common);
  const std::vector<Row> rows = all_rows(common, servers.members);
  std::vector<std::string> lines = disagreements(rows);
  std::vector<Status> said;
  for (const Row& row : rows) {
    if (row.status) said.push_back(*row.status);
  }
  const Leadership leadership = leadership_of(said);
  if (lines.empty() && !common.json && !leadership.agreed.empty()) lines = {leadership.agreed};
  lines.insert(lines.end(), leadership.disagreements.begin(), leadership.disagreements.end());
  for (const Known& former : servers.former)
    lines.push_back(fmt::format(
        "member {} at {} has left the cluster; stop it, and remove its address from the servers",
        former.id, former.place.text()));
  const nlohmann::json health = lowest_health(common, rows);
  common.json ? print_json(rows, lines, health) : print_table(rows, lines);
  if (!common.json) {
    print_contents(health);
    print_health(health);
  }
  const bool led = std::any_of(rows.begin(), rows.end(),
                               [](const Row& row) { return row.status && row.status->leader; });
  return led ? exit_ok : exit_failed;
}

}  // namespace

Word status_word(const Common& common) {
  Word word("status", "Show the status of every member");
  asks_servers(word, common, [&] { return status(common); });
  return word;
}

}  // namespace lockstep::ctl
