#include "sim/hosted/programs/clients/lost_writes.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <set>

#include "core/base/random.hpp"

namespace lockstep::sim::programs {
namespace {

using WriteEnding = HistoryOperation::Outcome;

using LostIds = std::pair<std::set<std::uint64_t>, bool>;  // the lost writes; is it unwritten?

HistoryOperation write_between(const char* verb, std::string value, std::uint64_t from,
                               std::uint64_t to, WriteEnding ending = WriteEnding::ok) {
  HistoryOperation write;
  write.id = write.invoked_order = from;
  write.returned_order = to;
  write.verb = verb;
  write.value = std::move(value);
  write.outcome = ending;
  write.swapped = true;
  return write;
}

LostIds lost_in(std::vector<HistoryOperation> writes, std::optional<std::string> found,
                bool is_set = false) {
  HistoryOperation read = write_between("get", "", 100, 101);
  read.found = std::move(found);
  std::vector<const HistoryOperation*> pointers;
  for (const HistoryOperation& write : writes) pointers.push_back(&write);
  const FinalReadFindings findings = check_final_read(pointers, read, is_set);
  LostIds judgement{{}, findings.unwritten.has_value()};
  for (const HistoryOperation* write : findings.lost) judgement.first.insert(write->id);
  return judgement;
}

// Applies every sequence of writes to a string. A write is kept if some sequence with the observed
// result has it after the last overwrite, or if that overwrite need not be older.
LostIds lost_by_brute_force(const std::vector<HistoryOperation>& all,
                            const std::optional<std::string>& found) {
  std::vector<HistoryOperation> writes = all;
  std::erase_if(writes, [](const HistoryOperation& one) {
    return one.outcome == WriteEnding::failed || (one.outcome == WriteEnding::ok && !one.swapped);
  });
  std::set<std::uint64_t> kept;
  bool is_explained = false;
  using Text = std::optional<std::string>;
  const std::function<void(const Text&, const std::set<std::uint64_t>&, int)> go_on =
      [&](const Text& value, const std::set<std::uint64_t>& accounted, int steps) {
        if (value == found) {
          is_explained = true;
          kept.insert(accounted.begin(), accounted.end());
        }
        for (const HistoryOperation& write : writes) {
          if (steps == 0 || (write.is("append") && value.value_or("").size() >= 4)) continue;
          std::set<std::uint64_t> now = write.is("append") ? accounted : std::set<std::uint64_t>();
          for (const HistoryOperation& other : writes) {
            const bool is_older =
                write.outcome == WriteEnding::ok && write.returned_order < other.invoked_order;
            if (write.is("append") ? other.is("append") && other.value == write.value : !is_older)
              now.insert(other.id);
          }
          const std::string before = write.is("append") ? value.value_or("") : "";
          go_on(write.is("delete") ? Text() : Text(before + write.value), now, steps - 1);
        }
      };
  go_on(std::nullopt, {}, 4);
  LostIds judgement{{}, !is_explained};
  for (const HistoryOperation& write : writes) {
    if (is_explained && write.outcome == WriteEnding::ok && !kept.contains(write.id))
      judgement.first.insert(write.id);
  }
  return judgement;
}

TEST_CASE("lost writes: a register may keep any write that is not older than the others") {
  const auto first = write_between("put", "a", 1, 2), second = write_between("put", "b", 3, 4);
  CHECK(lost_in({first, second}, "b") == LostIds{{}, false});
  CHECK(lost_in({first, second}, "a") == LostIds{{3}, false});
  CHECK(lost_in({first, second}, std::nullopt) == LostIds{{1, 3}, false});
  CHECK(lost_in({first, second}, "c") == LostIds{{}, true});
  CHECK(lost_in({write_between("put", "a", 1, 5), second}, "a") == LostIds{{}, false});
  CHECK(lost_in({write_between("put", "a", 1, 2, WriteEnding::unknown), second}, "a") ==
        LostIds{{}, false});
  CHECK(lost_in({write_between("put", "a", 1, 2, WriteEnding::failed), second}, "a") ==
        LostIds{{}, true});
  CHECK(lost_in({first, write_between("delete", "", 3, 4)}, "a") == LostIds{{3}, false});
  CHECK(lost_in({first, write_between("put", "b", 102, 103)}, "a") == LostIds{{}, false});
}

TEST_CASE("lost writes: an appended value is not found inside another one") {
  const auto one = write_between("append", "v1", 1, 2), two = write_between("append", "v12", 3, 4);
  CHECK(lost_in({one, two}, "v12v1") == LostIds{{}, false});
  CHECK(lost_in({one, two}, "v12") == LostIds{{1}, false});
}

TEST_CASE("lost writes: a set keeps every acknowledged element, and has no others") {
  const std::vector writes{write_between("add", "a", 1, 2), write_between("add", "b", 3, 4),
                           write_between("add", "c", 5, 6, WriteEnding::unknown),
                           write_between("add", "d", 7, 8, WriteEnding::failed)};
  CHECK(lost_in(writes, R"(["a","b"])", true) == LostIds{{}, false});
  CHECK(lost_in(writes, R"(["a","b","c"])", true) == LostIds{{}, false});
  CHECK(lost_in(writes, R"(["b","c"])", true) == LostIds{{1}, false});
  CHECK(lost_in(writes, R"(["a","d"])", true) == LostIds{{3}, true});
  CHECK(lost_in(writes, std::nullopt, true) == LostIds{{1, 3}, false});
}

TEST_CASE("lost writes: random histories are judged as by brute force") {
  Random random(1);
  const char* const verbs[] = {"put", "cas", "delete", "append", "append"};
  const char* const values[] = {"a", "b", "ab", "ba", "aab"};
  int lost = 0, clean = 0;
  for (int round = 0; round < 1500; ++round) {
    std::vector<HistoryOperation> writes;
    for (std::uint64_t i = 0, count = 1 + random.below(4); i < count; ++i) {
      writes.push_back(write_between(verbs[random.below(5)], values[random.below(3)], 2 * i + 1,
                                     2 * (i + random.below(2)) + 2,
                                     static_cast<WriteEnding>(random.below(5) % 4 % 3)));
      writes.back().swapped = !writes.back().is("cas") || random.below(3) > 0;
    }
    const auto found =
        random.below(5) == 0 ? std::nullopt : std::optional<std::string>(values[random.below(5)]);
    const LostIds expected = lost_by_brute_force(writes, found);
    CAPTURE(round);
    REQUIRE(lost_in(writes, found) == expected);
    lost += expected.first.empty() ? 0 : 1;
    clean += expected.first.empty() && !expected.second ? 1 : 0;
  }
  CHECK(lost > 100);
  CHECK(clean > 100);
}

}  // namespace
}  // namespace lockstep::sim::programs
