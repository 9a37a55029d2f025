// What is wrong with the certificate that a member shows its peers, as they will find it: for the
// operator, before they do.
#pragma once

#include <ctime>
#include <optional>
#include <string>
#include <vector>

#include "node/config/config.hpp"

namespace lockstep::node {

struct CertificateFlaw {
  std::string key;     // "tls.certificate"
  std::string reason;  // with what to do
};

struct CertificateEnds {
  std::optional<std::time_t> for_peers, for_clients;
};

// None where there is no TLS. `now` is in seconds since 1970.
[[nodiscard]] std::vector<CertificateFlaw> flaws_in_certificate(const Config& config,
                                                                std::time_t now);
// When peers begin to refuse the certificate, because it or an authority above it ends; in seconds
// since 1970. Nothing where there is no TLS, or no way from the certificate up to the authority.
[[nodiscard]] std::optional<std::time_t> certificate_end(const Config& config);
// Likewise for clients: the first end among the certificates in https.certificate. Nothing without
// HTTPS.
[[nodiscard]] std::optional<std::time_t> https_certificate_end(const Config& config);
// What to say of that: that it is near, and what to do; empty while more than 30 days are left.
[[nodiscard]] std::string ending_soon(std::optional<std::time_t> end, std::time_t now);
// A line each, as in a ConfigError; empty where there is no flaw.
[[nodiscard]] std::string text_of(const std::vector<CertificateFlaw>& flaws,
                                  const Origins& origins);

}  // namespace lockstep::node
