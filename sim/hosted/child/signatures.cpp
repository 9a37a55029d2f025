#include "sim/hosted/child/signatures.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>

namespace lockstep::child {
namespace {

using hosted::JsonTree;

std::string signed_text(const std::string& type, JsonTree body) {
  std::erase_if(body.items, [](const JsonTree& item) { return item.key == "signature"; });
  return type + "\n" + body.dump();
}

// Trailing zero bytes are left out, which makes a simulated signature short.
std::string signature_text(const std::string& type, const quorum::Signature& signature) {
  auto end = signature.bytes.end();
  while (end != signature.bytes.begin() && *(end - 1) == 0) --end;
  return fmt::format("{}:{:02x}", type, fmt::join(signature.bytes.begin(), end, ""));
}

// `nobody` if the value is not a signed one.
NodeId signer_of(const JsonTree& value) {
  const JsonTree *signer = value.find("signer"), *signature = value.find("signature");
  if (signer == nullptr || signature == nullptr || signature->kind != JsonTree::Kind::text)
    return nobody;
  const std::int64_t number = signer->integer().value_or(0);
  return number < 0 || number > UINT32_MAX ? nobody : NodeId(static_cast<std::uint32_t>(number));
}

// An empty type stands for the one in the old signature.
void sign_tree_again(JsonTree& value, std::string type, const byzantine::CorruptedKeys& keys) {
  for (JsonTree& item : value.items) sign_tree_again(item, "", keys);
  const quorum::Keyring* keyring = keys.of(signer_of(value));
  if (keyring == nullptr) return;
  for (JsonTree& item : value.items) {
    if (item.key != "signature") continue;
    if (type.empty()) type = item.scalar.substr(0, item.scalar.rfind(':'));
    item.scalar = signature_of(*keyring, type, value);
  }
}

}  // namespace

std::string signature_of(const quorum::Keyring& keys, const std::string& type,
                         const JsonTree& body) {
  return signature_text(type, keys.sign(signed_text(type, body)));
}

bool has_valid_signature(const quorum::Keyring& keys, const std::string& type,
                         const JsonTree& body) {
  const NodeId signer = signer_of(body);
  if (signer == nobody) return false;
  const std::string& text = body.find("signature")->scalar;
  quorum::Signature signature;
  std::size_t at = type.size() + 1;
  for (std::size_t i = 0; i < signature.bytes.size() && at + 2 <= text.size(); ++i, at += 2)
    std::from_chars(text.data() + at, text.data() + at + 2, signature.bytes[i], 16);
  // The comparison rejects every malformed text.
  return text == signature_text(type, signature) &&
         keys.verify(signer, signed_text(type, body), signature);
}

bool sign_again(hosted::Payload& payload, const byzantine::CorruptedKeys& keys) {
  auto body = JsonTree::parse(payload.body);
  if (!body) return false;
  sign_tree_again(*body, payload.type, keys);
  payload.body = body->dump();
  return true;
}

}  // namespace lockstep::child
