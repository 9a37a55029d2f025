#include "sim/protocols/store/check/listener.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/protocols/store/check/findings.hpp"

namespace lockstep::sim::store {
namespace {

std::vector<kv::Change> next_for(const Listener& listener, std::span<const kv::Change> all,
                                 kv::Revision latest) {
  auto next = std::upper_bound(
      all.begin(), all.end(), listener.upto,
      [](kv::Revision upto, const kv::Change& change) { return upto < change.revision; });
  std::vector<kv::Change> own;
  for (; next != all.end() && next->revision <= latest; ++next) {
    if (!listener.span.has(next->key)) continue;
    own.push_back(*next);
    latest = next->revision;
  }
  return own;
}

std::string skipped(const kv::Change& change, kv::Revision to) {
  return "advances to revision " + to_text(to) + " without " + cited(change.key) + " of revision " +
         to_text(change.revision);
}

}  // namespace

std::string Listener::hear(std::span<const kv::Change> all,
                           const std::vector<const kv::Change*>& changes) {
  if (changes.empty()) return "receives an event without a change";
  const kv::Revision revision = changes.front()->revision;
  if (revision <= upto) return "receives revision " + to_text(revision) + " after " + to_text(upto);
  const std::vector<kv::Change> own = next_for(*this, all, revision);
  upto = revision;
  if (!own.empty() && own.front().revision < revision) return skipped(own.front(), revision);
  const auto is_same = [](const kv::Change& one, const kv::Change* told) { return one == *told; };
  if (std::equal(own.begin(), own.end(), changes.begin(), changes.end(), is_same)) return {};
  return "receives changes that differ from the " + std::to_string(own.size()) + " of revision " +
         to_text(revision);
}

std::string Listener::hear_position(std::span<const kv::Change> all, kv::Revision position) {
  if (position < upto) return "is sent back to " + to_text(position) + " from " + to_text(upto);
  const std::vector<kv::Change> own = next_for(*this, all, position);
  upto = position;
  return own.empty() ? std::string() : skipped(own.front(), position);
}

}  // namespace lockstep::sim::store
