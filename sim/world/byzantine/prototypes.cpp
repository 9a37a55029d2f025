#include "sim/world/byzantine/prototypes.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::byzantine {

JsonTree* member_of(JsonTree& object, std::string_view key) {
  const auto found = std::ranges::find(object.items, key, &JsonTree::key);
  return found == object.items.end() ? nullptr : &*found;
}

NodeId signer_of(const JsonTree& value) {
  if (value.kind != JsonTree::Kind::object) return nobody;
  const JsonTree *signer = value.find("signer"), *signature = value.find("signature");
  if (signer == nullptr || signature == nullptr || signature->kind != JsonTree::Kind::text)
    return nobody;
  const std::int64_t number = signer->integer().value_or(0);
  return number < 0 || number > UINT32_MAX ? nobody : NodeId(static_cast<std::uint32_t>(number));
}

bool is_tagged_value(const JsonTree& value) {
  return value.kind == JsonTree::Kind::list && value.items.size() == 2 &&
         value.items[0].kind == JsonTree::Kind::text &&
         value.items[1].kind == JsonTree::Kind::object;
}

std::string path_of(const JsonTree& item, const JsonTree& parent, const std::string& parent_path) {
  const bool has_tag = is_tagged_value(parent) && &item == &parent.items[1];
  const std::string& key = has_tag ? parent.items[0].scalar : item.key;
  std::string path(parent_path.size() + 1 + key.size(), '/');
  key.copy(path.data() + parent_path.copy(path.data(), parent_path.size()) + 1, key.size());
  return path;
}

std::string_view field_of(std::string_view path) {
  path = path.substr(0, path.find_last_not_of('/') + 1);
  return path.substr(path.rfind('/') + 1);
}

Prototypes::Prototypes(const std::vector<hosted::Payload>& prototypes) {
  for (const hosted::Payload& one : prototypes)
    messages_.push_back({one.type, JsonTree::parse(one.body).value()});
  for (ParsedMessage& message : messages_) learn(message.body, message.type);
}

void Prototypes::learn(JsonTree& value, const std::string& path) {
  values_.emplace(path, &value);
  if (const JsonTree* signature = value.find("signature");
      signature != nullptr && signature->scalar.size() > 1 && signature->scalar.ends_with(':')) {
    types_.emplace(path, signature->scalar.substr(0, signature->scalar.size() - 1));
    path_by_field_.emplace(field_of(path), path);
  }
  if (value.kind == JsonTree::Kind::text && value.scalar.ends_with(':')) {
    signature_fields_.emplace(field_of(path));
    value.scalar.clear();
  }
  for (JsonTree& item : value.items) learn(item, path_of(item, value, path));
}

const JsonTree* Prototypes::at(const std::string& path) const {
  const auto found = values_.find(path);
  return found == values_.end() ? nullptr : found->second;
}

std::string Prototypes::type_at(const std::string& path) const {
  if (path.find('/') == std::string::npos) return path;
  if (const auto found = types_.find(path); found != types_.end()) return found->second;
  const auto similar = path_by_field_.find(field_of(path));
  return similar == path_by_field_.end() ? "" : types_.at(similar->second);
}

bool Prototypes::is_signature(const std::string& path) const {
  return signature_fields_.contains(field_of(path));
}

void Prototypes::arrange(JsonTree& value, const std::string& path) const {
  for (JsonTree& item : value.items) {
    if (item.kind == JsonTree::Kind::object || !item.items.empty())
      arrange(item, path_of(item, value, path));
  }
  const JsonTree* const model = value.kind == JsonTree::Kind::object ? at(path) : nullptr;
  if (model == nullptr ||
      std::ranges::equal(value.items, model->items, {}, &JsonTree::key, &JsonTree::key))
    return;
  if (model->find("signature") != nullptr && value.find("signature") == nullptr)
    value.items.push_back(*model->find("signature"));
  if (!std::ranges::is_permutation(value.items, model->items, {}, &JsonTree::key, &JsonTree::key))
    return;
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    JsonTree* const wanted = member_of(value, model->items[i].key);
    if (wanted != &value.items[i]) std::swap(*wanted, value.items[i]);
  }
}

}  // namespace lockstep::byzantine
