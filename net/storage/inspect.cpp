#include "net/storage/inspect.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <system_error>
#include <vector>

#include "core/wire/codec.hpp"
#include "net/storage/files.hpp"
#include "net/storage/scan.hpp"

namespace lockstep::net::storage {
namespace {

std::string load(const std::string& path) {
  errno = 0;
  std::ifstream file(path, std::ios::binary);
  const auto size = file ? static_cast<std::size_t>(std::filesystem::file_size(path)) : 0;
  std::string bytes(size, '\0');
  if (!file || !file.read(bytes.data(), static_cast<std::streamsize>(size))) {
    throw FileError(errno != 0 ? errno : EIO, "read", path);
  }
  return bytes;
}

std::vector<std::string> segments_in(const std::string& folder) {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (segment_number(entry.path().filename().string()))
      names.push_back(entry.path().filename().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

Verdict looked_at(const std::string& folder, const Sink& sink) {
  using Kind = Verdict::Kind;
  Verdict verdict;
  std::optional<std::uint64_t> tail;
  const auto count = [&](const Place& place, const Record& record) {
    ++verdict.records;
    const auto tagged = read_tagged(place.format, record.number, record.bytes);
    if (const auto said = tagged && tagged->machine == log_itself
                              ? wire::decode<Needed>(tagged->bytes)
                              : std::nullopt)
      tail = said->tail;
    sink(place, record);
  };
  const auto says = [&](Kind kind, const std::string& text) {
    verdict.kind = kind;
    verdict.text = text;
  };
  try {
    const std::vector<std::string> names = segments_in(folder);
    if (names.empty()) {
      says(Kind::unreadable, folder + ": no log segment in this directory");
      return verdict;
    }
    const Scan found = scan(folder, names, load, count);
    verdict.bytes = found.total;
    const std::string whose = "node " + std::to_string(found.log.node) + " of cluster \"" +
                              found.log.cluster + "\", " + std::to_string(verdict.records) +
                              " records";
    if (tail && *tail < found.log.first) {
      says(Kind::damaged, folder + ": the first segments of the log are missing: " + whose);
    } else if (!found.torn) {
      says(Kind::ok, folder + ": ok: " + whose);
    } else {
      const Torn& torn = *found.torn;
      says(Kind::torn_tail, folder + "/" + torn.at.file + ": torn tail at offset " +
                                std::to_string(torn.at.offset) + ", " + std::to_string(torn.bytes) +
                                " bytes (" + torn.reason +
                                "); the node truncates it at its next start: " + whose);
    }
  } catch (const LogDamaged& error) {
    says(Kind::damaged, error.what());
  } catch (const LogForeign& error) {
    says(Kind::unreadable, error.what());
  } catch (const FileError& error) {
    says(Kind::unreadable, error.what());
  } catch (const std::filesystem::filesystem_error& error) {
    says(Kind::unreadable, folder + ": " + error.code().message());
  }
  return verdict;
}

}  // namespace

Verdict verify(const std::string& folder) {
  const Sink nothing = [](const Place&, const Record&) {};
  Verdict verdict = looked_at(folder, nothing);
  // A node that writes between the reading of two segments makes them look torn apart, and it may
  // delete one. Damage stays where it is.
  for (int more = 0; more < 5 && verdict.kind >= Verdict::Kind::damaged; ++more) {
    Verdict again = looked_at(folder, nothing);
    const bool stays = again.text == verdict.text;
    verdict = std::move(again);
    if (stays) break;
  }
  return verdict;
}

Contents contents(const std::string& folder, MachineId machine) {
  Contents found;
  std::error_code error;
  if (!std::filesystem::is_directory(folder, error))
    throw StorageFailed(folder + ": there is no such folder");
  const std::vector<std::string> names = segments_in(folder);
  if (names.empty()) throw StorageFailed(folder + ": no log segment in this directory");
  RecordIndex index(folder);
  std::map<std::uint64_t, std::string> own;
  const Scan all = scan(folder, names, load, [&](const Place& place, const Record& record) {
    index.add(place.format, record.number, record.bytes);
    const auto tagged = read_tagged(place.format, record.number, record.bytes);
    if (tagged && tagged->machine == machine) own[tagged->number] = tagged->bytes;
  });
  found.log = all.log;
  index.finish(all.next_number, all.format_2_from);
  index.find_runs([](const RecordIndex::Frame&) {});
  for (const RecordIndex::Run& run : index.take(machine, index.first_of(machine))) {
    for (std::uint64_t number = run.own_first; number < run.own_end; ++number)
      found.records.push_back(std::move(own.at(number)));
  }
  return found;
}

bool has_segments(const std::string& folder) {
  return ::access((folder + "/.").c_str(), R_OK) == 0 && !segments_in(folder).empty();
}

Verdict dump(const std::string& folder, const Describe& describe, const Line& line) {
  return dump_shared(
      folder, [&](const Tagged& record, std::uint32_t) { return describe(record.bytes); }, line);
}

Verdict dump_shared(const std::string& folder, const DescribeTagged& describe, const Line& line) {
  const Verdict shown = looked_at(folder, [&](const Place& place, const Record& record) {
    const auto tagged = read_tagged(place.format, record.number, record.bytes);
    const auto text = tagged ? describe(*tagged, place.format) : "has no state machine ID";
    if (!text) return;
    line(place.file + " offset " + std::to_string(place.offset) + " record " +
         std::to_string(record.number) + " size " + std::to_string(record.bytes.size()) + " " +
         *text);
  });
  return shown.kind == Verdict::Kind::damaged ? verify(folder) : shown;
}

}  // namespace lockstep::net::storage
