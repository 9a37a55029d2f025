// `lockstepctl watch KEY`: the changes of keys, from one member's server-sent events at a time.
#pragma once

#include <string>
#include <vector>

#include "core/kv/actions.hpp"
#include "net/asio.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"

namespace lockstep::ctl {

// Prints them until `io` is stopped, each once and in order: where a member ends the watch or falls
// silent, the next one goes on behind the last position. `after` empty: from the present. Throws
// Stop where it is refused, or the changes are forgotten.
void watch_keys(net::asio::io_context& io, const Common& common, const std::vector<Known>& members,
                const kv::Span& span, const std::string& after);

}  // namespace lockstep::ctl
