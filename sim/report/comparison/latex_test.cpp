#include "sim/report/comparison/latex.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/report/comparison/figure_values.hpp"
#include "sim/report/comparison/paper_texts.hpp"
#include "sim/report/comparison/set_up_text.hpp"
#include "sim/report/comparison/times_for_tests.hpp"

namespace lockstep::sim {
namespace {

Overview paper_sample() {
  Overview overview;
  overview.title = "A leader is cut off";
  overview.verdict = "pass";
  overview.questions = {
      {"A leader is cut off", "Who takes over?", "Raft, 5.2", "raft", "{\n  1\n}"},
      {"A leader dies", "Who is next?", "Raft, 5.2", "raft", "{}"}};
  overview.results = {"", {{"result", "runs"}, {"here", "7"}, {"there", "5"}}, ""};
  overview.tables = {{"latency", {{"verb", "n"}, {"put", "12"}}, "bootstrap"}};
  overview.figures = {{"ecdf.svg", "<svg/>"},
                      {"b.svg",
                       "<dc:title>A &amp;lt; B</dc:title><dc:description>3 runs. Made by: x"
                       "</dc:description>"}};
  overview.commands = {"", {{"command"}, {"./lockstep run x"}}, ""};
  return overview;
}

std::string rendered(const Overview& overview) {
  const Paper paper = paper_of(overview, {"figures/figure-1.pdf", "figures/figure-2.pdf"});
  return paper.text() + paper.supplement();
}

TEST_CASE("a paper has what was asked, measured and drawn, and where it is from") {
  const std::string paper = rendered(paper_sample());
  for (const char* part :
       {"\\documentclass[conference]{IEEEtran}", "\\documentclass[10pt,twocolumn]{article}",
        "\\title{A leader is cut off}", "We ran 12 simulations; the verdict is: pass.",
        "Who takes over?~\\cite{source1}", "put & 12 \\\\", "\\caption{latency; bootstrap}",
        "{figures/figure-1.pdf}\n\\caption{ecdf}", "\\caption{A \\&lt; B. 3 runs.}",
        "\\bibitem{source1} Raft,{} 5.2", "\\codeline{1}{1}"})
    CHECK_MESSAGE(paper.find(part) != std::string::npos, part);
  CHECK(times(paper, "\\bibitem{source") == 1);
  CHECK(paper.find("What broke") == std::string::npos);
}

TEST_CASE("a figure is followed by its table, and results, builds and claims have none") {
  Overview overview = paper_sample();
  overview.tables.clear();
  overview.figures[0].numbers.rows = {{"x", "y"}, {"3", "4"}};
  overview.environment.rows = {{"lockstep", "commit"}, {"0.1.0", "abc"}};
  overview.claims = {{"soon", 3, 2}, {"never", 1, 0}};
  const std::string paper = rendered(overview);
  CHECK(times(paper, "\\begin{table") == 1);
  CHECK(paper.find("figure-1.pdf") < paper.find("3 & 4"));
  CHECK(paper.find("3 & 4") < paper.find("figure-2.pdf"));
  for (const char* part : {"The numbers of Fig.~\\ref{figure1}", "lockstep 0.1.0, commit abc.",
                           "``soon'' holds at 2 of 3 points.", "``never'' does not hold."})
    CHECK_MESSAGE(times(paper, part) == 1, part);
}

TEST_CASE("a figure as wide as a page takes both columns, and its plotter is not its title") {
  Overview overview = paper_sample();
  overview.figures[0].svg = "<svg width=\"510.2pt\"><dc:creator><dc:title>Plotter</dc:title>";
  const std::string paper = rendered(overview);
  CHECK(times(paper, "\\begin{figure*}") == 1);
  CHECK(times(paper, "\\caption{ecdf}") == 1);
  CHECK(paper.find("figure-2.pdf") < paper.find("figure-1.pdf"));
}

TEST_CASE("a long table goes on in another one, a broad one takes both columns") {
  Overview overview = paper_sample();
  overview.tables[0].rows.resize(82, {"get", "1"});
  overview.figures[0].numbers.rows.assign(2, std::vector<std::string>(8, "1234567890"));
  const std::string paper = rendered(overview);
  CHECK(times(paper, "\\caption{latency (continued); bootstrap}") == 2);
  CHECK(times(paper, "get & 1 \\\\") == 80);
  CHECK(times(paper, "\\begin{table*}") == 1);
  CHECK(times(paper, "\\begin{tabular}{rrrrrrrr}") == 1);
}

TEST_CASE("every protocol's text finds the code that it quotes, and the sources that it cites") {
  CHECK(paper_texts().contains("lamport"));
  for (const auto& [name, text] : paper_texts()) {
    const std::string protocol(name);
    CAPTURE(protocol);
    CHECK(text.find("%% code") == text.npos);
    Overview overview;
    overview.questions = {{"t", "w", "", protocol, ""}};
    const std::string paper = paper_of(overview, {}).text();
    CHECK(times(paper, "\\codeline{") == 0);
    CHECK((times(paper_of(overview, {}).supplement(), "\\codeline{") > 0) ==
          (protocol != "report"));
    for (auto at = paper.find("\\cite{"); at != paper.npos; at = paper.find("\\cite{", at + 1))
      CHECK(times(paper, "\\bibitem" + paper.substr(at + 5, paper.find('}', at) - at - 4)) == 1);
  }
}

TEST_CASE("what six pages have no room for stands in the supplement") {
  Overview overview = paper_sample();
  overview.figures.resize(30, overview.figures[0]);
  const Paper paper = paper_of(overview, std::vector<std::string>(30, "drawn.pdf"));
  CHECK(paper.crowded_out() > 0);
  CHECK(times(paper.text(), "drawn.pdf") + times(paper.supplement(), "drawn.pdf") == 30);
  CHECK(times(paper.text(), "supplement") == 1);
}

TEST_CASE("every protocol is described, however many figures follow") {
  Overview overview = paper_sample();
  overview.questions[0].protocol = "bully, advanced_bully, lamport, raft, groups, flood";
  overview.figures.resize(30, overview.figures[0]);
  const std::string paper = paper_of(overview, std::vector<std::string>(30, "drawn.pdf")).text();
  for (const char* name : {"The Bully election", "The scoring Bully election", "Logical clocks",
                           "Raft", "Sharded calendar", "Flooding search"})
    CHECK_MESSAGE(times(paper, std::string("\\subsection{") + name + "}") == 1, name);
}

Overview sample_with_part() {
  Overview overview = paper_sample();
  const auto plot = [](const std::string& title, const std::string& details) {
    return Overview::Figure{"a.svg", "<svg width=\"160pt\" height=\"120pt\"><dc:title>" + title +
                                         "</dc:title><dc:description>" + details +
                                         " Made by: x</dc:description>"};
  };
  overview.tables.clear();
  overview.figures = {plot("Size", "3 runs. Points: mean."), plot("Load", "4 runs. Points: mean.")};
  overview.figures[1].set_ups = {1};
  overview.figures[1].numbers.rows = {
      {"series", "x", "n", "y", "n_total", "n_lower_bounds", "n_not_passed"},
      {"a", "1", "4", "10", "4", "0", "0"},
      {"a", "2", "3", "20", "4", "1", "2"},
      {"a", "3", "0", "", "4", "0", "4"}};
  overview.questions[0].set_up = R"({"protocol": "raft", "nodes": 5, "values": {"t": "3 s", "n": 1},
      "network": {"latency": "uniform 1..5 ms", "loss": "1/10", "wire": false},
      "faults": [{"at": "${t}", "crash": "n${n}"}],
      "sweep": {"nodes": [3, 5], "values.n": [1, 2], "repeat": 9}})";
  overview.questions[1].set_up = R"({"protocol": "raft", "nodes": 7,
      "network": {"latency": "uniform 1..5 ms", "loss": "1/10", "wire": false}})";
  overview.set_ups = {{overview.questions[0], 7, 0}, {overview.questions[1], 5, 2}};
  overview.parts = {{"Election", "Who leads?", {0, 1}, {0, 1}}};
  return overview;
}

