#include "sim/world/byzantine/notice_fields.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/text/parse_number.hpp"
#include "sim/base/canonical_json.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::byzantine {
namespace {

using hosted::JsonTree;

std::string member_json(const JsonTree& body, std::string_view key) {
  const JsonTree* member = body.find(key);
  if (member == nullptr) return "";
  JsonTree value = *member;
  hosted::make_canonical(value);
  return value.dump();
}

NodeId proposer_of(std::string_view json) {
  return NodeId(static_cast<std::uint32_t>(text::parse_number<std::int64_t>(json).value_or(0)));
}

// Most notices already have the canonical text, and need no tree. Each function returns false at a
// space, an escape, a fraction or a nested object whose keys are not sorted.
class CanonicalScanner {
 public:
  explicit CanonicalScanner(const std::string& json) : next_(json.c_str()) {}

  // Calls visit(key, text) for each member, until that returns false.
  bool object(std::size_t depth, const auto& visit) {
    if (!skip('{')) return false;
    if (skip('}')) return true;
    do {
      const char* const key = next_;
      if (!string() || !skip(':')) return false;
      const char* const start = next_;
      if (!value(depth + 1) || !visit({key + 1, start - 2}, {start, next_})) return false;
    } while (skip(','));
    return skip('}');
  }

 private:
  bool value(std::size_t depth) {
    if (depth >= JsonTree::max_depth) return false;
    if (*next_ == '"') return string();
    if (*next_ == '{') {
      std::string_view last;
      return object(depth, [&](std::string_view key, std::string_view) {
        return std::exchange(last, key) < key;
      });
    }
    if (skip('[')) {
      if (skip(']')) return true;
      do {
        if (!value(depth + 1)) return false;
      } while (skip(','));
      return skip(']');
    }
    return skip_all(
        [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-'; });
  }
  bool string() {
    if (!skip('"')) return false;
    skip_all([](char c) { return c != '"' && c != '\\' && c != '\0'; });
    return skip('"');
  }
  bool skip(char c) {
    if (*next_ != c) return false;
    ++next_;
    return true;
  }
  bool skip_all(const auto& matches) {
    const char* end = next_;
    while (matches(*end)) ++end;
    return std::exchange(next_, end) != end;
  }

  const char* next_;  // never passes the terminating NUL
};

}  // namespace

NoticeFields notice_fields(const hosted::Payload& notice) {
  std::string_view slot, value, proposer;
  const auto note = [&](std::string_view key, std::string_view json) {
    if (key == "slot" && slot.empty()) slot = json;
    if (key == "value" && value.empty()) value = json;
    if (key == "proposer" && proposer.empty()) proposer = json;
    return true;
  };
  if (CanonicalScanner(notice.body).object(0, note))
    return {std::string(slot), std::string(value), proposer_of(proposer)};
  const JsonTree body = body_of(notice);
  const JsonTree* const named = body.find("proposer");
  return {member_json(body, "slot"), member_json(body, "value"),
          named == nullptr ? nobody : proposer_of(named->dump())};
}

}  // namespace lockstep::byzantine
