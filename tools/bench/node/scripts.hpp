// What wrk is told to ask: scripts in Lua, one for each kind of server that speaks HTTP.
#pragma once

#include <string>
#include <vector>

#include "net/http/client.hpp"
#include "tools/bench/node/kind.hpp"

namespace lockstep::processes {

// One key after another, of requests made beforehand: the load shares the machine with what it
// measures. REQUIRES: not ZooKeeper. etcd's gateway takes keys and values in base64.
[[nodiscard]] std::string wrk_script(Kind kind, bool writes);
// One of these after another. REQUIRES: no "]==]" and no line break in them.
[[nodiscard]] std::string wrk_script(const std::vector<net::HttpCall>& calls);

}  // namespace lockstep::processes
