// Records the bytes that unmodified programs produce in a run, and names the first ones in which
// two runs differ.
#pragma once

#include <string>
#include <string_view>

#include "sim/hosted/output_observer.hpp"

namespace lockstep::sim {

class OutputLog final : public hosted::OutputObserver {
 public:
  void produced(Instant now, NodeId node, std::string_view stream, std::string_view bytes) override;
  // Opaque. Ends after 256 MiB.
  [[nodiscard]] const std::string& records() const { return records_; }

 private:
  std::string records_;
};

// When, between whom and at which offset the records differ, with an excerpt of each. Empty if they
// are the same.
[[nodiscard]] std::string first_differing_bytes(std::string_view first, std::string_view second);

}  // namespace lockstep::sim
