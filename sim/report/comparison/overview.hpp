// One self-contained page over several runs and sweeps: the question, the set-up, figures, tables,
// broken rules with their space-time diagrams, the environment, and how to repeat it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim {

struct Overview {
  struct Table {
    std::string caption;
    std::vector<std::vector<std::string>> rows;  // the first one names the columns
    std::string note;
  };
  struct Figure {
    std::string name, svg;
    Table numbers = {};                     // that it draws; no rows where they are not known
    std::string method = {};                // how it was measured, where an experiment drew it
    std::vector<std::size_t> set_ups = {};  // whose results it shows, where that is known
  };
  struct Claim {
    std::string text;
    std::size_t points = 0, held = 0;  // where it was judged, and where it came true
  };
  struct Broken {
    std::string result;              // the run's folder
    std::vector<std::string> texts;  // what broke, a line each
    std::string page;                // a whole report (sim/report/report.hpp), "" when left out
  };
  struct Question {
    std::string title, why, source, protocol;
    std::string set_up;  // the scenario as it ran, JSON
  };
  // A scenario as it ran, in one sweep or in runs that differ only in their seeds.
  struct SetUp {
    Question question;
    std::size_t runs = 0, not_passed = 0;
  };
  // The experiments on one subject, which get a subsection of a paper and share their figures.
  struct Part {
    std::string title, text;
    std::vector<std::size_t> set_ups = {}, figures = {};
  };

  std::string title, verdict;  // "pass", "violated" or "undecided": the worst of all
  std::vector<Question> questions;
  std::vector<Figure> figures;
  Table results;              // a row each
  std::size_t real_runs = 0;  // of their runs, those on real nodes
  std::vector<Claim> claims;  // of sweeps
  std::vector<Table> judged;  // the same, a table a sweep, with a row for each point
  std::vector<Table> tables;  // statistics
  std::vector<Broken> broken;
  Table environment, commands;
  std::vector<std::string> remarks = {};  // of all results, a line each
  std::vector<SetUp> set_ups = {};
  std::vector<Part> parts = {};
  std::string abstract = {}, introduction = {};  // of a paper, where its outline has them
};

// Of a cell, which then stands on the right.
[[nodiscard]] bool looks_like_number(std::string_view text);

// What lockstep plot says of a figure, or the name of its file.
[[nodiscard]] std::string caption_of(const Overview::Figure& figure);

// A figure's own scripts do not run, and a diagram lives in a frame of its own.
[[nodiscard]] std::string render_overview(const Overview& overview);

}  // namespace lockstep::sim
