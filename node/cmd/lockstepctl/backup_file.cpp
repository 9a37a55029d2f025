#include "node/cmd/lockstepctl/backup_file.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include "core/audit/trail.hpp"
#include "core/lamport/alphabet.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

constexpr std::string_view first_line = "lockstep backup 1\n", first_line_2 = "lockstep backup 2\n";

template <class Work>
void writing(Work work) {
  try {
    work();
  } catch (const net::FileError& error) {
    throw Stop(exit_cannot_write,
               fmt::format("{}; choose a writable location with enough free space", error.what()));
  }
}

class BackupFrames {
 public:
  explicit BackupFrames(const std::string& path) : path_(path), file_(path, std::ios::binary) {
    if (!file_)
      throw Stop(exit_no_input, path + ": cannot be opened; check its path and its permissions");
    if (!fill(first_line.size()) || (buffer_ != first_line && buffer_ != first_line_2))
      throw Stop(exit_no_input, path +
                                    ": not a backup, or written by a newer version; use a file "
                                    "that lockstepctl backup wrote");
    is_format_2_ = buffer_ == first_line_2;
  }

  [[nodiscard]] bool is_format_2() const { return is_format_2_; }
  void read_section(Digest& digest, const auto& take) {
    for (std::string_view bytes = next(); !bytes.empty(); bytes = next()) {
      digest.bytes(bytes);
      take(bytes);
    }
  }

  // Valid until the next call.
  std::string_view next() {
    offset_ += buffer_.size();
    for (buffer_.clear();;) {
      const auto read = wire::read_frame(buffer_);
      if (const auto* frame = std::get_if<wire::Frame>(&read)) return frame->payload;
      if (const auto* corrupt = std::get_if<wire::Corrupt>(&read)) damaged(corrupt->reason);
      if (!fill(std::get<wire::Incomplete>(read).needed)) damaged("the file is truncated");
    }
  }
  template <class T>
  [[nodiscard]] T decode(std::string_view payload) const {
    auto value = wire::decode<T>(payload);
    if (!value) damaged("unexpected frame");
    return *std::move(value);
  }
  [[nodiscard]] bool at_end() { return file_.peek() == std::ifstream::traits_type::eof(); }
  [[nodiscard]] std::uint64_t bytes() const { return offset_ + buffer_.size(); }
  [[noreturn]] void damaged(std::string_view reason) const {
    throw Stop(exit_no, fmt::format("{}: damaged at offset {}: {}; take another copy", path_,
                                    offset_, reason));
  }

 private:
  bool fill(std::size_t size) {
    const std::size_t had = buffer_.size();
    buffer_.resize(size);
    return !file_.read(buffer_.data() + had, static_cast<std::streamsize>(size - had)).fail();
  }

  const std::string& path_;
  std::ifstream file_;
  std::string buffer_;
  std::uint64_t offset_ = 0;  // of what buffer_ holds
  bool is_format_2_ = false;
};

template <class Kind>
std::uint64_t count_kind(const auto& records) {
  std::uint64_t count = 0;
  for (const auto& record : records) count += std::holds_alternative<Kind>(record) ? 1U : 0U;
  return count;
}

bool extend_trail(audit::Trail& trail, const audit::Record& record) {
  if (const auto* beginning = std::get_if<audit::Snapshot>(&record))
    return std::exchange(trail, audit::Trail(*beginning)).last() == audit::Sequence();
  if (!trail.followed_by(std::get<audit::Event>(record))) return false;
  trail.take(std::get<audit::Event>(record));
  return true;
}

// There is no default, so a new service does not compile until it has a case.
void check_page(node::ServiceId service, std::string_view bytes, const BackupFrames& frames,
                audit::Trail& trail, BackupSummary& summary) {
  switch (service) {
    case node::ServiceId::election:
      for (const audit::Record& record : frames.decode<std::vector<audit::Record>>(bytes)) {
        if (!extend_trail(trail, record)) frames.damaged("the audit trail is broken");
        summary.audit_events += std::holds_alternative<audit::Event>(record) ? 1U : 0U;
      }
      return;
    case node::ServiceId::messages:
      summary.messages +=
          count_kind<lamport::Entry>(frames.decode<std::vector<lamport::Record>>(bytes));
      return;
    case node::ServiceId::files:
    case node::ServiceId::groups: frames.damaged("unexpected frame");
  }
}

}  // namespace

BackupSummary read_backup(
    const std::string& path, const std::function<void(std::vector<kv::Saved>&&)>& take,
    const std::function<void(node::ServiceId, std::string_view records)>& take_page) {
  BackupFrames frames(path);
  Digest digest;
  const std::string_view head = frames.next();
  digest.bytes(head);
  BackupSummary summary{frames.decode<Origin>(head)};
  frames.read_section(digest, [&](std::string_view bytes) {
    auto part = frames.decode<std::vector<kv::Saved>>(bytes);
    summary.keys += count_kind<kv::SavedValue>(part);
    if (take) take(std::move(part));
  });
  if (frames.is_format_2()) {
    audit::Trail trail;
    for (const node::ServiceId service : node::services_in_backup()) {
      frames.read_section(digest, [&](std::string_view bytes) {
        check_page(service, bytes, frames, trail, summary);
        if (take_page) take_page(service, bytes);
      });
    }
  }
  if (frames.decode<std::uint64_t>(frames.next()) != digest.value())
    frames.damaged("parts are missing or belong to another backup");
  if (!frames.at_end()) frames.damaged("unexpected data after the end of the backup");
  summary.bytes = frames.bytes();
  return summary;
}

BackupWriter::BackupWriter(std::string path)
    : path_(std::move(path)), partial_(path_ + ".partial") {
  writing([&] {
    if (net::real_files().exists(path_))
      throw Stop(exit_no, path_ + " already exists; choose another file name");
    if (net::real_files().exists(partial_))
      throw Stop(exit_no, partial_ +
                              " is being written, or was left by an interrupted backup; if no "
                              "backup is running, remove it");
    umask(077);
    file_ = net::real_files().create(partial_);
  });
}

BackupWriter::~BackupWriter() {
  std::error_code stays;  // its name says what it is
  if (file_) std::filesystem::remove(partial_, stays);
}

void BackupWriter::write(std::string_view bytes) {
  writing([&] { file_->write(size_, bytes); });
  size_ += bytes.size();
}

void BackupWriter::begin(const Origin& origin) {
  write(first_line);
  std::string head;
  wire::encode(origin, head);
  add(head);
}

void BackupWriter::require_format_2() {
  if (!std::exchange(is_format_2_, true)) writing([&] { file_->write(0, first_line_2); });
}

void BackupWriter::enter(node::ServiceId service) {
  require_format_2();
  std::string ends;
  for (; ended_sections_ < kind_of(service).backup.value().place; ++ended_sections_)
    wire::append_frame("", ends);
  if (!ends.empty()) write(ends);
}

void BackupWriter::add(std::string_view part) {
  digest_.bytes(part);
  std::string frame;
  wire::append_frame(part, frame);
  write(frame);
}

BackupSummary BackupWriter::finish() {
  if (is_format_2_) enter(node::services_in_backup().back());
  std::string print, end;
  wire::encode(digest_.value(), print);
  wire::append_frame("", end);
  wire::append_frame(print, end);
  write(end);
  writing([&] { file_->sync(); });
  const BackupSummary summary = read_backup(partial_);
  writing([&] {
    net::real_files().rename(partial_, path_);
    file_.reset();
    net::real_files().sync_folder(std::filesystem::absolute(path_).parent_path());
  });
  return summary;
}

}  // namespace lockstep::ctl
