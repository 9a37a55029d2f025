// A folder as one .tar.zst and back, by GNU tar and zstd: as programs they cost the other words
// nothing when they start. An archive holds one folder, with files and folders in it and no more.
// Both ways throw OutputError, Interrupted, and EngineError where a tool is missing.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace lockstep::sim {

inline constexpr const char* archive_ending = ".tar.zst";

// Whether a name leads to a place below a folder, and can stand on a line as it is.
[[nodiscard]] bool is_member_name(const std::string& name);

// `fill` gets an empty folder; a link that it makes there stands for the file it leads to. Times,
// owners, permissions and the archive's own name leave no trace in it. It is there whole or not.
void pack_archive(const std::filesystem::path& archive,
                  const std::function<void(const std::filesystem::path&)>& fill);

// Into a folder that is not there yet, and is there whole or not afterwards. Throws NoRun where
// there is no archive; BrokenRun where it is damaged, or has a member that is a link or a device,
// stands there twice or would leave the folder.
void unpack_archive(const std::filesystem::path& archive, const std::filesystem::path& folder);

}  // namespace lockstep::sim
