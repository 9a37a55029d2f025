// The agenda's page: one document that asks for nothing but its own server. Embedded from page/
// when this is built, as the dashboard is.
#pragma once

#include <string_view>

namespace lockstep::node {

[[nodiscard]] std::string_view agenda_page();

}  // namespace lockstep::node
