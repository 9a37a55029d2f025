#include <algorithm>

#include "sim/scenario/extends.hpp"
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

}  // namespace

void check_config(const ProtocolFormat& format, Reader& config, std::uint32_t nodes) {
  if (format.definition == nullptr) return format.read_config(config, nodes);
  (void)format.definition->read_config(config, nodes);
}

std::shared_ptr<const Scenario> with_config(const Scenario& scenario, std::string config) {
  auto own = std::make_shared<Scenario>(scenario);
  own->config = std::move(config);
  return own;
}

std::map<NodeId, ServerSettings> read_servers(Reader& top, const ParseContext& context) {
  std::map<NodeId, ServerSettings> servers;
  for (const auto& [name, value] : top.object("servers").value().members()) {
    ServerSettings& server = servers[node_named(name, value, context.nodes)];
    Reader reader = value.object();
    if (const auto config = reader.take("config"))
      server.config = read_own_config(top.object("config").value(), *config, context);
    Reader disk = reader.object("disk");
    if (const auto latency = disk.take("latency")) server.disk = latency->latency();
    disk.finish();
    (void)reader.take("processor");  // read_processors() reads it
    reader.finish();
  }
  return servers;
}

}  // namespace lockstep::sim
