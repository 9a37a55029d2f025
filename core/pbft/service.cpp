#include "core/pbft/service.hpp"

namespace lockstep::pbft {
inline namespace built_in {

Service::Service(const Snapshot& snapshot) {
  for (const kv::Put& put : snapshot.values) store_.restore({kv::SavedValue{put.key, put.value}});
  for (const LastReply& reply : snapshot.replies) replies_[reply.client] = reply;
}

void Service::execute(Sequence sequence, const Request& request) {
  if (has_executed(request)) return;
  kv::ClientRequest command;
  std::visit([&](const auto& operation) { command.operation = operation; }, request.operation);
  const kv::Reply reply = store_.apply(kv::Revision(sequence.value()), std::move(command));
  replies_[request.signer] = {request.signer, request.timestamp,
                              narrow<Result>(std::get<kv::Completed>(reply).result)};
}

bool Service::has_executed(const Request& request) const {
  const LastReply* const last = last_reply(request.signer);
  return last != nullptr && request.timestamp <= last->timestamp;
}

Snapshot Service::snapshot() const {
  Snapshot snapshot;
  for (const auto& [key, value] : store_.data()) snapshot.values.push_back({key, value});
  for (const auto& [client, reply] : replies_) snapshot.replies.push_back(reply);
  return snapshot;
}

}  // namespace built_in
}  // namespace lockstep::pbft
