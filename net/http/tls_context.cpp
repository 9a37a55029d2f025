#include "net/http/tls_context.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <cstdlib>
#include <stdexcept>
#include <system_error>

#include "net/asio.hpp"
#include "net/http/tls_session.hpp"

namespace lockstep::net {
namespace {

// Forward secrecy and authenticated encryption, as TLS 1.3 has them anyway.
constexpr const char* ciphers_before_1_3 = "ECDHE+AESGCM:ECDHE+CHACHA20";

void must_use(int outcome, const std::string& file, const std::string& as,
              const std::string& remedy = "give a readable PEM file") {
  if (outcome == 1) return;
  throw std::runtime_error("cannot use " + (file.empty() ? "a file without a name" : file) +
                           " as " + as + ": " + take_tls_error() + "; " + remedy);
}

std::shared_ptr<SSL_CTX> make_context(const SSL_METHOD* method) {
  ERR_clear_error();
  std::shared_ptr<SSL_CTX> made(SSL_CTX_new(method), &SSL_CTX_free);
  SSL_CTX* const context = made.get();
  if (context == nullptr || SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) != 1 ||
      SSL_CTX_set_cipher_list(context, ciphers_before_1_3) != 1) {
    throw std::runtime_error("OpenSSL offers no TLS 1.2: " + take_tls_error() +
                             "; look at its configuration, openssl.cnf");
  }
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  // An idle connection would hold 34 KiB otherwise. A busy one takes this back (tls_session.cpp).
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
  // OpenSSL would ask for a passphrase on the terminal, and wait.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  // What the operator names as the authority is trusted, whoever vouches for it in turn.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  return made;
}

void show_certificate(SSL_CTX* context, const std::string& certificate, const std::string& key) {
  must_use(SSL_CTX_use_certificate_chain_file(context, certificate.c_str()), certificate,
           "a certificate");
  // A key of another kind than the certificate's is taken without a word; the check finds it.
  const bool fits = SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) == 1 &&
                    SSL_CTX_check_private_key(context) == 1;
  must_use(fits ? 1 : 0, key, "the key of " + certificate,
           "give the readable PEM file, without a passphrase, that was made with it");
}

void trust_system(SSL_CTX* context) {
  // The folder is read as it is needed; the one file of all authorities takes 50 ms a client.
  must_use(SSL_CTX_set_default_verify_dir(context), X509_get_default_cert_dir(),
           "the authorities of the system", "name an authority");
  if (const char* const file = std::getenv(X509_get_default_cert_file_env())) {
    must_use(SSL_CTX_load_verify_file(context, file), file, "the authorities of SSL_CERT_FILE");
  }
}

bool is_ip_address(const std::string& host) {
  ErrorCode not_a_number;
  asio::ip::make_address(host, not_a_number);
  return !not_a_number;
}

void expect_name(SSL_CTX* context, const std::string& name) {
  X509_VERIFY_PARAM* const wanted = SSL_CTX_get0_param(context);
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  // To OpenSSL an empty name is any name.
  const bool taken =
      !name.empty() &&
      (is_ip_address(name) ? X509_VERIFY_PARAM_set1_ip_asc(wanted, name.c_str())
                           : X509_VERIFY_PARAM_set1_host(wanted, name.data(), name.size())) == 1;
  if (!taken) {
    throw std::runtime_error("cannot verify a certificate for \"" + name +
                             "\"; give a DNS name or an IP address");
  }
}

}  // namespace

std::string take_tls_error() {
  const unsigned long first = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(first)) return std::generic_category().message(ERR_GET_REASON(first));
  const char* const reason = ERR_reason_error_string(first);
  return reason != nullptr ? reason : "OpenSSL gives no reason";
}

TlsContext::TlsContext(const ServerCertificate& certificate)
    : context_(make_context(TLS_server_method())), serves_(true) {
  SSL_CTX* const context = context_.get();
  show_certificate(context, certificate.certificate, certificate.key);
  const std::string& authority = certificate.client_authority;
  if (authority.empty()) return;
  must_use(SSL_CTX_load_verify_file(context, authority.c_str()), authority,
           "the authority of clients");
  // By these names a browser chooses among its certificates.
  SSL_CTX_set_client_CA_list(context, SSL_load_client_CA_file(authority.c_str()));
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
}

TlsContext::TlsContext(const ClientTrust& trust, const std::string& host)
    : context_(make_context(TLS_client_method())), serves_(false) {
  SSL_CTX* const context = context_.get();
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  if (!trust.authority.empty()) {
    must_use(SSL_CTX_load_verify_file(context, trust.authority.c_str()), trust.authority,
             "the authority");
  } else if (trust.name == "*") {
    throw std::runtime_error(
        "accepting any host name with the system's CAs would trust anyone; name an authority");
  } else {
    trust_system(context);
  }
  if (!trust.certificate.empty() || !trust.key.empty()) {
    show_certificate(context, trust.certificate, trust.key.empty() ? trust.certificate : trust.key);
  }
  const bool any = trust.name == "*";
  const std::string& name = trust.name.empty() || any ? host : trust.name;
  if (!any) expect_name(context, name);
  if (!is_ip_address(name)) announced_ = name;
}

std::unique_ptr<TlsSession> TlsContext::session() const {
  return std::make_unique<TlsSession>(*context_, serves_, announced_);
}

void check_certificate(const ServerCertificate& certificate) { const TlsContext read(certificate); }

void check_trust(const ClientTrust& trust) { const TlsContext read(trust, "localhost"); }

}  // namespace lockstep::net
