#include "net/journal/journal_writer.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <thread>

#include "core/base/random.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::net {
namespace {

namespace fs = std::filesystem;

struct Recorder {
  static constexpr std::uint64_t limit = JournalOptions::least_bytes;

  Recorder() { REQUIRE(mkdtemp(directory.data()) != nullptr); }
  ~Recorder() {
    writer.reset();
    fs::remove_all(directory);
  }

  void start(std::size_t state_bytes = 0) {
    const SaveState save = [=](const auto& write) { write(std::string(state_bytes, 's')); };
    writer.emplace(
        JournalOptions{directory, limit}, journal::Header{"ring", NodeId(1)},
        [this](const std::string& text) { warnings += text + "\n"; },
        state_bytes > 0 ? save : nullptr);
  }
  void record(int steps, std::size_t event_bytes) {
    for (int i = 0; i < steps; ++i) {
      journal::Step step;
      step.event.assign(event_bytes, 'e');
      writer->append(step);
      for (writer->flush(); writer->writes_checkpoint(); writer->flush()) std::this_thread::yield();
    }
  }
  std::string refusal_of(NodeId node) const {
    try {
      const JournalWriter other({directory, limit}, {"ring", node}, [](const std::string&) {});
    } catch (const JournalUnusable& error) {
      return error.what();
    }
    return "";
  }
  std::uint64_t bytes() const {
    std::uint64_t sum = 0;
    for (const auto& file : fs::directory_iterator(directory)) sum += file.file_size();
    return sum;
  }
  std::set<std::uint64_t> numbers(std::string_view suffix) const {
    std::set<std::uint64_t> found;
    for (const auto& file : fs::directory_iterator(directory)) {
      if (const auto number = journal::file_number(file.path().filename().string(), suffix))
        found.insert(*number);
    }
    return found;
  }

  std::string directory = (fs::temp_directory_path() / "journal-XXXXXX").string();
  std::string warnings;
  std::optional<JournalWriter> writer;
};

TEST_CASE_FIXTURE(Recorder, "a journal stays within its limit, whatever its events and states") {
  Random random(1);
  for (int i = 0; i < 200; ++i) {
    if (i % 20 == 0) start(i % 40 == 0 ? 0 : random.below(limit / 3));
    record(1, random.below(i % 7 == 0 ? limit / 2 : limit / 16));
    REQUIRE(bytes() <= limit);
  }
  CHECK(bytes() > limit / 4);
  CHECK(warnings.find("has stopped") == std::string::npos);
}

TEST_CASE_FIXTURE(Recorder, "the newest steps follow a checkpoint without a gap") {
  start(limit / 5);
  record(400, 10'000);
  const auto segments = numbers(journal::segment_suffix);
  const auto checkpoints = numbers(journal::checkpoint_suffix);
  CHECK_FALSE(segments.contains(1));
  CHECK(*segments.rbegin() - *segments.begin() + 1 == segments.size());
  REQUIRE_FALSE(checkpoints.empty());
  CHECK(segments.contains(*checkpoints.begin()));
  CHECK(warnings == "");
}

TEST_CASE_FIXTURE(Recorder, "without checkpoints the start and the newest steps are kept") {
  start(limit / 2);
  record(400, 10'000);
  const auto segments = numbers(journal::segment_suffix);
  CHECK(segments.contains(1));
  CHECK(segments.contains(*segments.rbegin() - 2));
  CHECK(*segments.rbegin() > 50);
  CHECK(warnings.find("the state is too large") != std::string::npos);
  CHECK(warnings.find("the journal is full") != std::string::npos);
}

TEST_CASE_FIXTURE(Recorder, "a stuck checkpoint is cancelled with a warning, and tried again") {
  writer.emplace(
      JournalOptions{directory, limit, milliseconds(5)}, journal::Header{"ring", NodeId(1)},
      [this](const std::string& text) { warnings += text + "\n"; }, [](const auto&) { ::pause(); });
  record(60, 10'000);
  CHECK(warnings.starts_with("a journal checkpoint made no progress for 5 ms"));
  CHECK(warnings.find("\na journal checkpoint made no progress") != std::string::npos);
  CHECK(numbers(".partial").empty());
}

TEST_CASE_FIXTURE(Recorder, "only the owner can read a journal") {
  fs::permissions(directory, fs::perms::all);
  start(10);
  record(30, 10'000);
  CHECK(fs::status(directory).permissions() == fs::perms::owner_all);
  for (const auto& file : fs::directory_iterator(directory))
    CHECK(file.status().permissions() == (fs::perms::owner_read | fs::perms::owner_write));
}

TEST_CASE_FIXTURE(Recorder, "a directory that is in other use is refused and left as it is") {
  start();
  CHECK(refusal_of(NodeId(1)).find("another process") != std::string::npos);
  writer.reset();
  fs::permissions(directory, fs::perms::all);
  CHECK(refusal_of(NodeId(2)).find("journal of node 1 of ring") != std::string::npos);
  std::ofstream(directory + "/notes.txt") << "mine";
  CHECK(refusal_of(NodeId(1)).find("it contains notes.txt") != std::string::npos);
  CHECK(fs::status(directory).permissions() == fs::perms::all);
}

TEST_CASE_FIXTURE(Recorder, "a write error ends the recording with one warning") {
  start();
  fs::remove_all(directory);
  record(30, 10'000);
  CHECK(warnings.starts_with("the journal has stopped: cannot open"));
  CHECK(warnings.find('\n') == warnings.size() - 1);
}

TEST_CASE_FIXTURE(Recorder, "the recording goes on in a new file if its file is deleted") {
  start();
  fs::remove(fs::path(directory) / journal::file_name(1, journal::segment_suffix));
  record(3, 1000);
  CHECK(warnings.find("was deleted or moved") != std::string::npos);
  CHECK(warnings.find('\n') == warnings.size() - 1);
  CHECK(fs::file_size(fs::path(directory) / journal::file_name(2, journal::segment_suffix)) > 2000);
}

TEST_CASE("a step's record is its wire encoding, for numbers of every length") {
  for (unsigned shift = 0; shift < 64; ++shift) {
    for (const std::uint64_t bits : {UINT64_MAX, std::uint64_t{1} << 63, 0x9E37'79B9'7F4A'7C15}) {
      const std::uint64_t number = bits >> shift;
      const NodeId node(static_cast<std::uint32_t>(number));
      const journal::Step step{journal::Kind::failed,
                               static_cast<std::int64_t>(number),
                               Instant(static_cast<std::int64_t>(~number)),
                               std::string(shift, 'e'),
                               node,
                               number - 1,
                               std::vector<journal::Sent>(shift % 4, {node, number}),
                               number + 1};
      std::string fields, record = "before";
      wire::encode(step, fields);
      journal::append_record(step, record);
      const std::string length{static_cast<char>(fields.size()), 0, 0, 0};
      CHECK(record == std::string("before").append(length).append(fields));
    }
  }
}

}  // namespace
}  // namespace lockstep::net
