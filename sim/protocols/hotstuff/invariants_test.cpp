#include "sim/protocols/hotstuff/invariants.hpp"

#include <doctest/doctest.h>

namespace lockstep::hotstuff {
namespace {

Hash block_named(std::uint8_t name) {
  Hash hash;
  hash.bytes[0] = name;
  return hash;
}

// Block 1 is committed at height 1, and then a block with this parent at height 2.
std::string flaw_of_child(std::uint8_t parent) {
  CommittedChain check;
  Replicas cluster;
  cluster.node = NodeId(1);
  cluster.effects.push_back(Notify<Notice>{Decided{1, block_named(1), NodeId(1), {}}});
  cluster.effects.push_back(
      Notify<Notice>{Decided{2, block_named(2), NodeId(2), block_named(parent)}});
  return check(cluster);
}

TEST_CASE("a committed block extends the block at the height before it") {
  CHECK(flaw_of_child(1).empty());
  CHECK(flaw_of_child(9).ends_with("committed chain"));
}

}  // namespace
}  // namespace lockstep::hotstuff
