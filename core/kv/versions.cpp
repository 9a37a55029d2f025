#include "core/kv/versions.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/kv/sought.hpp"

namespace lockstep::kv {

Sight Versions::see(std::string_view key, std::size_t size) {
  auto present = present_.find(Sought{key});
  if (present == present_.end()) {
    present = present_.emplace(key, ++last_).first;
    versions_[last_].key = key;
  }
  Version& version = versions_.at(present->second);
  version.longest = std::max<std::uint64_t>(version.longest, size);
  ++version.sights;
  return {present->second, size};
}

void Versions::forget(const Sight& sight) {
  const auto found = versions_.find(sight.version);
  check(found != versions_.end(), "a sight is forgotten once");
  if (--found->second.sights > 0) return;
  if (!found->second.text) present_.erase(found->second.key);
  if (found->second.text) kept_ -= found->second.text->size();
  versions_.erase(found);
}

std::string_view Versions::text(const Sight& sight, const Data& data) const {
  const Version& version = versions_.at(sight.version);
  const std::string& whole = version.text ? *version.text : data.find(version.key)->second;
  check(sight.size <= whole.size(), "a value that was seen keeps its beginning");
  return std::string_view(whole).substr(0, sight.size);
}

void Versions::take(std::string_view key, std::string& value) {
  const auto present = present_.find(Sought{key});
  if (present == present_.end()) return;
  Version& version = versions_.at(present->second);
  // What nobody saw of it is not kept.
  version.text =
      version.longest == value.size() ? std::move(value) : value.substr(0, version.longest);
  kept_ += version.text->size();
  present_.erase(present);
}

std::vector<Saved> Versions::saved() const {
  std::vector<Saved> saved{SavedVersion{last_, {}, {}}};
  for (const auto& [number, version] : versions_)
    saved.emplace_back(
        SavedVersion{number, version.key, version.text, version.longest, version.sights});
  return saved;
}

void Versions::restore(SavedVersion&& version) {
  last_ = std::max(last_, version.number);
  if (version.sights == 0) return;
  if (!version.text) present_.emplace(version.key, version.number);
  if (version.text) kept_ += version.text->size();
  versions_[version.number] = {std::move(version.key), std::move(version.text), version.longest,
                               version.sights};
}

}  // namespace lockstep::kv
