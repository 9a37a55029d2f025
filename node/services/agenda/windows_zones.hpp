// The common time zone names of Windows, for files that use one without defining it.
#pragma once

#include <string>
#include <string_view>

namespace lockstep::agenda {

// "Europe/Paris" for "Romance Standard Time". Any other name is returned unchanged.
[[nodiscard]] std::string from_windows_name(std::string_view label);

}  // namespace lockstep::agenda
