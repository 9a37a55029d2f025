#include "node/cmd/lockstepctl/backup_file.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <utility>

#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

constexpr std::string_view first_line = "lockstep backup 1\n";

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
    if (!fill(first_line.size()) || buffer_ != first_line)
      throw Stop(exit_no_input, path +
                                    ": not a backup, or written by a newer version; use a file "
                                    "that lockstepctl backup wrote");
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
};

}  // namespace

BackupSummary read_backup(const std::string& path,
                          const std::function<void(std::vector<kv::Saved>&&)>& take) {
  BackupFrames frames(path);
  Digest digest;
  const std::string_view head = frames.next();
  digest.bytes(head);
  BackupSummary summary{frames.decode<Origin>(head)};
  for (std::string_view bytes = frames.next(); !bytes.empty(); bytes = frames.next()) {
    digest.bytes(bytes);
    auto part = frames.decode<std::vector<kv::Saved>>(bytes);
    for (const kv::Saved& saved : part)
      summary.keys += std::holds_alternative<kv::SavedValue>(saved) ? 1 : 0;
    if (take) take(std::move(part));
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

void BackupWriter::add(std::string_view part) {
  digest_.bytes(part);
  std::string frame;
  wire::append_frame(part, frame);
  write(frame);
}

BackupSummary BackupWriter::finish() {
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
