#include "sim/hosted/child/program.hpp"

#include <fmt/format.h>

#include <map>

#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/child/client.hpp"
#include "sim/hosted/child/service.hpp"
#include "sim/hosted/child/session.hpp"

namespace lockstep::child {
namespace {

class ProgramDefinition final : public hosted::Definition {
 public:
  ProgramDefinition(std::string path, hosted::Description description)
      : Definition(std::move(description)), path_(std::move(path)) {}

  [[nodiscard]] std::unique_ptr<hosted::Session> open(
      const hosted::SessionOptions& options) const override {
    return open_session(path_, description(), options);
  }

  [[nodiscard]] std::string config_error(const std::string& config,
                                         std::uint32_t nodes) const override {
    const auto [entry, is_new] = errors_.try_emplace(
        fmt::format(R"({{"op":"configure","nodes":{},"config":{}}})", nodes, config));
    try {
      if (is_new) Client(path_).ask(entry->first);
    } catch (const hosted::MachineFailed& failed) {
      entry->second = description().name + " " + failed.what();
    }
    return entry->second;
  }

 private:
  std::string path_;
  mutable std::map<std::string, std::string> errors_;  // by command; a config is read many times
};

std::vector<std::string> read_imports(const JsonTree& answer) {
  std::vector<std::string> imports = texts_at(answer, "imports");
  for (const std::string& name : imports) {
    const auto path = std::filesystem::path(name).lexically_normal();
    if (path.empty() || path.is_absolute() || *path.begin() == "..")
      bad_answer("the import " + sim::in_quotes(name) + " must be below the program's folder");
  }
  return imports;
}

}  // namespace

sim::Protocol load_program(const std::filesystem::path& path) {
  const std::string name = path.filename();
  try {
    const JsonTree answer = Client(path).ask(R"({"op":"describe"})");
    sim::Protocol protocol = hosted::protocol_of(std::make_shared<ProgramDefinition>(
        path, with_service(read_description(name, answer), path, answer)));
    protocol.format.program = path;
    protocol.format.imports = read_imports(answer);
    return protocol;
  } catch (const hosted::MachineFailed& failed) {
    if (!failed.details.empty()) fmt::print(stderr, "{}\n", failed.details);
    throw std::runtime_error(name + " " + failed.what());
  } catch (const std::exception& error) {
    throw std::runtime_error(name + ": " + error.what());
  }
}

}  // namespace lockstep::child
