#include "node/system/free_memory.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>

namespace lockstep::node {
namespace {

namespace fs = std::filesystem;

// A machine with 1000 kB, and a process in its group /a/b.
struct Machine {
  std::string path = [] {
    std::string name = (fs::temp_directory_path() / "lockstep_memory_XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    return name;
  }();
  Machine() {
    put("proc/meminfo", "MemTotal: 1000 kB\nMemAvailable: 600 kB\nSwapFree: 0 kB\n");
    put("proc/self/cgroup", "0::/a/b\n");
  }
  Machine(const Machine&) = delete;
  Machine& operator=(const Machine&) = delete;
  ~Machine() { fs::remove_all(path); }

  void put(const std::string& name, const std::string& text) const {
    fs::create_directories(fs::path(path + "/" + name).parent_path());
    std::ofstream(path + "/" + name) << text;
  }
  [[nodiscard]] std::uint64_t left() const { return free_memory(path + "/proc", path + "/groups"); }
};

TEST_CASE("what the machine has left, with its swap") {
  const Machine machine;
  CHECK(machine.left() == 600 * 1024);
  machine.put("proc/meminfo", "MemTotal: 1000 kB\nMemAvailable: 600 kB\nSwapFree: 50 kB\n");
  CHECK(machine.left() == 650 * 1024);
  machine.put("proc/meminfo", "rubbish");
  CHECK(machine.left() == UINT64_MAX);
}

TEST_CASE("less where a control group, or one above it, leaves less") {
  const Machine machine;
  machine.put("groups/a/b/memory.max", "max\n");
  machine.put("groups/a/b/memory.current", "5\n");
  CHECK(machine.left() == 600 * 1024);
  machine.put("groups/a/memory.max", "500000\n");
  machine.put("groups/a/memory.current", "300000\n");
  CHECK(machine.left() == 200'000);
  machine.put("groups/a/memory.stat", "anon 200000\nactive_file 60000\ninactive_file 40000\n");
  CHECK(machine.left() == 300'000);
  machine.put("groups/a/memory.current", "700000\n");
  CHECK(machine.left() == 0);
}

TEST_CASE("a group takes as much of the swap as it may") {
  const Machine machine;
  machine.put("proc/meminfo", "MemTotal: 1000 kB\nMemAvailable: 1000 kB\nSwapFree: 100 kB\n");
  machine.put("groups/memory.max", "1000\n");
  machine.put("groups/memory.current", "0\n");
  CHECK(machine.left() == 1000 + 100 * 1024);
  machine.put("groups/memory.swap.max", "70\n");
  machine.put("groups/memory.swap.current", "30\n");
  CHECK(machine.left() == 1040);
}

TEST_CASE("a control group of version 1 limits memory too") {
  const Machine machine;
  machine.put("proc/self/cgroup", "5:cpu,cpuacct:/other\n4:memory:/pods/a\n0::/\n");
  std::string stem;
  SUBCASE("on the host") { stem = "groups/memory/pods/memory."; }
  SUBCASE("in a container, which sees its group as the root") { stem = "groups/memory/memory."; }
  machine.put(stem + "limit_in_bytes", "9223372036854771712\n");
  machine.put(stem + "usage_in_bytes", "300000\n");
  CHECK(machine.left() == 600 * 1024);
  machine.put(stem + "limit_in_bytes", "500000\n");
  machine.put(stem + "stat", "active_file 1\ntotal_active_file 60000\ntotal_inactive_file 40000\n");
  CHECK(machine.left() == 300'000);
  CHECK(whole_memory(machine.path + "/proc", machine.path + "/groups") == 500'000);
  machine.put("proc/meminfo", "MemTotal: 1000 kB\nMemAvailable: 1000 kB\nSwapFree: 100 kB\n");
  machine.put(stem + "memsw.limit_in_bytes", "500070\n");
  machine.put(stem + "memsw.usage_in_bytes", "300030\n");
  CHECK(machine.left() == 300'040);
}

}  // namespace
}  // namespace lockstep::node
