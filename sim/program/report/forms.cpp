#include "sim/program/report/forms.hpp"

#include <fmt/core.h>

#include <filesystem>
#include <fstream>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/report/comparison/latex.hpp"
#include "sim/report/comparison/plot_svg.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

// Dates and the order of hashed names are given, so that the same results are the same bytes.

// Reads the page from its input. Nothing is loaded, whatever a figure asks for.
constexpr const char* print_page = R"(
import logging, sys
try:
    import weasyprint
except ImportError:
    sys.exit(3)
logging.getLogger("weasyprint").setLevel(logging.CRITICAL)
def only_data(url, **more):
    if not url.startswith("data:"):
        raise ValueError(url)
    return weasyprint.default_url_fetcher(url, **more)
page = sys.stdin.buffer.read().decode("utf-8", "replace")
weasyprint.HTML(string=page, url_fetcher=only_data).write_pdf(sys.argv[1])
)";
constexpr int no_weasyprint = 3;

int cannot_write(const std::string& file) {
  fmt::print(stderr, "{}: cannot be written; name another place with --out\n", file);
  return exit_cannot_create;
}

bool write_text(const fs::path& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  file << text;
  return static_cast<bool>(file.flush());
}

int written(const std::string& file) {
  fmt::print("report: {}\n", file);
  return exit_pass;
}

int missing(const char* what, const char* packages) {
  fmt::print(stderr, "lockstep: {} is missing; install the package {}\n", what, packages);
  return exit_internal;
}

}  // namespace

int write_html(const Overview& overview, const std::string& file) {
  return write_text(file, render_overview(overview)) ? written(file) : cannot_write(file);
}

int write_pdf(Overview overview, const std::string& file) {
  set_up(Prerequisite::packages, "report");
  for (auto& broken : overview.broken) broken.page.clear();
  const std::string partial = file + ".partial";
  if (!write_text(partial, "")) return cannot_write(file);
  const End end = run_tool({"env", "PYTHONHASHSEED=0", "SOURCE_DATE_EPOCH=0", "python3", "-c",
                            print_page, partial},
                           render_overview(overview))
                      .end;
  std::error_code error;
  if (end == End{}) {
    fs::rename(partial, file, error);
    return error ? cannot_write(file) : written(file);
  }
  fs::remove(partial, error);
  if (end.code == no_weasyprint || end.code == no_such_tool)
    return missing("WeasyPrint", "weasyprint, from your system or with pip");
  fmt::print(stderr, "{}: WeasyPrint cannot print the page; write report.html and print that\n",
             file);
  return exit_internal;
}

int write_ieee(const Overview& overview, const std::string& folder) {
  set_up(Prerequisite::packages, "report");
  std::error_code error;
  fs::create_directories(fs::path(folder) / "figures", error);
  if (error) return cannot_write(folder);
  std::vector<std::string> files;
  for (const Overview::Figure& figure : overview.figures) {
    files.push_back(fmt::format("figures/figure-{}.pdf", files.size() + 1));
    const std::string path = (fs::path(folder) / files.back()).string();
    const End end = run_tool({"env", "SOURCE_DATE_EPOCH=0", "rsvg-convert", "--format", "pdf",
                              "--output", path},
                             cropped_plot(figure.svg))
                        .end;
    if (end.code == no_such_tool)
      return missing("rsvg-convert", "librsvg2-bin (Debian, Ubuntu) or librsvg (conda-forge)");
    if (end == End{}) continue;
    fmt::print(stderr, "{}: rsvg-convert cannot draw it; leave it out or draw it again\n",
               figure.name);
    return exit_bad_scenario;
  }
  if (files.empty() && overview.tables.empty())
    fmt::print(
        "the paper has no figure and no table; name .svg files of lockstep plot, or a --column\n");
  const Paper paper = paper_of(overview, files);
  const std::string own = (fs::path(folder) / "report.tex").string();
  const std::string further = (fs::path(folder) / "supplement.tex").string();
  if (!write_text(further, paper.supplement())) return cannot_write(further);
  if (paper.crowded_out() > 0)
    fmt::print("{} of the figures, tables and paragraphs did not fit into six pages; see {}\n",
               paper.crowded_out(), further);
  return write_text(own, paper.text()) ? written(own) : cannot_write(own);
}

}  // namespace lockstep::sim
