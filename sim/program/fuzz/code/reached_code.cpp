#include "sim/program/fuzz/code/reached_code.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace lockstep::sim::code {

void ReachedCode::add_line(const std::string& file, std::uint64_t line, bool ran) {
  files_[file].lines[line] |= ran;
}

void ReachedCode::add_branch(const std::string& file, std::uint64_t line, std::uint64_t number,
                             bool ran) {
  files_[file].branches[{line, number}] |= ran;
}

void ReachedCode::add_function(const std::string& file, std::uint64_t line, const std::string& name,
                               bool ran) {
  files_[file].functions.try_emplace(line, name, false).first->second.second |= ran;
}

void ReachedCode::add(const Json& files) {
  const auto number = [](const Json& one, std::size_t at) {
    return one.at(at).get<std::uint64_t>();
  };
  for (const auto& [file, parts] : files.items()) {
    for (const Json& one : parts.at("lines")) add_line(file, number(one, 0), one.at(1) == true);
    for (const Json& one : parts.at("branches"))
      add_branch(file, number(one, 0), number(one, 1), one.at(2) == true);
    for (const Json& one : parts.at("functions"))
      add_function(file, number(one, 0), one.at(1).get<std::string>(), one.at(2) == true);
  }
}

Json ReachedCode::json() const {
  Json files = Json::object();
  for (const auto& [path, file] : files_) {
    Json lines = Json::array(), branches = Json::array(), functions = Json::array();
    for (const auto& [line, ran] : file.lines) lines.push_back(Json::array({line, ran}));
    for (const auto& [place, ran] : file.branches)
      branches.push_back(Json::array({place.first, place.second, ran}));
    for (const auto& [line, function] : file.functions)
      functions.push_back(Json::array({line, function.first, function.second}));
    files[path] = {{"lines", lines}, {"branches", branches}, {"functions", functions}};
  }
  return files;
}

void ReachedCode::File::add_to(Totals& totals) const {
  const auto count = [](Share& share, bool ran) {
    ++share.total;
    share.ran += ran ? 1 : 0;
  };
  for (const auto& [line, ran] : lines) count(totals.lines, ran);
  for (const auto& [place, ran] : branches) count(totals.branches, ran);
  for (const auto& [line, function] : functions) count(totals.functions, function.second);
}

ReachedCode::Totals ReachedCode::totals() const {
  Totals totals;
  for (const auto& [path, file] : files_) file.add_to(totals);
  return totals;
}

std::vector<ReachedCode::Function> ReachedCode::functions_never_run() const {
  std::vector<Function> found;
  for (const auto& [path, file] : files_) {
    for (const auto& [line, function] : file.functions) {
      if (!function.second) found.push_back({function.first, path, line});
    }
  }
  return found;
}

// In this format, a comma ends a name, and the names in a file must differ.
std::string ReachedCode::File::lcov_functions() const {
  std::string places, counts;
  std::set<std::string> names;
  for (const auto& [line, function] : functions) {
    std::string name = function.first;
    std::ranges::replace(name, ',', ';');
    if (!names.insert(name).second) name += fmt::format(":{}", line);
    places += fmt::format("FN:{},{}\n", line, name);
    counts += fmt::format("FNDA:{:d},{}\n", function.second, name);
  }
  return places + counts;
}

std::string ReachedCode::lcov() const {
  std::string text;
  for (const auto& [path, file] : files_) {
    Totals totals;
    file.add_to(totals);
    text += fmt::format("TN:\nSF:{}\n{}FNF:{}\nFNH:{}\n", path, file.lcov_functions(),
                        totals.functions.total, totals.functions.ran);
    for (const auto& [place, ran] : file.branches) {
      const auto line = file.lines.find(place.first);
      const bool was_evaluated = line == file.lines.end() || line->second;
      const char* const otherwise = was_evaluated ? "0" : "-";
      text += fmt::format("BRDA:{},0,{},{}\n", place.first, place.second, ran ? "1" : otherwise);
    }
    text += fmt::format("BRF:{}\nBRH:{}\n", totals.branches.total, totals.branches.ran);
    for (const auto& [line, ran] : file.lines) text += fmt::format("DA:{},{:d}\n", line, ran);
    text += fmt::format("LF:{}\nLH:{}\nend_of_record\n", totals.lines.total, totals.lines.ran);
  }
  return text;
}

}  // namespace lockstep::sim::code
