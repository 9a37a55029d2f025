// What the receiver of a bundle does: unpack it, check its files, perform its runs again. No
// program that a bundle brings along is started.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace lockstep::sim {

// `bundle` is an archive, which is unpacked to `out` or below results/bundles, or such a folder.
// Returns exit_not_deterministic where a digest, a verdict or a figure is another, else
// exit_undecided where something could not be repeated. Throws what unpack_archive() and
// checked_contents() throw.
[[nodiscard]] int repeat_bundle(const std::filesystem::path& bundle,
                                const std::optional<std::string>& out, unsigned processes,
                                bool json);

}  // namespace lockstep::sim
