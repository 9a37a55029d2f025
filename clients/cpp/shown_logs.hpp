// What members show of a message log (GET /v1/messages), held against what clients were told.
//
// Only messages with a receipt are looked for, so others may post meanwhile.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/lamport/stamp.hpp"

namespace lockstep::node {

// Of a message that was acknowledged.
struct Receipt {
  std::string origin;
  lamport::Stamp stamp;
  lamport::Stamp cause;  // the latest that its client had been told when it posted
};

[[nodiscard]] std::string origin_text(const lamport::Origin& origin);  // "77.1"
// Of a message, or of the answer to a post.
[[nodiscard]] std::optional<lamport::Stamp> stamp_in(const nlohmann::json& json);

// Of one member, read page by page.
struct ShownLog {
  struct Line {
    lamport::Stamp stamp;
    std::string origin;
  };
  lamport::Stamp after;  // where the next page begins
  std::vector<Line> lines = {};
  bool whole = false;

  [[nodiscard]] std::string next_page() const;  // what to ask for
  // False where it is no page, or one that leads no further.
  [[nodiscard]] bool add_page(const nlohmann::json& page);
};

// Messages, counted.
struct LogFlaws {
  std::uint64_t lost = 0;          // no member shows it
  std::uint64_t differ = 0;        // some member lacks it, or shows it at another stamp
  std::uint64_t twice = 0;         // some member shows it more than once
  std::uint64_t out_of_order = 0;  // shown behind a later stamp, or not behind its cause
  friend bool operator==(const LogFlaws&, const LogFlaws&) = default;
};
[[nodiscard]] LogFlaws flaws_in(const std::vector<ShownLog>& logs,
                                std::span<const Receipt> receipts);

}  // namespace lockstep::node
