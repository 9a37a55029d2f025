#include "core/hotstuff/operation.hpp"

#include <algorithm>
#include <array>

#include "core/text/parse_number.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

constexpr std::array<std::string_view, 5> verb_names{"get", "put", "append", "delete", "cas"};
constexpr std::size_t signature_digits = 2 * sizeof(quorum::Signature::bytes);

// Removes and returns the text before the separator.
std::optional<std::string_view> take_until(char separator, std::string_view& rest) {
  const std::size_t end = rest.find(separator);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view taken = rest.substr(0, end);
  rest.remove_prefix(end + 1);
  return taken;
}

std::optional<std::uint64_t> take_number(char separator, std::string_view& rest) {
  const auto digits = take_until(separator, rest);
  return digits ? text::parse_number<std::uint64_t>(*digits) : std::nullopt;
}

std::optional<std::string_view> take_string(std::string_view& rest) {
  const auto length = take_number(':', rest);
  if (!length || *length >= rest.size() || rest[*length] != ' ') return std::nullopt;
  const std::string_view taken = rest.substr(0, *length);
  rest.remove_prefix(*length + 1);
  return taken;
}

// 16 for any other character.
unsigned value_of_digit(char digit) {
  if (digit >= '0' && digit <= '9') return static_cast<unsigned>(digit - '0');
  return digit >= 'a' && digit <= 'f' ? static_cast<unsigned>(digit - 'a') + 10 : 16;
}

}  // namespace

std::string signed_command(const ClientOperation& operation, const quorum::Keyring& keys) {
  std::string command = "request " + std::to_string(operation.client.value() - client_base) + ' ' +
                        std::to_string(operation.timestamp) + ' ';
  command.append(verb_names.at(static_cast<std::size_t>(operation.verb))) += ' ';
  const auto add = [&](std::string_view text) {
    command.append(std::to_string(text.size())).append(":").append(text) += ' ';
  };
  add(operation.key);
  add(operation.value);
  if (operation.expected) add(*operation.expected);
  const quorum::Signature signature = keys.sign(command);
  return command + to_hex(std::string(signature.bytes.begin(), signature.bytes.end()));
}

std::optional<ClientOperation> parse_command(std::string_view command) {
  if (!is_client_command(command) || command.size() < signature_digits) return std::nullopt;
  std::string_view rest = command.substr(0, command.size() - signature_digits);
  (void)take_until(' ', rest);
  const auto client = take_number(' ', rest);
  const auto timestamp = take_number(' ', rest);
  const auto* const verb = std::find(verb_names.begin(), verb_names.end(), take_until(' ', rest));
  const auto key = take_string(rest);
  const auto value = take_string(rest);
  if (!client || *client >= client_base || !timestamp || verb == verb_names.end() || !key || !value)
    return std::nullopt;
  ClientOperation operation{NodeId(client_base + static_cast<std::uint32_t>(*client)), *timestamp,
                            static_cast<ClientOperation::Verb>(verb - verb_names.begin()), *key,
                            *value};
  if (rest.empty()) return operation;
  operation.expected = take_string(rest);
  return operation.expected && rest.empty() ? std::optional(operation) : std::nullopt;
}

bool is_signed_by(NodeId client, std::string_view command, const quorum::Keyring& keys) {
  const std::size_t length = command.size() - signature_digits;
  const auto bytes = from_hex(command.substr(length));
  if (!bytes) return false;
  quorum::Signature signature;
  std::copy(bytes->begin(), bytes->end(), signature.bytes.begin());
  return keys.verify(client, command.substr(0, length), signature);
}

std::string to_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  text.reserve(2 * bytes.size());
  for (const char byte : bytes) {
    text += digits[static_cast<unsigned char>(byte) / 16U];
    text += digits[static_cast<unsigned char>(byte) % 16U];
  }
  return text;
}

std::optional<std::string> from_hex(std::string_view digits) {
  if (digits.size() % 2 != 0) return std::nullopt;
  std::string bytes(digits.size() / 2, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const unsigned high = value_of_digit(digits[2 * i]), low = value_of_digit(digits[2 * i + 1]);
    if (high > 15 || low > 15) return std::nullopt;
    bytes[i] = static_cast<char>(high * 16 + low);
  }
  return bytes;
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
