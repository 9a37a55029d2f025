#include "node/crypto/certificates.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>

#include "node/config/value.hpp"

namespace lockstep::node {
namespace {

constexpr std::time_t seconds_a_day = 24 * 60 * 60;

template <auto Free>
struct Freed {
  void operator()(auto* thing) const { Free(thing); }
};
using File = std::unique_ptr<BIO, Freed<&BIO_free_all>>;
using Certificate = std::unique_ptr<X509, Freed<&X509_free>>;
using PrivateKey = std::unique_ptr<EVP_PKEY, Freed<&EVP_PKEY_free>>;
using Store = std::unique_ptr<X509_STORE, Freed<&X509_STORE_free>>;
using Judge = std::unique_ptr<X509_STORE_CTX, Freed<&X509_STORE_CTX_free>>;
void free_all(STACK_OF(X509) * chain) { sk_X509_pop_free(chain, &X509_free); }
using Chain = std::unique_ptr<STACK_OF(X509), Freed<&free_all>>;

File open(const std::string& path) { return File(BIO_new_file(path.c_str(), "r")); }

// The first one, and those behind it in `others`.
Certificate read_certificates(const std::string& path, STACK_OF(X509) * others) {
  const File file = open(path);
  if (!file) return nullptr;
  Certificate first(PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr));
  while (first) {
    X509* const next = PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr);
    if (next == nullptr || sk_X509_push(others, next) == 0) break;
  }
  return first;
}

// Without asking for a password at the terminal.
PrivateKey read_private_key(const std::string& path) {
  const File file = open(path);
  const auto no_password = [](char*, int, int, void*) { return 0; };
  return PrivateKey(file ? PEM_read_bio_PrivateKey(file.get(), nullptr, no_password, nullptr)
                         : nullptr);
}

std::string day_of(const ASN1_TIME* time) {
  std::tm day{};
  return ASN1_TIME_to_tm(time, &day) == 1 ? fmt::format("{:%Y-%m-%d}", day) : "an unknown day";
}

std::string explain(X509_STORE_CTX* judge) {
  const int error = X509_STORE_CTX_get_error(judge);
  const bool own = X509_STORE_CTX_get_error_depth(judge) == 0;
  const X509* const at = X509_STORE_CTX_get_current_cert(judge);
  const std::string whose = own ? "" : "an issuing CA certificate ";
  if (error == X509_V_ERR_CERT_HAS_EXPIRED && at != nullptr) {
    return fmt::format("{}expired on {}, so peers refuse it; make another one", whose,
                       day_of(X509_get0_notAfter(at)));
  }
  if (error == X509_V_ERR_CERT_NOT_YET_VALID && at != nullptr) {
    return fmt::format("{}is not valid before {}; is the clock of this machine right?", whose,
                       day_of(X509_get0_notBefore(at)));
  }
  return fmt::format(
      "peers refuse it ({}); it must be signed by tls.authority and valid for both client and "
      "server use",
      X509_verify_cert_error_string(error));
}

// As those who dial and those who are dialled judge it; empty: both take it.
std::string judged(X509* certificate, STACK_OF(X509) * chain, X509_STORE* trusted,
                   std::time_t now) {
  for (const int purpose : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const Judge judge(X509_STORE_CTX_new());
    if (!judge || X509_STORE_CTX_init(judge.get(), trusted, certificate, chain) != 1)
      return "cannot be verified; the process may be out of memory";
    X509_VERIFY_PARAM* const rules = X509_STORE_CTX_get0_param(judge.get());
    X509_VERIFY_PARAM_set_purpose(rules, purpose);
    X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_PARTIAL_CHAIN);
    X509_VERIFY_PARAM_set_time(rules, now);
    if (X509_verify_cert(judge.get()) != 1) return explain(judge.get());
  }
  return {};
}

std::optional<std::time_t> seconds_of(const ASN1_TIME* time) {
  const std::unique_ptr<ASN1_TIME, Freed<&ASN1_TIME_free>> epoch(ASN1_TIME_set(nullptr, 0));
  int days = 0, seconds = 0;
  if (!epoch || ASN1_TIME_diff(&days, &seconds, epoch.get(), time) != 1) return std::nullopt;
  return std::time_t{days} * seconds_a_day + seconds;
}

