#include "support/command_line/help.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>

namespace lockstep::command_line {
namespace {

constexpr std::size_t width = 100, indent = 28;

// Bytes that begin a character: what a terminal shows in a column each.
std::size_t columns(std::string_view text) {
  return static_cast<std::size_t>(
      std::count_if(text.begin(), text.end(), [](char c) { return (c & 0xC0) != 0x80; }));
}

// Lines that begin at this column and end before the last one.
std::string wrapped(std::string_view text, std::size_t start) {
  std::string out;
  std::size_t column = start;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    const bool first = column == start;
    if (!first && column + 1 + columns(word) > width) {
      out += "\n" + std::string(start, ' ');
      column = start;
    } else if (!first) {
      out += ' ';
      ++column;
    }
    out += word;
    column += columns(word);
  }
  return out;
}

std::string row(const std::string& name, const std::string& what) {
  std::string line = "  " + name;
  if (what.empty()) return line + "\n";
  const std::size_t taken = columns(line);
  line += taken < indent ? std::string(indent - taken, ' ') : "\n" + std::string(indent, ' ');
  return line + wrapped(what, indent) + "\n";
}

std::string first_sentence(const std::string& text) {
  const std::size_t end = text.find(". ");
  return end == std::string::npos ? text : text.substr(0, end + 1);
}

std::string told(const Flag& flag) {
  std::string text = (flag.letter.empty() ? "" : flag.letter + ", ") + flag.name;
  if (flag.value.is_switch) return text;
  text += " ";
  text += flag.value.choices.empty() ? flag.placeholder
                                     : fmt::format("{{{}}}", fmt::join(flag.value.choices, ","));
  return flag.value.told_default.empty() ? text : text + "=" + flag.value.told_default;
}

std::string told(const Argument& argument) {
  const std::string name = argument.name + (argument.value.repeats ? "…" : "");
  return argument.required ? name : "[" + name + "]";
}

std::string usage(const Path& path) {
  const Word& word = *path.back();
  std::string line = "Usage: " + name_of(path);
  if (word.rest != nullptr) return line + " …";
  for (const Flag& flag : word.flags)
    if (flag.required) line += " " + told(flag);
  line += " [FLAG…]";
  for (const Argument& argument : word.arguments) line += " " + told(argument);
  return word.words.empty() ? line : line + " SUBCOMMAND …";
}

std::string flags_of(const Word& word, const std::string& title) {
  std::string rows;
  for (const Flag& flag : word.flags) {
    const std::string from = flag.variable.empty() ? "" : "; defaults to $" + flag.variable;
    if (!flag.hidden) rows += row(told(flag), flag.what + from);
  }
  return rows.empty() ? "" : "\n" + title + ":\n" + rows;
}

}  // namespace

std::string name_of(const Path& path) {
  std::string name;
  for (const Word* word : path) name += (name.empty() ? "" : " ") + word->name;
  return name;
}

std::string help_of(const Path& path) {
  const Word& word = *path.back();
  std::string text = wrapped(word.what, 0) + "\n\n" + usage(path) + "\n";
  if (!word.words.empty()) text += "\nSubcommands (each has its own --help):\n";
  for (const Word& one : word.words) text += row(one.name, first_sentence(one.what));
  if (!word.arguments.empty()) text += "\nArguments:\n";
  for (const Argument& argument : word.arguments) text += row(told(argument), argument.what);
  text += flags_of(word, "Flags");
  if (path.size() == 1)
    text +=
        "\n" + row("--completion bash", "print a bash completion script; load it with: source <(" +
                                            word.name + " --completion bash)");
  if (!word.known_others.empty()) text += "\nConfiguration keys, as flags:\n";
  for (const auto& [name, what] : word.known_others) text += row(name, what);
  for (std::size_t i = path.size() - 1; i-- > 0;)
    text += flags_of(*path[i], "Flags for all subcommands of " + path[i]->name);
  return word.more.empty() ? text : text + "\n" + word.more + "\n";
}

}  // namespace lockstep::command_line
