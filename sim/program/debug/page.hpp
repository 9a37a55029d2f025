// The debugger's page, and what it needs to know about a scenario.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/document.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim::debugger {

// The same for every scenario. It embeds the report's diagram.
[[nodiscard]] std::string page_html();

// The title, the clients, the number of steps that start the nodes and clients, the events of
// triggers, and each request with example arguments.
[[nodiscard]] Json page_choices(const Scenario& scenario);

// The files of page/, which embed.cmake compiles in.
extern const std::string_view page_document, page_style, page_script;

}  // namespace lockstep::sim::debugger
