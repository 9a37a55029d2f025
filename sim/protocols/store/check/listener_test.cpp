#include "sim/protocols/store/check/listener.hpp"

#include <doctest/doctest.h>

#include <initializer_list>

namespace lockstep::sim::store {
namespace {

const std::vector<kv::Change> all_changes{{kv::Revision(3), kv::Happened::put, "a/1", "x"},
                                          {kv::Revision(4), kv::Happened::put, "b", "y"},
                                          {kv::Revision(6), kv::Happened::put, "a/1", "z"},
                                          {kv::Revision(6), kv::Happened::erase, "a/2"}};

std::string flaw_after(std::uint64_t upto, std::initializer_list<std::size_t> places) {
  std::vector<const kv::Change*> told;
  for (const std::size_t place : places) told.push_back(&all_changes[place]);
  return Listener{{"a/", true}, kv::Revision(upto)}.hear(all_changes, told);
}

TEST_CASE("a stream has its own changes, a revision at a time: no gap, double, part or stranger") {
  CHECK(flaw_after(0, {0}).empty());
  CHECK(flaw_after(3, {2, 3}).empty());
  CHECK(flaw_after(2, {2, 3}) == R"(advances to revision 6 without "a/1" of revision 3)");
  CHECK(flaw_after(3, {0}) == "receives revision 3 after 3");
  CHECK(flaw_after(3, {2}) == "receives changes that differ from the 2 of revision 6");
  CHECK(flaw_after(3, {3, 2}) == "receives changes that differ from the 2 of revision 6");
  CHECK(flaw_after(3, {1}) == "receives changes that differ from the 0 of revision 4");
  CHECK(flaw_after(3, {}) == "receives an event without a change");
}

TEST_CASE("a position passes only what is others', and does not go back") {
  Listener listener{{"a/", true}, kv::Revision(3)};
  CHECK(listener.hear_position(all_changes, kv::Revision(5)).empty());
  CHECK(listener.hear_position(all_changes, kv::Revision(4)) == "is sent back to 4 from 5");
  CHECK(listener.hear_position(all_changes, kv::Revision(9)) ==
        R"(advances to revision 9 without "a/1" of revision 6)");
}

}  // namespace
}  // namespace lockstep::sim::store
