#include "sim/check/operations.hpp"

#include <algorithm>
#include <optional>
#include <unordered_map>

#include "core/base/check.hpp"
#include "sim/base/member_name.hpp"
#include "sim/check/operation_label.hpp"

namespace lockstep::sim {

namespace {

using Status = HistoryOperation::Outcome;

std::optional<std::string_view> view(const std::optional<std::string>& text) {
  return text ? std::optional<std::string_view>(*text) : std::nullopt;
}

std::string as_quoted(const std::optional<std::string>& text) {
  if (!text) return "absent";
  return text->size() <= 60
             ? "\"" + *text + "\""
             : "\"" + text->substr(0, 60) + "…\" (" + std::to_string(text->size()) + " bytes)";
}

}  // namespace

bool says_nothing(const HistoryOperation& operation) {
  if (operation.outcome == Status::failed) return true;
  if (operation.outcome != Status::unknown) return false;
  return operation.is("get") ||
         (operation.is("txn") &&
          std::none_of(operation.parts.begin(), operation.parts.end(),
                       [](const HistoryOperation::Part& part) { return part.writes; }));
}

std::vector<KeyPart> by_key(std::span<const HistoryOperation> history) {
  std::vector<KeyPart> parts;
  std::unordered_map<std::string_view, std::size_t> place;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (says_nothing(history[i])) continue;
    const auto [it, fresh] = place.try_emplace(history[i].key, parts.size());
    if (fresh) parts.push_back({history[i].key, {}});
    parts[it->second].operations.push_back(i);
  }
  return parts;
}

Cell::Action cell_action(const HistoryOperation& operation, Cell& cell) {
  using Kind = Cell::Action::Kind;
  if (operation.is("get")) return {Kind::read, cell.number(view(operation.found)), 0};
  if (operation.is("put")) return {Kind::write, 0, cell.number(operation.value)};
  if (operation.is("delete")) return {Kind::write, 0, Cell::absent};
  if (operation.is("append")) return {Kind::append, 0, cell.number(operation.value)};
  check(operation.is("cas"), "a key-value operation is put, get, delete, append or cas");
  const std::uint32_t expected = cell.number(view(operation.expected));
  if (operation.outcome == Status::ok && !operation.swapped) return {Kind::no_swap, expected, 0};
  return {Kind::swap, expected, cell.number(operation.value)};
}

std::string in_words(const HistoryOperation& operation) {
  const std::string& verb = operation.verb;
  const bool known = operation.outcome == Status::ok;
  std::string text = verb;
  for (const HistoryOperation::Part& part : operation.parts) {
    text += (part.writes ? " write " : " read ") + part.key;
    if (part.writes || known) text += " " + as_quoted(part.value);
  }
  if (!operation.key.empty() && operation.parts.empty()) text += " " + operation.key;
  if (verb == "put" || verb == "append" || verb == "add" || verb == "remove")
    text += " " + as_quoted(operation.value);
  if (verb == "cas") {
    text += " " + as_quoted(operation.expected) + " -> " + as_quoted(operation.value);
    if (known) text += operation.swapped ? " swapped" : " did not swap";
  }
  if (verb == "get" && known) text += " found " + as_quoted(operation.found);
  return text;
}

std::string named(const HistoryOperation& operation) {
  return operation_label(operation.id) + " " + name_of_endpoint(operation.client) + " " +
         in_words(operation);
}

std::string describe(const HistoryOperation& operation) {
  return named(operation) + " (" + to_text(operation.invoked) + " to " +
         to_text(operation.returned) + ")";
}

}  // namespace lockstep::sim
