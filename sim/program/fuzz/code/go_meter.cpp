// Measures a Go protocol. The workers run a copy of it, which instrument.go builds with Go's cover
// tool. The copy's counters are a shared file, so they need not be saved.
#include <stdexcept>

#include "sim/base/process/programs.hpp"
#include "sim/hosted/child/substitute.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/code/meter.hpp"

namespace lockstep::sim::code {
namespace {

class GoMeter final : public Meter {
 public:
  GoMeter(const std::string& program, const std::filesystem::path& folder)
      : copy_(folder / "protocol"), counters_(folder / "counters") {
    if (read_whole(program, "check its permissions").find("\xff Go buildinf:") ==
        std::string::npos) {
      throw std::runtime_error(program +
                               " is neither a Python file nor a Go program; omit the flag");
    }
    if (!is_in_path("go")) set_up(Prerequisite::packages, "go");
    if (!is_in_path("go"))
      throw std::runtime_error("go is not in PATH; install Go, such as Debian's golang-go");
    const std::string source = folder / "instrument.go", tool = folder / "instrument";
    write_whole(source, go_instrumenter);
    (void)output_of_tool({"go", "build", "-o", tool, source});
    files_ = Json::parse(output_of_tool({tool, program, copy_, counters_}));
  }

  [[nodiscard]] std::vector<std::string> variables() const override {
    return {std::string(child::substitute_variable) + "=" + copy_};
  }

  [[nodiscard]] ReachedCode read() const override {
    const std::string counters = read_whole(counters_, "check that nothing cleans TMPDIR");
    Json files = files_;
    for (Json& file : files) {
      for (Json& parts : file) {
        for (Json& part : parts) part.back() = counters.at(part.back().get<std::size_t>()) != 0;
      }
    }
    ReachedCode reached;
    reached.add(files);
    return reached;
  }

 private:
  std::string copy_, counters_;
  Json files_;  // as ReachedCode::add() takes them, with a counter's number in place of each RAN
};

}  // namespace

std::unique_ptr<Meter> go_meter(const std::string& program, const std::filesystem::path& folder) {
  return std::make_unique<GoMeter>(program, folder);
}

}  // namespace lockstep::sim::code
