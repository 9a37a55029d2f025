// A run of a protocol whose machines are in a child process. One process holds all machines of the
// run, so that its invariants can read their states.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "sim/hosted/definition.hpp"

namespace lockstep::child {

// The description must outlive the session.
[[nodiscard]] std::unique_ptr<hosted::Session> open_session(const std::string& program,
                                                            const hosted::Description& description,
                                                            const hosted::SessionOptions& options);

// Lets the destroyed machines of a replay close their files. If names are wanted, returns those of
// the global variables that have changed, as far as the program can tell.
// REQUIRES: open_session() has returned the session.
[[nodiscard]] std::vector<std::string> close_replay(hosted::Session& session, bool wants_names);

}  // namespace lockstep::child
