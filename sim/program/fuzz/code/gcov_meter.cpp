// Measures a C++ protocol with gcov. The option LOCKSTEP_COVERAGE of an author's project compiles
// the protocol for that (tools/cmake/LockstepProtocol.cmake).
#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>
#include <stdexcept>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/code/meter.hpp"

// libgcov defines these functions, if the program is linked with it.
[[gnu::weak]] void lockstep_gcov_dump() asm("__gcov_dump");
[[gnu::weak]] void lockstep_gcov_reset() asm("__gcov_reset");

namespace lockstep::sim::code {
namespace {

// "ring::Node<int>::hear(Leader) const" becomes "ring::Node::hear". A lambda keeps its mark.
std::string short_function_name(std::string_view demangled) {
  std::string name;
  int depth = 0;
  for (std::size_t at = 0; at < demangled.size(); ++at) {
    const std::string_view rest = demangled.substr(at);
    if (depth == 0 && name.ends_with("operator")) {
      const std::size_t end = rest.find('(', 1);
      if (rest.starts_with("()") && name.ends_with("lambda::operator"))
        return name.substr(0, name.rfind("::"));
      if (rest.front() != '_') return name + std::string(rest.substr(0, end));
    }
    if (depth == 0 && rest.starts_with("{lambda")) name += "lambda";
    if (std::string_view("<([{").find(rest.front()) != std::string_view::npos) ++depth;
    const bool follows_type = depth == 0 && rest.front() == ' ' && !rest.starts_with(" const");
    if (follows_type && !rest.starts_with(" &")) name.clear();
    if (depth == 0 && rest.starts_with(" const")) at += std::string_view("const").size();
    if (depth == 0 && rest.front() != ' ' && rest.front() != '&') name += rest.front();
    if (std::string_view(">)]}").find(rest.front()) != std::string_view::npos) --depth;
    if (name == "::" || name.ends_with("::::")) name.resize(name.size() - 2);  // anonymous
  }
  return name.empty() ? std::string(demangled) : name;
}

// Each call that may throw has two branches in gcov's output, of which the second is marked.
void add_gcov_line(const std::string& file, const Json& line, ReachedCode& reached) {
  const auto number = line.at("line_number").get<std::uint64_t>();
  reached.add_line(file, number, line.at("count") > 0);
  const Json& branches = line.at("branches");
  const auto throws = [&](std::size_t at) {
    return at < branches.size() && branches[at].at("throw") == true;
  };
  std::uint64_t kept = 0;
  for (std::size_t at = 0; at < branches.size(); ++at) {
    if (!throws(at) && !throws(at + 1))
      reached.add_branch(file, number, kept++, branches[at].at("count") > 0);
  }
}

struct GcovFunction {
  std::string name;
  std::uint64_t first_line, last_line;
  bool ran;
};

// Without those that LOCKSTEP_FIELDS and LOCKSTEP_ENUM define, which a campaign need not call.
std::vector<GcovFunction> written_functions(const Json& source) {
  std::vector<GcovFunction> functions;
  std::set<std::uint64_t> macro_lines;
  const auto is_named = [](const GcovFunction& one, std::initializer_list<const char*> endings) {
    return std::ranges::any_of(endings, [&](auto end) { return ("::" + one.name).ends_with(end); });
  };
  for (const Json& one : source.at("functions")) {
    const GcovFunction function{short_function_name(one.at("demangled_name").get<std::string>()),
                                one.at("start_line").get<std::uint64_t>(),
                                one.at("end_line").get<std::uint64_t>(),
                                one.at("execution_count") > 0};
    if (function.first_line == function.last_line &&
        is_named(function, {"::fields", "::field_types", "::name_of", "::enumerator_count"})) {
      macro_lines.insert(function.first_line);
    } else {
      functions.push_back(function);
    }
  }
  std::erase_if(functions, [&](const GcovFunction& one) {
    return macro_lines.contains(one.first_line) && is_named(one, {"::operator=="});
  });
  return functions;
}

// The lines outside these functions are declarations, which stand for generated code.
void add_gcov_unit(const Json& unit, ReachedCode& reached) {
  const std::filesystem::path folder = unit.value("current_working_directory", "");
  for (const Json& source : unit.at("files")) {
    const std::string file = (folder / source.at("file").get<std::string>()).lexically_normal();
    const std::vector<GcovFunction> functions = written_functions(source);
    for (const GcovFunction& one : functions)
      reached.add_function(file, one.first_line, one.name, one.ran);
    for (const Json& line : source.at("lines")) {
      const auto number = line.at("line_number").get<std::uint64_t>();
      const auto has_line = [&](const GcovFunction& one) {
        return one.first_line <= number && number <= one.last_line;
      };
      if (std::ranges::any_of(functions, has_line)) add_gcov_line(file, line, reached);
    }
  }
}

// gcov must have the compiler's version. The header of a data file has that, as "B22*" for 12.2.
std::string gcov_for(const std::string& data_file) {
  if (const char* chosen = std::getenv("GCOV"); chosen != nullptr && *chosen != '\0') return chosen;
  const std::string data = read_whole(data_file, "check that nothing cleans TMPDIR");
  std::string exact = fmt::format("gcov-{}", (data.at(7) - 'A') * 10 + (data.at(6) - '0'));
  if (is_in_path(exact)) return exact;
  if (is_in_path("gcov")) return "gcov";
  throw std::runtime_error("neither " + exact +
                           " nor gcov is in PATH; install Debian's gcc, or set GCOV to its path");
}

class GcovMeter final : public Meter {
 public:
  explicit GcovMeter(const std::filesystem::path& folder) : folder_(folder) {
    if (lockstep_gcov_dump == nullptr || lockstep_gcov_reset == nullptr) {
      throw std::runtime_error(
          "this program was not compiled for gcov; build it with `cmake -S . -B build-coverage "
          "-DLOCKSTEP_COVERAGE=ON && cmake --build build-coverage`, and run "
          "build-coverage/lockstep");
    }
    GcovMeter::save();
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
      if (entry.path().extension() == ".gcda") data_files_.push_back(entry.path());
    }
    if (data_files_.empty())
      throw std::runtime_error("no source file was compiled for gcov; use -DLOCKSTEP_COVERAGE=ON");
    for (const std::string& data : data_files_) copy_notes(data);
    gcov_ = gcov_for(data_files_.front());
    (void)GcovMeter::read();
  }

