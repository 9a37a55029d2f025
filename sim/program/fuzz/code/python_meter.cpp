// Measures a Python protocol with coverage.py. The other half is lockstep/_internal/measuring.py.
#include <stdexcept>
#include <utility>

#include "sim/base/process/programs.hpp"
#include "sim/hosted/child/client.hpp"
#include "sim/hosted/child/in_process.hpp"
#include "sim/hosted/child/interpreter.hpp"
#include "sim/program/fuzz/code/meter.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim::code {
namespace {

class PythonMeter final : public Meter {
 public:
  PythonMeter(std::string program, const std::filesystem::path& folder)
      : program_(std::move(program)), log_(folder / "arcs.ndjson") {
    if (!report().contains("missing")) return;
    set_up(Prerequisite::packages, "coverage");
    if (const Json answer = report(); answer.contains("missing"))
      throw std::runtime_error(answer.at("missing").get<std::string>());
  }

  [[nodiscard]] std::vector<std::string> variables() const override {
    return {"_LOCKSTEP_COVERAGE_LOG=" + log_};
  }

  // A child process saves after each command. The worker's own interpreter does so only after the
  // commands that the native module leaves to Python, such as this one.
  void save() const override {
    const bool has_own_interpreter = child::OwnInterpreter::borrow(program_) != nullptr;
    if (has_own_interpreter) child::Client(program_).ask(R"({"op":"coverage"})");
  }

  [[nodiscard]] ReachedCode read() const override {
    ReachedCode reached;
    reached.add(report().at("files"));
    return reached;
  }

 private:
  // Without a Client, because the analysis of large files may take longer than a step may.
  [[nodiscard]] Json report() const {
    const std::string command = json_text({{"op", "coverage"}, {"log", log_}}) + "\n";
    Json answer = Json::parse(output_of_tool(child::interpreter_command(program_), command));
    if (answer.contains("error"))
      throw std::runtime_error("coverage.py " + answer.at("error").get<std::string>());
    return answer;
  }

  std::string program_, log_;
};

}  // namespace

std::unique_ptr<Meter> python_meter(const std::string& program,
                                    const std::filesystem::path& folder) {
  return std::make_unique<PythonMeter>(program, folder);
}

}  // namespace lockstep::sim::code
