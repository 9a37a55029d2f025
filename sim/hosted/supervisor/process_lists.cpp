// The listings of /proc and of /proc/ID/task, which show only the machine's own processes and
// threads, under the ids that its programs know.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <dirent.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <filesystem>

namespace lockstep::sim::supervisor {

std::string MachineFiles::proc_folder(const Thread& thread, int descriptor) const {
  if (!has_opened_proc_folder_ || descriptor < 0) return {};
  std::error_code closed;  // the call itself reports that
  const std::string path = std::filesystem::read_symlink(
      "/proc/" + std::to_string(thread.id) + "/fd/" + std::to_string(descriptor), closed);
  return path == "/proc" || path.starts_with("/proc/") ? path : "";
}

// The offset in such a folder is the key of the last entry that was returned.
void MachineFiles::list_processes(Thread& thread) {
  const std::string folder = proc_folder(thread, thread.int_argument(0));
  const bool lists_threads = folder.ends_with("/task");
  if (folder != "/proc" && !lists_threads) return;
  std::map<off_t, std::string> entries{{1, "."}, {2, ".."}};
  if (!lists_threads) entries[3] = "self";
  const auto is_in_folder = [&](const Thread& one) {
    return folder == "/proc/" + std::to_string(one.id) + "/task";
  };
  const auto owner = std::find_if(jobs_.threads.begin(), jobs_.threads.end(), is_in_folder);
  for (const Thread& one : jobs_.threads) {
    const bool is_sibling = owner != jobs_.threads.end() && one.process_id == owner->process_id;
    if (one.wait == Wait::gone || (lists_threads && !is_sibling)) continue;
    const pid_t id = jobs_.ids.virtual_id(lists_threads ? one.id : one.process_id);
    entries[id] = std::to_string(id);
  }

  const int copy = jobs_.descriptors.open_file(thread, thread.int_argument(0))->copy.get();
  const off_t position = lseek(copy, 0, SEEK_CUR);
  if (position < 0) return thread.answer(-errno);
  entries.erase(entries.begin(), entries.upper_bound(position));
  std::string bytes;
  dirent64 record{};
  for (const auto& [key, name] : entries) {
    const std::size_t size = (offsetof(dirent64, d_name) + name.size() + 8) / 8 * 8;
    if (bytes.size() + size > static_cast<unsigned>(thread.argument(2))) break;
    std::memset(&record, 0, sizeof record);
    record.d_ino = static_cast<ino_t>(key);
    record.d_off = key;
    record.d_reclen = static_cast<unsigned short>(size);
    record.d_type = name == "self" ? DT_LNK : DT_DIR;
    name.copy(record.d_name, sizeof record.d_name - 1);
    bytes.append(reinterpret_cast<const char*>(&record), size);
  }
  if (bytes.empty()) return thread.answer(entries.empty() ? 0 : -EINVAL);
  thread.write_bytes(thread.argument(1), bytes.data(), bytes.size());
  thread.answer(lseek(copy, record.d_off, SEEK_SET) < 0 ? -errno : std::ssize(bytes));
}

}  // namespace lockstep::sim::supervisor

#endif
