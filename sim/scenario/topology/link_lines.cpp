// A link a line: two ids, and whatever else the line says of them.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/scenario/topology/file_links.hpp"
#include "sim/scenario/topology/lines.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view blanks = " \t";

std::string_view trimmed(std::string_view text) {
  const std::size_t from = text.find_first_not_of(blanks);
  return from == std::string_view::npos
             ? std::string_view()
             : text.substr(from, text.find_last_not_of(blanks) + 1 - from);
}

bool is_arrow(std::string_view field) {
  return !field.empty() && field.find_first_not_of("-<>") == std::string_view::npos;
}

std::string without_quotes(std::string_view field) {
  if (field.size() < 2 || field.front() != field.back() ||
      (field.front() != '"' && field.front() != '\''))
    return std::string(field);
  std::string text;
  for (std::size_t i = 1; i + 1 < field.size(); ++i) {
    text += field[i];
    if (field[i] == field.front() && i + 2 < field.size() && field[i + 1] == field.front()) ++i;
  }
  return text;
}

// Past a field that begins at `from`: to the next one of `ends` that is in no quotes.
std::size_t end_of_field(std::string_view line, std::size_t from, std::string_view ends) {
  char quote = 0;
  for (std::size_t i = from; i < line.size(); ++i) {
    if (quote != 0) {
      if (line[i] == quote) quote = 0;
    } else if (i == from && (line[i] == '"' || line[i] == '\'')) {
      quote = line[i];
    } else if (ends.find(line[i]) != std::string_view::npos) {
      return i;
    }
  }
  return line.size();
}

// One kind of separator a line: a name may hold blanks between tabs, or commas between semicolons.
std::vector<std::string> fields_of(std::string_view line) {
  std::string_view separator = blanks;
  for (const std::string_view one : {"\t", ";", ",", "|"}) {
    if (end_of_field(line, 0, one) < line.size()) {
      separator = one;
      break;
    }
  }
  std::vector<std::string> fields;
  for (std::size_t at = 0; at <= line.size();) {
    while (separator == blanks && at < line.size() &&
           blanks.find(line[at]) != std::string_view::npos)
      ++at;
    const std::size_t end = end_of_field(line, at, separator);
    const std::string_view field = trimmed(line.substr(at, end - at));
    if (!is_arrow(field)) fields.push_back(without_quotes(field));
    at = end + 1;
  }
  while (!fields.empty() && fields.back().empty()) fields.pop_back();
  return fields;
}

// A line that begins with two whole numbers, whatever is between them.
struct NumberLine {
  std::int64_t from = 0, to = 0;
  std::size_t numbers = 0;  // in the line; 0 where something else is there as well
};
std::optional<NumberLine> numbers_in(std::string_view line) {
  constexpr std::string_view between = " \t,;|";
  NumberLine found;
  std::size_t count = 0;
  bool whole = true;
  for (std::size_t at = 0; at < line.size();) {
    at = std::min(line.find_first_not_of(between, at), line.size());
    const std::size_t end = std::min(line.find_first_of(between, at), line.size());
    std::string_view field = line.substr(at, end - at);
    at = end;
    if (field.empty() || is_arrow(field)) continue;
    if (field.size() > 2 && field.front() == '"' && field.back() == '"')
      field = field.substr(1, field.size() - 2);
    const auto number = FileLinks::number_in(field);
    if (!number && count < 2) return std::nullopt;
    whole = whole && number;
    if (count == 0) found.from = *number;
    if (count == 1) found.to = *number;
    ++count;
  }
  if (count < 2) return std::nullopt;
  // Between commas a number may be written with one.
  found.numbers = whole && line.find_first_of(",;|") == std::string_view::npos ? count : 0;
  return found;
}

// Where the two ends stand, if the line is a heading that says so.
std::optional<std::pair<std::size_t, std::size_t>> heading_in(std::vector<std::string> fields) {
  constexpr std::array<std::pair<const char*, const char*>, 12> headings{
      {{"source", "target"},
       {"from", "to"},
       {"src", "dst"},
       {"source", "destination"},
       {"start", "end"},
       {":start_id", ":end_id"},
       {"fromnodeid", "tonodeid"},
       {"node1", "node2"},
       {"node_1", "node_2"},
       {"id_1", "id_2"},
       {"u", "v"},
       {"v1", "v2"}}};
  for (std::string& field : fields) {
    for (char& c : field) c = static_cast<char>(c >= 'A' && c <= 'Z' ? c + 32 : c);
  }
  for (const auto& [from, to] : headings) {
    const auto first = std::find(fields.begin(), fields.end(), from);
    const auto second = std::find(fields.begin(), fields.end(), to);
    if (first != fields.end() && second != fields.end())
      return std::pair(static_cast<std::size_t>(first - fields.begin()),
                       static_cast<std::size_t>(second - fields.begin()));
  }
  return std::nullopt;
}

