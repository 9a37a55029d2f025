// The one reader for JSON that a node receives. Time and memory are linear in the text.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

#include "node/config/json.hpp"

namespace lockstep::node {

// A sentence for the client, who is answered 400. Nothing was done.
struct BadRequest : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Returns a discarded value if the text is not JSON. Throws BadRequest, which names the limit, if
// the text has too many levels, values, or fields in one object. If a field is repeated, its last
// value counts, and its name is stored in `repeated`.
[[nodiscard]] Json json_of_client(std::string_view body, std::string* repeated = nullptr);

}  // namespace lockstep::node
