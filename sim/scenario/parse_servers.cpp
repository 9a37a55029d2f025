#include <algorithm>

#include "sim/scenario/extends.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

std::string read_own_config(const Value& common, const Value& own, const ParseContext& context) {
  const std::vector<std::string>& keys = context.format.server_keys;
  for (const auto& [key, value] : own.members()) {
    if (std::find(keys.begin(), keys.end(), key) == keys.end())
      value.fail_at_key("nodes of " + context.format.name +
                        " must all use the same value for this key; " +
                        (keys.empty() ? "set it in 'config'" : suggestion(key, keys)));
  }
  const Document whole = merged(common, own);
  Reader config(whole);
  check_config(context.format, config, context.nodes);
  return whole.json().dump();
}

void read_own_link(Reader link, const ParseContext& context, ServerSettings& own) {
  if (key::read(link, "bandwidth", key::bandwidth, own.upload,
                "Bandwidth of the node's link in each direction."))
    own.download = own.upload;
  key::read(link, "upload", key::bandwidth, own.upload, "Bandwidth from the node.");
  key::read(link, "download", key::bandwidth, own.download, "Bandwidth to the node.");
  link.finish();
  if ((own.upload || own.download) && !context.network->platform.empty())
    link.fail("the platform file sets the bandwidths; leave this key out");
}

void override_settings(ServerSettings& server, const ServerSettings& later) {
  if (!later.config.empty()) server.config = later.config;
  if (later.disk) server.disk = later.disk;
  if (later.upload) server.upload = later.upload;
  if (later.download) server.download = later.download;
  if (later.disk_bandwidth) server.disk_bandwidth = later.disk_bandwidth;
}

}  // namespace

void check_config(const ProtocolFormat& format, Reader& config, std::uint32_t nodes) {
  if (format.definition == nullptr) return format.read_config(config, nodes);
  (void)format.definition->read_config(config, nodes);
  // A definition reads the fields of a struct. A built-in protocol then only describes them here.
  if (key::recording != nullptr && format.read_config != nullptr) format.read_config(config, nodes);
}

std::shared_ptr<const Scenario> with_config(const Scenario& scenario, std::string config) {
  auto own = std::make_shared<Scenario>(scenario);
  own->config = std::move(config);
  return own;
}

std::vector<NodeId> servers_named(const std::string& name, const Value& place,
                                  std::uint32_t nodes) {
  const std::size_t dots = name.find("..");
  const NodeId first = node_named(name.substr(0, dots), place, nodes);
  const NodeId last =
      dots == std::string::npos ? first : node_named(name.substr(dots + 2), place, nodes);
  if (last < first) place.fail_at_key("the range is empty; write the lower number first");
  std::vector<NodeId> named;
  for (NodeId node = first; node <= last; ++node) named.push_back(node);
  return named;
}

std::map<NodeId, ServerSettings> read_servers(Reader& top, const ParseContext& context) {
  std::map<NodeId, ServerSettings> servers;
  for (const auto& [name, value] : top.object("servers").value().members()) {
    const std::vector<NodeId> named = servers_named(name, value, context.nodes);
    Reader reader = value.object();
    key::has_free_name(reader, "NODE");
    ServerSettings own;
    if (const auto config = key::take(reader, "config", "object",
                                      "The keys of `config` in which this node "
                                      "[differs](reference/scenarios.md#per-node-settings).")) {
      if (name.find("..") != std::string::npos)
        config->fail_at_key("cannot be set for a range; give each of these nodes its own entry");
      own.config = read_own_config(top.object("config").value(), *config, context);
    }
    read_own_link(key::object(reader, "network", "Bandwidths of the node's own link."), context,
                  own);
    Reader disk = key::object(reader, "disk", "Settings of the node's own disk.");
    key::read(disk, "latency", key::latency, own.disk,
              {"Latency of the node's disk.", "`disk.latency`"});
    key::read(disk, "bandwidth", key::bandwidth, own.disk_bandwidth,
              {"Bandwidth of the node's disk.", "`disk.bandwidth`"});
    disk.finish();
    // read_processors() reads this key.
    (void)key::take(reader, "processor", "object",
                    "The cores of the node's host and the speed of the node. Needs `processors`.");
    reader.finish();
    for (const NodeId node : named) override_settings(servers[node], own);
  }
  return servers;
}

}  // namespace lockstep::sim
