// The parts of the report page that are the same for every run, embedded from template.html,
// diagram.html, report.css and js/*.js when this is built (sim/report/embed.cmake).
#pragma once

#include <string_view>
#include <vector>

namespace lockstep::sim::page {

[[nodiscard]] std::string_view document();
[[nodiscard]] std::string_view style();
// The section with the space-time diagram and the selected step, which other pages can embed.
[[nodiscard]] std::string_view diagram();
// In the order in which they are to run, after diagram(). A page then calls showRun().
[[nodiscard]] const std::vector<std::string_view>& scripts();

}  // namespace lockstep::sim::page