// The first to end of the certificate and those that vouch for it.
std::optional<std::time_t> first_end(const net::TlsFiles& files) {
  const Chain chain(sk_X509_new_null());
  const Certificate certificate = read_certificates(files.certificate, chain.get());
  const Store trusted(X509_STORE_new());
  const Judge judge(X509_STORE_CTX_new());
  if (!certificate || X509_STORE_load_file(trusted.get(), files.authority.c_str()) != 1 || !judge ||
      X509_STORE_CTX_init(judge.get(), trusted.get(), certificate.get(), chain.get()) != 1)
    return std::nullopt;
  X509_VERIFY_PARAM_set_flags(X509_STORE_CTX_get0_param(judge.get()),
                              X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  if (X509_verify_cert(judge.get()) != 1) return std::nullopt;
  std::optional<std::time_t> first;
  STACK_OF(X509)* const way = X509_STORE_CTX_get0_chain(judge.get());
  for (int i = 0; i < sk_X509_num(way); ++i) {
    const auto end = seconds_of(X509_get0_notAfter(sk_X509_value(way, i)));
    if (end && (!first || *end < *first)) first = end;
  }
  return first;
}

std::vector<CertificateFlaw> flaws_in(const net::TlsFiles& files, NodeId node, std::time_t now) {
  const Chain chain(sk_X509_new_null());
  const Certificate certificate = read_certificates(files.certificate, chain.get());
  const PrivateKey key = read_private_key(files.key);
  const Store trusted(X509_STORE_new());
  std::vector<CertificateFlaw> flaws;
  if (!certificate) flaws.push_back({"tls.certificate", "holds no certificate in PEM"});
  if (!key) flaws.push_back({"tls.key", "holds no private key in PEM without a password"});
  if (X509_STORE_load_file(trusted.get(), files.authority.c_str()) != 1)
    flaws.push_back({"tls.authority", "holds no certificate in PEM"});
  if (!flaws.empty()) return flaws;

  const std::string name = fmt::format("node-{}", node.value());
  constexpr unsigned rules = X509_CHECK_FLAG_ALWAYS_CHECK_SUBJECT | X509_CHECK_FLAG_NO_WILDCARDS;
  if (X509_check_host(certificate.get(), name.data(), name.size(), rules, nullptr) != 1)
    flaws.push_back({"tls.certificate", "is not issued for " + name + ", so peers refuse it"});
  if (X509_check_private_key(certificate.get(), key.get()) != 1)
    flaws.push_back({"tls.key", "does not match tls.certificate"});
  if (auto why = judged(certificate.get(), chain.get(), trusted.get(), now); !why.empty())
    flaws.push_back({"tls.certificate", std::move(why)});
  return flaws;
}

}  // namespace

std::vector<CertificateFlaw> flaws_in_certificate(const Config& config, std::time_t now) {
  if (!config.tls) return {};
  // TLS reads the thread's queue of errors: it is left as it was.
  ERR_set_mark();
  auto flaws = flaws_in(*config.tls, config.id, now);
  ERR_pop_to_mark();
  return flaws;
}

std::optional<std::time_t> certificate_end(const Config& config) {
  if (!config.tls) return std::nullopt;
  ERR_set_mark();
  const auto end = first_end(*config.tls);
  ERR_pop_to_mark();
  return end;
}

std::optional<std::time_t> https_certificate_end(const Config& config) {
  if (!config.https.enabled) return std::nullopt;
  ERR_set_mark();
  const Chain chain(sk_X509_new_null());
  const Certificate certificate = read_certificates(config.https.certificate, chain.get());
  ERR_pop_to_mark();
  if (!certificate) return std::nullopt;
  auto first = seconds_of(X509_get0_notAfter(certificate.get()));
  for (int i = 0; i < sk_X509_num(chain.get()); ++i) {
    const auto end = seconds_of(X509_get0_notAfter(sk_X509_value(chain.get(), i)));
    if (end && (!first || *end < *first)) first = end;
  }
  return first;
}

std::string ending_soon(std::optional<std::time_t> end, std::time_t now) {
  if (!end || *end - now > 30 * seconds_a_day) return {};
  const std::time_t days = (*end - now) / seconds_a_day;
  return fmt::format("it or a CA in its chain expires on {:%Y-%m-%d}, {}; renew it before then",
                     fmt::gmtime(*end),
                     days > 0 ? fmt::format("in {} days", days) : "within a day");
}

std::string text_of(const std::vector<CertificateFlaw>& flaws, const Origins& origins) {
  Errors errors;
  for (const auto& [key, reason] : flaws) errors.add(origins.at(key), key, reason);
  return errors.text();
}

}  // namespace lockstep::node
