#include "node/store/raft_records.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <filesystem>

#include "core/raft/recovery.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t large_record = 100'000;

// Each round has an entry and a snapshot of it. Crashes have interrupted the last five snapshots.
std::vector<raft::Record> records_with_snapshots() {
  const raft::Term term(1);
  raft::Configuration members;
  members.level = raft::revisions_level;
  members.voters = {{NodeId(1), FolderId(7)}};
  std::vector<raft::Record> records;
  for (std::uint64_t round = 1; round <= 10; ++round) {
    const raft::LogIndex index(round);
    records.push_back({term, nobody, index, {{term, raft::EntryKind::command, "command"}}});
    const raft::SnapshotBegin begin{index, term, raft::LogIndex(1), members, true};
    raft::SnapshotPart part;
    part.state = std::string(large_record, static_cast<char>(round));
    part.last = round <= 5;
    part.print = raft::print_with(0, part);
    records.push_back({term, nobody, {}, {raft::entry_of(term, begin)}});
    records.push_back({term, nobody, {}, {raft::entry_of(term, part)}});
  }
  return records;
}

TEST_CASE("a start needs no memory for replaced and unfinished snapshots") {
  struct : net::Log {
    void write(net::Level, std::string_view, std::vector<net::Field>) override {}
  } quiet;
  std::string path = (std::filesystem::temp_directory_path() / "lockstep_raft_XXXXXX").string();
  REQUIRE(::mkdtemp(path.data()) != nullptr);
  const net::StorageOptions options{path, "test", NodeId(1)};
  const std::vector<raft::Record> all = records_with_snapshots();
  {
    net::LogStore store(net::real_files(), options, quiet);
    for (const raft::Record& record : all) {
      std::string bytes;
      wire::encode(record, bytes);
      store.append(bytes);
    }
    store.write(store.take());
  }
  net::SharedLog disk(net::real_files(), options, quiet);
  const net::MachineLog& log = disk.open();
  CHECK_THROWS_AS((void)load_store_records(log, 2 * large_record), net::LogTooLarge);
  const std::vector<raft::Record> loaded = load_store_records(log, 4 * large_record);
  std::filesystem::remove_all(path);

  std::size_t bytes = 0;
  for (const raft::Record& record : loaded) {
    for (const raft::Entry& entry : record.entries) bytes += entry.command.size();
  }
  CHECK(bytes < 2 * large_record);
  const raft::Recovered found = raft::recover(loaded), expected = raft::recover(all);
  CHECK(found.flaw == "");
  CHECK(found.snapshot.index.value() == 5);
  CHECK((found.state == expected.state && found.log == expected.log));
}

}  // namespace
}  // namespace lockstep::node
