// Typed access to a program's answer. Every function throws hosted::MachineFailed, with a message
// that names the key, if the answer does not have the required form.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/hosted/definition.hpp"

namespace lockstep::child {

using hosted::JsonTree;

[[noreturn]] void bad_answer(const std::string& problem);

// Requires an object, and reports a misspelt key.
void allow_keys(const JsonTree& object, std::initializer_list<std::string_view> keys);
// For an answer that may have other keys. Reports only a key that resembles one of these.
void refuse_misspelt_keys(const JsonTree& object, const std::vector<std::string>& keys);
// Returns null if the member is absent or null.
[[nodiscard]] const JsonTree* member(const JsonTree& object, std::string_view key,
                                     JsonTree::Kind kind);

[[nodiscard]] const std::string& need_text(const JsonTree& object, std::string_view key);
[[nodiscard]] std::int64_t need_integer(const JsonTree& object, std::string_view key,
                                        std::int64_t least = 0, std::int64_t most = INT64_MAX);

// An absent member counts as empty, or as `otherwise`.
[[nodiscard]] std::string text_at(const JsonTree& object, std::string_view key);
[[nodiscard]] std::int64_t integer_at(const JsonTree& object, std::string_view key,
                                      std::int64_t otherwise, std::int64_t most = INT64_MAX);
[[nodiscard]] bool boolean_at(const JsonTree& object, std::string_view key, bool otherwise);
[[nodiscard]] const std::vector<JsonTree>& list_at(const JsonTree& object, std::string_view key);
[[nodiscard]] std::vector<std::string> texts_at(const JsonTree& object, std::string_view key);
[[nodiscard]] std::vector<hosted::PayloadType> payload_types_at(const JsonTree& object,
                                                                std::string_view key);

// Reads the answer to `describe`.
[[nodiscard]] hosted::Description read_description(std::string name, const JsonTree& answer);

}  // namespace lockstep::child
