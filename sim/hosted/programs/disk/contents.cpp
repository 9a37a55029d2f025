#include "sim/hosted/programs/disk/contents.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

// The supervisor's timer signal interrupts long calls on a file system in memory.
template <class Function>
auto uninterrupted(Function call) {
  auto result = call();
  while (result < 0 && errno == EINTR) result = call();
  check_scratch(result);
  return result;
}

}  // namespace

void Ranges::add(off_t from, off_t to) {
  remove(from, to);
  if (from < to) starts_[to] = from;
}

void Ranges::remove(off_t from, off_t to) {
  for (auto one = starts_.upper_bound(from);
       from < to && one != starts_.end() && one->second < to;) {
    const auto [end, start] = *one;
    one = starts_.erase(one);
    if (start < from) starts_[from] = start;
    if (end > to) starts_[end] = to;
  }
}

std::optional<off_t> Ranges::first_in(off_t from, off_t to) const {
  const auto one = starts_.upper_bound(from);
  if (from >= to || one == starts_.end() || one->second >= to) return std::nullopt;
  return std::max(from, one->second);
}

FileContents::FileContents(int folder, const std::string& name)
    : file_(openat(folder, name.c_str(), O_RDWR | O_CLOEXEC)) {
  if (file_.get() < 0 && errno == EACCES) {
    struct stat status {};
    check_scratch(fstatat(folder, name.c_str(), &status, 0));
    check_scratch(fchmodat(folder, name.c_str(), S_IRUSR | S_IWUSR, 0));
    file_ = supervisor::Descriptor(openat(folder, name.c_str(), O_RDWR | O_CLOEXEC));
    check_scratch(fchmodat(folder, name.c_str(), status.st_mode & ALLPERMS, 0));
  }
  check_scratch(file_.get());
}

off_t FileContents::size() const {
  return uninterrupted([&] { return lseek(file_.get(), 0, SEEK_END); });
}

std::string FileContents::read(off_t from, off_t to) const {
  std::string bytes(static_cast<std::size_t>(std::max<off_t>(to - from, 0)), '\0');
  std::size_t done = 0;
  while (done < bytes.size()) {
    const ssize_t count = uninterrupted([&] {
      return pread(file_.get(), &bytes[done], bytes.size() - done, from + static_cast<off_t>(done));
    });
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  bytes.resize(done);
  return bytes;
}

std::vector<Extent> FileContents::pages(off_t from, off_t to) const {
  std::vector<Extent> found;
  while (from < to) {
    const off_t data = lseek(file_.get(), from, SEEK_DATA);
    if (data < 0 && errno == ENXIO) break;
    check_scratch(data);
    const off_t hole = uninterrupted([&] { return lseek(file_.get(), data, SEEK_HOLE); });
    // A file system may have holes that are smaller than a page.
    from = std::max(from, data / disk_page * disk_page);
    while (from < std::min(hole, to)) {
      const off_t end = std::min((from / disk_page + 1) * disk_page, to);
      std::string bytes = read(from, end);
      if (bytes.find_first_not_of('\0') != std::string::npos)
        found.push_back({from, std::move(bytes)});
      from = end;
    }
  }
  return found;
}

void FileContents::write(off_t offset, std::string_view bytes) const {
  while (!bytes.empty()) {
    const ssize_t count =
        uninterrupted([&] { return pwrite(file_.get(), bytes.data(), bytes.size(), offset); });
    bytes.remove_prefix(static_cast<std::size_t>(count));
    offset += count;
  }
}

void FileContents::resize(off_t size) const {
  uninterrupted([&] { return ftruncate(file_.get(), size); });
}

}  // namespace lockstep::sim::programs