TEST_CASE("the plots of a part are panels of one figure, and incomplete values are marked") {
  const std::string paper = paper_of(sample_with_part(), {"a.pdf", "b.pdf"}).text();
  for (const char* part :
       {"\\subsection{Election}", "\\begin{figure*}",
        "\\caption{Election. (a)~Size. 3 runs. (b)~Load. 4 runs. (All panels) Points: mean.}",
        "A leader dies} (S2, Fig.~\\ref{figure1}b)",
        "a & 10 & \\ensuremath{\\ge}20{*}\\textdagger{} & no value\\textdagger{} \\\\",
        "\\textdagger{}: some runs did not pass"})
    CHECK_MESSAGE(times(paper, part) == 1, part);
}

TEST_CASE("a paper states what each scenario fixes and varies, and how many runs passed") {
  const Overview overview = sample_with_part();
  const SetUpText first = text_of_set_up(overview.set_ups, 0);
  CHECK(first.fixed ==
        "Protocol raft, nodes varied. Network: latency uniform 1–5\u00a0ms, loss 1/10, wire off. "
        "Faults: at 3\u00a0s, crash n[n].");
  CHECK(first.varied == "Nodes: 3, 5. N: 1, 2.");
  CHECK(text_of_set_up(overview.set_ups, 1).fixed == "As S1, except: Nodes 7. Faults: none.");
  CHECK(times(paper_of(overview, {"a.pdf", "b.pdf"}).text(), " & 5 & 3 \\\\") == 1);
}

