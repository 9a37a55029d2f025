// The text of a message or a state as a tree, so that it can be shortened and compared field by
// field. It reads the forms of C++, Go and Python protocols. Any text is accepted.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim::diagnosis {

struct ValueTree {
  std::string key = {};   // with its separator, as in "term=" or "'k':"; empty in a list
  std::string head = {};  // a scalar, or the name of the type before the bracket
  char bracket = 0;       // 0 for a scalar, and a space for the fields of a whole state
  std::vector<ValueTree> items = {};

  [[nodiscard]] std::string_view name() const;  // the key without its separator and its quotes
  [[nodiscard]] const ValueTree* find(std::string_view its_key) const;
  [[nodiscard]] bool has_keys() const;
  // Without the key. Statements of a list that differ only in their signers become one, with a
  // field such as "signers=1,2,4".
  [[nodiscard]] std::string text() const;
  // Shortens the longest parts first, so that short fields survive at any position.
  [[nodiscard]] std::string text(std::size_t width) const;

  friend bool operator==(const ValueTree&, const ValueTree&) = default;
};

// Both put each signer after the values that it signed. They shorten hashes, and leave out
// signatures and the client and serial number that Lockstep makes up for a scenario's request.
[[nodiscard]] ValueTree read_value(std::string_view text);
[[nodiscard]] ValueTree read_state(std::string_view text);

// A message with all of its signatures, each after the values that it covers.
[[nodiscard]] std::string with_signatures_last(std::string_view message);

}  // namespace lockstep::sim::diagnosis
