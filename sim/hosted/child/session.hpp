// A run of a protocol whose machines are in a child process. One process holds all machines of the
// run, so that its invariants can read their states.
#pragma once

#include <memory>
#include <string>

#include "sim/hosted/definition.hpp"

namespace lockstep::child {

// The description must outlive the session.
[[nodiscard]] std::unique_ptr<hosted::Session> open_session(const std::string& program,
                                                            const hosted::Description& description,
                                                            const hosted::SessionOptions& options);

}  // namespace lockstep::child
