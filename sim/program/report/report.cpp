// report: one page over several runs and sweeps, to be read offline or sent to somebody.
#include <fmt/core.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "sim/base/file_extension.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/report/forms.hpp"
#include "sim/program/report/overview_of.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/stats/bootstrap_flags.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {
namespace {

struct PageFlags {
  std::vector<std::string> results;
  std::optional<std::string> out;
  std::string form;  // "" or a template
  std::vector<std::string> columns;
  Bootstrap how;
  std::vector<std::string> given;
};

bool ends_with_format(std::string_view out) {
  return has_extension(out, ".html") || has_extension(out, ".pdf") || has_extension(out, ".tex");
}

int write_overview(const PageFlags& flags) {
  const std::string out =
      flags.out.value_or(flags.form.empty() ? "report.html" : "report-" + flags.form);
  if (!flags.form.empty() && ends_with_format(out))
    throw BadUsage(fmt::format("--template {} writes a folder; name one with --out", flags.form));
  Overview overview = overview_of(flags.results, {flags.columns, !flags.form.empty(), flags.how});
  // Only a table of statistics has a note. That of an experiment has none.
  if (std::ranges::all_of(overview.tables, [](const auto& table) { return table.note.empty(); }))
    warn_of_bootstrap_flags(
        flags.given, flags.form.empty() ? "these results give no table of statistics"
                                        : "a paper has tables of statistics only with --column");
  if (!flags.form.empty()) return write_ieee(overview, out);
  if (has_extension(out, ".pdf")) return write_pdf(std::move(overview), out);
  return write_html(overview, out);
}

}  // namespace

Word report_word() {
  Word word("report",
            "Combine runs, sweeps and plots into one report. The output is a self-contained HTML "
            "page, a PDF, or a LaTeX draft of a paper.");
  auto& flags = word.keep<PageFlags>();
  word.argument("RESULTS", flags.results,
                "run, sweep, study and experiment folders, .svg files, and outlines");
  word.flag("-o, --out FILE", flags.out,
            "output file (default: report.html; a name ending in .pdf gives a PDF); with "
            "--template, output folder (default: report-ieee)");
  word.flag(
      "--template", one_of(flags.form, {"ieee"}),
      "ieee: write a folder with a two-column report.tex of at most six pages, and a supplement");
  word.flag("--column NAME", flags.columns,
            "show statistics for this metric only, also with --template; may be repeated");
  word.flag("--seed N", flags.how.seed, "random seed for the bootstrap confidence intervals");
  word.flag("--resamples N", within(flags.how.resamples, 1, 1'000'000),
            "number of bootstrap resamples");
  word.given = &flags.given;
  word.runs([&] { return write_overview(flags); });
  return word;
}

}  // namespace lockstep::sim
