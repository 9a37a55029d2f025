#include "sim/hosted/programs/clients/read_values.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "sim/check/first_contents.hpp"
#include "sim/hosted/programs/clients/lost_writes.hpp"

namespace lockstep::sim::programs {
namespace {

using PieceCounts = std::map<std::string_view, std::size_t>;

// Some writes of one key, by their values.
class WritesByValue {
 public:
  void add(std::string_view value, const HistoryOperation& write) {
    writes_[value].push_back(&write);
    lengths_.insert(value.size());
  }
  [[nodiscard]] const std::set<std::size_t>& lengths() const { return lengths_; }
  [[nodiscard]] std::vector<const HistoryOperation*> sources(std::string_view value,
                                                             const HistoryOperation& read) const {
    const auto found = writes_.find(value);
    if (found == writes_.end()) return {};
    std::vector<const HistoryOperation*> writes = found->second;
    std::erase_if(writes, [&](const HistoryOperation* write) {
      return write->parts.empty() ? !may_have_written(*write, read)
                                  : write->invoked_order > read.returned_order;
    });
    return writes;
  }

 private:
  std::unordered_map<std::string_view, std::vector<const HistoryOperation*>> writes_;
  std::set<std::size_t> lengths_;
};

struct WritesOfKey {
  WritesByValue overwrites, pieces;  // a piece is added or appended
};

// Cuts a string into an overwritten value and appended pieces. Returns nothing if that is
// impossible, and no pieces if there are several ways.
std::optional<PieceCounts> cut_into_pieces(std::string_view text, const WritesOfKey& writes,
                                           const HistoryOperation& read) {
  struct Cut {
    int ways = 0;           // to explain the text up to here; 2 stands for several
    std::size_t piece = 0;  // the length of the piece that ends here, or 0
  };
  std::vector<Cut> cuts(text.size() + 1);
  cuts.front().ways = 1;
  for (const std::size_t length : writes.overwrites.lengths()) {
    if (length <= text.size() && !writes.overwrites.sources(text.substr(0, length), read).empty())
      cuts[length].ways = 1;
  }
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (cuts[at].ways == 0) continue;
    for (const std::size_t length : writes.pieces.lengths()) {
      if (length == 0 || at + length > text.size() ||
          writes.pieces.sources(text.substr(at, length), read).empty())
        continue;
      cuts[at + length] = {std::min(2, cuts[at + length].ways + cuts[at].ways), length};
    }
  }
  if (cuts.back().ways == 0) return std::nullopt;
  PieceCounts counts;
  for (std::size_t end = text.size(); cuts.back().ways == 1 && cuts[end].piece > 0;
       end -= cuts[end].piece)
    ++counts[text.substr(end - cuts[end].piece, cuts[end].piece)];
  return counts;
}

class ReadValueCheck {
 public:
  ReadValueCheck(std::span<const HistoryOperation> history,
                 const std::function<bool(const HistoryOperation&)>& was_sent_once)
      : was_sent_once_(was_sent_once) {
    for (const HistoryOperation& one : history) {
      if (one.is("add") || one.is("append")) keys_[one.key].pieces.add(one.value, one);
      if (one.is("put") || one.is("cas")) keys_[one.key].overwrites.add(one.value, one);
      for (const HistoryOperation::Part& part : one.parts) {
        if (part.writes) keys_[part.key].overwrites.add(part.value.value(), one);
      }
    }
  }

  void check_string(const HistoryOperation& read, const std::string& key, const std::string& text) {
    const std::optional<PieceCounts> counts = cut_into_pieces(text, keys_[key], read);
    if (!counts) return note_unwritten(read, key, text);
    for (const auto& [piece, copies] : *counts) check_piece(read, piece, copies);
  }

  void check_set(const HistoryOperation& read, const RepeatedElements& repeated) {
    for (const nlohmann::json& element : nlohmann::json::parse(read.found.value()))
      check_piece(read, element.get_ref<const std::string&>(), 1);
    if (const auto found = repeated.find(read.id); found != repeated.end()) {
      for (const auto& [element, copies] : found->second) check_piece(read, element, copies);
    }
  }

  ReadValueFindings findings;

 private:
  void note_unwritten(const HistoryOperation& read, const std::string& key,
                      std::string_view value) {
    if (!findings.unwritten) findings.unwritten = {&read, key, std::string(value)};
  }

  void check_piece(const HistoryOperation& read, std::string_view piece, std::size_t copies) {
    const auto writes = keys_[read.key].pieces.sources(piece, read);
    if (writes.empty()) return note_unwritten(read, read.key, piece);
    // Nothing says how many copies the store began with.
    if (is_first_contents(*writes.front())) return;
    if (copies <= writes.size() && findings.could_find_duplicate) return;
    const auto may_be_repeated = [&](const HistoryOperation* write) {
      return write->outcome != HistoryOperation::Outcome::ok || !was_sent_once_(*write);
    };
    const auto doubtful = std::ranges::find_if(writes, may_be_repeated);
    const bool is_certain = doubtful == writes.end();
    findings.could_find_duplicate = findings.could_find_duplicate || is_certain;
    auto& first = is_certain ? findings.duplicate : findings.excused_duplicate;
    if (copies > writes.size() && !first)
      first = {&read, is_certain ? writes.front() : *doubtful, copies};
  }

  const std::function<bool(const HistoryOperation&)>& was_sent_once_;
  std::map<std::string_view, WritesOfKey> keys_;
};

}  // namespace

ReadValueFindings check_read_values(
    std::span<const HistoryOperation> history, bool is_set, const RepeatedElements& repeated,
    const std::function<bool(const HistoryOperation&)>& was_sent_once) {
  ReadValueCheck check(history, was_sent_once);
  for (const HistoryOperation& one : history) {
    if (one.outcome != HistoryOperation::Outcome::ok) continue;
    for (const HistoryOperation::Part& part : one.parts) {
      if (!part.writes && part.value) check.check_string(one, part.key, *part.value);
    }
    if (!one.is("get") || !one.found) continue;
    if (is_set) {
      check.check_set(one, repeated);
    } else {
      check.check_string(one, one.key, *one.found);
    }
  }
  return std::move(check.findings);
}

ReadValueFindings check_read_lists(std::span<const HistoryOperation> history) {
  std::map<std::string_view, WritesByValue> appends;
  for (const HistoryOperation& one : history) {
    if (one.is("append")) appends[one.key].add(one.value, one);
    for (const HistoryOperation::Part& part : one.parts) {
      if (part.writes) appends[part.key].add(part.value.value(), one);
    }
  }
  ReadValueFindings findings;
  const auto check_list = [&](const HistoryOperation& read, const std::string& key,
                              const std::optional<std::string>& list) {
    for (const nlohmann::json& item : nlohmann::json::parse(list.value_or("[]"))) {
      const auto& element = item.get_ref<const std::string&>();
      if (!findings.unwritten && appends[key].sources(element, read).empty())
        findings.unwritten = {&read, key, element};
    }
  };
  for (const HistoryOperation& one : history) {
    if (one.outcome != HistoryOperation::Outcome::ok) continue;
    if (one.is("get")) check_list(one, one.key, one.found);
    for (const HistoryOperation::Part& part : one.parts) {
      if (!part.writes) check_list(one, part.key, part.value);
    }
  }
  return findings;
}

}  // namespace lockstep::sim::programs
