#include "sim/hosted/programs/placeholders.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim::programs {
namespace {

// Stands for a space in a path while a command is split into words.
constexpr char protected_space = '\0';

std::size_t closing_brace(std::string_view text, std::size_t open) {
  std::size_t depth = 0;
  for (std::size_t at = open; at < text.size(); ++at) {
    if (text[at] == '{') ++depth;
    if (text[at] == '}' && --depth == 0) return at;
  }
  return std::string_view::npos;
}

class Expansion {
 public:
  // A command has few other braces, so a word that is almost a placeholder is a mistake there.
  Expansion(const Settings& settings, NodeId self, Places places, bool finds_typos)
      : settings_(settings), self_(self), places_(std::move(places)), finds_typos_(finds_typos) {}

  // `subject` is the machine that {name} and its like describe.
  [[nodiscard]] std::string of(std::string_view text, NodeId subject) const {
    std::string result;
    for (std::size_t at = 0; at < text.size(); ++at) {
      // "${name}" belongs to a shell.
      const bool opens = text[at] == '{' && (at == 0 || text[at - 1] != '$');
      const std::size_t end = opens ? closing_brace(text, at) : std::string_view::npos;
      const auto value = end == std::string_view::npos
                             ? std::nullopt
                             : value_of(text.substr(at + 1, end - at - 1), subject);
      result += value ? *value : std::string(1, text[at]);
      if (value) at = end;
    }
    return result;
  }

 private:
  [[nodiscard]] std::optional<std::string> value_of(std::string_view word, NodeId subject) const {
    if (word.starts_with('{') && closing_brace(word, 0) == word.size() - 1) {
      const bool is_escape = value_of(word.substr(1, word.size() - 2), subject).has_value();
      return is_escape ? std::optional<std::string>(word) : std::nullopt;
    }
    if (word == "nodes") return std::to_string(settings_.nodes.size());
    if (word == "folder") return places_.folder;
    if (word == "scenario") return places_.scenario;
    if (word == "package" && places_.package.empty())
      throw BadText("{package} stands for the first package, but there is none; add 'packages'");
    if (word == "package") return places_.package;
    if (auto list = list_of(word)) return list;
    if (auto field = field_of(word, subject)) return field;
    const std::size_t dot = word.find('.');
    if (word.starts_with('n') && dot > 1 && dot < 8 &&
        word.find_first_not_of("0123456789", 1) == dot) {
      const auto number = static_cast<std::uint32_t>(std::stoul(std::string(word.substr(1))));
      if (number == 0 || number > settings_.nodes.size())
        throw BadText(fmt::format("{{{}}} names a node that does not exist; use n1 to n{}", word,
                                  settings_.nodes.size()));
      if (auto field = field_of(word.substr(dot + 1), NodeId(number))) return field;
      throw BadText(
          fmt::format("{{{}}} is unknown; a node has a name, number, address and port", word));
    }
    if (finds_typos_ && word.size() > 3 && std::all_of(word.begin(), word.end(), ::islower)) {
      for (const char* known :
           {"name", "number", "address", "port", "folder", "scenario", "package"}) {
        if (edit_distance(word, known) == 1)
          throw BadText(
              fmt::format("{{{}}} is not a placeholder; did you mean {{{}}}?", word, known));
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<std::string> field_of(std::string_view word, NodeId subject) const {
    if (word == "name") return display_name(subject);
    if (word == "number") return display_name(subject).substr(1);
    if (word == "address") return settings_.address_of(subject);
    if (word != "port" && !word.starts_with("port.")) return std::nullopt;
    const NodeId node = is_client(subject) ? NodeId(1) : subject;
    std::vector<std::string> names;
    for (const Port& port : settings_.node(node).ports) {
      if (word == "port" || word.substr(5) == port.name) return std::to_string(port.number);
      if (!port.name.empty()) names.push_back(port.name);
    }
    throw BadText(
        fmt::format("{{{}}} names a port that {} does not have; {}", word, display_name(node),
                    names.empty() ? "add it to 'ports'" : suggestion(word.substr(5), names)));
  }

  // "all:PATTERN" or "others(SEPARATOR):PATTERN".
  [[nodiscard]] std::optional<std::string> list_of(std::string_view word) const {
    const std::string_view kind = word.substr(0, word.find_first_of("(:"));
    if (kind == word || (kind != "all" && kind != "others")) return std::nullopt;
    word.remove_prefix(kind.size());
    std::string_view separator = ",";
    if (word.starts_with('(')) {
      const std::size_t end = word.find("):");
      if (end == std::string_view::npos) return std::nullopt;
      separator = word.substr(1, end - 1);
      word.remove_prefix(end + 1);
    }
    if (word.find('{') == std::string_view::npos) return std::nullopt;  // an object in a script
    std::vector<std::string> items;
    for (std::uint32_t number = 1; number <= settings_.nodes.size(); ++number) {
      if (kind == "all" || NodeId(number) != self_)
        items.push_back(of(word.substr(1), NodeId(number)));
    }
    return fmt::format("{}", fmt::join(items, separator));
  }

  const Settings& settings_;
  NodeId self_;
  Places places_;
  bool finds_typos_;
};

void refuse_shell_syntax(const std::string& word, bool is_first) {
  const bool assigns = is_first && word.find('=') < word.find('/');
  if (assigns) throw BadText(in_quotes(word) + " needs a shell; set the variable in 'env'");
  for (const char* sign : {"|", "||", "&", "&&", ";", "<", ">", ">>", "2>", "2>&1"}) {
    if (word == sign)
      throw BadText(in_quotes(word) + " needs a shell; write [\"sh\", \"-c\", \"…\"], or quote it");
  }
}

std::vector<std::string> split_into_words(std::string_view text) {
  std::vector<std::string> words;
  for (std::size_t at = 0;
       (at = text.find_first_not_of(" \t\r\n", at)) != std::string_view::npos;) {
    std::string word;
    bool is_quoted = false;
    for (; at < text.size() && std::string_view(" \t\r\n").find(text[at]) == std::string_view::npos;
         ++at) {
      if (text[at] != '"' && text[at] != '\'') {
        word += text[at];
        continue;
      }
      const std::size_t end = text.find(text[at], at + 1);
      if (end == std::string_view::npos)
        throw BadText("a quote is not closed; close it, or write the command as a list of words");
      word += text.substr(at + 1, end - at - 1);
      is_quoted = true;
      at = end;
    }
    if (!is_quoted) refuse_shell_syntax(word, words.empty());
    std::replace(word.begin(), word.end(), protected_space, ' ');
    words.push_back(std::move(word));
  }
  return words;
}

}  // namespace

std::string expand(std::string_view text, const Settings& settings, NodeId self,
                   const Places& places) {
  return Expansion(settings, self, places, false).of(text, self);
}

std::vector<std::string> expand(const CommandLine& line, const Settings& settings, NodeId self,
                                const Places& places) {
  std::vector<std::string> words;
  for (const std::string& word : line.words) {
    // A word with spaces is probably a script, which has braces of its own.
    const bool is_script = word.find_first_of(" \n") != std::string::npos;
    words.push_back(Expansion(settings, self, places, !is_script).of(word, self));
  }
  if (line.words.empty()) {
    Places guarded = places;
    std::replace(guarded.package.begin(), guarded.package.end(), ' ', protected_space);
    words = split_into_words(Expansion(settings, self, guarded, true).of(line.text, self));
  }
  if (words.empty() || words.front().empty())
    throw BadText("names no program; write the program and its arguments");
  return words;
}

}  // namespace lockstep::sim::programs
