// A client's signed operation on the key-value store, and its form as a command of a block:
//
//   request CLIENT TIMESTAMP VERB LENGTH:KEY LENGTH:VALUE [LENGTH:EXPECTED ]SIGNATURE
//
// The form is text, so that it has the same size in JSON as in a binary encoding.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/quorum/request_schedule.hpp"
#include "core/quorum/signature.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// The views refer to the command, or to the caller's strings.
struct ClientOperation {
  enum class Verb : std::uint8_t { get, put, append, erase, cas };

  NodeId client;
  std::uint64_t timestamp = 0;
  Verb verb = Verb::get;
  std::string_view key;
  std::string_view value = {};
  std::optional<std::string_view> expected = {};  // of cas; none: the key must be absent

  [[nodiscard]] quorum::Lane lane() const { return quorum::lane_of(client, timestamp); }
  friend bool operator==(const ClientOperation&, const ClientOperation&) = default;
};

// REQUIRES: the keys are those of the operation's client.
[[nodiscard]] std::string signed_command(const ClientOperation& operation,
                                         const quorum::Keyring& keys);

// Looks only at the first word.
[[nodiscard]] inline bool is_client_command(std::string_view command) {
  return command.starts_with("request ");
}
// Nothing if the command has another form. Does not verify the signature.
[[nodiscard]] std::optional<ClientOperation> parse_command(std::string_view command);
// REQUIRES: parse_command() accepts the command.
[[nodiscard]] bool is_signed_by(NodeId client, std::string_view command,
                                const quorum::Keyring& keys);

[[nodiscard]] std::string to_hex(std::string_view bytes);
// Nothing unless the text consists of pairs of lower-case hexadecimal digits.
[[nodiscard]] std::optional<std::string> from_hex(std::string_view digits);

}  // namespace built_in
}  // namespace lockstep::hotstuff
