// What a paper says of Lockstep (sim/report/paper.tex) and of a protocol
// (sim/protocols/NAME/paper.tex). These are LaTeX, cut into pieces by lines that begin with "%% ":
//
//   %% architecture        a piece of that section; also algorithms, implementation, conclusions
//   %% code FILE WORDS     the function of FILE whose first line has WORDS, as it is when
//                          the program is built (embed_papers.cmake makes a "%% listing" of it);
//                          it goes into the supplement, with the piece that introduces it
//   %% source KEY          for \cite{KEY} further down
//   %% with NAME           all of that protocol
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/report/comparison/paper.hpp"

namespace lockstep::sim {

// By the name of their folder.
[[nodiscard]] const std::map<std::string_view, std::string_view>& paper_texts();

// Nothing where there is no such text, or it is among those `told`, which it joins.
void add_paper_text(Paper& paper, const std::string& name, std::set<std::string>& told);

}  // namespace lockstep::sim
