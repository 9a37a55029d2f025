#include "node/crypto/certificates.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "net/transport/certificates_for_tests.hpp"

namespace lockstep::node {
namespace {

constexpr std::time_t hour = 3600;  // a certificate of a test holds for one, before and after

struct Shown : net::Certificates {
  Made authority_of_all = authority("all");
  net::TlsFiles files = node("own", "node-2", authority_of_all, authority_of_all);

  // "KEY: REASON" of each, as node 2 has them.
  [[nodiscard]] std::string flaws(std::time_t later = 0) const {
    Config config;
    config.id = NodeId(2);
    config.tls = files;
    std::string text;
    for (const auto& [key, reason] : flaws_in_certificate(config, std::time(nullptr) + later))
      text += key + ": " + reason + "\n";
    return text;
  }
};

bool tells(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

TEST_CASE("a good certificate has no flaw, and none has none") {
  const Shown shown;
  CHECK(shown.flaws() == "");
  CHECK(flaws_in_certificate(Config{}, 0).empty());
}

TEST_CASE("a certificate is judged by its dates") {
  const Shown shown;
  // The authority is as old, and judged first.
  CHECK(tells(shown.flaws(2 * hour), "tls.certificate: an issuing CA certificate expired on 2"));
  CHECK(tells(shown.flaws(-2 * hour), "an issuing CA certificate is not valid before 2"));
}

TEST_CASE("its end is known ahead, and said when it is near") {
  const Shown shown;
  Config config;
  config.id = NodeId(2);
  config.tls = shown.files;
  const std::time_t now = std::time(nullptr);
  const auto end = certificate_end(config);
  REQUIRE(end.has_value());
  CHECK(*end > now + hour - 60);
  CHECK(*end <= now + hour);
  constexpr std::time_t day = 24 * hour;
  CHECK(ending_soon(end, *end - 31 * day) == "");
  CHECK(tells(ending_soon(end, *end - 9 * day), ", in 9 days; renew it before then"));
  const std::string last_day = ending_soon(std::time_t{1'800'000'000}, 1'799'999'999);
  CHECK(tells(last_day, "expires on 2027-01-15, within a day"));
  CHECK(ending_soon(std::nullopt, now) == "");
  CHECK_FALSE(certificate_end(Config{}).has_value());
  CHECK_FALSE(https_certificate_end(config).has_value());
  config.https.enabled = true;
  config.https.certificate = shown.files.certificate;
  CHECK(https_certificate_end(config) >= end);
  CHECK(https_certificate_end(config) <= now + hour);
  config.tls->authority = shown.files.key;
  CHECK_FALSE(certificate_end(config).has_value());
}

TEST_CASE("a certificate is for this member, signed by the authority, and of the key") {
  Shown shown;
  const net::TlsFiles good = shown.files;
  const auto other = shown.authority("other");
  shown.files.certificate =
      shown.node("third", "node-3", shown.authority_of_all, shown.authority_of_all).certificate;
  CHECK(tells(shown.flaws(), "tls.certificate: is not issued for node-2"));
  CHECK(tells(shown.flaws(), "tls.key: does not match tls.certificate"));
  shown.files = shown.node("foreign", "node-2", other, shown.authority_of_all);
  CHECK(tells(shown.flaws(), "tls.certificate: peers refuse it (unable to get"));
  shown.files = good;
  std::ofstream(shown.path("rubbish.pem")) << "rubbish";
  shown.files.certificate = shown.files.authority = shown.path("rubbish.pem");
  CHECK(shown.flaws() ==
        "tls.certificate: holds no certificate in PEM\ntls.authority: holds no certificate in "
        "PEM\n");
}

}  // namespace
}  // namespace lockstep::node
