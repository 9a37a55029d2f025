// The parts of the report page that are the same for every run, embedded from template.html,
// diagram.html, report.css and js/*.js when this is built (sim/report/embed.cmake).
#pragma once

#include <string_view>
#include <utility>
#include <vector>

namespace lockstep::sim::page {

[[nodiscard]] std::string_view document();
[[nodiscard]] std::string_view style();
// The section with the space-time diagram and the selected step, which other pages can embed.
[[nodiscard]] std::string_view diagram();
// In the order in which they are to run, after diagram(). A page then calls showRun().
[[nodiscard]] const std::vector<std::string_view>& scripts();
// Each protocol's picture.js, with the name of its folder. They run after scripts().
[[nodiscard]] const std::vector<std::pair<std::string_view, std::string_view>>& pictures();

}  // namespace lockstep::sim::page
