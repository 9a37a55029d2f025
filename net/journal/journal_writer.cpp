#include "net/journal/journal_writer.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <utility>
#include <vector>

#include "core/wire/frame.hpp"
#include "core/wire/reader.hpp"

namespace lockstep::net {
namespace {

namespace fs = std::filesystem;

// An append to a file has a fixed cost that can equal the cost of copying 100 KiB.
constexpr std::uint64_t flush_bytes = std::uint64_t{256} * 1024;
constexpr Duration flush_interval = milliseconds(100);
// Deleting a larger file would pause the node for too long.
constexpr std::uint64_t largest_segment = std::uint64_t{8} << 20;
constexpr std::string_view partial_suffix = ".partial";

}  // namespace

JournalWriter::JournalWriter(JournalOptions options, journal::Header header, Warn warn,
                             SaveState save)
    : options_(std::move(options)),
      header_(std::move(header)),
      warn_(std::move(warn)),
      save_(std::move(save)) {
  const std::uint64_t least =
      std::max<std::uint64_t>(JournalOptions::least_bytes, 64 * header_.setup.size());
  if (options_.max_bytes < least)
    throw JournalUnusable("the journal's size limit is too small; allow at least " +
                          std::to_string(least) + " bytes");
  const auto refuse = [this](const std::string& reason) {
    return JournalUnusable("cannot record a journal in " + options_.directory.string() + ": " +
                           reason + "; give this node a writable directory of its own");
  };
  try {
    claim_directory();
    base_ = header_.first_segment = segments_.empty() ? 1 : segments_.back().number + 1;
    header_.steps_before = 0;
    begin_segment();
  } catch (const fs::filesystem_error& error) {
    throw refuse(error.code().message());
  } catch (const JournalUnusable& error) {
    throw refuse(error.what());
  }
}

JournalWriter::~JournalWriter() {
  save_ = nullptr;
  journal::Step last;
  last.kind = journal::Kind::stopped;
  append(last);
  abandon_checkpoint();
}

fs::path JournalWriter::path_of(std::uint64_t number, std::string_view suffix) const {
  return options_.directory / journal::file_name(number, suffix);
}

std::uint64_t JournalWriter::largest_event() const {
  return std::min(quarter(), std::uint64_t{1} << 30);
}

// Changes nothing until the directory is known to hold only this node's journal.
void JournalWriter::claim_directory() {
  fs::create_directories(options_.directory);
  lock_.emplace(options_.directory, O_RDONLY | O_DIRECTORY);
  if (::flock(lock_->descriptor(), LOCK_EX | LOCK_NB) != 0)
    throw JournalUnusable("another process is using the directory");
  std::map<std::uint64_t, std::uint64_t> sizes;
  std::vector<fs::path> unfinished;
  for (const fs::directory_entry& entry : fs::directory_iterator(options_.directory)) {
    const std::string name = entry.path().filename().string();
    if (const auto segment = journal::file_number(name, journal::segment_suffix)) {
      sizes[*segment] += entry.file_size();
    } else if (const auto checkpoint = journal::file_number(name, journal::checkpoint_suffix)) {
      sizes[*checkpoint] += entry.file_size();
    } else if (journal::file_number(name, partial_suffix)) {
      unfinished.push_back(entry.path());
    } else if (name != "lost+found") {
      throw JournalUnusable("it contains " + name + ", which is not part of a journal");
    }
  }
  if (!sizes.empty()) require_own(path_of(sizes.begin()->first, journal::segment_suffix));
  if (::fchmod(lock_->descriptor(), 0700) != 0)
    throw_journal_error("restrict access to", options_.directory);
  for (const fs::path& file : unfinished) fs::remove(file);
  for (const auto& [number, bytes] : sizes) {
    segments_.push_back({number, bytes});
    bytes_ += bytes;
  }
}

// A header that a power failure has damaged does not keep the node from starting.
void JournalWriter::require_own(const fs::path& segment) const {
  std::ifstream file(segment, std::ios::binary);
  std::string bytes(journal::frame_bytes + wire::frame_overhead, '\0');
  file.ignore(journal::first_line.size()).read(bytes.data(), std::ssize(bytes));
  const auto first = wire::read_frame(bytes);
  const auto* frame = std::get_if<wire::Frame>(&first);
  if (frame == nullptr || frame->payload.size() < journal::length_bytes) return;
  journal::Header found;
  wire::Reader(frame->payload.substr(journal::length_bytes)).get(found);
  if (found.protocol != header_.protocol || found.node != header_.node)
    throw JournalUnusable("it holds the journal of node " + std::to_string(found.node.value()) +
                          " of " + found.protocol);
}

void JournalWriter::begin_segment() {
  const std::uint64_t number = segments_.empty() ? 1 : segments_.back().number + 1;
  file_.emplace(path_of(number, journal::segment_suffix));
  segments_.push_back({number, 0});
  journal::append_record(header_, buffer_);
  write_buffer();
}

void JournalWriter::append(journal::Step& step) {
  step.wall_ns =
      given_ns_ ? *given_ns_
                : std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1);
  if (!file_) return;
  if (step.kind == journal::Kind::omitted || step.event.size() > largest_event()) {
    journal::append_record({journal::Kind::omitted, step.wall_ns, step.now, "", step.from,
                            step.cause, step.sent, step.digest},
                           buffer_);
    warn_of_gap("an event is larger than a quarter of the journal's size limit");
    since_checkpoint_ += quarter();
  } else {
    journal::append_record(step, buffer_);
  }
  ++header_.steps_before;
  if (step.kind == journal::Kind::failed) save_ = nullptr;  // the state may be inconsistent
  if (buffer_.size() >= std::min(flush_bytes, options_.max_bytes / 16) ||
      step.kind != journal::Kind::step ||
      std::abs(step.wall_ns - flushed_ns_) >= flush_interval.ns()) {
    flushed_ns_ = step.wall_ns;
    flush();
  }
}

