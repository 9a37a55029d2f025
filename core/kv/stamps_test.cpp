#include "core/kv/stamps.hpp"

#include <doctest/doctest.h>

namespace lockstep::kv {
namespace {

TEST_CASE("a run of keys gets the stamps that each has, whichever are older than revisions") {
  for (unsigned stamped = 0; stamped < 32; ++stamped) {
    Stamps stamps;
    stamps.begin(Revision(1));
    std::vector<Item> run;
    for (unsigned key = 0; key < 5; ++key) {
      if ((stamped >> key & 1U) != 0)
        stamps.exchange(std::to_string(key), {Revision(key + 2), LeaseId(key), anybody});
      if (key > 0 && key < 4) run.push_back({std::to_string(key), {}, {}, {}});
    }
    stamps.fill_in(run);
    for (const Item& item : run)
      CHECK(Stamp{item.revision, item.lease, anybody} == stamps.of(item.key));
  }
}

}  // namespace
}  // namespace lockstep::kv
