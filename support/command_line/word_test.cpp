#include "support/command_line/word.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "support/command_line/help.hpp"

using namespace lockstep::command_line;

namespace {

struct Seen {
  std::string file, fabric = "loop";
  std::vector<std::string> more, settings, given, rest;
  std::optional<std::uint64_t> seed;
  unsigned jobs = 2;
  bool json = false, token = false;
  int runs = 0;
};

// A program with a word of every kind, and what a line did to its variables.
Word example(Seen& seen) {
  Word run("run", "Run it");
  run.argument("FILE", seen.file, "the scenario");
  run.argument("[MORE]", seen.more, "others");
  run.flag("-s, --seed N", seen.seed, "its seed");
  run.flag("--fabric", one_of(seen.fabric, {"simgrid", "loop"}), "which");
  run.flag("--jobs N", within(seen.jobs, 1, 8), "processes");
  run.flag("--set PATH=VALUE", seen.settings, "a setting");
  run.flag("--json", seen.json, "as JSON");
  run.given = &seen.given;
  run.runs([&seen] { return ++seen.runs; });
  Word other("other", "Another program");
  other.rest = &seen.rest;
  other.runs([] { return 7; });
  Word group("group", "Words of its own");
  group.words = {run, other};
  Word program("example", "An example");
  program.flag("--token", seen.token, "of every word");
  program.words = {run, group};
  return program;
}

int call(Seen& seen, std::vector<std::string> words) {
  words.insert(words.begin(), "example");
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  return start(example(seen), static_cast<int>(pointers.size()), pointers.data());
}

Seen after(const std::vector<std::string>& words) {
  Seen seen;
  CHECK(call(seen, words) == 1);
  return seen;
}

void refused(const std::vector<std::string>& words) {
  Seen seen;
  CAPTURE(words.back());
  CHECK(call(seen, words) == exit_usage);
  CHECK(seen.runs == 0);
}

}  // namespace

TEST_CASE("flags stand before and behind arguments, apart or joined") {
  for (const auto& words : std::vector<std::vector<std::string>>{
           {"run", "f", "--seed", "5", "--json"},
           {"run", "--seed=5", "--json", "f"},
           {"run", "-s5", "f", "--json=true"},
           {"run", "-s", "5", "--json", "--", "f"},
           {"group", "run", "f", "--json", "--json", "--seed=5"}}) {
    const Seen seen = after(words);
    CHECK(seen.file == "f");
    CHECK(seen.seed == 5);
    CHECK(seen.json);
    CHECK(seen.more.empty());
  }
}

TEST_CASE("a program's flags stand before and behind its words") {
  CHECK(after({"--token", "run", "f"}).token);
  CHECK(after({"group", "--token", "run", "f"}).token);
  CHECK(after({"run", "f", "--token"}).token);
}

TEST_CASE("numbers below zero and what stands behind -- are arguments") {
  CHECK(after({"run", "-5"}).file == "-5");
  CHECK(after({"run", "--", "-x", "--json"}).more == std::vector<std::string>{"--json"});
  CHECK(after({"run", "-"}).file == "-");
  CHECK(after({"run", "run", "group"}).more == std::vector<std::string>{"group"});
}

TEST_CASE("whole numbers are decimal, or hexadecimal behind 0x") {
  CHECK(after({"run", "f", "--seed=0x10"}).seed == 16);
  CHECK(after({"run", "f", "--seed", "0XfF"}).seed == 255);
  CHECK(after({"run", "f", "--seed", "010"}).seed == 10);
  for (const char* none : {"0x", "0x-1", "0xg", "x10", "0x10000000000000000"})
    refused({"run", "f", "--seed", none});
}

TEST_CASE("values may be empty, and may look like anything but a flag of the word") {
  CHECK(after({"run", "f", "--set=", "--set", "", "--set", "-5", "--set=--json"}).settings ==
        std::vector<std::string>{"", "", "-5", "--json"});
  CHECK(after({"run", "f", "--set", "run"}).settings == std::vector<std::string>{"run"});
  CHECK(after({"run", "f", "--set", "json"}).settings == std::vector<std::string>{"json"});
  refused({"run", "f", "--set", "--json"});
}

TEST_CASE("a switch that is off") {
  CHECK_FALSE(after({"run", "f", "--json", "--json=false"}).json);
}

TEST_CASE("the flags that were given are known") {
  CHECK(after({"run", "f", "-s", "5", "--json"}).given ==
        std::vector<std::string>{"--seed", "--json"});
}

TEST_CASE("what cannot be is refused, and nothing runs") {
  refused({"rnu"});
  refused({"group"});
  refused({"run"});
  refused({"run", "f", "--se", "5"});  // not guessed by its beginning
  refused({"run", "f", "--seed"});
  refused({"run", "f", "--seed", "5", "--seed", "5"});
  refused({"run", "f", "--json=perhaps"});
  refused({"run", "f", "--fabric", "air"});
  refused({"group", "--json", "run", "f"});
  for (const char* wrong : {"-1", "0", "9", "1.5", "x", "", " 5", "5 ", "18446744073709551617"})
    refused({"run", "f", "--jobs", wrong});
}

TEST_CASE("a word can hand on all that follows as it stands") {
  Seen seen;
  CHECK(call(seen, {"group", "other", "--help", "-x", "--", "--json=1"}) == 7);
  CHECK(seen.rest == std::vector<std::string>{"--help", "-x", "--", "--json=1"});
}

TEST_CASE("help tells defaults, choices and the flags of the program") {
  Seen seen;
  const Word program = example(seen);
  const std::string help = help_of({&program, &program.words[0]});
  for (const char* part : {"Usage: example run [FLAG…] FILE [MORE…]", "-s, --seed N ",
                           "--fabric {simgrid,loop}=loop", "--jobs N=2 ", "--token "}) {
    CAPTURE(part);
    CHECK(help.find(part) != std::string::npos);
  }
}

TEST_CASE("flags that are not declared have what follows them for their value") {
  std::vector<std::pair<std::string, std::string>> keys;
  bool check = false;
  Word program("example", "An example");
  program.flag("--check", check, "look only");
  program.others = &keys;
  program.runs([] { return 7; });
  std::vector<std::string> words{"example", "--id",    "1",  "--quick", "--check",
                                 "--a.b=c", "--level", "-5", "--token", "-x"};
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  CHECK(start(program, static_cast<int>(pointers.size()), pointers.data()) == 7);
  CHECK(check);
  CHECK(keys ==
        std::vector<std::pair<std::string, std::string>>{
            {"id", "1"}, {"quick", "true"}, {"a.b", "c"}, {"level", "-5"}, {"token", "-x"}});
}
