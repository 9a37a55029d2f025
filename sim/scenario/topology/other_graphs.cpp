// Graphs that are no lists of links: Matrix Market, GraphML and GEXF, Graphviz.
#include <algorithm>
#include <optional>
#include <sstream>
#include <string>
#include <utility>

#include "sim/scenario/markup.hpp"
#include "sim/scenario/topology/file_links.hpp"
#include "sim/scenario/topology/lines.hpp"

namespace lockstep::sim {
namespace {

// The words of a Graphviz file: names and numbers, texts in quotes, and signs.
class DotWords {
 public:
  enum class Kind : std::uint8_t { end, sign, name };  // a name may be in quotes
  struct Word {
    Kind kind = Kind::end;
    std::string text;
    std::size_t line = 0;
    [[nodiscard]] bool is(std::string_view sign) const {
      return kind == Kind::sign && text == sign;
    }
  };
  explicit DotWords(std::string_view text) : text_(text) {}
  Word next();

 private:
  void pass_comments();
  void step() { line_ += text_[at_++] == '\n'; }
  [[nodiscard]] bool here(std::string_view what) const {
    return text_.substr(at_).starts_with(what);
  }
  void pass(std::string_view end) {
    while (at_ < text_.size() && !here(end)) step();
    at_ = std::min(at_ + end.size(), text_.size());
  }

  std::string_view text_;
  std::size_t at_ = 0, line_ = 1;
};

bool is_of_name(char c) {
  return c == '_' || c == '.' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') ||
         (c >= 'A' && c <= 'Z') || static_cast<unsigned char>(c) >= 0x80;
}

void DotWords::pass_comments() {
  while (at_ < text_.size()) {
    if (here("/*")) {
      pass("*/");
    } else if (here("//") || (text_[at_] == '#' && (at_ == 0 || text_[at_ - 1] == '\n'))) {
      while (at_ < text_.size() && text_[at_] != '\n') step();
    } else if (text_[at_] == ' ' || text_[at_] == '\t' || text_[at_] == '\r' ||
               text_[at_] == '\n') {
      step();
    } else {
      return;
    }
  }
}

DotWords::Word DotWords::next() {
  pass_comments();
  Word word{Kind::end, "", line_};
  if (at_ == text_.size()) return word;
  word.kind = Kind::sign;
  const char first = text_[at_];
  if (first == '"') {
    word.kind = Kind::name;
    for (step(); at_ < text_.size() && text_[at_] != '"'; step()) {
      if (text_[at_] == '\\' && at_ + 1 < text_.size() && text_[at_ + 1] == '"') step();
      word.text += text_[at_];
    }
    if (at_ == text_.size()) throw GraphError(word.line, "a string is not closed; add '\"'");
    step();
  } else if (here("--") || here("->")) {
    word.text = text_.substr(at_, 2);
    at_ += 2;
  } else if (is_of_name(first) || first == '-') {
    word.kind = Kind::name;
    do {
      word.text += text_[at_++];
    } while (at_ < text_.size() && is_of_name(text_[at_]));
  } else {
    word.text = first;
    step();
  }
  return word;
}

std::pair<std::int64_t, std::int64_t> two_numbers(const Lines::Line& line) {
  std::istringstream words{std::string(line.text)};
  std::string a, b;
  words >> a >> b;
  const auto first = FileLinks::number_in(a), second = FileLinks::number_in(b);
  if (!first || !second)
    throw GraphError(line.number, "expected a row and a column, both whole numbers");
  return {*first, *second};
}

}  // namespace

void read_matrix_market(std::string_view text, FileLinks& links) {
  Lines lines(text);
  const auto banner = lines.next();
  std::string kind(banner->text);
  for (char& c : kind) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
  if (kind.find("coordinate") == std::string::npos)
    throw GraphError(banner->number, "only matrices in coordinate format can be read as graphs");
  std::int64_t rows = 0;
  while (const auto line = lines.next()) {
    if (line->text.starts_with('%')) continue;
    const auto [a, b] = two_numbers(*line);
    if (rows == 0) {  // rows, columns, entries
      if (a != b || a < 1)
        throw GraphError(line->number, "a graph's matrix must have as many rows as columns");
      rows = a;
      links.expect_nodes(static_cast<std::size_t>(rows));
    } else if (a < 1 || b < 1 || a > rows || b > rows) {
      throw GraphError(line->number, "rows and columns must be 1 to " + std::to_string(rows));
    } else {
      links.link(a - 1, b - 1);
    }
  }
}

void read_graph_markup(std::string_view text, FileLinks& links) {
  Markup markup(text);
  bool graph = false;
  while (const auto tag = markup.next()) {
    graph = graph || tag->name == "graphml" || tag->name == "gexf";
    if (!graph)
      throw GraphError(tag->line, "a file of <" + std::string(tag->name) +
                                      "> is not a graph; use GraphML or GEXF");
    if (tag->closes) continue;
    const auto id_in = [&](std::string_view attribute) {
      const auto value = tag->attribute(attribute);
      if (!value) {
        throw GraphError(tag->line, "this " + std::string(tag->name) + " has no '" +
                                        std::string(attribute) + "'");
      }
      return without_entities(*value);
    };
    if (tag->name == "node") links.node(id_in("id"), tag->line);
    if (tag->name == "edge") links.link(id_in("source"), id_in("target"), tag->line);
    if (tag->name == "hyperedge")
      throw GraphError(tag->line, "a link must have two ends; hyperedges are not supported");
  }
  if (markup.cut_off())
    throw GraphError(*markup.cut_off(), "the file ends inside the element that begins here");
}

void read_graphviz(std::string_view text, FileLinks& links) {
  DotWords words(text);
  DotWords::Word word = words.next();
  while (!word.is("{") && word.kind != DotWords::Kind::end) word = words.next();
  word = words.next();
  std::optional<std::string> end;  // that a link may go on from
  bool linked = false;             // "--" or "->" came after it
  std::size_t open = 1;            // braces
  const auto refuse_set = [&] {
    throw GraphError(
        word.line,
        "a set in braces is not supported as the end of a link; write its links one by one");
  };
  while (word.kind != DotWords::Kind::end) {
    if (linked) {
      if (word.is("{") || word.text == "subgraph") refuse_set();
      if (word.kind != DotWords::Kind::name)
        throw GraphError(word.line, "a link has no second end; name a node after it");
    }
    DotWords::Word after = words.next();
    if (word.kind == DotWords::Kind::name) {
      while (after.is(":")) words.next(), after = words.next();  // where at the node a line begins
      if (after.is("=")) {
        words.next();
        after = words.next();
      } else if (word.text == "subgraph") {
        if (after.kind == DotWords::Kind::name) after = words.next();
      } else if (word.text != "node" && word.text != "edge" && word.text != "graph") {
        linked ? links.link(*end, word.text, word.line) : links.node(word.text, word.line);
        end = word.text;
      }
      linked = false;
    } else if (word.is("--") || word.is("->")) {
      if (!end) refuse_set();
      linked = true;
    } else if (word.is("[")) {
      while (!after.is("]") && after.kind != DotWords::Kind::end) after = words.next();
      if (after.is("]")) after = words.next();
    } else {
      open = word.is("{") ? open + 1 : word.is("}") ? open - 1 : open;
      end.reset();
      if (open == 0) return;
    }
    word = std::move(after);
  }
  throw GraphError(word.line, "the file ends before its closing brace");
}

}  // namespace lockstep::sim
