#include "sim/hosted/administration/requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <vector>

#include "sim/hosted/checks/standard_checks.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/connections.hpp"

namespace lockstep::hosted {
namespace {

bool is_declared(const Description& description, std::string_view request) {
  return std::ranges::count(description.administration, request) > 0;
}

std::set<std::uint32_t> read_node_list(sim::Reader& arguments, const char* key,
                                       std::uint32_t nodes) {
  std::set<std::uint32_t> numbers;
  if (const auto list = arguments.take(key)) {
    for (const sim::Value& item : list->items())
      numbers.insert(sim::read_node(item, nodes).value());
  }
  return numbers;
}

std::string read_joint_change(sim::Reader& arguments, std::uint32_t nodes) {
  const auto added = read_node_list(arguments, "add", nodes);
  const auto removed = read_node_list(arguments, "remove", nodes);
  if (added.empty() && removed.empty())
    arguments.fail("the membership change is empty; list nodes to 'add' or to 'remove'");
  for (const std::uint32_t node : added) {
    if (removed.contains(node))
      arguments.fail(fmt::format("n{} is both added and removed; list it once", node));
  }
  return fmt::format(R"({{"add":[{}],"remove":[{}]}})", fmt::join(added, ","),
                     fmt::join(removed, ","));
}

std::string read_standard_arguments(const std::string& verb, sim::Reader& arguments,
                                    std::uint32_t nodes) {
  if (verb == "compact" || verb == stop_removed) return "";
  if (verb == "change_voters") return read_joint_change(arguments, nodes);
  const char* key = verb == "transfer_leadership" ? "to" : "node";
  return fmt::format(R"({{"{}":{}}})", key, sim::read_node(arguments.need(key), nodes).value());
}

}  // namespace

std::string_view administration_kind(std::string_view request) {
  if (request == "add_voter" || request == "remove_voter" || request == "change_voters")
    return membership;
  if (request == "transfer_leadership") return transfers;
  return request == "compact" ? compaction : "";
}

bool changes_voters(const Description& description) {
  return std::ranges::any_of(description.administration, [](const std::string& request) {
    return administration_kind(request) == membership;
  });
}

bool has_initial_voters(const Description& description) {
  return changes_voters(description) &&
         std::ranges::any_of(description.settings, [](const Field& setting) {
           return setting.name == initial_voters && setting.kind == Field::Kind::integer;
         });
}

void complete_administration(Description& description) {
  for (const std::string& request : description.administration) {
    if (std::ranges::count(description.administration, request) > 1)
      throw std::invalid_argument("'administration' lists '" + request + "' twice; remove one");
    if (!administration_kind(request).empty()) continue;
    throw std::invalid_argument(
        sim::in_quotes(request) + " is not a standard request for 'administration'; " +
        sim::suggestion(request, {"add_voter", "remove_voter", "change_voters",
                                  "transfer_leadership", "compact"}));
  }
  const bool reports_members =
      description.checks && std::ranges::any_of(description.checks->all, &StandardCheck::is_raft);
  if (changes_voters(description) && !reports_members) {
    throw std::invalid_argument(
        "membership changes need the notices 'members_changed' and 'committed'; declare the raft "
        "check");
  }
  if (description.byzantine && (description.connections || description.folders)) {
    throw std::invalid_argument(
        "a Byzantine protocol can have neither connections nor folders; remove that declaration");
  }
  if (const auto& settings = description.connections) {
    for (const Duration delay : {settings->detect_within, settings->reopen_within}) {
      if (delay < milliseconds(1) || delay > seconds(3600))
        throw std::invalid_argument("detect_within and reopen_within must be from 1 ms to 1 h");
    }
  }
  std::erase_if(description.requests, [&](const PayloadType& request) {
    return is_declared(description, request.name) ||
           (description.connections && sim::is_connection_event({request.name}));
  });
}

void add_administration(const Description& description, sim::ProtocolFormat& format) {
  if (description.administration.empty()) return;
  std::vector<std::string> verbs = description.administration;
  if (changes_voters(description)) verbs.emplace_back(stop_removed);
  format.verbs.insert(format.verbs.end(), verbs.begin(), verbs.end());
  format.read_arguments = [verbs, read_other = format.read_arguments](const std::string& verb,
                                                                      sim::Reader& arguments,
                                                                      std::uint32_t nodes) {
    return std::ranges::count(verbs, verb) > 0 ? read_standard_arguments(verb, arguments, nodes)
                                               : read_other(verb, arguments, nodes);
  };
}

}  // namespace lockstep::hosted
