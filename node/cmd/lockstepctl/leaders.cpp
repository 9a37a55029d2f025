#include "node/cmd/lockstepctl/leaders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <functional>
#include <map>

namespace lockstep::ctl {
namespace {

// "node 4 leads the election and the store, nobody the messages"
std::string who_leads_what(const Status::Leaders& leaders) {
  std::map<std::uint32_t, std::vector<std::string>, std::greater<>> offices;
  for (const auto& [office, id] : leaders.offices) offices[id].push_back("the " + office);
  std::string text;
  for (const auto& [id, led] : offices) {
    const std::string who = id == 0 ? "nobody" : fmt::format("node {}", id);
    text += text.empty() ? who + " leads " : ", " + who + " ";
    text += fmt::format("{}{}{}", fmt::join(led.begin(), led.end() - 1, ", "),
                        led.size() > 1 ? " and " : "", led.back());
  }
  return leaders.why.empty() ? text : text + ": " + leaders.why;
}

}  // namespace

Leadership leadership_of(const std::vector<Status>& members) {
  std::map<std::string, std::vector<std::uint32_t>> views;
  std::map<std::string, std::uint32_t> named;  // by office
  const Status::Leaders* fullest = nullptr;    // not every member need keep messages
  bool agreed = true;
  for (const Status& member : members) {
    if (!member.leaders) continue;
    const Status::Leaders& said = *member.leaders;
    views[who_leads_what(said)].push_back(member.id);
    agreed = agreed && (said.one || !said.meant_as_one);
    for (const auto& [office, id] : said.offices)
      agreed = agreed && id != 0 && named.emplace(office, id).first->second == id;
    if (fullest == nullptr || fullest->offices.size() < said.offices.size()) fullest = &said;
  }
  if (fullest == nullptr) return {};
  if (agreed) return {who_leads_what(*fullest), {}};
  Leadership found;
  for (const auto& [view, ids] : views) {
    const std::string whose =
        fmt::format("as seen by node{} {}: ", ids.size() > 1 ? "s" : "", fmt::join(ids, ", "));
    found.disagreements.push_back(
        fmt::format("not one leader; {}{}", views.size() > 1 ? whose : "", view));
  }
  return found;
}

}  // namespace lockstep::ctl
