#include "sim/program/results/junit.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <fstream>
#include <string_view>
#include <system_error>

#include "core/text/saved_text.hpp"
#include "sim/program/results/results.hpp"
#include "sim/report/html_text.hpp"

namespace lockstep::sim {
namespace {

// XML cannot express invalid UTF-8, most control characters, U+FFFE or U+FFFF.
std::string xml_text(std::string value) {
  for (std::size_t at = 0; (at = text::first_bad_utf8(value)) != value.npos;) value[at] = '?';
  for (const std::string_view banned : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"}) {
    for (std::size_t at = 0; (at = value.find(banned, at)) != value.npos;)
      value.replace(at, banned.size(), 1, '?');
  }
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\n'; };
  std::replace_if(value.begin(), value.end(), is_control, '?');
  return escaped_html(value);
}

std::string result_element(const JUnitCase& test) {
  if (test.result == JUnitCase::Result::passed)
    return "<system-out>" + xml_text(test.details) + "</system-out>";
  constexpr const char* tags[] = {"", "failure", "error", "skipped"};
  return fmt::format(R"(<{0} message="{1}">{2}</{0}>)", tags[static_cast<int>(test.result)],
                     xml_text(test.message), xml_text(test.details));
}

}  // namespace

void add_unjudged_checks(const CheckList& checks, const std::string& prefix,
                         std::vector<JUnitCase>& cases) {
  for (const auto& [name, check] : checks.entries()) {
    if (check.judged > 0) continue;
    cases.push_back({prefix + name, JUnitCase::Result::skipped,
                     check.waived ? "the rule is ignored"
                                  : not_checked_text({name}, check.reason, check.remedy)});
  }
}

void write_junit(const std::filesystem::path& path, const std::string& suite,
                 const std::vector<JUnitCase>& cases) {
  using enum JUnitCase::Result;
  const auto count = [&](JUnitCase::Result result) {
    return std::ranges::count(cases, result, &JUnitCase::result);
  };
  std::string body;
  double total = 0;
  for (const JUnitCase& test : cases) {
    total += test.seconds;
    body += fmt::format(
        "    <testcase classname=\"{}\" name=\"{}\" time=\"{:.3f}\">\n      {}\n    </testcase>\n",
        xml_text(suite), xml_text(test.name), test.seconds, result_element(test));
  }
  std::error_code reported_below;
  std::filesystem::create_directories(path.parent_path(), reported_below);
  std::ofstream file(path, std::ios::binary);
  file << fmt::format(R"(<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="{}" tests="{}" failures="{}" errors="{}" skipped="{}" time="{:.3f}">
{}  </testsuite>
</testsuites>
)",
                      xml_text(suite), cases.size(), count(failure), count(error), count(skipped),
                      total, body);
  file.close();
  if (!file) throw OutputError(path.string() + ": cannot write; choose another file with --junit");
}

}  // namespace lockstep::sim
