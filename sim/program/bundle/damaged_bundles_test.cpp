// A damaged bundle is read or refused, and nothing else happens. LOCKSTEP_FUZZ_FRAMES says how many
// are tried.
#include <doctest/doctest.h>
#include <unistd.h>

#include <fstream>

#include "core/base/mutated_for_tests.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/bundle/archive.hpp"
#include "sim/program/bundle/contents.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

struct SmallBundle {
  SmallBundle() { fill(root); }
  ~SmallBundle() { fs::remove_all(top); }

  static void fill(const fs::path& folder) {
    fs::create_directories(folder / "run");
    std::ofstream(folder / "run/manifest.json")
        << R"({"scenario_file": "a.json", "fabric": "loop", "effective_scenario":
              {"format": 1, "title": "t", "protocol": "raft", "nodes": 3, "duration": "1 s"}})";
    write_contents(folder, {"run"});
  }

  // With matching checksums, so that the text reaches its reader.
  void replace(const std::string& name, const std::string& text) const {
    std::ofstream(root / name) << text;
    if (name == "SHA256SUMS") return;
    std::ofstream sums(root / "SHA256SUMS");
    for (const char* file : {"bundle.json", "run/manifest.json"})
      sums << checksum_of(root / file) << "  " << file << '\n';
  }

  // Empty if the bundle can be replayed.
  [[nodiscard]] std::string refusal(const fs::path& archive = {}) const {
    try {
      if (!archive.empty()) unpack_archive(archive, root);
      for (const std::string& result : checked_contents(root).results)
        require_own_inputs(root / result,
                           kept_scenario(root / result, manifest_of_run(root / result)));
      return "";
    } catch (const BrokenRun& error) {
      return error.what();
    } catch (const ScenarioError& error) {
      return error.what();
    }
  }

  std::string mutated(const std::string& good) {
    const std::string_view samples[]{good};
    return mutation::mutated(random, samples, words);
  }

  const fs::path top = fs::temp_directory_path() / ("lockstep-bundle-" + std::to_string(getpid()));
  const fs::path root = top / "bundle";
  const std::string long_name = std::string(300, 'n');
  const std::vector<std::string_view> words{"[", "{", "\"", ",", "\n", "../", "null", long_name};
  Random random{1};
};

TEST_CASE_FIXTURE(SmallBundle, "damaged files of a bundle") {
  for (const std::string name : {"SHA256SUMS", "bundle.json", "run/manifest.json"}) {
    const std::string good = read_whole(root / name, "");
    const std::uint64_t rounds = mutation::rounds_wanted(200);
    std::uint64_t accepted = 0;
    for (std::uint64_t round = 0; round < rounds; ++round) {
      const std::string text = mutated(good);
      CAPTURE(text);
      replace(name, text);
      REQUIRE_NOTHROW(accepted += refusal().empty() ? 1 : 0);
    }
    CHECK(accepted > 0);
    CHECK(accepted < rounds);
    replace(name, good);
  }
}

TEST_CASE_FIXTURE(SmallBundle, "deeply nested files of a bundle are refused") {
  const std::string deep = std::string(400'000, '[') + std::string(400'000, ']');
  for (const std::string name : {"run/manifest.json", "bundle.json"}) {
    replace(name, R"({"effective_scenario":)" + deep + R"(,"format":1})");
    CHECK(refusal().find(name + ": is nested more than 256 levels deep") != std::string::npos);
  }
}

TEST_CASE_FIXTURE(SmallBundle, "a damaged archive of a bundle leaves nothing behind") {
  if (!is_in_path("zstd")) {
    MESSAGE("skipped: zstd is not installed");
    return;
  }
  const fs::path archive = top / "a.tar.zst";
  pack_archive(archive, fill);
  const std::string good = read_whole(archive, "");
  // Every round starts tar and zstd.
  for (std::uint64_t round = 0; round < mutation::rounds_wanted(400) / 20; ++round) {
    CAPTURE(round);
    const std::string bytes = round == 0 ? good : mutated(good);
    std::ofstream(archive) << bytes;
    fs::remove_all(root);
    const bool is_accepted = refusal(archive).empty();
    CHECK((is_accepted || bytes != good));
    CHECK(std::distance(fs::directory_iterator(top), {}) == (is_accepted ? 2 : 1));
  }
}

}  // namespace
}  // namespace lockstep::sim
