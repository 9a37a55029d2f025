// A configuration that is read again: what of it a running node takes, and what differs.
#include "node/config/keys.hpp"

namespace lockstep::node {

void take_reloadable(Config& running, const Config& read) {
  running.admin_token = read.admin_token;
  running.admin_remote = read.admin_remote;
  running.log_level = read.log_level;
  if (running.tls && read.tls) running.tls = read.tls;
  if (running.https.enabled && read.https.enabled) running.https = read.https;
}

std::vector<std::string> differences(const Config& one, const Config& other) {
  std::vector<std::string> names;
  for (const Key& key : keys()) {
    // Secrets look alike when they are shown.
    const bool secret_differs =
        (key.name == "datagram_key" && one.datagram_key != other.datagram_key) ||
        (key.name == "auth.first_token" && one.first_token != other.first_token) ||
        (key.name == "admin.token" && one.admin_token != other.admin_token);
    if (secret_differs || key.show(one) != key.show(other)) names.emplace_back(key.name);
  }
  return names;
}

}  // namespace lockstep::node
