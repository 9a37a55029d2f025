#include "node/cmd/lockstepctl/merged_messages.hpp"

#include <doctest/doctest.h>

#include "core/lamport/records.hpp"

namespace lockstep::ctl {
namespace {

using lamport::LamportTime, lamport::Number;
using Records = std::vector<lamport::Record>;

constexpr NodeId first_stream{1}, second_stream{2};

// A log with these entries of one stream, whose leader has opened this round's term.
Records log_with(NodeId stream, std::uint64_t first, std::uint64_t last, std::uint64_t round) {
  lamport::Agreement agreement;
  for (; round > 0; --round) agreement.promised = term_after(agreement.promised, stream);
  agreement.accepted.term = agreement.promised;
  agreement.committed = {agreement.promised, {}, {}};
  agreement.committed.upto[stream] = Number(last);
  lamport::Summary summary{{}, stream, LamportTime(last), {}, {}};
  summary.dropped[stream] = Number(first - 1);
  extend(summary, agreement, {LamportTime(first - 1), stream});
  Records records{lamport::ClockBound{LamportTime(last)}, summary};
  for (std::uint64_t n = first; n <= last; ++n)
    records.emplace_back(lamport::Entry{{LamportTime(n), stream}, Number(n), {}, "text"});
  return records;
}

// Returns the extension of the merged log, and requires each prefix of that log to be valid.
lamport::SummaryExtension append_merged(Records& own, MergedMessages& merged) {
  for (const lamport::Record& record : merged.take_records()) {
    own.push_back(record);
    REQUIRE(lamport::flaw_in(own) == "");
  }
  lamport::Summary summary = lamport::summary_in(own);
  return take_extension(summary, own, 4096);
}

TEST_CASE("a merged message log has the entries and the latest view of all survivors") {
  Records own = log_with(first_stream, 1, 3, 1);
  MergedMessages merged(own);
  merged.add(log_with(second_stream, 1, 4, 2));
  merged.add(log_with(first_stream, 2, 5, 1));
  CHECK(merged.added_entries() == 6);
  const lamport::SummaryExtension extension = append_merged(own, merged);
  CHECK(stream_of(extension.agreement.accepted.term) == second_stream);
  CHECK(extension.agreement.committed.position().number == Number(4));
  CHECK_FALSE(extension.agreement.interrupted);
  CHECK(extension.horizon.time == LamportTime(0));
}

TEST_CASE("a merged message log skips what retention has dropped everywhere") {
  Records own = log_with(first_stream, 1, 3, 1);
  MergedMessages merged(own);
  merged.add(log_with(first_stream, 7, 9, 1));
  CHECK(append_merged(own, merged).horizon.time == LamportTime(6));
  CHECK(lamport::count_of(lamport::summary_in(own).dropped, first_stream) == Number(6));
}

TEST_CASE("a message log that lacks nothing is left alone") {
  MergedMessages merged(log_with(first_stream, 1, 3, 1));
  merged.add(log_with(first_stream, 1, 2, 1));
  CHECK(merged.take_records().empty());
}

}  // namespace
}  // namespace lockstep::ctl
