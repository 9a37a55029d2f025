// Folders of results lie beside one another, each named after when it was begun: PLACE/<stamp>/, as
// in 20261218T134154Z-seed1, with a link `latest` beside them. While one is being written it is
// named <stamp>.partial, and nobody else gets that stamp. A second one of the same second ends in
// -2.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace lockstep::sim {

using StampTime = std::chrono::system_clock::time_point;

// When a folder was begun, to order them: the second, then the number among those of one second.
struct Begun {
  std::string second;  // "20261218T134154Z"
  std::uint64_t number = 1;
  friend auto operator<=>(const Begun&, const Begun&) = default;
};
// Nothing where the name is no stamp.
[[nodiscard]] std::optional<Begun> begun_from(const std::string& name);

// Makes PLACE/<stamp>.partial and returns PLACE/<stamp>, which is free; `what` are letters and
// digits for its end, as in "seed1". Two that ask at once get two. Throws OutputError.
[[nodiscard]] std::filesystem::path claim_stamp(const std::filesystem::path& place,
                                                const std::string& what, StampTime when);
[[nodiscard]] std::string second_of(StampTime when);
// Of a file or a folder; long ago where it is not there.
[[nodiscard]] StampTime changed_at(const std::filesystem::path& file);
[[nodiscard]] std::filesystem::path partial_of(const std::filesystem::path& claimed);

// Gives the partial folder its name. Throws OutputError.
void settle(const std::filesystem::path& claimed);

// Makes `latest` beside this folder lead to it. Where that is a folder itself, as in a copy that
// followed the links, it gets a stamp. Throws OutputError.
void point_latest(const std::filesystem::path& folder);

// Makes `link` lead to `target`, at one instant, whatever it was before; a folder is refused.
// Throws OutputError.
void relink(const std::filesystem::path& link, const std::filesystem::path& target);

}  // namespace lockstep::sim
