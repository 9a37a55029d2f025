#include "net/journal/journal_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "core/journal/format.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::net {

void throw_journal_error(std::string_view action, const std::filesystem::path& path) {
  const std::string reason = std::generic_category().message(errno);
  throw JournalUnusable("cannot " + std::string(action) + " " + path.string() + ": " + reason);
}

OpenFile::OpenFile(const std::filesystem::path& path, int flags)
    : descriptor_(::open(path.c_str(), flags | O_CLOEXEC, 0600)) {
  if (descriptor_ < 0) throw_journal_error("open", path);
}

OpenFile::~OpenFile() { ::close(descriptor_); }

JournalFile::JournalFile(std::filesystem::path path)
    : path_(std::move(path)), file_(path_, O_WRONLY | O_CREAT | O_EXCL | O_APPEND) {}

std::uint64_t JournalFile::growth(std::uint64_t content_bytes) const {
  const std::uint64_t frames = (content_bytes + journal::frame_bytes - 1) / journal::frame_bytes;
  return (size_ == 0 ? journal::first_line.size() : 0) + content_bytes +
         frames * wire::frame_overhead;
}

bool JournalFile::is_in_place() const {
  struct stat opened {};
  struct stat named {};
  return ::fstat(file_.descriptor(), &opened) == 0 && ::stat(path_.c_str(), &named) == 0 &&
         opened.st_dev == named.st_dev && opened.st_ino == named.st_ino;
}

void JournalFile::append(std::string_view content) {
  std::uint64_t end = size_;
  for (std::size_t at = 0; at < content.size(); at += journal::frame_bytes) {
    frame_ = end == 0 ? journal::first_line : "";
    wire::append_frame(content.substr(at, journal::frame_bytes), frame_);
    for (std::string_view rest = frame_; !rest.empty();) {
      const ssize_t written = ::write(file_.descriptor(), rest.data(), rest.size());
      if (written >= 0) {
        rest.remove_prefix(static_cast<std::size_t>(written));
      } else if (errno != EINTR) {
        const bool undone = ::ftruncate(file_.descriptor(), static_cast<off_t>(size_)) == 0;
        throw_journal_error(undone ? "write" : "write or truncate", path_);
      }
    }
    end += frame_.size();
  }
  size_ = end;
}

}  // namespace lockstep::net
