#include "sim/world/byzantine/knowledge.hpp"

namespace lockstep::byzantine {
namespace {

const Knowledge::Values& values_under(const auto& pools, std::string_view key) {
  static const Knowledge::Values none;
  const auto found = pools.find(key);
  return found == pools.end() ? none : found->second;
}

void append_content(const JsonTree& value, std::string& text) {
  if (value.key == std::string_view("signature")) return;
  text.append(value.key) += static_cast<char>('A' + static_cast<int>(value.kind));
  (text += std::to_string(value.scalar.size())) += ':';
  text += value.scalar;
  for (const JsonTree& item : value.items) append_content(item, text);
  text += ';';
}

// The items of a list are apart from the list itself.
std::string pool_of(const std::string& path, const std::string& type) {
  return type.empty() ? std::string(field_of(path)) + (path.ends_with('/') ? "/" : "") : "#" + type;
}

}  // namespace

std::string_view family_of(std::string_view field) { return field.substr(field.rfind('_') + 1); }

Knowledge::Knowledge(const std::vector<hosted::Payload>& prototypes) : prototypes_(prototypes) {
  for (const ParsedMessage& one : prototypes_.messages()) learn(one.body, one.type, true);
}

const ParsedMessage& Knowledge::hear(const hosted::Payload& message) {
  const auto [entry, is_new] = by_text_.try_emplace(message.type + message.body);
  if (!is_new) return *entry->second;
  messages_.push_back({message.type, JsonTree::parse(message.body).value()});
  entry->second = &messages_.back();
  learn(messages_.back().body, message.type, false);
  return messages_.back();
}

void Knowledge::learn(const JsonTree& value, const std::string& path, bool is_prototype) {
  if (value.kind != JsonTree::Kind::object && value.kind != JsonTree::Kind::list) {
    const std::string family(family_of(field_of(path)));
    if (prototypes_.is_signature(path)) {
      signatures_.insert(value.scalar);
    } else if (known_scalars_.insert(family + " " + value.dump()).second) {
      scalars_[family].push_back(&value);
    }
    return;
  }
  if (!is_prototype) {
    const bool is_statement = signer_of(value) != nobody;
    if (is_statement && !statements_.emplace(identity_of(value, path), &value).second) return;
    structures_[pool_of(path, is_statement ? prototypes_.type_at(path) : "")].push_back(&value);
  }
  for (const JsonTree& item : value.items) learn(item, path_of(item, value, path), is_prototype);
}

std::string Knowledge::identity_of(const JsonTree& statement, const std::string& path) const {
  std::string text = prototypes_.type_at(path);
  text.reserve(128);
  text += ' ';
  for (const JsonTree& item : statement.items) append_content(item, text);
  return text;
}

auto Knowledge::scalars(std::string_view family) const -> const Values& {
  return values_under(scalars_, family);
}

auto Knowledge::values_for(const std::string& path) const -> const Values& {
  const JsonTree* const model = prototypes_.at(path);
  const bool is_statement = model != nullptr && model->find("signer") != nullptr;
  return values_under(structures_, pool_of(path, is_statement ? prototypes_.type_at(path) : ""));
}

const JsonTree* Knowledge::find(const JsonTree& statement, const std::string& path) const {
  const auto found = statements_.find(identity_of(statement, path));
  return found == statements_.end() ? nullptr : found->second;
}

std::set<NodeId> Knowledge::attest(ParsedMessage& message, const std::set<NodeId>& faulty) const {
  std::set<NodeId> unheard;
  prototypes_.arrange(message.body, message.type);
  attest(message.body, message.type, faulty, unheard);
  return unheard;
}

void Knowledge::attest(JsonTree& value, const std::string& path, const std::set<NodeId>& faulty,
                       std::set<NodeId>& unheard) const {
  if (const NodeId signer = signer_of(value); signer != nobody && !faulty.contains(signer)) {
    if (const JsonTree* heard = find(value, path)) {
      value.items = heard->items;
      return;
    }
    unheard.insert(signer);
  }
  const bool is_leaf = value.kind != JsonTree::Kind::object && value.kind != JsonTree::Kind::list;
  if (prototypes_.is_signature(path) && (is_leaf || value.kind == JsonTree::Kind::object)) {
    // C++ also reads a signature from an object with its bytes.
    if (!is_leaf && value.find("bytes") != nullptr)
      value = {JsonTree::Kind::text, value.key, {}, {}};
    if (value.kind == JsonTree::Kind::text && !signatures_.contains(value.scalar))
      value.scalar.erase(value.scalar.rfind(':') + 1);  // keeps the name of a program's type
  }
  for (JsonTree& item : value.items) {
    if (item.kind == JsonTree::Kind::text || !item.items.empty())
      attest(item, path_of(item, value, path), faulty, unheard);
  }
}

void Knowledge::strip(JsonTree& value, const std::string& path,
                      const std::set<NodeId>& faulty) const {
  const NodeId signer = signer_of(value);
  if (signer != nobody && !prototypes_.type_at(path).empty() &&
      (faulty.contains(signer) || find(value, path) != nullptr))
    member_of(value, "signature")->scalar.clear();
  for (JsonTree& item : value.items) {
    if (!item.items.empty()) strip(item, path_of(item, value, path), faulty);
  }
}

}  // namespace lockstep::byzantine
