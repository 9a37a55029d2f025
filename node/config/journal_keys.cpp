// The configuration keys of the store's journal.
#include "node/config/key_kinds.hpp"

namespace lockstep::node {

std::vector<Key> journal_keys() {
  std::vector<Key> list;
  list.push_back(text_key(
      "journal", [](auto& c) -> auto& { return c.journal; },
      "Directory that records the store's steps for lockstep replay; as secret as the data"));
  list.push_back(whole_key(
      "journal_bytes", std::uint64_t{1} << 20, std::uint64_t{1} << 40,
      [](auto& c) -> auto& { return c.journal_bytes; },
      "Maximum size of the journal; the oldest steps are deleted first"));
  return list;
}

}  // namespace lockstep::node
