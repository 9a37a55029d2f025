// Remarks are the warnings and notes of a run. They change no verdict. Every command that makes
// several runs adds up their lists, and so reports whatever one of its runs reports.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::sim {

enum class Severity : std::uint8_t { note, warning };

// Declare each kind once, as a constant beside the code that detects it.
struct RemarkKind {
  std::string_view name;  // appears in JSON results, as in "idle_fault"
  Severity severity = Severity::warning;
};

class Remarks {
 public:
  struct Entry {
    Severity severity = Severity::warning;
    std::string text;        // as one of the runs has worded it, without "warning: " or "note: "
    std::uint64_t runs = 1;  // that made the remark
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  using Key = std::pair<std::string, std::string>;  // the name of the kind, and the subject

  [[nodiscard]] static Remarks from_entries(std::map<Key, Entry> entries);

  // For one run. The subject tells apart the remarks of one kind, such as those on two settings.
  // It must not contain numbers that vary between runs. A repeated remark is ignored.
  void add(const RemarkKind& kind, std::string text, std::string subject = {});

  // The result does not depend on the order of the runs.
  Remarks& operator+=(const Remarks& more);

  [[nodiscard]] const std::map<Key, Entry>& entries() const { return entries_; }
  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] bool contains(const RemarkKind& kind) const;

  // One line for each remark, warnings first. The sum of several runs gives their number, and gets
  // lines such as "warning: in 3 of 20 runs, ...".
  [[nodiscard]] std::vector<std::string> lines(std::uint64_t runs = 1) const;

  [[nodiscard]] nlohmann::ordered_json json() const;
  [[nodiscard]] static Remarks from_json(const nlohmann::ordered_json& json);

  friend bool operator==(const Remarks&, const Remarks&) = default;

 private:
  std::map<Key, Entry> entries_;
};

}  // namespace lockstep::sim
