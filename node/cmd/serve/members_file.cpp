#include "node/cmd/serve/members_file.hpp"

#include <fmt/format.h>

#include "net/storage/folder.hpp"
#include "node/config/json.hpp"

namespace lockstep::serve {

MembersFile::MembersFile(std::string directory, std::uint32_t salt, const sim::Scenario& scenario,
                         net::Log& log)
    : directory_(std::move(directory)),
      salt_(salt),
      log_(log),
      layout_(fmt::format("nodes={}", scenario.nodes)) {
  for (const sim::NodeKind& kind : scenario.kinds)
    layout_ += fmt::format(" {}={}", kind.name, kind.count);
  if (!read()) write();
}

void MembersFile::retire(std::uint64_t id) {
  if (retired_.insert(id).second) write();
}

bool MembersFile::read() {
  const std::string path = directory_ + "/members";
  try {
    if (!net::real_files().exists(path)) return false;
    const auto file = net::real_files().open(path);
    const node::Json json = node::Json::parse(file->read(0, file->size()), nullptr, false);
    if (json.at("folder").get<std::uint64_t>() != salt_) return false;
    if (const auto stored = json.at("layout").get<std::string>(); stored != layout_) {
      throw net::LogForeign(fmt::format(
          "{}: the data belongs to a cluster with {}, not {}, and the membership is fixed; use the "
          "original member list, or start a new cluster with empty data directories",
          directory_, stored, layout_));
    }
    for (const node::Json& id : json.at("retired")) retired_.insert(id.get<std::uint64_t>());
    return true;
  } catch (const node::Json::exception&) {
    throw net::LogDamaged(
        path + ": the file is damaged; delete it, and start with the original member list");
  } catch (const net::FileError& error) {
    throw net::StorageFailed(fmt::format("{}; check the disk and the permissions", error.what()));
  }
}

void MembersFile::write() {
  const node::Json json{{"folder", salt_}, {"layout", layout_}, {"retired", retired_}};
  try {
    net::storage::replace_file(net::real_files(), directory_, "members", node::dumped(json) + "\n");
  } catch (const net::FileError& error) {
    if (!net::storage::may_pass(error))
      throw net::StorageFailed(fmt::format("{}; check the disk and the permissions", error.what()));
    log_.warning("cannot record the members, so a change may go undetected; free some disk space",
                 {{"reason", error.what()}});
  }
}

}  // namespace lockstep::serve
