// Reads the one-line texts of a trace: states, notices, requests and lists. Any text is accepted.
// Views refer to the arguments. sim/report/js/55_state.js splits states in the same way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim::diagnosis {

// Splits at the spaces outside brackets and quotes.
[[nodiscard]] std::vector<std::string_view> split_items(std::string_view text);
// The runs of letters and digits, in lower case.
[[nodiscard]] std::vector<std::string> split_words(std::string_view text);
// The text after the first `marker`; empty if there is none.
[[nodiscard]] std::string_view text_after(std::string_view text, std::string_view marker);
[[nodiscard]] std::optional<std::uint64_t> leading_number(std::string_view text);

struct TextField {
  std::string_view name;  // empty for words before the first field, such as a role
  std::string_view value;
};
// Reads "a=1 b=2" and "type{a=1 b=2}".
[[nodiscard]] std::vector<TextField> split_fields(std::string_view text);
// Empty if the field is missing.
[[nodiscard]] std::string_view field_value(std::string_view text, std::string_view name);

struct FieldChange {
  std::string_view name, before, after;
};
[[nodiscard]] std::vector<FieldChange> changed_fields(std::string_view before,
                                                      std::string_view after);

// Writes the 20-digit IDs of a scenario's own requests as r1, r2 and so on.
[[nodiscard]] std::string with_short_request_ids(std::string_view text);

// A request without " client=0 serial=0", which stands for the lack of an identity.
[[nodiscard]] std::string without_identity(std::string_view request);

// The number of characters in UTF-8.
[[nodiscard]] std::size_t columns_of(std::string_view text);

// One line with short request IDs, which ends in "…" if it would exceed `width` characters.
[[nodiscard]] std::string fitted(std::string_view original, std::size_t width);

// Rewrites "requested #N …" and "answer #N …" so that "#" marks only the numbers by which a
// violation names operations. A client counts its operations from 0, but the history counts from 1.
// At a node, the ID of a client's attempt becomes "id=N". Returns nothing for any other text.
[[nodiscard]] std::optional<std::string> with_operation_number(std::string_view text,
                                                               bool at_client);

}  // namespace lockstep::sim::diagnosis
