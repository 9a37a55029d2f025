#include "core/pbft/validation.hpp"

#include <algorithm>

#include "core/base/sha256.hpp"
#include "core/pbft/batch.hpp"
#include "core/quorum/batch_limit.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace {

Hash hash_of_encoding(const auto& value) {
  std::string bytes;
  wire::encode(value, bytes);
  return sha256(bytes);
}

}  // namespace

Hash digest_of(const std::optional<Request>& request) { return hash_of_encoding(request); }
Hash digest_of(const Snapshot& snapshot) { return hash_of_encoding(snapshot); }

Sequence latest_checkpoint(const std::vector<ViewChange>& view_changes) {
  Sequence latest;
  for (const ViewChange& change : view_changes)
    latest = std::max(latest, change.checkpoint.sequence);
  return latest;
}

std::vector<PrePrepare> reproposals(View view, const std::vector<ViewChange>& view_changes) {
  FlatMap<Sequence, const PrePrepare*> chosen;
  for (const ViewChange& change : view_changes) {
    for (const PreparedCertificate& certificate : change.prepared) {
      const PrePrepare& prepared = certificate.pre_prepare;
      const PrePrepare*& best = chosen[prepared.sequence];
      if (best == nullptr || prepared.view > best->view) best = &prepared;
    }
  }
  std::vector<PrePrepare> proposals;
  Sequence last = latest_checkpoint(view_changes);
  for (const auto& [sequence, prepared] : chosen) {
    if (sequence <= last) continue;
    while (++last < sequence) proposals.push_back({view, last, digest_of(std::nullopt), {}});
    proposals.push_back({view, last, prepared->digest, prepared->request});
  }
  return proposals;
}

bool Validator::signed_by_replica(const auto& message) const {
  return !is_client(message.signer) && committee_.verify(message);
}

bool Validator::signed_by_primary(const auto& message) const {
  return message.signer == committee_.leader(message.view.value()) && committee_.verify(message);
}

bool Validator::enough(const auto& votes, std::size_t needed, const auto& agrees) const {
  NodeId previous;
  for (const auto& vote : votes) {
    if (vote.signer <= previous || !agrees(vote) || !valid(vote)) return false;
    previous = vote.signer;
  }
  return votes.size() >= needed;
}

bool Validator::valid(const Request& request) const {
  if (std::holds_alternative<Batch>(request.operation)) return false;
  if (is_known_ && is_known_(request)) return true;
  return (is_client(request.signer) || config_.local_requests) && committee_.verify(request);
}

bool Validator::valid_content(const Request& content) const {
  const auto* const batch = std::get_if<Batch>(&content.operation);
  if (batch == nullptr) return valid(content);
  if (batch->requests.size() > quorum::max_batch_size) return false;
  const std::vector<Request> requests = requests_in(content);
  return std::all_of(requests.begin(), requests.end(),
                     [&](const Request& request) { return valid(request); });
}

bool Validator::valid(const PrePrepare& proposal) const {
  if (proposal.digest != digest_of(proposal.request)) return false;
  if (proposal.request && !valid_content(*proposal.request)) return false;
  return signed_by_primary(proposal);
}

// The primary's pre-prepare already counts as its vote.
bool Validator::valid(const Prepare& vote) const {
  return vote.signer != committee_.leader(vote.view.value()) && signed_by_replica(vote);
}

bool Validator::valid(const Commit& vote) const { return signed_by_replica(vote); }
bool Validator::valid(const Checkpoint& vote) const { return signed_by_replica(vote); }
bool Validator::valid(const Status& status) const { return signed_by_replica(status); }

bool Validator::valid(const PreparedCertificate& certificate) const {
  return valid(certificate.pre_prepare) &&
         enough(certificate.prepares, committee_.quorum() - 1,
                [&](const Prepare& vote) { return matches(vote, certificate.pre_prepare); });
}

bool Validator::valid(const CommitCertificate& certificate) const {
  return valid(certificate.pre_prepare) &&
         enough(certificate.commits, committee_.quorum(),
                [&](const Commit& vote) { return matches(vote, certificate.pre_prepare); });
}

bool Validator::valid(const StableCheckpoint& checkpoint) const {
  return checkpoint == StableCheckpoint{} ||
         enough(checkpoint.votes, committee_.quorum(), [&](const Checkpoint& vote) {
           return vote.sequence == checkpoint.sequence && vote.digest == checkpoint.digest;
         });
}

bool Validator::valid(const State& state) const {
  return valid(state.checkpoint) && digest_of(state.snapshot) == state.checkpoint.digest;
}

bool Validator::valid(const ViewChange& change) const {
  if (!signed_by_replica(change) || !valid(change.checkpoint)) return false;
  Sequence previous = change.checkpoint.sequence;
  for (const PreparedCertificate& certificate : change.prepared) {
    const PrePrepare& prepared = certificate.pre_prepare;
    if (prepared.view >= change.view || prepared.sequence <= previous) return false;
    if (prepared.sequence.value() - change.checkpoint.sequence.value() > config_.window())
      return false;
    if (!valid(certificate)) return false;
    previous = prepared.sequence;
  }
  return true;
}

bool Validator::valid(const NewView& new_view) const {
  const auto is_for_view = [&](const ViewChange& change) { return change.view == new_view.view; };
  if (!signed_by_primary(new_view) ||
      !enough(new_view.view_changes, committee_.quorum(), is_for_view))
    return false;
  const std::vector<PrePrepare> expected = reproposals(new_view.view, new_view.view_changes);
  return std::equal(expected.begin(), expected.end(), new_view.pre_prepares.begin(),
                    new_view.pre_prepares.end(), [&](const auto& wanted, const auto& given) {
                      return matches(given, wanted) && valid(given);
                    });
}

}  // namespace built_in
}  // namespace lockstep::pbft
