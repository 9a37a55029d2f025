#include "sim/program/bundle/readme.hpp"

#include <fmt/core.h>

namespace lockstep::sim {
namespace {

constexpr const char* how_to_repeat = R"(
Results from Lockstep, a deterministic simulator of distributed protocols, with their input files.

## To repeat them

Run this command with Lockstep, preferably of the version named below. Replace BUNDLE with the path
of the archive or of this folder.

    lockstep replay BUNDLE

This checks every file, performs every run again, and compares its digest (a hash of all its
steps), verdict and metrics with those recorded here. Exit code 0: all are the same; 3: some are
not; 2: something could not be repeated; 65: a file was changed or is missing.

## To read them without Lockstep

`sha256sum --check SHA256SUMS` checks the files. A run has `report.html`, which opens in a browser;
a sweep has `runs.csv`, with a row for each run. `manifest.json` of either has the scenario as it
ran. Figures and notes, if any, are in `files/`. `ro-crate-metadata.json` describes all of it as an
RO-Crate.
)";

}  // namespace

std::string readme_of(const Crate& bundle) {
  std::string text = fmt::format("# {}\n{}", bundle.name, how_to_repeat);
  if (!bundle.license.empty()) text += fmt::format("\nLicence: {}\n", bundle.license);
  text += "\n## The results\n";
  for (const auto& [place, manifest, date] : bundle.results) {
    text += fmt::format("\n### {}\n\n", text_in(manifest, "/effective_scenario/title"));
    if (const auto why = text_in(manifest, "/effective_scenario/why"); !why.empty())
      text += why + "\n\n";
    text += fmt::format("`{}`, made at {} by Lockstep {} with\n\n    {}\n", place, date,
                        build_in(manifest), text_in(manifest, "/command"));
    if (text_in(manifest, "/commit").ends_with("-dirty"))
      text += "\nThat build had uncommitted changes, which are not in this bundle.\n";
    if (text_in(manifest, "/fabric") == "processes")
      text += "\nThis ran on real processes, so it cannot be replayed exactly.\n";
  }
  return text;
}

}  // namespace lockstep::sim