  [[nodiscard]] std::vector<std::string> variables() const override { return {}; }

  // libgcov locks each file, and adds to it. The signal that ends a worker waits for that.
  void save() const override {
    sigset_t all, before;
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    setenv("GCOV_PREFIX", folder_.c_str(), 1);
    unsetenv("GCOV_PREFIX_STRIP");
    lockstep_gcov_dump();
    lockstep_gcov_reset();
    unsetenv("GCOV_PREFIX");  // or the dump at the end of the process would create the folder again
    sigprocmask(SIG_SETMASK, &before, nullptr);
  }

  [[nodiscard]] ReachedCode read() const override {
    std::vector<std::string> words{gcov_, "--json-format", "--stdout", "--branch-probabilities"};
    words.insert(words.end(), data_files_.begin(), data_files_.end());
    std::istringstream units(output_of_tool(words));
    ReachedCode reached;
    for (std::string unit; std::getline(units, unit);) {
      if (!unit.empty()) add_gcov_unit(Json::parse(unit), reached);
    }
    return reached;
  }

 private:
  // The compiler's notes are in the build folder, where a new build may replace them.
  void copy_notes(const std::string& data_file) const {
    const auto copy = std::filesystem::path(data_file).replace_extension(".gcno");
    write_whole(copy, read_whole(copy.string().substr(folder_.string().size()),
                                 "gcov needs the build folder, so build the program again"));
  }

  std::filesystem::path folder_;
  std::vector<std::string> data_files_;
  std::string gcov_;
};

}  // namespace

std::unique_ptr<Meter> gcov_meter(const std::filesystem::path& folder) {
  return std::make_unique<GcovMeter>(folder);
}

}  // namespace lockstep::sim::code
