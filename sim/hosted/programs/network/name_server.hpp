// The DNS server of each host, for programs that do not read /etc/hosts, and for unknown names.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "sim/hosted/programs/network/hosts.hpp"

namespace lockstep::sim::programs {

inline constexpr SocketAddress name_server_address{loopback_ip, 53};

// The reply to a query of RFC 1035, or nothing if the query is malformed. Adds a host name that
// does not exist to `unknown`.
[[nodiscard]] std::optional<std::string> answer_name_query(const Hosts& hosts,
                                                           std::string_view query,
                                                           std::set<std::string>& unknown);

}  // namespace lockstep::sim::programs
