// The command line of a program: words with arguments and flags, declared beside what they start.
// One declaration reads the line, prints --help, and completes in a shell.
//
//   Word word("compare", "Print two results folders side by side.");
//   auto& flags = word.keep<Flags>();
//   word.argument("RUN", flags.first, "a results folder");
//   word.flag("--json", flags.json, "print one JSON object and nothing else");
//   word.runs([&flags] { return compare(flags); });
//
// A flag is `--name value` or `--name=value`, anywhere behind its word; words further on take it as
// well. Behind `--` nothing is a flag. Names are written in full.
#pragma once

#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "core/base/compiled_once.hpp"
#include "support/command_line/value.hpp"

namespace lockstep::command_line {

inline constexpr int exit_usage = 64;

// What is on the line means nothing together. For actions to throw: start() says it like its own
// complaints.
struct BadUsage : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Argument {
  std::string name, what;
  Value value;
  bool required = true;
};

struct Flag {
  std::string name;         // "--out"
  std::string letter;       // "-o", or empty
  std::string placeholder;  // "FOLDER"
  std::string what;
  Value value;
  bool required = false, hidden = false;
  std::string variable = {};  // of the environment, which speaks where the flag is not there
};

class Word {
 public:
  Word(std::string called, std::string meaning)
      : name(std::move(called)), what(std::move(meaning)) {}
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Word);

  // Lives as long as the word: what its flags set.
  template <typename T>
  T& keep() {
    const auto made = std::make_shared<T>();
    kept_.push_back(made);
    return *made;
  }

  // "FILE"; "[FILE]" may be missing. They are filled in the order they are declared in.
  void argument(const std::string& called, Value value, std::string meaning);
  // "--json", "--out FOLDER" or "-o, --out FOLDER".
  Flag& flag(const std::string& called, Value value, std::string meaning);
  void runs(std::function<int()> action) { run = std::move(action); }

  std::string name, what, more;  // `more` ends --help
  std::vector<Argument> arguments;
  std::vector<Flag> flags;
  std::vector<Word> words;
  std::function<int()> run;   // returns the exit code; none where one of `words` follows
  bool stands_alone = false;  // `run` where none of them does

  // Where they are set: the names of the flags on the line, and all that follows as it stands,
  // which then is not read.
  std::vector<std::string>*given = nullptr, *rest = nullptr;

  // Where it is set: flags that are not declared, without their dashes, with what follows each, or
  // "true". For a program whose flags are the keys of a configuration; it has no letters.
  std::vector<std::pair<std::string, std::string>>* others = nullptr;
  std::vector<std::pair<std::string, std::string>> known_others;  // "--id", and what it means

 private:
  std::vector<std::shared_ptr<void>> kept_;
};

// Reads the line and runs what it says. The exit code: that of the action; 0 after --help and
// --completion; exit_usage after one line on stderr. What else an action throws passes through.
[[nodiscard]] int start(const Word& program, int argc, char** argv);

}  // namespace lockstep::command_line
