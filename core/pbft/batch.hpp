// Puts several requests under one sequence number, and takes them out again.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "core/pbft/messages.hpp"

namespace lockstep::pbft {
inline namespace built_in {

// A single request stands for itself. REQUIRES: there is a request, and none of them is a batch.
[[nodiscard]] Request batch_of(std::vector<Request> requests);

// The clients' requests in the content of a pre-prepare, in the order of their execution.
[[nodiscard]] std::vector<Request> requests_in(const std::optional<Request>& content);

// The size of the encoding.
[[nodiscard]] std::size_t bytes_of(const Request& request);

}  // namespace built_in
}  // namespace lockstep::pbft
