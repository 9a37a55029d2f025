#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "support/command_line/help.hpp"

namespace lockstep::command_line {
namespace {

// $at is the word that the line has come to, $before what stands in front of the cursor. Bash takes
// "=" for a word of its own. What offers nothing lets bash offer names of files.
constexpr const char* script =
    R"(# {name} in bash. For every shell: source <({name} --completion bash) in ~/.bashrc
{function}() {{
  local at={name} i offered=
  local current=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD - 1]}}
  if [[ $current == = ]]; then
    current=
  elif [[ $before == = ]]; then
    before=${{COMP_WORDS[COMP_CWORD - 2]}}
  fi
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$at ${{COMP_WORDS[i]}}" in
{steps}      *) ;;
    esac
  done
  case "$at $before" in
{values}    *)
      case $at in
{words}      esac
      ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$offered" -- "$current")
}}
complete -o default -F {function} {name}
)";

struct Cases {
  std::string steps, values, words;
};

std::string offered(const Path& path, std::vector<std::string> words) {
  const Word& word = *path.back();
  std::vector<std::string> flags{"--help"};
  for (const Word& one : word.words) words.push_back(one.name);
  for (const Argument& argument : word.arguments)
    words.insert(words.end(), argument.value.choices.begin(), argument.value.choices.end());
  for (const Word* one : path)
    for (const Flag& flag : one->flags)
      if (!flag.hidden) flags.push_back(flag.name);
  for (const auto& [name, what] : word.known_others) flags.push_back(name);
  return fmt::format(
      "        '{}') if [[ $current == -* ]]; then offered='{}'; else offered='{}'; fi ;;\n",
      name_of(path), fmt::join(flags, " "), fmt::join(words, " "));
}

void collect(const Path& path, const std::vector<std::string>& more, Cases& cases) {
  for (const Word* one : path) {
    for (const Flag& flag : one->flags) {
      if (flag.value.is_switch || flag.hidden) continue;
      const std::string place = name_of(path) + " ";
      cases.values += "    '" + place + flag.name + "'";
      if (!flag.letter.empty()) cases.values += " | '" + place + flag.letter + "'";
      cases.values += fmt::format(") offered='{}' ;;\n", fmt::join(flag.value.choices, " "));
    }
  }
  cases.words += offered(path, more);
  for (const Word& word : path.back()->words) {
    Path next = path;
    next.push_back(&word);
    cases.steps += fmt::format("      '{}') at='{}' ;;\n", name_of(next), name_of(next));
    collect(next, {}, cases);
  }
}

}  // namespace

std::string bash_completion(const Word& program, const std::vector<std::string>& more) {
  Cases cases;
  collect({&program}, more, cases);
  std::string function = "_" + program.name;
  std::replace(function.begin(), function.end(), '-', '_');
  return fmt::format(script, fmt::arg("name", program.name), fmt::arg("function", function),
                     fmt::arg("steps", cases.steps), fmt::arg("values", cases.values),
                     fmt::arg("words", cases.words));
}

}  // namespace lockstep::command_line
