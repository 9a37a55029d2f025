// The members as the client machine wants them.
#pragma once

#include <vector>

#include "clients/cpp/remote_client.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/commands.hpp"

namespace lockstep::ctl {

// Throws Stop, as discover() does.
[[nodiscard]] inline std::vector<node::Server> members(const Common& common,
                                                       Duration for_unlisted = seconds(2)) {
  std::vector<node::Server> servers;
  for (const Known& known : discover(common, for_unlisted)) {
    if (known.id == 0) continue;
    node::Server& server = servers.emplace_back(node::server_at(NodeId(known.id), known.place));
    server.has_answered = known.answers;
    if (known.from_outside) server.outside = parse_places(common, common.servers);
  }
  return servers;
}

[[nodiscard]] inline kv::ClientConfig client_config(const Common& common) {
  kv::ClientConfig config;
  config.timeout = common.timeout;
  return config;
}

}  // namespace lockstep::ctl
