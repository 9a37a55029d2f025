// The key `service` of a program's description, with the model and the clients that it declares.
#pragma once

#include <string>

#include "sim/base/json_tree.hpp"
#include "sim/scenario/protocol_description.hpp"

namespace lockstep::child {

// `answer` is the answer to `describe`. Throws hosted::MachineFailed and std::invalid_argument.
[[nodiscard]] hosted::Description with_service(hosted::Description description,
                                               const std::string& program,
                                               const hosted::JsonTree& answer);

}  // namespace lockstep::child
