#include "support/command_line/read.hpp"

#include <algorithm>
#include <boost/program_options.hpp>
#include <cctype>
#include <iterator>

namespace lockstep::command_line {
namespace {

namespace po = boost::program_options;
using Options = std::vector<po::option>;

// With Program_options' defaults "--se" would be "--seed".
constexpr int style = po::command_line_style::unix_style & ~po::command_line_style::allow_guessing;
constexpr int no_letters = style & ~po::command_line_style::allow_short;

void describe(po::options_description& all, const std::string& name, const std::string& letter,
              bool is_switch) {
  const std::string names = name.substr(2) + (letter.empty() ? "" : "," + letter.substr(1));
  if (all.find_nothrow(name.substr(2), false) != nullptr) return;  // of a word further on
  if (is_switch)
    all.add_options()(names.c_str(), "");
  else
    all.add_options()(names.c_str(), po::value<std::string>(), "");
}

po::options_description flags_along(const Path& path) {
  po::options_description all;
  describe(all, "--help", "-h", true);
  if (path.size() == 1) describe(all, "--completion", "", false);
  for (auto word = path.rbegin(); word != path.rend(); ++word)
    for (const Flag& flag : (*word)->flags)
      describe(all, flag.name, flag.letter, flag.value.is_switch);
  return all;
}

// What Program_options takes for something else: "-5" is no flag, "--out=" is an empty text, and a
// switch may have a value behind "=". Takes the first word if it is one of these.
Options read_specially(const Path& path, std::vector<std::string>& words) {
  const std::string word = words.front();
  po::option option;
  option.original_tokens = {word};
  const std::size_t equals = word.find('=');
  if (word.size() > 1 && word[0] == '-' && std::isdigit(static_cast<unsigned char>(word[1]))) {
    option.value = {word};
  } else if (word.starts_with("--") && equals != std::string::npos && equals > 2) {
    const Flag* const flag = flag_of(path, word.substr(0, equals));
    const bool is_switch = flag != nullptr && flag->value.is_switch;
    if (!is_switch && equals + 1 < word.size()) return {};
    option.string_key = word.substr(2, equals - 2);
    if (!is_switch) option.value = {""};
  } else {
    return {};
  }
  words.erase(words.begin());
  return {option};
}

Options take_apart(const Path& path, const std::vector<std::string>& words) {
  const po::options_description flags = flags_along(path);
  try {
    return po::command_line_parser(words)
        .options(flags)
        .style(path.back()->others == nullptr ? style : no_letters)
        .allow_unregistered()
        .extra_style_parser(
            [&](std::vector<std::string>& left) { return read_specially(path, left); })
        .run()
        .options;
  } catch (const po::error_with_option_name& error) {
    throw BadUsage(error.get_option_name() + ": its value is missing");
  }
}

void note(const po::option& option, Line& line) {
  const std::string& written = option.original_tokens.front();
  const std::size_t equals = written.find('=');
  if (option.string_key == "help") {
    line.help = true;
  } else if (option.string_key == "completion" && !option.unregistered) {
    line.completion = option.value.front();
  } else {
    if (option.original_tokens.size() == 2 && flag_of(line.path, option.value.front()) != nullptr)
      throw BadUsage(written + ": its value is missing");
    GivenFlag given{written.substr(0, equals), "", nullptr, line.arguments.size()};
    if (!option.unregistered) given.flag = flag_of(line.path, "--" + option.string_key);
    if (given.flag != nullptr && given.flag->value.is_switch && equals != std::string::npos)
      given.value = written.substr(equals + 1);
    else if (!option.value.empty())
      given.value = option.value.front();
    given.has_value = equals != std::string::npos || !option.value.empty();
    line.flags.push_back(std::move(given));
  }
}

const Word* word_of(const Word& word, const std::string& name) {
  const auto found = std::find_if(word.words.begin(), word.words.end(),
                                  [&](const Word& one) { return one.name == name; });
  return found == word.words.end() ? nullptr : &*found;
}

// Flags in front of the next word; then that word is the end of the path, and `words` what follows
// it. False: there is no next word.
bool descend(Line& line, std::vector<std::string>& words) {
  std::size_t used = 0;
  Options before;
  for (const po::option& option : take_apart(line.path, words)) {
    if (!option.string_key.empty()) {
      used += option.original_tokens.size();
      before.push_back(option);
      continue;
    }
    const Word* const next = word_of(*line.path.back(), option.value.front());
    if (next == nullptr) return false;
    for (const po::option& flag : before) note(flag, line);
    line.path.push_back(next);
    const auto place =
        std::find(words.begin() + static_cast<std::ptrdiff_t>(used), words.end(), next->name);
    words.erase(words.begin(), place + 1);
    return true;
  }
  return false;
}

}  // namespace

const Flag* flag_of(const Path& path, const std::string& name) {
  for (auto word = path.rbegin(); word != path.rend(); ++word)
    for (const Flag& flag : (*word)->flags)
      if (flag.name == name) return &flag;
  return nullptr;
}

void read(std::vector<std::string> words, Line& line) {
  while (!line.path.back()->words.empty() && descend(line, words)) {
  }
  if (line.path.back()->rest != nullptr) {
    line.arguments = std::move(words);
    return;
  }
  for (const po::option& option : take_apart(line.path, words)) {
    if (option.string_key.empty())
      line.arguments.push_back(option.value.front());
    else
      note(option, line);
  }
}

}  // namespace lockstep::command_line
