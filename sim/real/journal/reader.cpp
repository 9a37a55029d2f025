#include "sim/real/journal/reader.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>

#include "core/text/one_line.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/little_endian.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

// A journal has no lines and columns, so the message names only the file.
class JournalError final : public ScenarioError {
 public:
  JournalError(const std::string& place, const std::string& message)
      : ScenarioError(place, {}, "", message), text_(place + ": " + message) {}
  const char* what() const noexcept override { return text_.c_str(); }

 private:
  std::string text_;
};

std::set<std::uint64_t> segment_numbers(const fs::path& directory) {
  std::set<std::uint64_t> numbers;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, error)) {
    const std::string name = entry.path().filename().string();
    if (const auto number = journal::file_number(name, journal::segment_suffix))
      numbers.insert(*number);
  }
  if (error) refuse_journal(directory, "cannot read this directory: " + error.message());
  return numbers;
}

[[noreturn]] void refuse_unreadable(const fs::path& file, const std::string& reason) {
  refuse_journal(file, "cannot read this file: " + reason +
                           "; if the node is still running, replay a copy of its journal");
}

std::uint64_t size_of_file(const fs::path& file) {
  std::error_code error;
  const std::uint64_t size = fs::file_size(file, error);
  if (error) refuse_unreadable(file, error.message());
  return size;
}

void add_segment(NodeJournal& found, std::uint64_t number, bool allow_torn) {
  const auto is_intact = [&](const fs::path& file, const JournalFileReader& reader) {
    if (reader.flaw().empty()) return true;
    if (!allow_torn)
      refuse_journal(file, reader.flaw() +
                               "; copy the journal again, or add --allow-torn to replay the "
                               "intact part");
    found.notes.push_back(file.string() + ": " + reader.flaw() + "; the rest of it was skipped");
    return false;
  };
  const fs::path file = found.directory / journal::file_name(number, journal::segment_suffix);
  const std::uint64_t size = size_of_file(file);
  if (size == 0) return;  // the process ended just after creating it
  JournalFileReader reader(file, size);
  const auto first = reader.next_record();
  const auto header = first ? wire::decode<journal::Header>(*first) : std::nullopt;
  while (reader.next_record()) continue;
  if (!is_intact(file, reader) && !header) return;
  if (!header || header->node == nobody)
    refuse_journal(file, "the journal has no valid header; move this file away");
  found.segments.push_back({file, reader.intact_bytes(), *header, {}});

  const fs::path state = found.directory / journal::file_name(number, journal::checkpoint_suffix);
  if (!fs::exists(state)) return;
  JournalFileReader checkpoint(state, size_of_file(state));
  while (checkpoint.next_frame()) continue;
  if (is_intact(state, checkpoint)) found.segments.back().checkpoint = state;
}

// One replay has one program and one scenario. The store's settings may change at a restart.
void skip_earlier_setups(NodeJournal& found) {
  const journal::Header& newest = found.header();
  const auto other = std::find_if(found.segments.rbegin(), found.segments.rend(), [&](auto& one) {
    return one.header.build != newest.build || one.header.cluster != newest.cluster ||
           (newest.protocol != journal::store_protocol && one.header.setup != newest.setup);
  });
  if (other == found.segments.rend()) return;
  found.notes.push_back(other->file.string() +
                        " and earlier files were skipped: they are from another build, cluster or "
                        "scenario; copy them to a directory of their own to replay them");
  found.segments.erase(found.segments.begin(), other.base());
}

// Rotation leaves segments whose checkpoint has been deleted.
void skip_to_checkpoint(std::vector<JournalSegment>& segments) {
  const auto base = std::find_if(segments.begin(), segments.end(), [](const JournalSegment& one) {
    return one.checkpoint || one.header.steps_before == 0;
  });
  if (base != segments.end() && base->checkpoint) segments.erase(segments.begin(), base);
}

}  // namespace

