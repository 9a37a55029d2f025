#include "sim/hosted/checks/monitor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "core/text/to_text.hpp"
#include "sim/base/canonical_json.hpp"
#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {
namespace {

[[noreturn]] void reject_notice(const SeenNotice& notice, const std::string& path,
                                const char* expected) {
  throw MachineFailed(machine_failure,
                      fmt::format("{} emitted the notice {} {}, but a check needs {} in '{}'",
                                  display_name(notice.node), notice.type,
                                  abridged(notice.body.dump()), expected, path));
}

// A field within null is null.
const JsonTree& field_of_notice(const SeenNotice& notice, const std::string& path) {
  const JsonTree* field = &notice.body;
  for (std::size_t begin = 0; begin < path.size() && field->kind != JsonTree::Kind::null;) {
    const std::size_t end = std::min(path.find('.', begin), path.size());
    field = field->find(std::string_view(path).substr(begin, end - begin));
    if (field == nullptr) reject_notice(notice, path, "a value");
    begin = end + 1;
  }
  return *field;
}

}  // namespace

std::string SeenNotice::value(const std::string& path) const {
  return path.empty() ? "" : canonical_json(field_of_notice(*this, path));
}

std::int64_t SeenNotice::integer(const std::string& path) const {
  const auto number = field_of_notice(*this, path).integer();
  if (!number || *number == INT64_MAX) reject_notice(*this, path, "an integer below 2^63 - 1");
  return *number;
}

NodeId SeenNotice::node_in(const std::string& path) const {
  const JsonTree& field = field_of_notice(*this, path);
  if (field.kind == JsonTree::Kind::null) return nobody;
  const std::int64_t number = field.integer().value_or(-1);
  if (number < 0 || number > UINT32_MAX) reject_notice(*this, path, "the number of a node");
  return NodeId(static_cast<std::uint32_t>(number));
}

std::set<NodeId> SeenNotice::nodes_in(const std::string& path) const {
  const JsonTree& field = field_of_notice(*this, path);
  if (field.kind != JsonTree::Kind::list && field.kind != JsonTree::Kind::null)
    reject_notice(*this, path, "a list of nodes");
  std::set<NodeId> listed;
  for (const JsonTree& item : field.items) {
    const std::int64_t number = item.integer().value_or(0);
    if (number < 1 || number > nodes) reject_notice(*this, path, "the numbers of existing nodes");
    listed.emplace(static_cast<std::uint32_t>(number));
  }
  return listed;
}

std::string abridged(const std::string& value) {
  std::size_t length = 200;
  if (value.size() <= length) return value;
  while (length > 0 && (value[length] & 0xC0) == 0x80) --length;  // within a UTF-8 character
  return value.substr(0, length) + "...";
}

}  // namespace lockstep::hosted
