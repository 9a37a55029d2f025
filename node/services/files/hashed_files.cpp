#include "node/services/files/hashed_files.hpp"

#include <cstdio>
#include <fstream>
#include <sstream>
#include <utility>

namespace lockstep::node {
namespace {

constexpr std::string_view first_line = "lockstep hashed files 1";

}  // namespace

// A line each: size, time, inode, id, and the name, which has no line end.
HashedFiles::HashedFiles(std::string path) : path_(std::move(path)) {
  std::ifstream file(path_);
  std::string line;
  if (!std::getline(file, line) || line != first_line) return;
  while (std::getline(file, line) && !file.eof()) {
    std::istringstream words(line);
    FileStamp stamp;
    std::string digits, name;
    words >> stamp.size >> stamp.changed_ns >> stamp.inode >> digits;
    const auto id = Hash::from_hex(digits);
    if (!id || words.get() != ' ' || !std::getline(words, name)) return;
    known_[name] = {{*id}, stamp};
  }
}

void HashedFiles::note(const flood::Listing& listing, const FileStamp& stamp) {
  known_[listing.title] = {listing.file, stamp};
}

HashedFiles::State HashedFiles::state_of(const flood::Listing& listing,
                                         const FileStamp& stamp) const {
  if (stamp.size != listing.size) return State::changed;
  const auto known = known_.find(listing.title);
  if (known == known_.end() || known->second.file != listing.file) return State::unknown;
  return known->second.stamp == stamp ? State::same : State::changed;
}

void HashedFiles::keep_only(const std::vector<flood::Listing>& offered) {
  std::map<std::string, Known> kept;
  for (const flood::Listing& each : offered) {
    if (auto known = known_.extract(each.title)) kept.insert(std::move(known));
  }
  known_ = std::move(kept);
}

// In its place at once or not at all. Whatever goes wrong costs a look at the files.
void HashedFiles::save() const {
  const std::string next = path_ + ".next";
  std::ofstream file(next, std::ios::trunc);
  file << first_line << '\n';
  for (const auto& [name, known] : known_) {
    file << known.stamp.size << ' ' << known.stamp.changed_ns << ' ' << known.stamp.inode << ' '
         << known.file.hash.hex() << ' ' << name << '\n';
  }
  file.close();
  if (file) std::rename(next.c_str(), path_.c_str());
}

}  // namespace lockstep::node