void refuse_journal(const fs::path& place, const std::string& message) {
  throw JournalError(text::one_line(place.string()), text::one_line(message));
}

bool holds_journal(const fs::path& directory) {
  std::error_code error;
  return fs::is_directory(directory, error) && !segment_numbers(directory).empty();
}

NodeJournal open_journal(const fs::path& directory, bool allow_torn) {
  NodeJournal found{directory, {}, {}};
  for (const std::uint64_t number : segment_numbers(directory))
    add_segment(found, number, allow_torn);
  if (found.segments.empty())
    refuse_journal(directory, "holds no journal; name the directory that was given to --journal");
  for (const JournalSegment& segment : found.segments) {
    const journal::Header &own = segment.header, &newest = found.header();
    if (own.node != newest.node || own.protocol != newest.protocol)
      refuse_journal(
          segment.file,
          fmt::format("is from node {} of {}, but the newest file is from node {} of "
                      "{}; keep each node's journal in a directory of its own",
                      own.node.value(), own.protocol, newest.node.value(), newest.protocol));
  }
  skip_earlier_setups(found);
  skip_to_checkpoint(found.segments);
  return found;
}

std::string read_checkpoint(const fs::path& file) {
  JournalFileReader reader(file, size_of_file(file));
  std::string state;
  while (const auto frame = reader.next_frame()) state += *frame;
  if (!reader.flaw().empty()) refuse_unreadable(file, reader.flaw());
  return state;
}

JournalFileReader::JournalFileReader(const fs::path& file, std::uint64_t bytes)
    : file_(file, std::ios::binary), bytes_(bytes) {
  if (!file_) refuse_unreadable(file, std::strerror(errno));
  if (read_frame_up_to(journal::first_line.size()) && frame_ == journal::first_line) {
    offset_ = frame_.size();
  } else if (frame_.starts_with("lockstep journal ")) {
    refuse_journal(file, "has another journal format; use the version of Lockstep that wrote it");
  } else {
    flaw_ = "this is not a Lockstep journal, or its first line is damaged";
  }
}

bool JournalFileReader::read_frame_up_to(std::size_t size) {
  if (size > bytes_ - offset_) return false;
  const std::size_t have = frame_.size();
  frame_.resize(size);
  return file_.read(frame_.data() + have, static_cast<std::streamsize>(size - have)).good();
}

std::optional<std::string_view> JournalFileReader::next_frame() {
  frame_.clear();
  while (flaw_.empty() && offset_ < bytes_) {
    const auto read = wire::read_frame(frame_);
    if (const auto* frame = std::get_if<wire::Frame>(&read)) {
      offset_ += frame->size;
      return frame->payload;
    }
    if (const auto* corrupt = std::get_if<wire::Corrupt>(&read)) {
      flaw_ = fmt::format("the journal is damaged at byte {} ({})", offset_, corrupt->reason);
    } else if (!read_frame_up_to(std::get<wire::Incomplete>(read).needed)) {
      flaw_ = fmt::format("the journal is torn: the frame at byte {} is incomplete", offset_);
    }
  }
  return std::nullopt;
}

bool JournalFileReader::buffer(std::size_t size) {
  while (records_.size() - consumed_ < size) {
    records_.erase(0, std::exchange(consumed_, 0));
    const auto frame = next_frame();
    if (!frame && flaw_.empty() && !records_.empty())
      flaw_ = fmt::format("the journal is torn: it ends within a record at byte {}", offset_);
    if (!frame) return false;
    records_ += *frame;
  }
  return true;
}

std::optional<std::string_view> JournalFileReader::next_record() {
  if (!buffer(journal::length_bytes)) return std::nullopt;
  const std::size_t length = wire::little_endian<std::uint32_t>(records_, consumed_);
  if (!buffer(journal::length_bytes + length)) return std::nullopt;
  consumed_ += journal::length_bytes + length;
  return std::string_view(records_).substr(consumed_ - length, length);
}

}  // namespace lockstep::sim