class LinkLines {
 public:
  LinkLines(std::uint32_t nodes, FileLinks& links) : nodes_(nodes), links_(links) {}

  void read(const Lines::Line& line) {
    ++lines_;
    const bool begins = links_.links().empty();
    const bool usual = ends_ == std::pair<std::size_t, std::size_t>(0, 1);
    const auto numbers = usual && !links_.has_names() ? numbers_in(line.text) : std::nullopt;
    if (numbers) return read(*numbers, line);
    auto fields = fields_of(line.text);
    if (fields.empty()) return;  // a row of a table without anything in it
    if (lines_ == 1 && fields.size() == 1 && is_size(fields[0])) return;
    if (!begins) return add(fields, line.number);
    if (const auto ends = heading_in(fields)) {
      ends_ = *ends;
      leading_.clear();  // a title
      return;
    }
    if (!usual) return add(fields, line.number);
    leading_.push_back({std::move(fields), line.number});
    if (leading_.size() > most_leading) take_leading();
  }

  void finish() {
    take_leading();
    drop_size();
  }

 private:
  // Lines before the first link of numbers may be a heading; so many are links between names.
  static constexpr std::size_t most_leading = 5;
  struct Leading {
    std::vector<std::string> fields;
    std::size_t number = 0;
  };

  // How many nodes there are, or what spreadsheets are told of their separator.
  static bool is_size(const std::string& field) {
    return FileLinks::number_in(field) || field.starts_with("sep=");
  }

  void read(const NumberLine& line, const Lines::Line& at) {
    if (leading_.size() == 1 && leading_[0].fields.size() == fields_of(at.text).size())
      leading_.clear();  // a heading
    if (!leading_.empty()) {
      throw GraphError(
          leading_[0].number,
          "is not a pair of numbers like the links below; begin it with '#' if it is not a link");
    }
    if (numbers_ == 0) numbers_ = line.numbers;
    if (line.numbers != numbers_ && std::max(line.numbers, numbers_) > 2 && line.numbers != 0) {
      throw GraphError(at.number,
                       "has " + std::to_string(line.numbers) +
                           " numbers where lines before it have " + std::to_string(numbers_) +
                           "; adjacency lists are not supported: write one link per line");
    }
    if (links_.links().empty()) before_first_ = lines_;
    links_.link(line.from, line.to);
  }

  void take_leading() {
    for (const Leading& line : std::exchange(leading_, {})) add(line.fields, line.number);
  }

  void add(const std::vector<std::string>& fields, std::size_t number) {
    if (fields[0].size() > 1 && fields[0].ends_with(':'))
      throw GraphError(number, "adjacency lists are not supported; write one link per line");
    if (fields.size() == 1 && ends_.second == 1) return links_.node(fields[0], number);
    if (fields.size() <= std::max(ends_.first, ends_.second) || fields[ends_.first].empty() ||
        fields[ends_.second].empty())
      throw GraphError(number, "does not name both ends of a link");
    links_.link(fields[ends_.first], fields[ends_.second], number);
  }

  // Some files begin with a line that says how many nodes and links there are.
  void drop_size();

  std::uint32_t nodes_;
  FileLinks& links_;
  std::size_t lines_ = 0;
  std::size_t numbers_ = 0, before_first_ = 0;
  std::pair<std::size_t, std::size_t> ends_{0, 1};
  std::vector<Leading> leading_;
};

void LinkLines::drop_size() {
  auto& links = links_.links();
  if (!links_.has_numbers() || before_first_ != 1 || links.size() < 2) return;
  const auto first = links.front();
  const auto others = static_cast<std::int64_t>(links.size()) - 1;
  if (first != std::pair(std::int64_t{nodes_}, others)) return;
  bool from_0 = false, again = false;
  for (std::size_t i = 1; i < links.size(); ++i) {
    from_0 = from_0 || links[i].first == 0 || links[i].second == 0;
    again = again || links[i] == first || links[i] == std::pair(first.second, first.first);
  }
  if (!from_0 && !again && others <= nodes_) {
    throw GraphError(1,
                     "could be a link or a count of nodes and links; begin it with '#' if it is a "
                     "count, or move it down if it is a link");
  }
  links.erase(links.begin());
}

}  // namespace

void read_link_lines(std::string_view text, std::uint32_t nodes, FileLinks& links) {
  LinkLines reader(nodes, links);
  Lines lines(text);
  while (auto line = lines.next()) {
    for (const std::string_view comment : {" #", "\t#"})
      line->text = trimmed(line->text.substr(0, line->text.find(comment)));
    if (line->text.starts_with('#') || line->text.starts_with('%') || line->text.starts_with("//"))
      continue;
    reader.read(*line);
  }
  reader.finish();
}

}  // namespace lockstep::sim
