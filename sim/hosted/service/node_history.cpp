#include "sim/hosted/service/node_history.hpp"

#include <fmt/format.h>

#include "core/text/to_text.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::hosted {

bool is_from_client(RequestId id) {
  return sim::RunState::client_of(id) != sim::RunState::no_client;
}

void NodeHistory::requested(Instant now, NodeId node, const Requested<Payload>& request) {
  if (service_->open_clients || service_->find(request.request.type) == nullptr) return;
  if (!with_clients_ && is_from_client(request.id)) return;
  std::size_t index = operations_.size();
  const OperationId identity = identity_of(request.request);
  if (service_->deduplicates && identity.client != 0 && identity.serial != 0)
    index = by_identity_.try_emplace(identity, index).first->second;
  by_request_.try_emplace(request.id, index);
  if (index < operations_.size()) return;  // a retry
  auto& operation = operations_.emplace_back(history_entry(*service_, request.request));
  operation.id = is_from_client(request.id) ? operations_.size() : request.id.value();
  operation.client = node;
  operation.invoked = now;
  operation.invoked_order = ++order_;
}

bool NodeHistory::answered(Instant now, NodeId node, const Answer<Payload>& answer) {
  using Outcome = sim::HistoryOperation::Outcome;
  const auto found = by_request_.find(answer.id);
  if (found == by_request_.end()) return false;
  sim::HistoryOperation& known = operations_[found->second];
  if (const auto error = reply_error(*service_, known.verb, answer.reply, nodes_); !error.empty())
    throw MachineFailed(malformed_reply, display_name(node) + " " + error);
  if (redirect_of(answer.reply)) {
    // A client would try again, which is safe only if this attempt has no effect.
    if (service_->deduplicates || known.outcome != Outcome::unknown) return false;
    known.outcome = Outcome::failed;
    return true;
  }
  sim::HistoryOperation ended = known;
  record_result(*service_, answer.reply, ended);
  ended.returned = now;
  ended.returned_order = ++order_;
  if (known.outcome != Outcome::ok) {
    known = std::move(ended);
    return true;
  }
  // The first reply could have been lost, so a second one must be right too. A workload's client
  // may have gone on to its next operation, after which a node need not know the result.
  if (is_from_client(answer.id) || (ended.found == known.found && ended.swapped == known.swapped))
    return false;
  if (!service_->is_read(known.verb)) {
    throw MachineFailed(linearizability_rule,
                        fmt::format("{} answered {} {} with {}, but it already has another result",
                                    display_name(node), sim::operation_label(known.id), known.verb,
                                    to_text(answer.reply)));
  }
  operations_.push_back(std::move(ended));
  return true;
}

}  // namespace lockstep::hosted