void JournalWriter::flush() {
  if (!file_) return;
  try {
    if (checkpoint_) collect_checkpoint();
    if (buffer_.empty()) return;
    write_buffer();
    if (!file_->is_in_place()) replace_lost_segment();
    if (save_ && !checkpoint_ && since_checkpoint_ >= checkpoint_interval_) {
      begin_checkpoint();
    } else if (file_->size() >= std::min(options_.max_bytes / 16, largest_segment)) {
      begin_segment();
    }
  } catch (const std::runtime_error& error) {
    file_.reset();
    abandon_checkpoint();
    warn_(std::string("the journal has stopped: ") + error.what() +
          "; fix this and restart the node to record again");
  }
}

// A replay can go on at the next checkpoint, so that one is due at once.
void JournalWriter::replace_lost_segment() {
  const std::string lost = file_->path().string();
  begin_segment();
  since_checkpoint_ = std::max(since_checkpoint_, checkpoint_interval_);
  warn_(lost + " was deleted or moved, so its steps are missing from the journal, which goes on " +
        "in a new file; stop the node before you move a journal");
}

void JournalWriter::write_buffer() {
  const std::uint64_t growth = file_->growth(buffer_.size());
  make_room(growth + (checkpoint_ ? quarter() : 0));
  file_->append(buffer_);
  segments_.back().bytes += growth;
  bytes_ += growth;
  since_checkpoint_ += growth;
  buffer_.clear();
  if (buffer_.capacity() > largest_segment) buffer_.shrink_to_fit();
}

void JournalWriter::make_room(std::uint64_t bytes) {
  while (bytes_ + bytes > options_.max_bytes && segments_.size() > 1) {
    auto victim = segments_.begin();
    if (victim->number == base_) {
      for (std::uint64_t kept = victim->bytes;
           kept <= options_.max_bytes / 2 && victim + 2 != segments_.end();)
        kept += (++victim)->bytes;
      warn_of_gap("the journal is full and has no recent checkpoint");
    }
    fs::remove(path_of(victim->number, journal::checkpoint_suffix));
    fs::remove(path_of(victim->number, journal::segment_suffix));
    bytes_ -= victim->bytes;
    segments_.erase(victim);
  }
}

void JournalWriter::warn_of_gap(const std::string& reason) {
  if (std::exchange(warned_of_gap_, true)) return;
  warn_(reason + ", so a replay can draw the next steps but not verify them; raise the limit");
}

void JournalWriter::begin_checkpoint() {
  begin_segment();
  make_room(quarter());
  since_checkpoint_ = 0;
  checkpoint_segment_ = segments_.back().number;
  checkpoint_.emplace(path_of(checkpoint_segment_, partial_suffix), quarter(), save_);
}

void JournalWriter::collect_checkpoint() {
  using Status = CheckpointProcess::Status;
  if (checkpoint_->kill_if_stuck(std::chrono::nanoseconds(options_.checkpoint_timeout.ns())))
    warn_("a journal checkpoint made no progress for " + to_text(options_.checkpoint_timeout) +
          " and was cancelled; if this happens again, check the disk of " +
          options_.directory.string());
  const Status status = checkpoint_->status();
  if (status == Status::running) return;
  if (status == Status::timed_out) return abandon_checkpoint();
  const auto segment = std::find_if(segments_.begin(), segments_.end(), [this](const Segment& one) {
    return one.number == checkpoint_segment_;
  });
  if (status != Status::written) {
    checkpoint_interval_ = std::min(2 * checkpoint_interval_, 64 * quarter());
    warn_(status == Status::too_large
              ? "the state is too large for a journal checkpoint; raise the journal's size limit "
                "to four times the size of the state"
              : "cannot write a journal checkpoint; check the free disk space and memory");
  }
  if (status != Status::written || segment == segments_.end()) return abandon_checkpoint();
  const fs::path file = path_of(segment->number, journal::checkpoint_suffix);
  fs::rename(path_of(segment->number, partial_suffix), file);
  checkpoint_.reset();
  const std::uint64_t bytes = fs::file_size(file);
  segment->bytes += bytes;
  bytes_ += bytes;
  base_ = segment->number;
  checkpoint_interval_ = quarter();
  warned_of_gap_ = false;
}

void JournalWriter::abandon_checkpoint() {
  if (!checkpoint_) return;
  checkpoint_.reset();
  const fs::path file = path_of(checkpoint_segment_, partial_suffix);
  std::error_code error;
  fs::remove(file, error);
  if (error) warn_("cannot delete " + file.string() + ": " + error.message());
}

}  // namespace lockstep::net
