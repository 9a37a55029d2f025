// The outline of a paper: its title and its subsections, each with its plots and the results that
// they show. `lockstep evaluate` writes one. docs/reference/reports.md has the keys.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::sim {

struct Outline {
  struct Figure {
    std::filesystem::path file;
    std::vector<std::filesystem::path> results;
  };
  struct Part {
    std::string title, text;
    std::vector<Figure> figures = {};
    std::vector<std::filesystem::path> results = {};  // for all of its figures, or for none
  };
  std::string title, abstract, introduction;
  std::vector<Part> parts = {};
};

// Throws NoRun and BrokenRun (sim/program/results/tables/compared_run.hpp).
[[nodiscard]] Outline read_outline(const std::filesystem::path& file);

// Whether `lockstep study` has written this folder.
[[nodiscard]] bool is_study_result(const std::filesystem::path& folder);

// One part without a title, with the study's plots, sweeps and runs.
[[nodiscard]] Outline outline_of_study(const std::filesystem::path& folder);

}  // namespace lockstep::sim
