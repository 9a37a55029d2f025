// Tokens that are revoked while others use them. A key names the latest one, so clients learn of
// it as they learn of everything else.
#pragma once

#include "sim/protocols/store/jobs/job.hpp"

namespace lockstep::sim::store {

// revoke: adds a token, puts it in the place of the latest, revokes that one and tries it at once.
class RevokeJob {
 public:
  Move begin(Hands hands);
  Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(const RevokeJob&, const RevokeJob&) = default;

 private:
  enum class Stage : std::uint8_t { adding, replacing, revoking, trying };

  Stage stage_ = Stage::adding;
  std::string label_;
  kv::TokenId replaced_;
};

// use: a while after it has read the latest token, asks for something within its roles or beyond
// them, or without any token.
struct UseJob {
  bool has_read = false;
  static Move begin(Hands hands);
  Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(const UseJob&, const UseJob&) = default;
};

}  // namespace lockstep::sim::store
