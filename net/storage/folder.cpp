#include "net/storage/folder.hpp"

#include <sys/random.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "core/base/check.hpp"

namespace lockstep::net {

// A node that read on would be killed, and killed again at each further start.
void require_memory(const std::string& what, std::uint64_t needed, std::uint64_t available,
                    const std::string& advice) {
  if (needed <= available) return;
  const auto mebibytes = [](std::uint64_t bytes) { return std::to_string(bytes >> 20) + " MiB"; };
  throw LogTooLarge(what + " needs " + mebibytes(needed) + " of memory, but the limit is " +
                    mebibytes(available) + ": " + (advice.empty() ? "" : advice + ", or ") +
                    "give the machine or the service's limit (MemoryMax=) more, then start the " +
                    "node again");
}

}  // namespace lockstep::net

namespace lockstep::net::storage {
namespace {

// The first segment is small, so that a node starts at once.
constexpr std::uint64_t first_segment_bytes = 4 * 1024 * 1024;
// Zeros are synced in steps, so that records wait for one step at most.
constexpr std::uint64_t fill_step = 256 * 1024, small_step = 16 * 1024;
constexpr std::string_view unfinished = ".tmp";

// Without zero bytes, since a segment is full of those and they are searched for the salt.
std::uint32_t draw_salt() {
  std::uint32_t salt = 0;
  for (int byte = 0; byte < 4;) {
    unsigned char drawn = 0;
    if (::getrandom(&drawn, 1, 0) != 1) throw FileError(errno, "getrandom", "/dev/urandom");
    if (drawn == 0) continue;
    salt = salt << 8 | drawn;
    ++byte;
  }
  return salt;
}

// From a block's begin on, in whole blocks as far as it goes.
void write_zeros(File& file, std::uint64_t from, std::uint64_t to, bool in_steps,
                 const Pause& pause = nullptr) {
  const Blocks zeros(blocks_for(std::min(to - from, fill_step)));
  bool is_small = false;
  for (std::uint64_t unsynced = 0; from < to;) {
    const std::uint64_t step = std::min(to - from, is_small ? small_step : fill_step - unsynced);
    file.write(from, first_bytes(zeros, step));
    from += step;
    unsynced = (unsynced + step) % fill_step;
    if (in_steps && (unsynced == 0 || from == to)) file.sync();
    is_small = pause && from < to && pause(from);
  }
}

void fill(File& file, std::uint64_t size, const std::string& beginning, const Pause& pause) {
  Blocks first(std::max<std::size_t>(1, blocks_for(beginning.size())));
  std::memcpy(bytes_of(first), beginning.data(), beginning.size());
  const std::uint64_t begun = std::min<std::uint64_t>(size, first.size() * block_bytes);
  file.write(0, first_bytes(first, begun));
  write_zeros(file, begun, size, true, pause);
}

void overwrite_with_zeros(File& file, std::uint64_t from, std::uint64_t to) {
  const std::uint64_t block = std::min(to, block_begin(from + block_bytes - 1));
  file.write(from, std::string(block - from, '\0'));
  write_zeros(file, block, to, false);
}

void create_first(Files& files, const StorageOptions& options, Opened& opened) {
  Header& header = opened.log;
  header.salt = draw_salt();
  header.segment = 1;
  header.first = 1;
  header.node = options.node.value();
  header.cluster = options.cluster;
  header.size = std::max<std::uint64_t>(std::min(options.segment_bytes, first_segment_bytes),
                                        header_size(header.cluster));
  std::string beginning;
  append_header(header, beginning);
  opened.current = make_segment(files, options.folder, 1, header.size, beginning);
  opened.total = header.size;
  opened.used = {{1, 1, header.size}};
}

void refuse_foreign(const StorageOptions& options, const Header& log) {
  if (log.cluster == options.cluster && log.node == options.node.value()) return;
  throw LogForeign(options.folder + ": the log of node " + std::to_string(log.node) +
                   " of cluster \"" + log.cluster + "\", not of node " +
                   std::to_string(options.node.value()) + " of cluster \"" + options.cluster +
                   "\": start the node with the ID and cluster name of the log, or use this node's "
                   "own data directory");
}

void warn(Log& log, const std::string& folder, std::string_view message, const Torn& torn) {
  log.warning(message, {{"file", folder + "/" + torn.at.file},
                        {"offset", torn.at.offset},
                        {"bytes", torn.bytes},
                        {"reason", torn.reason}});
}

// What was read may still be only in the page cache, when the process and not the machine had died;
// it is synced before anybody relies on it.
void adopt(Files& files, const StorageOptions& options, const Scan& found, Opened& opened) {
  const auto open = [&](std::uint64_t number) {
    return files.open(options.folder + "/" + segment_name(number));
  };
  auto current = open(found.newest);
  // A file that lost its end gets it back.
  if (found.torn) overwrite_with_zeros(*current, found.end, found.size);
  current->sync();
  opened.current = OpenSegment(std::move(current), found.newest, found.size, found.end);
  if (found.spare) {
    auto spare = open(found.newest + 1);
    const std::uint64_t size = spare->size();
    if (found.torn && found.torn->at.file == segment_name(found.newest + 1)) {
      overwrite_with_zeros(*spare, 0, size);
      spare->sync();
    }
    opened.spare = OpenSegment(std::move(spare), found.newest + 1, size, 0);
  }
  files.sync_folder(options.folder);
  opened.log = found.log;
  opened.next_number = found.next_number;
  opened.position = found.position;
  opened.format_2_from = found.format_2_from;
  opened.chain = found.chain;
  opened.total = found.total;
  opened.used = found.used;
}

}  // namespace

bool is_full(const FileError& error) {
  return error.number == ENOSPC || error.number == EDQUOT || error.number == EFBIG;
}

bool may_pass(const FileError& error) {
  return is_full(error) || error.number == EMFILE || error.number == ENFILE ||
         error.number == ENOMEM;
}

OpenSegment make_segment(Files& files, const std::string& folder, std::uint64_t number,
                         std::uint64_t size, const std::string& beginning, const Pause& pause) {
  check(beginning.size() <= size, "a segment holds its beginning");
  const std::string name = folder + "/" + segment_name(number);
  const std::string temporary = name + std::string(unfinished);
  if (files.exists(temporary)) files.remove(temporary);
  auto file = files.create(temporary);
  try {
    fill(*file, size, beginning, pause);
    file->sync();
    files.rename(temporary, name);
  } catch (const FileError& error) {
    if (is_full(error)) files.remove(temporary);  // gives the space back
    throw;
  }
  files.sync_folder(folder);
  return OpenSegment(std::move(file), number, size, beginning.size());
}

void replace_file(Files& files, const std::string& folder, const std::string& name,
                  const std::string& text) {
  const std::string path = folder + "/" + name, temporary = path + std::string(unfinished);
  if (files.exists(temporary)) files.remove(temporary);
  {
    const auto file = files.create(temporary);
    file->write(0, text);
    file->sync();
  }
  files.rename(temporary, path);
  files.sync_folder(folder);
}

Opened open_folder(Files& files, const StorageOptions& options, Log& log,
                   const LogStore::Found& sink) {
  Opened opened;
  const std::string& folder = options.folder;
  files.make_folder(folder);
  opened.lock = files.lock(folder + "/lock");
  if (!opened.lock) {
    throw LogLocked(folder + ": another process has this data directory open: stop it, or use " +
                    "this node's own data directory");
  }
  std::vector<std::string> names = files.list(folder);
  std::erase_if(names, [&](const std::string& name) {
    if (!name.ends_with(unfinished)) return false;
    files.remove(folder + "/" + name);
    return true;
  });
  const auto is_segment = [](const std::string& name) { return segment_number(name).has_value(); };
  if (std::none_of(names.begin(), names.end(), is_segment)) {
    create_first(files, options, opened);
    log.info(
        "starting with an empty log; if this node has run before, check that the data directory is "
        "the right one and that its disk is mounted",
        {{"folder", folder}});
    return opened;
  }
  const auto load = [&](const std::string& path) {
    const auto file = files.open(path);
    return file->read(0, file->size());
  };
  std::uint64_t needed = 0;
  const Scan found = scan(folder, names, load, [&](const Place& place, const Record& record) {
    if (sink) return sink(place.format, record.number, record.bytes);
    needed += memory_to_load(1, record.bytes.size());
    if (needed <= options.memory_bytes)
      opened.records.emplace_back(record.bytes);
    else
      opened.records = {};  // the rest is only counted
  });
  refuse_foreign(options, found.log);
  if (found.used.front().first > 1 && !options.releases)
    throw LogDamaged(folder + "/" + segment_name(1) +
                     ": it is missing, and this log needs all of its segments: put it back, or "
                     "leave this node stopped while the other members keep serving");
  require_memory(folder + ": loading this log", needed, options.memory_bytes);
  for (const Torn& torn : found.ignored)
    warn(log, folder, "ignoring bytes after the last log record", torn);
  if (found.torn) warn(log, folder, "truncating a torn write at the end of the log", *found.torn);
  adopt(files, options, found, opened);
  return opened;
}

}  // namespace lockstep::net::storage
