// TlsContext: the files of one side of HTTPS, read once, from which its sessions are made.
#pragma once

#include <memory>
#include <string>

#include "net/http/tls.hpp"

struct ssl_ctx_st;

namespace lockstep::net {

class TlsSession;

class TlsContext {
 public:
  // Both throw std::runtime_error that names the file that cannot be used.
  explicit TlsContext(const ServerCertificate& certificate);
  TlsContext(const ClientTrust& trust, const std::string& host);

  // It may outlive this.
  [[nodiscard]] std::unique_ptr<TlsSession> session() const;

 private:
  std::shared_ptr<ssl_ctx_st> context_;
  bool serves_;
  std::string announced_;  // the DNS name that a client asks for (SNI); empty: none
};

// Why OpenSSL's latest call on this thread failed. It is forgotten then.
[[nodiscard]] std::string take_tls_error();

}  // namespace lockstep::net
