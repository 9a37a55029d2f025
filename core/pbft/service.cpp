#include "core/pbft/service.hpp"

#include "core/pbft/batch.hpp"
#include "core/quorum/batch_limit.hpp"

namespace lockstep::pbft {
inline namespace built_in {

Service::Service(const Snapshot& snapshot) {
  for (const kv::Put& put : snapshot.values) store_.restore({kv::SavedValue{put.key, put.value}});
  for (const LastReply& reply : snapshot.replies)
    replies_[quorum::lane_of(reply.client, reply.timestamp.value())] = reply;
}

void Service::execute(Sequence sequence, const Request& request) {
  kv::Revision revision(sequence.value() * quorum::max_batch_size);
  for (const Request& one : requests_in(request)) apply(++revision, one);
}

void Service::apply(kv::Revision revision, const Request& request) {
  if (has_executed(request)) return;
  kv::ClientRequest command;
  command.operation = narrow<kv::Operation>(request.operation);
  const kv::Reply reply = store_.apply(revision, std::move(command));
  replies_[lane_of(request)] = {request.signer, request.timestamp,
                                narrow<Result>(std::get<kv::Completed>(reply).result)};
}

bool Service::has_executed(const Request& request) const {
  const LastReply* const last = last_reply(lane_of(request));
  return last != nullptr && request.timestamp <= last->timestamp;
}

const LastReply* Service::last_reply(quorum::Lane lane) const {
  const auto found = replies_.find(lane);
  return found == replies_.end() ? nullptr : &found->second;
}

Snapshot Service::snapshot() const {
  Snapshot snapshot;
  for (const auto& [key, value] : store_.data()) snapshot.values.push_back({key, value});
  for (const auto& [lane, reply] : replies_) snapshot.replies.push_back(reply);
  return snapshot;
}

}  // namespace built_in
}  // namespace lockstep::pbft
