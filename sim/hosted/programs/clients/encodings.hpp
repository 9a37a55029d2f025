// The encodings that request templates name after a bar, as in {key|base64}.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace lockstep::sim::programs {

// "url", "json", "base64" or "hex". Nothing for another name.
[[nodiscard]] std::optional<std::string> encode_as(std::string_view encoding,
                                                   std::string_view text);
// "base64" or "hex". Nothing for another name, or if the text is not in that encoding.
[[nodiscard]] std::optional<std::string> decode_from(std::string_view encoding,
                                                     std::string_view text);

}  // namespace lockstep::sim::programs
