// A condition on a write is honoured or refused, and never ignored. Other unknown parameters and
// fields are harmless.
#pragma once

#include <string>
#include <string_view>

#include "net/http/server.hpp"

namespace lockstep::node {

// Whether a parameter or a JSON field of this name is a condition, a misspelt one, or one that
// other stores have.
[[nodiscard]] bool is_condition_name(std::string_view name);

// `honoured` has the parameters and the headers that the endpoint checks, in lower case and with a
// space between two. Returns a header of a write that is another condition, or an empty string.
[[nodiscard]] std::string unchecked_header(const net::HttpRequest& request,
                                           std::string_view honoured);
// Why a request to the store's API is refused, or an empty string.
[[nodiscard]] std::string refusal_of_conditions(const net::HttpRequest& request,
                                                std::string_view honoured);

}  // namespace lockstep::node
