#include "node/config/advertise.hpp"

#include "net/address.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

std::string api_url(const Config& config, const Member& member) {
  const auto own = config.advertise.each.find(member.id);
  if (own != config.advertise.each.end()) return own->second;
  if (!config.advertise.all.empty()) return config.advertise.all;
  return (config.https.enabled ? "https://" : "http://") +
         net::address_text(member.api.host, member.api.port);
}

std::vector<std::string> Advertised::urls() const {
  std::vector<std::string> urls;
  if (!all.empty()) urls.push_back(all);
  for (const auto& [id, url] : each) urls.push_back(url);
  return urls;
}

}  // namespace lockstep::node
