// One load of wrk (Debian package) against one server, and what it measured.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "tools/bench/node/load_result.hpp"

namespace lockstep::processes {

// False where wrk is not installed.
[[nodiscard]] bool wrk_is_installed();

// Drives `url` for `seconds` over `connections`, from one thread. `script` is Lua for wrk, kept in
// `folder` meanwhile. Throws std::runtime_error with what wrk said when it fails.
[[nodiscard]] LoadResult run_wrk(const std::string& url, unsigned connections, unsigned seconds,
                                 const std::string& script, const std::string& folder);

struct Rival {
  std::string url;
  std::function<std::uint64_t()> served;  // requests so far, as the server counts them
};
// The same for two servers, which have their `seconds` in turns of a fifth of a second: a shared
// machine changes its pace from one second to the next. Their connections stand before the first
// turn, and stay: while one has its turn the other's wrk is stopped.
[[nodiscard]] std::array<LoadResult, 2> run_wrk_in_turns(const std::array<Rival, 2>& rivals,
                                                         unsigned connections, unsigned seconds,
                                                         const std::string& script,
                                                         const std::string& folder);

// What wrk prints at the end. Throws std::runtime_error when that is not it.
[[nodiscard]] LoadResult parse_wrk(std::string_view output);

}  // namespace lockstep::processes
