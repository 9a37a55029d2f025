#include "sim/real/ed25519.hpp"

#include <dlfcn.h>

#include <memory>
#include <stdexcept>
#include <string>

namespace lockstep::real {
namespace {

using Owned = std::unique_ptr<void, void (*)(void*)>;

template <class Function>
Function* openssl(const char* name) {
  static void* const library = dlopen("libcrypto.so.3", RTLD_LAZY);
  void* const found = library != nullptr ? dlsym(library, name) : nullptr;
  if (found == nullptr)
    throw std::runtime_error("Ed25519 signatures need libcrypto.so.3; install OpenSSL 3");
  return reinterpret_cast<Function*>(found);
}

void require_ed25519(bool worked) {
  if (!worked) throw std::runtime_error("OpenSSL refuses Ed25519; enable its default provider");
}

Owned import_key(const char* function, const std::array<std::uint8_t, 32>& bytes) {
  constexpr int ed25519 = 1087;  // NID_ED25519
  const auto create = openssl<void*(int, void*, const void*, std::size_t)>(function);
  Owned key(create(ed25519, nullptr, bytes.data(), bytes.size()),
            openssl<void(void*)>("EVP_PKEY_free"));
  require_ed25519(key != nullptr);
  return key;
}

// The context keeps its own reference to the key.
Owned begin_digest(const char* function, const Owned& key) {
  Owned context(openssl<void*()>("EVP_MD_CTX_new")(), openssl<void(void*)>("EVP_MD_CTX_free"));
  const auto begin = openssl<int(void*, void*, void*, void*, void*)>(function);
  require_ed25519(context && begin(context.get(), nullptr, nullptr, nullptr, key.get()) == 1);
  return context;
}

quorum::Signature ed25519_sign(const quorum::SecretKey& secret, std::string_view bytes) {
  const Owned context =
      begin_digest("EVP_DigestSignInit", import_key("EVP_PKEY_new_raw_private_key", secret.bytes));
  const auto sign =
      openssl<int(void*, void*, std::size_t*, const void*, std::size_t)>("EVP_DigestSign");
  quorum::Signature made;
  std::size_t size = made.bytes.size();
  require_ed25519(sign(context.get(), made.bytes.data(), &size, bytes.data(), bytes.size()) == 1);
  return made;
}

bool ed25519_verify(const quorum::PublicKey& key, std::string_view bytes,
                    const quorum::Signature& signature) {
  const Owned context =
      begin_digest("EVP_DigestVerifyInit", import_key("EVP_PKEY_new_raw_public_key", key.bytes));
  const auto verify =
      openssl<int(void*, const void*, std::size_t, const void*, std::size_t)>("EVP_DigestVerify");
  return verify(context.get(), signature.bytes.data(), signature.bytes.size(), bytes.data(),
                bytes.size()) == 1;
}

}  // namespace

quorum::Scheme ed25519_scheme() { return {ed25519_sign, ed25519_verify}; }

quorum::PublicKey ed25519_public(const quorum::SecretKey& secret) {
  const Owned pair = import_key("EVP_PKEY_new_raw_private_key", secret.bytes);
  const auto extract = openssl<int(void*, void*, std::size_t*)>("EVP_PKEY_get_raw_public_key");
  quorum::PublicKey key;
  std::size_t size = key.bytes.size();
  require_ed25519(extract(pair.get(), key.bytes.data(), &size) == 1);
  return key;
}

}  // namespace lockstep::real
