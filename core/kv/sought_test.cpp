#include "core/kv/sought.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace lockstep::kv {
namespace {

TEST_CASE("a key that is sought is ordered as its string, wherever and however two differ") {
  std::vector<std::string> keys;
  for (std::size_t length = 0; length < 20; ++length) {
    const std::string shared(length, 'k');
    keys.push_back(shared);
    for (const char byte : {'\x00', 'a', '\x7f', '\x80', '\xff'}) {
      keys.push_back(shared + byte);
      keys.push_back(shared + byte + "and a long end");
    }
  }
  std::size_t wrong = 0;
  for (const std::string& left : keys) {
    for (const std::string& right : keys) {
      const bool precedes = left < right;
      if ((left < Sought{right}) != precedes || (Sought{left} < right) != precedes) ++wrong;
    }
  }
  CHECK(wrong == 0);
}

}  // namespace
}  // namespace lockstep::kv
