#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "core/text/one_line.hpp"
#include "core/text/suggest.hpp"
#include "support/command_line/help.hpp"
#include "support/command_line/read.hpp"

namespace lockstep::command_line {
namespace {

constexpr std::size_t longest_complaint = 600;  // bytes; what was typed may have any length

// " (did you mean run?)", or nothing.
std::string hint(const std::string& written, const std::vector<std::string>& known) {
  std::string meant = text::nearest(written, known);
  for (const std::string& one : known)
    if (meant.empty() && written.size() > 2 && one.starts_with(written)) meant = one;
  return meant.empty() ? "" : fmt::format(" (did you mean {}?)", meant);
}

std::string hint_for_flag(const Line& line, const GivenFlag& given) {
  const Word& word = *line.path.back();
  if (flag_of(line.path, given.name) != nullptr)
    return fmt::format(" here (put it after {})", word.name);
  std::vector<std::string> known{"--help"};
  for (const Word* one : line.path)
    for (const Flag& flag : one->flags)
      if (!flag.hidden) known.push_back(flag.name);
  const std::string near = hint(given.name, known);
  return !near.empty() || given.place >= word.arguments.size()
             ? near
             : fmt::format(" (if it is the {}, write -- in front of it)",
                           word.arguments[given.place].name);
}

void refuse_unknown_word(const Line& line) {
  std::vector<std::string> known;
  for (const Word& word : line.path.back()->words) known.push_back(word.name);
  if (line.arguments.empty())
    throw BadUsage(fmt::format("a subcommand is missing: {}", fmt::join(known, ", ")));
  const std::string& written = line.arguments.front();
  throw BadUsage(fmt::format("there is no subcommand '{}'{}", written, hint(written, known)));
}

// A flag that is not declared has the argument right behind it for its value.
void hand_on_others(Line& line) {
  const Word& word = *line.path.back();
  if (word.others == nullptr) return;
  std::vector<GivenFlag> declared;
  std::vector<bool> taken(line.arguments.size());
  for (std::size_t i = 0; i < line.flags.size(); ++i) {
    const GivenFlag& given = line.flags[i];
    const std::size_t next = i + 1 < line.flags.size() ? line.flags[i + 1].place : taken.size();
    if (given.flag != nullptr) {
      declared.push_back(given);
    } else if (given.has_value || next == given.place) {
      word.others->emplace_back(given.name.substr(2), given.has_value ? given.value : "true");
    } else {
      word.others->emplace_back(given.name.substr(2), line.arguments[given.place]);
      taken[given.place] = true;
    }
  }
  std::vector<std::string> left;
  for (std::size_t i = 0; i < taken.size(); ++i)
    if (!taken[i]) left.push_back(line.arguments[i]);
  line.flags = std::move(declared);
  line.arguments = std::move(left);
}

// Of what nobody knows the first is told.
void refuse_unknown(const Line& line) {
  const Word& last = *line.path.back();
  const bool lacks_word = !last.words.empty() && !(last.stands_alone && line.arguments.empty());
  for (const GivenFlag& given : line.flags)
    if (given.flag == nullptr && !(lacks_word && given.place > 0))
      throw BadUsage(fmt::format("there is no flag {}{}", given.name, hint_for_flag(line, given)));
  if (lacks_word) refuse_unknown_word(line);
}

void set(const std::string& name, const Value& value, const std::string& text) {
  try {
    value.take(text);
  } catch (const BadValue& error) {
    throw BadUsage(fmt::format("{}: {}", name, error.what()));
  }
}

void set_flag(const Line& line, const Flag& flag) {
  std::size_t times = 0;
  for (const GivenFlag& given : line.flags) {
    if (given.flag != &flag) continue;
    if (++times > 1 && !flag.value.repeats) throw BadUsage(flag.name + " is given more than once");
    set(flag.name, flag.value, given.value);
  }
  const char* const from = flag.variable.empty() ? nullptr : std::getenv(flag.variable.c_str());
  if (times == 0 && from != nullptr && *from != '\0')
    set(flag.variable, flag.value, from);
  else if (times == 0 && flag.required)
    throw BadUsage(flag.name + " is missing");
}

void set_arguments(const Line& line) {
  std::size_t next = 0;
  for (const Argument& argument : line.path.back()->arguments) {
    if (next == line.arguments.size() && argument.required)
      throw BadUsage(argument.name + " is missing");
    do {
      if (next == line.arguments.size()) break;
      set(argument.name, argument.value, line.arguments[next++]);
    } while (argument.value.repeats);
  }
  if (next < line.arguments.size())
    throw BadUsage(fmt::format("unexpected extra argument '{}'", line.arguments[next]));
}

int run(Line& line) {
  const Word& word = *line.path.back();
  if (word.rest != nullptr) {
    *word.rest = line.arguments;
    return word.run();
  }
  hand_on_others(line);
  refuse_unknown(line);
  for (const Word* one : line.path)
    for (const Flag& flag : one->flags) set_flag(line, flag);
  set_arguments(line);
  if (word.given != nullptr)
    for (const GivenFlag& given : line.flags) word.given->push_back(given.flag->name);
  return word.run();
}

int complete(const Word& program, const Line& line) {
  if (line.completion != "bash")
    throw BadUsage(fmt::format("--completion: expected bash, not '{}'", line.completion));
  fmt::print("{}", bash_completion(program, line.arguments));
  return 0;
}

}  // namespace

int start(const Word& program, int argc, char** argv) {
  Line line{{&program}, {}, {}, false, ""};
  try {
    read({argv + 1, argv + argc}, line);
    if (line.help) {
      fmt::print("{}", help_of(line.path));
      return 0;
    }
    return line.completion.empty() ? run(line) : complete(program, line);
  } catch (const BadUsage& error) {
    const std::string what = text::one_line(text::beginning_of(error.what(), longest_complaint));
    fmt::print(stderr, "{}: {}; see {} --help\n", program.name, what, name_of(line.path));
    return exit_usage;
  }
}

}  // namespace lockstep::command_line
