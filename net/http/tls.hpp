// HTTPS: what a server shows and whom a client trusts. TLS 1.2 and 1.3; all files are PEM, and keys
// have no passphrase. No session is resumed, so certificates are looked at for every connection.
#pragma once

#include <string>

namespace lockstep::net {

struct ServerCertificate {
  std::string certificate = {};  // with those that vouch for it behind it
  std::string key = {};
  std::string client_authority = {};  // not empty: clients must show a certificate that it signed

  bool operator==(const ServerCertificate&) const = default;
};

struct ClientTrust {
  std::string authority = {};    // empty: those of the system
  std::string certificate = {};  // to show to a server that asks for one; empty: none
  std::string key = {};          // empty: it is in the file of the certificate
  // What the server's certificate must name. Empty: the host that is dialled, a DNS name or an IP
  // address. "*": anything, so `authority` alone decides, and has to be given.
  std::string name = {};

  bool operator==(const ClientTrust&) const = default;
};

// Both throw std::runtime_error that names the file that cannot be used.
void check_certificate(const ServerCertificate& certificate);
void check_trust(const ClientTrust& trust);

}  // namespace lockstep::net
