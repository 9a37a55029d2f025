#include "core/groups/sessions.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/kv/store.hpp"

namespace lockstep::groups {
namespace {

std::uint64_t weight_of(const KeptAnswer& answer) {
  return groups::weight_of(answer.key, answer.result);
}

}  // namespace

std::uint64_t weight_of(std::string_view key, const kv::Result& result) {
  constexpr std::uint64_t around = 32;
  std::uint64_t bytes = around + key.size();
  if (const auto* refused = std::get_if<kv::NotSwapped>(&result))
    bytes += refused->found ? refused->found->size() : 0;
  if (const auto* committed = std::get_if<kv::Committed>(&result)) {
    for (const kv::Item& item : committed->found) bytes += around + item.value.size();
  }
  return bytes;
}

bool may_drop_results(const kv::ClientRequest& request) {
  const auto* const write = std::get_if<kv::Authorized>(&request.operation);
  return write != nullptr && write->budget.has_value();
}

SessionName session_of(const kv::ClientRequest& request) {
  const auto* const asked = std::get_if<kv::Authorized>(&request.operation);
  return {request.session, asked != nullptr && asked->own_session ? asked->by : kv::the_members};
}

std::optional<kv::Reply> Sessions::recall(const kv::ClientRequest& request) const {
  if (request.session <= ended) return kv::SessionExpired{request.serial, request.session};
  const Session* const session = open.find(session_of(request));
  if (session == nullptr) return std::nullopt;
  if (request.serial < session->acknowledged_below) return kv::Stale{request.serial};
  const KeptAnswer* const answer = session->answers.find(request.serial);
  if (answer == nullptr) return std::nullopt;
  if (std::holds_alternative<DroppedResult>(answer->result)) return kv::Stale{request.serial};
  return kv::Completed{request.serial, answer->result};
}

void Sessions::remember(const kv::ClientRequest& request, KeptAnswer answer) {
  if (request.session <= ended) return;
  Session& session = open[session_of(request)];
  acknowledge(session, std::min(request.acknowledged_below, request.serial));
  keep(session, request.serial, std::move(answer));
}

Sessions Sessions::of(const KeyRange& range) const {
  Sessions part{ended, {}};
  for (const auto& [id, session] : open) {
    Session& copy = part.open[id];
    // Even without an answer in the range: a late copy of an acknowledged write may follow the key.
    copy.acknowledged_below = session.acknowledged_below;
    for (const auto& [serial, answer] : session.answers) {
      if (range.has(answer.key)) part.keep(copy, serial, answer);
    }
  }
  return part;
}

void Sessions::absorb(const Sessions& other) {
  end_up_to(other.ended);
  for (const auto& [id, theirs] : other.open) {
    if (id.id <= ended) continue;
    Session& session = open[id];
    acknowledge(session, theirs.acknowledged_below);
    for (const auto& [serial, answer] : theirs.answers) keep(session, serial, answer);
  }
}

void Sessions::drop(const KeyRange& range) {
  const auto goes = [&](const auto& one) { return range.has(one.second.key); };
  for (auto& one : open) {
    auto& answers = one.second.answers;
    for (const auto& answer : answers) bytes -= goes(answer) ? weight_of(answer.second) : 0;
    answers.erase(std::remove_if(answers.begin(), answers.end(), goes), answers.end());
  }
}

void Sessions::drop_results(std::uint64_t limit) {
  std::multimap<std::uint64_t, kv::Result*, std::greater<>> by_saving;
  for (auto& session : open) {
    for (auto& [serial, answer] : session.second.answers) {
      const std::uint64_t saving = weight_of(answer) - weight_of(answer.key, DroppedResult{});
      if (saving > 0) by_saving.emplace(saving, &answer.result);
    }
  }
  for (const auto& [saving, result] : by_saving) {
    if (bytes <= limit) return;
    bytes -= saving;
    *result = DroppedResult{};
  }
}

void Sessions::trim(const SessionLimits& limits) {
  while (open.size() > limits.sessions || bytes > limits.answer_bytes)
    end_up_to(open.begin()->first.id);
}

void Sessions::acknowledge(Session& session, kv::Serial below) {
  if (below <= session.acknowledged_below) return;
  session.acknowledged_below = below;
  const auto live = session.answers.lower_bound(below);
  for (auto one = session.answers.begin(); one != live; ++one) bytes -= weight_of(one->second);
  session.answers.erase(session.answers.begin(), live);
}

void Sessions::keep(Session& session, kv::Serial serial, KeptAnswer answer) {
  const std::uint64_t weight = weight_of(answer);
  if (serial < session.acknowledged_below || !session.answers.insert(serial, std::move(answer)))
    return;
  bytes += weight;
  if (session.answers.size() > kv::widest_window)
    acknowledge(session, session.answers.begin()->first.next());
}

void Sessions::end_up_to(kv::SessionId last) {
  ended = std::max(ended, last);
  auto live = open.begin();
  for (; live != open.end() && live->first.id <= ended; ++live) {
    for (const auto& one : live->second.answers) bytes -= weight_of(one.second);
  }
  open.erase(open.begin(), live);
}

}  // namespace lockstep::groups
