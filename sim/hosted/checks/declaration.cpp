#include "sim/hosted/checks/declaration.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "sim/scenario/suggest.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::hosted {
namespace {

std::string suggest_name(const std::string& name, const auto& candidates) {
  std::vector<std::string> names;
  for (const auto& one : candidates) names.push_back(one.name);
  return names.empty() ? "add it" : sim::suggestion(name, names);
}

// Durations and nodes are integers in JSON.
Field::Kind kind_in_json(const Field& field) {
  const bool is_number = field.kind == Field::Kind::duration || field.kind == Field::Kind::node;
  return is_number ? Field::Kind::integer : field.kind;
}

}  // namespace

CheckDeclaration::CheckDeclaration(const JsonTree& json, const std::vector<PayloadType>& notices)
    : json_(json), notices_(notices) {
  const std::string kind = text("check");
  if (kind.empty()) fail("must be an object with the key 'check'");
  kind_ = kind;
}

std::string CheckDeclaration::notice(const std::string& key, Need need) {
  std::string name = text(key);
  if (name.empty() && need == Need::always) fail("needs a notice as '" + key + "'");
  if (name.empty()) return name;
  if (find_type(notices_, name) == nullptr) {
    fail(fmt::format("names '{}', which is not among the protocol's notices; {}", name,
                     suggest_name(name, notices_)));
  }
  if (std::count(used_notices_.begin(), used_notices_.end(), name) > 0)
    fail(fmt::format("names the notice '{}' twice; give '{}' a notice of its own", name, key));
  return used_notices_.emplace_back(name);
}

std::string CheckDeclaration::field(const std::string& key, const std::string& notice, Need need) {
  const std::string path = text(key);
  if (const JsonTree* given = json_.find(key); given && given->kind == JsonTree::Kind::null) {
    if (need == Need::always) fail("needs the name of a field as '" + key + "'");
    return "";
  }
  if (!path.empty() && path != key) return need_field(notice, path).name;
  if (has_field(notice, key)) return key;
  if (path.empty() && need == Need::optional) return "";
  fail(
      fmt::format("needs the field '{0}' in the notice '{1}'; add it, or set the check's '{0}' to "
                  "the name of another field",
                  key, notice));
}

bool CheckDeclaration::has_field(const std::string& notice, const std::string& path) const {
  const PayloadType* type = find_type(notices_, notice);
  return type != nullptr && std::any_of(type->fields.begin(), type->fields.end(),
                                        [&](const Field& one) { return one.name == path; });
}

const Field& CheckDeclaration::need_field(const std::string& notice,
                                          const std::string& path) const {
  const std::vector<Field>& fields = find_type(notices_, notice)->fields;
  for (const Field& one : fields) {
    if (one.name == path) return one;
  }
  fail(fmt::format("needs the field '{}' in the notice '{}'; {}", path, notice,
                   suggest_name(path, fields)));
}

void CheckDeclaration::require_same_field(const std::string& path, const std::string& notice,
                                          const std::string& other) const {
  if (path.empty() || other.empty()) return;
  const Field::Kind first = kind_in_json(need_field(notice, path));
  const Field::Kind second = kind_in_json(need_field(other, path));
  if (first == second || first == Field::Kind::any || second == Field::Kind::any) return;
  fail(fmt::format("compares the field '{}' of '{}' and '{}'; give both the same type", path,
                   notice, other));
}

void CheckDeclaration::require_number(const std::string& path, const std::string& notice) const {
  if (path.empty() || notice.empty()) return;
  const Field::Kind kind = kind_in_json(need_field(notice, path));
  if (kind != Field::Kind::integer && kind != Field::Kind::any)
    fail(fmt::format("needs an integer in the field '{}' of '{}'; change its type", path, notice));
}

bool CheckDeclaration::flag(const std::string& key) {
  const JsonTree* value = take(key);
  if (value != nullptr && value->kind != JsonTree::Kind::truth)
    fail(fmt::format("needs true or false as '{}', not {}", key, value->dump()));
  return value != nullptr && value->scalar == "true";
}

std::string CheckDeclaration::text(const std::string& key, const std::string& otherwise) {
  const JsonTree* value = take(key);
  if (value != nullptr && value->kind != JsonTree::Kind::text)
    fail(fmt::format("needs a name as '{}', not {}", key, value->dump()));
  return value == nullptr || value->scalar.empty() ? otherwise : value->scalar;
}

const JsonTree* CheckDeclaration::take(const std::string& key) {
  const JsonTree* value = json_.find(keys_.emplace_back(key));
  return value == nullptr || value->kind == JsonTree::Kind::null ? nullptr : value;
}

void CheckDeclaration::finish() const {
  for (const JsonTree& item : json_.items) {
    if (std::count(keys_.begin(), keys_.end(), item.key) == 0)
      fail(fmt::format("has no key '{}'; {}", item.key, sim::suggestion(item.key, keys_)));
  }
}

void CheckDeclaration::fail(const std::string& problem) const {
  throw std::invalid_argument("the " + kind_ + " check " + problem);
}

}  // namespace lockstep::hosted
