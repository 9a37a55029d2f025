// The checks of PBFT's messages that do not depend on a replica's state. A message is valid
// whoever delivers it, so replicas can pass on the messages of others.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/pbft/alphabet.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::pbft {
inline namespace built_in {

// SHA-256 of the encoding.
[[nodiscard]] Hash digest_of(const std::optional<Request>& request);
[[nodiscard]] Hash digest_of(const Snapshot& snapshot);

[[nodiscard]] bool matches(const auto& vote, const PrePrepare& proposal) {
  return vote.view == proposal.view && vote.sequence == proposal.sequence &&
         vote.digest == proposal.digest;
}

[[nodiscard]] Sequence latest_checkpoint(const std::vector<ViewChange>& view_changes);

// The unsigned pre-prepares with which a view begins. Each sequence number between the latest
// checkpoint and the last prepared request gets the request that was prepared in the highest view,
// or the null request. REQUIRES: the view changes are valid.
[[nodiscard]] std::vector<PrePrepare> reproposals(View view,
                                                  const std::vector<ViewChange>& view_changes);

class Validator {
 public:
  // `is_known` tells which requests have been found valid before, and so saves their verification.
  Validator(const quorum::Committee& committee, const Config& config,
            std::function<bool(const Request&)> is_known = {})
      : committee_(committee), config_(config), is_known_(std::move(is_known)) {}

  [[nodiscard]] bool valid(const Request& request) const;
  [[nodiscard]] bool valid(const PrePrepare& proposal) const;
  [[nodiscard]] bool valid(const Prepare& vote) const;
  [[nodiscard]] bool valid(const Commit& vote) const;
  [[nodiscard]] bool valid(const Checkpoint& vote) const;
  [[nodiscard]] bool valid(const PreparedCertificate& certificate) const;
  [[nodiscard]] bool valid(const CommitCertificate& certificate) const;
  [[nodiscard]] bool valid(const StableCheckpoint& checkpoint) const;
  [[nodiscard]] bool valid(const ViewChange& change) const;
  [[nodiscard]] bool valid(const NewView& new_view) const;
  [[nodiscard]] bool valid(const Status& status) const;
  [[nodiscard]] bool valid(const State& state) const;

 private:
  [[nodiscard]] bool valid_content(const Request& content) const;
  [[nodiscard]] bool signed_by_replica(const auto& message) const;
  [[nodiscard]] bool signed_by_primary(const auto& message) const;
  [[nodiscard]] bool enough(const auto& votes, std::size_t needed, const auto& agrees) const;

  const quorum::Committee& committee_;
  const Config& config_;
  std::function<bool(const Request&)> is_known_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
