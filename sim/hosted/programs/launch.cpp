#include "sim/hosted/programs/launch.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <thread>

#include "core/text/to_text.hpp"
#include "sim/base/process/child.hpp"
#include "sim/base/process/heartbeat.hpp"
#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/imports.hpp"
#include "sim/hosted/programs/placeholders.hpp"
#include "sim/scenario/program_files.hpp"

namespace lockstep::sim::programs {
namespace {

namespace fs = std::filesystem;

constexpr const char* standard_path =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
constexpr const char* scenario_subfolder = ".scenario";
constexpr std::uintmax_t most_copied_bytes = 1 << 30;

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

fs::path package_store() {
  if (!variable("LOCKSTEP_PACKAGES").empty()) return fs::absolute(variable("LOCKSTEP_PACKAGES"));
  const std::string cache = variable("XDG_CACHE_HOME");
  return fs::path(cache.empty() ? variable("HOME") + "/.cache" : cache) / "lockstep/packages";
}

// The command `lockstep` and the Python package name the script. The script reports on stderr.
bool fetch_package(const std::string& package) {
  const std::string script = variable("_LOCKSTEP_UNPACK"), python = variable("LOCKSTEP_PYTHON");
  if (script.empty()) return false;
  Child tool(
      std::vector<std::string>{"env", "PYTHONPATH=" + fs::path(script).parent_path().string(),
                               python.empty() ? "python3" : python, "-B", script, package},
      Streams{.out = STDERR_FILENO});
  // A campaign must not take a long download for a run that hangs.
  while (Heartbeat::current != nullptr && !tool.ended()) {
    Heartbeat::current->beat();
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return tool.wait() == End{};
}

bool is_plain_file(const fs::path& path) {
  std::error_code missing;
  return fs::is_regular_file(path, missing);
}

bool is_executable_file(const fs::path& path) {
  return is_plain_file(path) && access(path.c_str(), X_OK) == 0;
}

bool is_script_name(const fs::path& word) {
  static const std::set<fs::path> endings{".py",  ".js",  ".mjs", ".cjs", ".rb", ".pl",
                                          ".lua", ".php", ".sh",  ".jar", ".ts"};
  return word.is_relative() && endings.contains(word.extension());
}

// Collects the files of one machine, and finds its programs.
class Launcher {
 public:
  Launcher(const Scenario& scenario, const Settings& settings, NodeId self, const Program& program,
           const std::vector<std::string>& packages)
      : scenario_(scenario),
        settings_(settings),
        self_(self),
        packages_(packages),
        places_{node_folder, fmt::format("{}/{}", node_folder, scenario_subfolder),
                packages_.empty() ? "" : (package_store() / packages_.front()).string()} {
    for (const FileSpec& file : program.files) add_file(file);
    for (const auto& [name, text] : program.environment) environment_[name] = expanded(text);
    for (const CommandLine& line : program.commands) launch_.commands.push_back(words_of(line));
    for (const CommandLine& line : program.prepare) launch_.prepare.push_back(words_of(line));
    for (const CommandLine& line : program.once) launch_.once.push_back(words_of(line));
    for (const auto& [name, line] : program.tasks) launch_.tasks[name] = words_of(line);
  }

  [[nodiscard]] const std::vector<NamedFile>& inputs() const { return inputs_; }

  [[nodiscard]] Launch finish(const char* command_key) && {
    refuse_files_in_files();
    extend_search_path("PATH", {"usr/bin", "usr/sbin", "bin", "sbin"});
    extend_search_path("LD_LIBRARY_PATH",
                       {"usr/lib/x86_64-linux-gnu", "lib/x86_64-linux-gnu", "usr/lib"});
    extend_search_path("PYTHONPATH", {"usr/lib/python3/dist-packages"});
    extend_search_path("NODE_PATH", {"usr/share/nodejs", "usr/lib/x86_64-linux-gnu/nodejs"});
    std::string& path = environment_["PATH"];
    std::error_code unknown;
    const fs::path own_folder = fs::read_symlink("/proc/self/exe", unknown).parent_path();
    const std::string searched =
        fmt::format("{}:{}:{}:{}", path, variable("PATH"), standard_path, own_folder.string());
    path += (path.empty() ? "" : ":") + std::string(standard_path);
    for (const auto& [key, commands] : {std::pair{command_key, &launch_.commands},
                                        {"prepare", &launch_.prepare},
                                        {"once", &launch_.once}}) {
      for (Arguments& words : *commands) words.front() = find_program(key, words.front(), searched);
    }
    for (auto& [name, words] : launch_.tasks)
      words.front() = find_program("tasks", words.front(), searched);
    environment_.insert({{"HOME", node_folder},
                         {"TMPDIR", node_folder},
                         {"PYTHONUNBUFFERED", "1"},
                         {"PYTHONDONTWRITEBYTECODE", "1"}});
    for (const auto& [name, value] : environment_)
      launch_.environment.push_back(name + "=" + value);
    return std::move(launch_);
  }

 private:
  [[noreturn]] void fail(const char* key, const std::string& message) const {
    throw ScenarioError(scenario_.file, {},
                        (is_client(self_) ? "config.client." : "config.") + std::string(key),
                        message);
  }

  [[nodiscard]] std::optional<std::string> beside(const std::string& name) const {
    return found_beside(name, scenario_.file, settings_.files_from);
  }

  [[nodiscard]] const InitialFile* file_named(const fs::path& name) const {
    const auto found = places_of_files_.find(name.lexically_normal());
    return found == places_of_files_.end() ? nullptr : &launch_.files[found->second];
  }

  void keep(const fs::path& name, std::string contents, bool is_executable) {
    places_of_files_[name.lexically_normal()] = launch_.files.size();
    launch_.files.push_back({name.lexically_normal(), std::move(contents), is_executable});
  }

  std::string expanded(const std::string& text) {
    std::string result = expand(text, settings_, self_, places_);
    copy_mentioned(result);
    return result;
  }

  // Copies what follows each {scenario} in the text.
  void copy_mentioned(const std::string& text) {
    const std::string prefix = places_.scenario + "/";
    for (std::size_t at = 0; (at = text.find(places_.scenario, at)) != std::string::npos; ++at) {
      const std::string word = text.substr(at, text.find_first_of(" \t\r\n\"',:;*)", at) - at);
      const fs::path name =
          fs::path(word.substr(std::min(prefix.size(), word.size()))).lexically_normal();
      if (name.empty() || name == "." || *name.begin() == "..")
        fail("command",
             "{scenario} must be followed by a file or folder below it; write {scenario}/NAME");
      copy_program_file(name, scenario_subfolder / name);
    }
  }

  std::string read_input(const std::string& written, const fs::path& path) {
    std::error_code unreadable;
    copied_bytes_ += fs::file_size(path, unreadable);
    std::ifstream file(path, std::ios::binary);
    if (unreadable || !file)
      fail("files", path.string() + " is not a readable file; check its name and permissions");
    if (copied_bytes_ > most_copied_bytes)
      fail("files", "with " + path.string() +
                        ", the files exceed 1 GiB; name large files by their absolute path");
    if (places_.package.empty() || !written.starts_with(places_.package))
      inputs_.push_back({"config.files", written, path.string()});
    std::ostringstream content;
    content << file.rdbuf();
    return std::move(content).str();
  }

  std::string source_of(const std::string& written) const {
    if (const auto found = beside(written)) return *found;
    fail("files",
         "there is no file " + in_quotes(written) + " beside the scenario; check the name");
  }

  void copy(const std::string& written, const fs::path& name) {
    if (file_named(name) != nullptr) return;
    const fs::path source = source_of(written);
    if (!fs::is_directory(source)) {
      keep(name, read_input(written, source), is_executable_file(source));
      return;
    }
    std::set<fs::path> entries;  // in a fixed order
    for (auto entry = fs::recursive_directory_iterator(source); entry != end(entry); ++entry) {
      if (entry->path().filename() == "__pycache__") entry.disable_recursion_pending();
      if (entry->is_regular_file()) entries.insert(entry->path());
    }
    const bool is_in_package = !places_.package.empty() && written.starts_with(places_.package);
    for (const fs::path& entry : entries) {
      const fs::path rest = entry.lexically_relative(source);
      if (file_named(name / rest) != nullptr) continue;
      const fs::path kept = fs::path(is_in_package ? written : name_of_copy(written)) / rest;
      keep(name / rest, read_input(kept, entry), is_executable_file(entry));
    }
  }

  void copy_program_file(const fs::path& written, const fs::path& name) {
    is_script_name(name.filename()) ? copy_with_imports(written, name) : copy(written, name);
  }

  // The files of its project that it imports keep their places relative to it.
  void copy_with_imports(const fs::path& written, const fs::path& name) {
    const fs::path script = written.lexically_normal();
    const auto moved = [](const fs::path& file, const fs::path& from, const fs::path& to) {
      return (to.parent_path() / ("." / file).lexically_relative("." / from.parent_path()))
          .lexically_normal();
    };
    std::size_t next = launch_.files.size();
    copy(written, name);
    for (std::set<fs::path> done; next < launch_.files.size(); ++next) {
      const fs::path file = moved(launch_.files[next].path, name, script);
      for (const fs::path& needed : imports_of(file, launch_.files[next].contents, script, find_)) {
        const fs::path place = moved(needed, script, name);
        if (!place.empty() && *place.begin() != ".." && done.insert(place).second)
          copy(needed, place);
      }
    }
  }

  // For `python3 -m app` and `uvicorn app.main:server`.
  void copy_python_module(const std::string& word, bool follows_m) {
    const std::string name = word.substr(0, word.find(':'));
    if ((!follows_m && name == word) || name.empty() || name[0] == '.' ||
        name.find_first_of("/ =") != std::string::npos || name.size() > 200)
      return;
    if (const auto module = python_module("", name, find_)) copy_with_imports(*module, *module);
  }

  void refuse_files_in_files() const {
    for (const InitialFile& file : launch_.files) {
      for (fs::path up = fs::path(file.path).parent_path(); !up.empty(); up = up.parent_path()) {
        if (file_named(up) != nullptr)
          fail("files",
               in_quotes(up.string()) + " is both a file and a folder; rename one of them");
      }
    }
  }

  void add_file(const FileSpec& file) {
    const std::string name = expand(file.name, settings_, self_, places_);
    std::string text = expanded(file.source);
    if (file.kind == FileSpec::Kind::copy) return copy(text, name);
    if (file.kind == FileSpec::Kind::template_file) {
      try {
        text = expanded(read_input(text, source_of(text)));
      } catch (const BadText& error) {
        fail("files", file.source + ": " + error.what());
      }
    }
    const bool is_executable = text.starts_with("#!");
    keep(name, std::move(text), is_executable);
  }

  Arguments words_of(const CommandLine& line) {
    Arguments words = expand(line, settings_, self_, places_);
    for (std::string& word : words) {
      copy_mentioned(word);
      const bool is_program = &word == &words.front();
      if (!is_program) copy_python_module(word, *std::prev(&word) == "-m");
      if (fs::path(word).is_absolute() || (!is_program && !is_script_name(word))) continue;
      const auto source = beside(word);
      const bool has_slash = word.find('/') != std::string::npos;
      if (file_named(word) == nullptr && source && is_plain_file(*source) &&
          (is_script_name(word) || has_slash || is_executable_file(*source))) {
        fs::path name;
        for (const fs::path& part : fs::path(word).lexically_normal())
          name /= part == ".." ? "_" : part;
        copy_program_file(word, name);
        word = name.string();
      }
      if (is_program && file_named(word) != nullptr) word = "./" + file_named(word)->path;
    }
    return words;
  }

  // Puts the packages' folders in front of the variable's value.
  void extend_search_path(const char* name, std::initializer_list<const char*> folders) {
    std::string list;
    for (const std::string& package : packages_) {
      const fs::path root = package_store() / package;
      if (!fs::is_directory(root) && !fetch_package(package)) {
        throw ScenarioError(
            scenario_.file, {}, "config.packages",
            fmt::format("{} is not unpacked in {}; run 'lockstep program {} --fetch'", package,
                        package_store().string(), scenario_.file));
      }
      for (const char* folder : folders) {
        if (fs::is_directory(root / folder)) list += (root / folder).string() + ":";
      }
    }
    if (list.empty()) return;
    if (!environment_.contains(name)) list.pop_back();
    environment_[name].insert(0, list);
  }

  [[nodiscard]] std::string find_program(const char* key, const std::string& word,
                                         const std::string& searched) const {
    const std::string folder = places_.folder + "/";
    const bool is_bare = word.find('/') == std::string::npos;
    if (word.starts_with(folder) || (!is_bare && fs::path(word).is_relative())) {
      const InitialFile* const file =
          file_named(word.substr(word.starts_with(folder) ? folder.size() : 0));
      if (file != nullptr && !file->executable)
        fail(key,
             in_quotes(word) + " is not executable; run chmod +x on it, or name its interpreter");
      if (file != nullptr || !launch_.prepare.empty()) return word;  // `prepare` may create it
    } else if (!is_bare && is_plain_file(word)) {
      if (!is_executable_file(word)) fail(key, word + " is not executable; run chmod +x on it");
      return word;
    }
    std::istringstream places(is_bare ? searched : "");
    for (std::string place; std::getline(places, place, ':');) {
      if (place.starts_with('/') && is_executable_file(fs::path(place) / word))
        return fs::path(place) / word;
    }
    fail(key, fmt::format("there is no program {} {}", in_quotes(word),
                          is_bare ? "beside the scenario, in its packages or on PATH; install "
                                    "it, give its path, or add its package to 'packages'"
                                  : "for " + display_name(self_) +
                                        "; check the path, which may be relative to the scenario"));
  }

  const Scenario& scenario_;
  const Settings& settings_;
  NodeId self_;
  const std::vector<std::string>& packages_;
  Places places_;
  const FindBeside find_ = [this](const fs::path& name) { return beside(name); };
  std::map<std::string, std::string> environment_;
  Launch launch_;
  std::map<std::string, std::size_t> places_of_files_;  // in launch_.files, by name
  std::vector<NamedFile> inputs_;
  std::uintmax_t copied_bytes_ = 0;
};

// One for the machine's program, and one for each of its upgrades.
std::deque<Launcher> launchers_of(const Scenario& scenario, const Settings& settings, NodeId self,
                                  const Program& program) {
  std::deque<Launcher> launchers;
  launchers.emplace_back(scenario, settings, self, program,
                         is_client(self) ? settings.packages : settings.node(self).packages);
  if (is_client(self)) return launchers;
  for (const Upgrade& upgrade : settings.node(self).upgrades)
    launchers.emplace_back(scenario, settings, self, upgrade.program, upgrade.packages);
  return launchers;
}

}  // namespace

Launch launch_of(const Scenario& scenario, const Settings& settings, NodeId self,
                 const Program& program) {
  std::deque<Launcher> launchers = launchers_of(scenario, settings, self, program);
  Launch launch = std::move(launchers.front()).finish("command");
  for (std::size_t index = 1; index < launchers.size(); ++index) {
    Launch& upgrade = launch.upgrades.emplace_back(std::move(launchers[index]).finish("upgrade"));
    std::set<std::string> known;
    for (const InitialFile& file : launch.files) known.insert(file.path);
    for (InitialFile& file : std::exchange(upgrade.files, {})) {
      if (!known.contains(file.path)) launch.files.push_back(std::move(file));
    }
  }
  return launch;
}

std::vector<NamedFile> files_of_programs(const Scenario& scenario) {
  const Settings settings = settings_of(scenario);
  const Program* const client = settings.client ? program_of(*settings.client) : nullptr;
  std::vector<NamedFile> files;
  for (const auto& [id, address] : settings.addresses) {
    const Program* const program = is_client(id) ? client : &settings.node(id).program;
    if (program == nullptr) continue;
    for (const Launcher& launcher : launchers_of(scenario, settings, id, *program))
      files.insert(files.end(), launcher.inputs().begin(), launcher.inputs().end());
  }
  return files;
}

}  // namespace lockstep::sim::programs
