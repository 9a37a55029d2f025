#include "node/services/files/recovery.hpp"

#include <set>
#include <utility>

#include "core/base/overloaded.hpp"
#include "node/services/files/hashing.hpp"
#include "node/services/records.hpp"

namespace lockstep::node {
namespace {

using flood::Record;

// The places of the Begun records that no later record ends, by name.
std::map<std::string, std::size_t> begun_in(const std::vector<Record>& records) {
  std::map<std::string, std::size_t> open;
  for (std::size_t place = 0; place < records.size(); ++place) {
    std::visit(
        Overloaded{[&](const flood::Begun& e) { open[e.title] = place; }, [](const flood::Kept&) {},
                   [](Checkpoint) {}, [&](const auto& e) { open.erase(e.title); }},
        records[place]);
  }
  return open;
}

bool is_there(const OpenFile& file, const flood::Manifest& manifest, std::uint32_t number,
              std::string& chunk) {
  if (!file || number >= manifest.chunks.size()) return false;
  chunk.resize(flood::size_of_chunk(manifest.size, number));
  return read_at(*file, std::uint64_t{number} * flood::chunk_size, chunk.data(), chunk.size()) &&
         fast_sha256(chunk) == manifest.chunks[number];
}

}  // namespace

std::vector<Record> read_files_log(net::MachineLog& store) {
  auto records = decode_records<Record>(store.take_recovered());
  if (const std::string flaw = flood::flaw_in(records); !flaw.empty())
    throw net::LogDamaged("the file sharing log is invalid: " + flaw);
  return records;
}

bool has_downloads(const std::vector<Record>& records) { return !begun_in(records).empty(); }

RecoveredFiles recover_files(std::vector<Record> records, const FileStore& file_store,
                             const KeepGoing& keep_going) {
  RecoveredFiles recovered;
  std::vector<bool> keeps(records.size(), true);
  std::string chunk;
  for (const auto& [title, begun] : begun_in(records)) {
    const flood::Manifest& manifest = std::get<flood::Begun>(records[begun]).manifest;
    const auto download =
        std::make_shared<Download>(file_store, title, flood::id_of(manifest), manifest.size);
    download->is_logged = true;
    recovered.downloads[title] = download;
    std::map<std::size_t, std::uint32_t> chunks;  // by the place of their record
    std::set<std::uint32_t> numbers;
    for (std::size_t place = begun; place < records.size(); ++place) {
      const auto* kept = std::get_if<flood::Kept>(&records[place]);
      if (kept == nullptr || kept->file != download->id) continue;
      chunks[place] = kept->number;
      numbers.insert(kept->number);
    }
    const bool is_whole = numbers.size() == manifest.chunks.size();
    download->part.take_up(is_whole ? &manifest : nullptr, keep_going);
    const OpenFile file = download->part.file();
    for (const auto& [place, number] : chunks) {
      keeps[place] = keep_going() && is_there(file, manifest, number, chunk);
      ++(keeps[place] ? recovered.kept : recovered.lost);
    }
  }
  for (std::size_t place = 0; place < records.size(); ++place) {
    if (keeps[place]) recovered.records.push_back(std::move(records[place]));
  }
  return recovered;
}

}  // namespace lockstep::node
