#include "sim/report/comparison/paper_texts.hpp"

#include <algorithm>

namespace lockstep::sim {

void add_paper_text(Paper& paper, const std::string& name, std::set<std::string>& told) {
  static const std::map<std::string, Section> sections{{"architecture", Section::architecture},
                                                       {"algorithms", Section::algorithms},
                                                       {"implementation", Section::implementation},
                                                       {"conclusions", Section::conclusions}};
  const auto found = paper_texts().find(name);
  if (found == paper_texts().end() || !told.insert(name).second) return;
  const std::string_view text = found->second;
  for (std::size_t at = text.find("%% "); at != text.npos;) {
    const std::size_t line_end = text.find('\n', at), next = text.find("%% ", line_end);
    const std::string line(text.substr(at + 3, line_end - at - 3));
    const std::string body(text.substr(line_end + 1, std::min(next, text.size()) - line_end - 1));
    const std::string word = line.substr(0, line.find(' ')), rest = line.substr(line.find(' ') + 1);
    if (word == "with")
      add_paper_text(paper, rest, told);
    else if (word == "source")
      paper.know_source(rest, body);
    else if (word == "listing")
      paper.add_to_supplement(Section::implementation, listing_piece(rest, body));
    else if (next != text.npos && text.substr(next).starts_with("%% listing ") &&
             word == "implementation")
      paper.add_to_supplement(Section::implementation, paragraph_piece(body));
    else if (word != "code")  // which was not found; the build has said so
      paper.add(sections.at(word), paragraph_piece(body));
    at = next;
  }
}

}  // namespace lockstep::sim