TEST_CASE("a part without room goes into the supplement together with its figures") {
  Overview overview = sample_with_part();
  overview.parts.resize(30, overview.parts[0]);
  const Paper paper = paper_of(overview, {"a.pdf", "b.pdf"});
  for (const std::string& document : {paper.text(), paper.supplement()}) {
    CHECK(times(document, "\\subsection{Election}") > 0);
    CHECK(times(document, "\\subsection{Election}") == times(document, "{a.pdf}"));
  }
}

TEST_CASE("a table has the headings and units of its plot") {
  const PlotLabels labels{"load (1/s)", "latency (ms)", "region"};
  const auto headings = [&](std::vector<std::string> names) {
    return fmt::format(
        "{}", fmt::join(with_plot_headings({"", {std::move(names)}, ""}, labels).rows[0], "|"));
  };
  CHECK(headings({"series", "x", "y", "low", "high"}) ==
        "region|load (1/s)|latency (ms)|error bar from (ms)|error bar to (ms)");
  CHECK(headings({"x", "q0.95"}) == "load (1/s)|p95 (ms)");
  CHECK(headings({"p50", "max"}) == "p50 (1/s)|max (1/s)");
  CHECK(headings({"from_s", "ok_per_s"}) == "from (s)|ok (1/s)");
}

TEST_CASE("a number is rounded alike in all tables, and has one interval") {
  Overview overview = paper_sample();
  overview.figures[0].numbers.rows = {{"y", "low", "high"}, {"43.78641", "41.5", "45.5"}};
  overview.tables[0].rows = {{"mean", "interval"}, {"43.78641", "41.61234 to 45.41234"}};
  const std::string paper = rendered(overview);
  CHECK(times(paper, "43.79 \\\\") == 1);
  CHECK(times(paper, "43.79 & 41.61 to 45.41") == 1);
}

TEST_CASE("no text leaves its place in the paper") {
  Overview overview = paper_sample();
  const std::string attack = "}\\end{document}\\input{x}% \\\\ & [1em]\n\n$";
  for (auto& question : overview.questions) question = {attack, attack, attack, attack, attack};
  overview.title = overview.verdict = overview.tables[0].caption = overview.tables[0].note = attack;
  overview.tables[0].rows[1][0] = overview.results.rows[1][0] = attack;
  overview.broken = {{attack, {attack}, attack}};
  overview.figures[0] = {attack, "<dc:title>" + attack + "</dc:title>"};
  overview.figures[0].numbers.rows = overview.environment.rows = {{attack}, {attack}};
  overview.claims = {{attack, 1, 1}};
  overview.abstract = overview.introduction = attack;
  overview.set_ups = {{overview.questions[0], 1, 0}};
  overview.set_ups[0].question.set_up = R"({"\\input{": "\\input{", "sweep": {"\\input{": [1]}})";
  overview.figures[1] = {attack, "", {"", {{"series", "x", "y"}, {attack, attack, attack}}, ""}};
  overview.parts = {{attack, attack, {0}, {1}}};
  overview.commands.rows[1][0] = attack;
  const std::string paper = rendered(overview);
  CHECK(times(paper, "\\end{document}") == 2);
  CHECK(times(paper, "\\input{") == 0);
  CHECK(paper.find("[1em]") == std::string::npos);
}

}  // namespace
}  // namespace lockstep::sim
