#include "core/pbft/batch.hpp"

#include <string>
#include <utility>

namespace lockstep::pbft {
inline namespace built_in {

Request batch_of(std::vector<Request> requests) {
  check(!requests.empty(), "a batch has a request");
  if (requests.size() == 1) return std::move(requests.front());
  Batch batch;
  for (const auto& [timestamp, operation, client, signature] : requests)
    batch.requests.push_back({timestamp, narrow<SingleOperation>(operation), client, signature});
  return {Timestamp(), std::move(batch)};
}

std::vector<Request> requests_in(const std::optional<Request>& content) {
  if (!content) return {};
  const auto* const batch = std::get_if<Batch>(&content->operation);
  if (batch == nullptr) return {*content};
  std::vector<Request> requests;
  requests.reserve(batch->requests.size());
  for (const auto& [timestamp, operation, client, signature] : batch->requests)
    requests.push_back({timestamp, narrow<Operation>(operation), client, signature});
  return requests;
}

std::size_t bytes_of(const Request& request) {
  std::string bytes;
  wire::encode(request, bytes);
  return bytes.size();
}

}  // namespace built_in
}  // namespace lockstep::pbft
