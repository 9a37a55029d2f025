// Reads the declaration of one ready-made check. Every language declares a check as the same JSON
// object (docs/reference/ready_made_checks.md).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/base/json_tree.hpp"
#include "sim/scenario/protocol_description.hpp"

namespace lockstep::hosted {

// Every function throws std::invalid_argument if the declaration does not fit the notices.
class CheckDeclaration {
 public:
  enum class Need : std::uint8_t {
    always,
    by_default,  // null switches the field off
    optional     // by default, the field is used if the notice has it
  };

  CheckDeclaration(const JsonTree& json, const std::vector<PayloadType>& notices);

  [[nodiscard]] const std::string& kind() const { return kind_; }
  // The name of a notice, or "" if an optional one is not declared.
  [[nodiscard]] std::string notice(const std::string& key, Need need);
  // The path of a field of the notice, or "" if it is not used. The default is the key itself.
  [[nodiscard]] std::string field(const std::string& key, const std::string& notice, Need need);
  [[nodiscard]] bool has_field(const std::string& notice, const std::string& path) const;
  // These two accept an empty name or path.
  void require_same_field(const std::string& path, const std::string& notice,
                          const std::string& other) const;
  void require_number(const std::string& path, const std::string& notice) const;

  [[nodiscard]] bool flag(const std::string& key);
  [[nodiscard]] std::string text(const std::string& key, const std::string& otherwise = "");
  // Null if the key is absent or its value is null.
  [[nodiscard]] const JsonTree* take(const std::string& key);
  // Rejects the keys that were not read.
  void finish() const;
  [[noreturn]] void fail(const std::string& problem) const;

 private:
  [[nodiscard]] const Field& need_field(const std::string& notice, const std::string& path) const;

  const JsonTree& json_;
  const std::vector<PayloadType>& notices_;
  std::vector<std::string> keys_, used_notices_;
  std::string kind_ = "ready-made";
};

}  // namespace lockstep::hosted
