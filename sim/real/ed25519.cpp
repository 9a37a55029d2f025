#include "sim/real/ed25519.hpp"

#include <dlfcn.h>

#include <map>
#include <memory>
#include <set>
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

// Valid combinations of a key, a signature and the signed bytes.
class ValidSignatures {
 public:
  static std::string entry(const quorum::PublicKey& key, std::string_view bytes,
                           const quorum::Signature& signature) {
    std::string text(signature.bytes.begin(), signature.bytes.end());
    return text.append(key.bytes.begin(), key.bytes.end()).append(bytes);
  }
  [[nodiscard]] bool contains(const std::string& entry) const { return entries_.contains(entry); }
  void add(std::string entry) {
    constexpr std::size_t max_bytes = 32 << 20;
    bytes_ += entry.size();
    if (bytes_ > max_bytes) *this = {};
    entries_.insert(std::move(entry));
  }

 private:
  std::set<std::string> entries_;
  std::size_t bytes_ = 0;
};
thread_local ValidSignatures valid_signatures;

quorum::Signature sign_and_remember(const quorum::SecretKey& secret, std::string_view bytes) {
  thread_local std::map<decltype(secret.bytes), quorum::PublicKey> public_keys;
  if (!public_keys.contains(secret.bytes)) public_keys[secret.bytes] = ed25519_public(secret);
  const quorum::Signature made = ed25519_sign(secret, bytes);
  valid_signatures.add(ValidSignatures::entry(public_keys[secret.bytes], bytes, made));
  return made;
}

bool verify_once(const quorum::PublicKey& key, std::string_view bytes,
                 const quorum::Signature& signature) {
  std::string entry = ValidSignatures::entry(key, bytes, signature);
  if (valid_signatures.contains(entry)) return true;
  if (!ed25519_verify(key, bytes, signature)) return false;
  valid_signatures.add(std::move(entry));
  return true;
}

}  // namespace

quorum::Scheme ed25519_scheme() { return {ed25519_sign, ed25519_verify}; }
quorum::Scheme remembering_ed25519_scheme() { return {sign_and_remember, verify_once}; }

quorum::PublicKey ed25519_public(const quorum::SecretKey& secret) {
  const Owned pair = import_key("EVP_PKEY_new_raw_private_key", secret.bytes);
  const auto extract = openssl<int(void*, void*, std::size_t*)>("EVP_PKEY_get_raw_public_key");
  quorum::PublicKey key;
  std::size_t size = key.bytes.size();
  require_ed25519(extract(pair.get(), key.bytes.data(), &size) == 1);
  return key;
}

}  // namespace lockstep::real
