#include "node/services/election/audit/files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace lockstep::node {
namespace {

constexpr std::array<const char*, 3> audit_suffixes{"", "-wal", "-shm"};

void sync_audit_folder(const std::filesystem::path& folder) {
  const int descriptor = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int error = descriptor >= 0 && ::fsync(descriptor) == 0 ? 0 : errno;
  if (descriptor >= 0) ::close(descriptor);
  if (error != 0)
    throw std::filesystem::filesystem_error("cannot sync", folder,
                                            {error, std::generic_category()});
}

}  // namespace

AuditFiles::AuditFiles(const std::filesystem::path& database)
    : configured_(database),
      path_(std::filesystem::weakly_canonical(database)),
      folder_(look_at(path_.parent_path()).value_or(Seen{})) {
  for (std::size_t i = 0; i < files_.size(); ++i)
    files_[i] = look_at(path_.string() + audit_suffixes[i]).value_or(Seen{});
}

std::optional<AuditFiles::Seen> AuditFiles::look_at(const std::filesystem::path& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return std::nullopt;
  return Seen{about.st_dev, about.st_ino, about.st_size,
              about.st_mtim.tv_sec * std::int64_t{1'000'000'000} + about.st_mtim.tv_nsec};
}

bool AuditFiles::is_same(const std::optional<Seen>& now, const Seen& before) {
  return now && now->device == before.device && now->inode == before.inode;
}

AuditFiles::State AuditFiles::state() const {
  if (!is_same(look_at(path_.parent_path()), folder_)) return State::folder_gone;
  const auto database = look_at(configured_);
  const auto log = look_at(path_.string() + audit_suffixes[1]);
  const auto index = look_at(path_.string() + audit_suffixes[2]);
  if (!is_same(database, files_[0]) || !is_same(log, files_[1]) || !is_same(index, files_[2]))
    return State::gone;
  return *database != files_[0] || log->bytes < files_[1].bytes ? State::changed : State::in_place;
}

void AuditFiles::note_write() {
  for (std::size_t i = 0; i < files_.size(); ++i) {
    const auto now = look_at(path_.string() + audit_suffixes[i]);
    if (is_same(now, files_[i])) files_[i] = *now;
  }
}

std::string AuditFiles::path_for_copy() const { return path_.string() + ".partial"; }

void AuditFiles::remove_copy() const {
  for (const char* suffix : {"", "-wal", "-shm", "-journal"})
    std::filesystem::remove(path_for_copy() + suffix);
}

std::string AuditFiles::put_copy_in_place() {
  namespace fs = std::filesystem;
  const auto found = look_at(configured_);
  std::string kept;
  if (found && !is_same(found, files_[0]) && !is_same(found, copy_)) {
    int number = 0;
    do kept = configured_.string() + ".found-" + std::to_string(++number);
    while (fs::exists(fs::symlink_status(kept)));
    fs::rename(configured_, kept);
    const std::string log = path_.string() + audit_suffixes[1];
    if (const auto its = look_at(log); its && !is_same(its, files_[1]))
      fs::rename(log, kept + audit_suffixes[1]);
  }
  for (std::size_t i = 1; i < files_.size(); ++i) fs::remove(path_.string() + audit_suffixes[i]);
  fs::rename(path_for_copy(), path_);
  copy_ = look_at(path_).value_or(Seen{});
  sync_audit_folder(path_.parent_path());
  // The configured path was a symbolic link, and the link is what is gone.
  if (!fs::exists(configured_)) fs::create_symlink(path_, configured_);
  return kept;
}

}  // namespace lockstep::node
