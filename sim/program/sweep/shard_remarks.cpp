#include "sim/program/sweep/shard_remarks.hpp"

#include <fstream>

#include "core/base/digest.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

static fs::path remarks_file_of(fs::path table_file) {
  return table_file.replace_extension(".remarks.json");
}

// Ignores the kind of line end, which may change when a table is copied.
static std::string table_digest(const std::string& table) {
  Digest digest;
  for (const std::string& line : csv_lines(table)) digest.bytes(line);
  return digest_text(digest.value());
}

void write_remarks_of_table(const fs::path& table_file, const std::string& table,
                            const SweepChecks& checks) {
  Json content{{"table", table_digest(table)}, {"runs", csv_lines(table).size() - 1}};
  content.update(checks.json());
  content["check_warnings"] = checks.list.warnings();
  write_whole(remarks_file_of(table_file), json_text(content) + "\n");
}

std::optional<SweepChecks> read_remarks_of_table(const fs::path& table_file,
                                                 const std::string& table) {
  const auto read = [](const fs::path& file) {
    return Json::parse(std::ifstream(file), nullptr, false);
  };
  try {
    const Json own = read(remarks_file_of(table_file));
    if (own.is_object() && own.at("table") == table_digest(table))
      return SweepChecks::from_json(own);
    if (table_file.filename() != "runs.csv") return std::nullopt;
    const Json manifest = read(table_file.parent_path() / "manifest.json");
    if (manifest.is_object() && manifest.at("runs") == csv_lines(table).size() - 1)
      return SweepChecks::from_json(manifest);
  } catch (const Json::exception&) {
    return std::nullopt;  // the caller says that the remarks of this table are unknown
  }
  return std::nullopt;
}

}  // namespace lockstep::sim
