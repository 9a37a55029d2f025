#include "node/config/exposure.hpp"

#include <fmt/format.h>

#include "net/asio.hpp"
#include "node/config/parse.hpp"

namespace lockstep::node {

bool is_here(const Address& address) {
  if (address.host == "localhost") return true;
  net::ErrorCode is_a_name;
  const auto ip = net::asio::ip::make_address(address.host, is_a_name);
  return !is_a_name && ip.is_loopback();
}

std::string exposure_of(const Config& config, bool has_tokens) {
  const Address at = config.listen_api.value_or(config.self().api);
  const bool lacks_tokens = !has_tokens && config.first_token.empty();
  const bool lacks_https = !config.https.enabled;
  if (config.insecure || is_here(at) || (!lacks_tokens && !lacks_https)) return "";
  const bool both = lacks_tokens && lacks_https;
  return fmt::format(
      "other hosts can reach the API at {} {}{}{}; set {}{}{} on every member, or set insecure to "
      "true if this is intended (docs/how-to/secure.md)",
      to_text(at), lacks_tokens ? "without a token" : "", both ? " and " : "",
      lacks_https ? "in clear text" : "", lacks_tokens ? "auth.first_token" : "",
      both ? ", and " : "", lacks_https ? "https.certificate with https.key" : "");
}

}  // namespace lockstep::node
