#include "core/kv/underway.hpp"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "core/wire/source.hpp"

namespace lockstep::kv {
namespace {

using Asked = std::pair<SessionId, Serial>;

// Who asked for an encoded command, without decoding all of it; nothing for the opening of a
// session.
std::optional<Asked> asked_by(std::string_view command) {
  static_assert(std::is_same_v<std::variant_alternative_t<0, Command>, ClientRequest>);
  wire::Source source(command);
  if (source.varint() != 0) return std::nullopt;
  const SessionId session(source.varint());
  const Serial serial(source.varint());
  if (!source.good()) return std::nullopt;
  return Asked(session, serial);
}

}  // namespace

void Underway::gather(const raft::Log& log, raft::LogIndex applied) {
  places_.clear();
  const std::uint64_t last = log.last_index().value();
  const std::uint64_t oldest = last - std::min<std::uint64_t>(last, most_gathered);
  for (raft::LogIndex at(std::max(applied.value(), oldest)); at < log.last_index();) {
    const raft::Entry& entry = log.entry(++at);
    if (entry.kind != raft::EntryKind::command) continue;
    if (const auto asked = asked_by(entry.command.view())) places_.emplace(*asked, at);
  }
}

void Underway::add(raft::LogIndex index, const ClientRequest& request) {
  places_.try_emplace(Asked(request.session, request.serial), index);
}

std::optional<raft::LogIndex> Underway::find(const ClientRequest& request) const {
  const auto found = places_.find({request.session, request.serial});
  if (found == places_.end()) return std::nullopt;
  return found->second;
}

}  // namespace lockstep::kv
