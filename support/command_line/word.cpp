#include "support/command_line/word.hpp"

#include <utility>

namespace lockstep::command_line {

void Word::argument(const std::string& called, Value value, std::string meaning) {
  const bool optional = called.starts_with('[');
  arguments.push_back({optional ? called.substr(1, called.size() - 2) : called, std::move(meaning),
                       std::move(value), !optional});
}

Flag& Word::flag(const std::string& called, Value value, std::string meaning) {
  const std::size_t start = called.find("--");
  const std::size_t end = called.find(' ', start);
  flags.push_back({.name = called.substr(start, end - start),
                   .letter = start == 0 ? "" : called.substr(0, 2),
                   .placeholder = end == std::string::npos ? "" : called.substr(end + 1),
                   .what = std::move(meaning),
                   .value = std::move(value)});
  return flags.back();
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Word);

}  // namespace lockstep::command_line
