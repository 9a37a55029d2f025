#include "sim/hosted/programs/imports.hpp"

#include <algorithm>
#include <sstream>
#include <string_view>

#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {
namespace {

namespace fs = std::filesystem;

bool is_file_beside(const fs::path& name, const FindBeside& find) {
  const auto found = find(name);
  return found && fs::is_regular_file(*found);
}

// The names of the modules and packages that a Python file imports.
std::vector<std::string> imported_modules(const std::string& source) {
  std::vector<std::string> names;
  std::istringstream lines(source);
  for (std::string line; std::getline(lines, line);) {
    line.erase(std::min(line.find('#'), line.size()));
    std::replace(line.begin(), line.end(), ',', ' ');
    std::replace(line.begin(), line.end(), ':', ';');
    std::istringstream statements(line);
    for (std::string statement; std::getline(statements, statement, ';');) {
      std::istringstream words(statement);
      std::string first, word;
      if (!(words >> first) || (first != "import" && first != "from")) continue;
      while (words >> word && word != "import") names.push_back(word);
    }
  }
  std::erase_if(names, [](const std::string& name) {
    return name.starts_with('.') || name.find('/') != std::string::npos;
  });
  return names;
}

// The quoted names after require(, import(, import and from.
std::vector<std::string> javascript_specifiers(std::string_view source) {
  std::vector<std::string> names;
  for (const std::string_view word : {"require", "import", "from"}) {
    for (std::size_t at = 0; (at = source.find(word, at)) != std::string_view::npos;) {
      at = source.find_first_not_of(" \t\r\n(", at + word.size());
      if (at == std::string_view::npos ||
          std::string_view("'\"`").find(source[at]) == std::string_view::npos)
        continue;
      const std::string_view rest = source.substr(at + 1, 300);
      const std::string_view name = rest.substr(0, rest.find(source[at]));
      if (!name.empty() && name.find_first_of("\n:$") == std::string_view::npos && name[0] != '/')
        names.emplace_back(name);
    }
  }
  return names;
}

// The folder of a file, and those above it, up to that of the scenario or that of the file.
std::vector<fs::path> folders_above(const fs::path& file) {
  std::vector<fs::path> folders{file.parent_path()};
  while (!folders.back().empty() && folders.back().filename() != "..")
    folders.push_back(folders.back().parent_path());
  return folders;
}

std::optional<fs::path> node_module(const fs::path& file, const std::string& name,
                                    const FindBeside& find) {
  if (name.starts_with('.')) {
    const fs::path path = (file.parent_path() / name).lexically_normal();
    if (const fs::path folder = path.parent_path();
        name.find('*') != std::string::npos && !folder.empty() && find(folder))
      return folder;
    for (const char* ending : {"", ".js", ".json", ".node", ".ts", "/index.js"}) {
      const fs::path whole = fs::path(path.string() + ending).lexically_normal();
      if (is_file_beside(whole, find)) return whole;
    }
    return path != "." && is_file_beside(path / "package.json", find) ? std::optional(path)
                                                                      : std::nullopt;
  }
  const std::string package =
      name.substr(0, name.find('/', name.starts_with('@') ? name.find('/') + 1 : 0));
  for (const fs::path& folder : folders_above(file)) {
    if (find(folder / "node_modules" / package)) return folder / "node_modules" / package;
  }
  return std::nullopt;
}

// The files behind the names of a package.json that begin with #.
std::vector<std::string> mapped_imports(const Json& package) {
  std::vector<std::string> names;
  if (!package.contains("imports")) return names;
  for (const Json& target : package["imports"].flatten()) {
    if (target.is_string()) names.push_back(target.get<std::string>());
  }
  return names;
}

// A package in node_modules is copied whole, and declares what else it needs.
std::vector<std::string> declared_dependencies(const Json& package) {
  std::vector<std::string> names;
  for (const char* key : {"dependencies", "optionalDependencies", "peerDependencies"}) {
    if (!package.contains(key) || !package[key].is_object()) continue;
    for (const auto& item : package[key].items()) names.push_back(item.key());
  }
  return names;
}

}  // namespace

bool is_python_file(const fs::path& file) { return file.extension() == ".py"; }

std::optional<fs::path> python_module(const fs::path& folder, const std::string& name,
                                      const FindBeside& find) {
  const fs::path top = folder / name.substr(0, name.find('.'));
  if (is_file_beside(top / "__init__.py", find)) return top;
  if (is_file_beside(top.string() + ".py", find)) return top.string() + ".py";
  // A package needs no __init__.py.
  const auto found = find(top);
  if (!found || !fs::is_directory(*found)) return std::nullopt;
  const std::size_t dot = name.find('.');
  if (dot != std::string::npos && python_module(top, name.substr(dot + 1), find)) return top;
  for (const auto& entry : fs::directory_iterator(*found)) {
    if (is_python_file(entry.path())) return top;
  }
  return std::nullopt;
}

std::vector<fs::path> imports_of(const fs::path& file, const std::string& source,
                                 const fs::path& script, const FindBeside& find) {
  std::vector<fs::path> needed;
  const bool is_installed = std::count(file.begin(), file.end(), "node_modules") > 0;
  const auto add = [&](const std::optional<fs::path>& one) {
    if (one) needed.push_back(*one);
  };
  if (is_python_file(file)) {
    for (const std::string& name : imported_modules(source))
      add(python_module(script.parent_path(), name, find));
  } else if (file.filename() == "package.json") {
    const Json package = Json::parse(source, nullptr, false);
    for (const std::string& name :
         is_installed ? declared_dependencies(package) : mapped_imports(package))
      add(node_module(file, name, find));
  } else if (const fs::path type = file.extension();
             type == ".js" || type == ".mjs" || type == ".cjs" || type == ".ts") {
    for (const std::string& name : javascript_specifiers(source)) {
      if (!is_installed || !name.starts_with('.')) add(node_module(file, name, find));
    }
    if (is_installed) return needed;
    // It says whether the file is an ECMAScript module.
    for (const fs::path& folder : folders_above(file)) {
      if (is_file_beside(folder / "package.json", find)) needed.push_back(folder / "package.json");
    }
  }
  return needed;
}

}  // namespace lockstep::sim::programs
