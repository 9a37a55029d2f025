// How a server of each kind is started, and asked whether it leads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "net/http/client.hpp"
#include "sim/base/process/child.hpp"
#include "tools/bench/node/kind.hpp"

namespace lockstep::processes {

// A cluster on 127.0.0.1; the vectors have one port for each server.
struct Layout {
  std::string folder;                                    // of data, configuration and logs; exists
  std::vector<std::uint16_t> peers, elections, clients;  // elections: ZooKeeper's only
};

[[nodiscard]] bool is_installed(Kind kind);
// One for all servers of Kind::https, signed by itself. Throws std::runtime_error.
void make_certificate(const Layout& layout);
// The server at `place`, to be started for the first time or again.
[[nodiscard]] Program server_of(Kind kind, const Layout& layout, std::size_t place);
// False as well when nobody answers within a second.
[[nodiscard]] bool leads(Kind kind, const Layout& layout, std::size_t place);
// The commit index of a server of ours. Throws std::runtime_error when it does not tell.
[[nodiscard]] std::uint64_t committed_by(Kind kind, const Layout& layout, std::size_t place);

[[nodiscard]] net::HttpResult call_once(std::uint16_t port, net::HttpCall call, Duration patience,
                                        const std::optional<net::ClientTrust>& trust = {});
// GET, or POST where there is a body. Empty when there was no 200 within a second.
[[nodiscard]] std::string fetch(std::uint16_t port, const std::string& target,
                                const std::string& body = {});

}  // namespace lockstep::processes
