#include "sim/base/process/child.hpp"

#include <doctest/doctest.h>
#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <stdexcept>
#include <thread>

#include "sim/base/process/programs.hpp"

using namespace lockstep;

namespace {

bool within(int seconds, const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  while (std::chrono::steady_clock::now() < end) {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return holds();
}

struct File {
  std::string path =
      (std::filesystem::temp_directory_path() / ("child-test-" + std::to_string(getpid()) + ".txt"))
          .string();
  ~File() { std::filesystem::remove(path); }
  [[nodiscard]] std::string line() const {
    std::string line;
    std::getline(std::ifstream(path), line);
    return line;
  }
};

Program shell(const File& file, const std::string& script) {
  return {"/bin/sh", {"-c", script}, {{"WORD", "hello"}}, file.path};
}

// One that waits to be collected by process 1 has ended as well.
bool is_gone(const std::string& id) {
  std::ifstream stat("/proc/" + id + "/stat");
  std::string text;
  std::getline(stat, text);
  return text.empty() || text.find(") Z ") != std::string::npos;
}

}  // namespace

TEST_CASE("a server gets its words and its environment alone, and its end is told") {
  const File file;
  Child child(shell(file, "echo \"$WORD$HOME\"; exit 3"));
  CHECK(child.wait() == End{3, 0});
  CHECK(child.ended() == End{3, 0});
  CHECK(child.ended()->text() == "exit code 3");
  CHECK(file.line() == "hello");
}

TEST_CASE("a paused child is killed all the same, and then it is gone") {
  const File file;
  Child child(shell(file, "exec sleep 600"));
  CHECK_FALSE(child.ended().has_value());
  child.send(SIGSTOP);
  CHECK(child.kill() == End{0, SIGKILL});
  CHECK(child.ended()->text() == "signal 9");
  CHECK(::kill(child.id(), 0) != 0);
}

TEST_CASE("a child ends with the process that started it") {
  const File file;
  Child parent([&] {
    const Child child(shell(file, "echo $$; exec sleep 600"));
    if (within(60, [&] { return !file.line().empty(); })) ::kill(getpid(), SIGKILL);
  });
  REQUIRE(parent.wait() == End{0, SIGKILL});
  CHECK(within(60, [&] { return is_gone(file.line()); }));
}

TEST_CASE("a program that is not there is an error that names it") {
  const File file;
  CHECK_THROWS_WITH_AS(Child(Program{"/nowhere/lockstepd", {}, {}, file.path}),
                       doctest::Contains("/nowhere/lockstepd: cannot be run"), std::runtime_error);
}

TEST_CASE("a copy of this process does its work and ends, whatever it throws") {
  const ScratchFile out, err;
  const Streams streams{.out = out.descriptor(), .err = err.descriptor()};
  CHECK(Child([] { (void)!write(STDOUT_FILENO, "done", 4); }, streams).wait() == End{0, 0});
  CHECK(out.content() == "done");
  CHECK(Child([] { throw std::runtime_error("as told"); }, streams).wait() == End{70, 0});
  CHECK(err.content() == "as told\n");
}

TEST_CASE("a tool reads its input, and what it says and how it ends is known") {
  const std::string large(1'000'000, 'x');
  const Finished sorted = run_tool({"sh", "-c", "cat; echo no >&2; exit 4"}, large);
  CHECK(sorted.end == End{4, 0});
  CHECK(sorted.out == large);
  CHECK(sorted.err == "no\n");
  CHECK(run_tool({"sh", "-c", "kill -TERM $$"}).end == End{0, SIGTERM});
  CHECK(run_tool({"no-such-tool-anywhere"}).end.code == no_such_tool);
  CHECK(is_in_path("sh"));
  CHECK_FALSE(is_in_path("no-such-tool-anywhere"));
  CHECK(run_tool({"sh", "-c", "printf %s " + shell_word("it's $HOME")}).out == "it's $HOME");
}

TEST_CASE("a tool that is not needed any more is asked to end") {
  const File file;
  {
    const ScratchFile none;
    const std::string script = "trap 'echo tidied > " + shell_word(file.path) +
                               "; exit' TERM; echo up; while :; do :; done";
    const Child tool({"sh", "-c", script}, {.out = none.descriptor()});
    REQUIRE(within(60, [&] { return none.content() == "up\n"; }));
  }
  CHECK(file.line() == "tidied");
}
