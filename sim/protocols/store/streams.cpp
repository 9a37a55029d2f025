#include "sim/protocols/store/streams.hpp"

#include <limits>
#include <set>
#include <utility>

#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::sim::store {
namespace {

constexpr std::uint64_t steps_at_one_server = 200;  // on average

}  // namespace

Streams::Streams(const kv::Config& config, std::uint64_t seed)
    : random_(seed),
      store_({.sessions = config.max_sessions, .deduplicate = config.sessions}),
      watch_bytes_(config.watch_bytes),
      deletion_bytes_(kv::bytes_for_deletions(config.raft.snapshot_bytes)) {
  for (const std::uint64_t slowness : {1U, 1U, 2U, 4U, 40U}) streams_.push_back({{}, slowness});
}

// The server that is furthest has just applied these, so its log holds them; or a rule of Raft is
// broken, which is told elsewhere.
void Streams::follow_log(const kv::Replica& server) {
  if (server.applied() <= applied_) return;
  const raft::Log& log = server.raft().log();
  has_ended_ = applied_ < log.base() || log.last_index() < server.applied();
  kv::Feed feed(std::numeric_limits<std::uint64_t>::max());
  while (!has_ended_ && applied_ < server.applied()) {
    const raft::Entry& entry = log.entry(++applied_);
    if (entry.kind != raft::EntryKind::command) continue;
    if (const auto command = wire::decode<kv::Command>(entry.command.view()))
      store_.apply(applied_, *command, &feed);
  }
  changes_.insert(changes_.end(), feed.after({}), feed.end());
}

void Streams::stepped(Instant now, NodeId node, const kv::Replica& server) {
  if (!has_ended_) follow_log(server);
  if (has_ended_ || changes_.empty() || !server.store().has_revisions()) return;
  for (const kv::WatchId id : watches_[node].notice(server.feed(), server.applied()))
    streams_[id.value()].is_due = true;
  for (std::size_t place = 0; place < streams_.size(); ++place) {
    Stream& stream = streams_[place];
    const kv::WatchId id(place);
    if (stream.at == nobody && random_.below(4) == 0) open(stream, id, node, server);
    if (stream.at != node) continue;
    findings_.signs.add("stream_served");
    if (const std::string flaw = serve(now, stream, id, server); !flaw.empty())
      findings_.broke("stream differs",
                      "a stream of " + cited(stream.listener.span.key) + " at n" +
                          std::to_string(node.value()) + " " + flaw,
                      now);
    if (stream.at == node && random_.below(steps_at_one_server) == 0) close(stream, id);
  }
}

// Where it was; or anew, with a key that is in use or a beginning of one.
void Streams::open(Stream& stream, kv::WatchId id, NodeId node, const kv::Replica& server) {
  Listener& listener = stream.listener;
  if (listener.upto == kv::Revision{} || random_.below(4) == 0) {
    const std::string& key = random_.pick(changes_).key;
    listener.span = random_.below(2) == 0
                        ? kv::Span{key}
                        : kv::Span{key.substr(0, random_.below(key.size() + 1)), true};
    listener.upto = server.applied();
  } else {
    findings_.witnesses.insert("stream_resumed");
  }
  watches_[node].add(id, listener.span, listener.upto);
  stream.at = node;
  stream.is_due = true;
}

std::string Streams::serve(Instant now, Stream& stream, kv::WatchId id, const kv::Replica& server) {
  kv::Watches& watches = watches_[stream.at];
  Listener& listener = stream.listener;
  if (std::string flaw = listener.hear_position(changes_, watches.position(id)); !flaw.empty())
    return flaw;
  if (!stream.is_due)
    return listener.upto < server.applied() ? "is stuck at revision " + to_text(listener.upto) : "";
  if (random_.below(stream.slowness) != 0) return {};
  std::vector<const kv::Change*> changes;
  const kv::Watches::Next next = watches.next(id, server.feed(), changes);
  if (next == kv::Watches::Next::changes) return listener.hear(changes_, changes);
  stream.is_due = false;
  if (next == kv::Watches::Next::nothing) return {};
  findings_.witnesses.insert("stream_too_old");
  if (must_continue(listener))
    findings_.broke(
        "idle watch ends",
        "a stream of " + cited(listener.span.key) + " at " + to_text(stream.at) +
            " is rejected as too old, although none of its keys has changed since revision " +
            to_text(listener.upto),
        now);
  close(stream, id);
  const kv::Revision upto = std::exchange(listener.upto, {});
  return upto < server.feed().horizon()
             ? ""
             : "is rejected as too old at revision " + to_text(upto) + ", which is still retained";
}

// True if the listener has missed nothing, and no server can have exceeded a limit of its history.
bool Streams::must_continue(const Listener& listener) const {
  std::uint64_t history = 0, deletions = 0;
  std::set<std::string_view> deleted;
  for (const kv::Change& change : changes_) {
    history += kv::size_of(change);
    if (change.revision <= listener.upto) continue;
    if (listener.span.has(change.key)) return false;
    const bool deletes = change.what == kv::Happened::erase || change.what == kv::Happened::expire;
    if (deletes && deleted.insert(change.key).second)
      deletions += kv::deletion_overhead + change.key.size();
  }
  return history <= watch_bytes_ && deletions <= deletion_bytes_;
}

void Streams::close(Stream& stream, kv::WatchId id) {
  watches_[std::exchange(stream.at, nobody)].remove(id);
}

void Streams::crashed(NodeId node) {
  watches_.erase(node);
  for (Stream& stream : streams_) {
    if (stream.at == node) stream.at = nobody;
  }
}

}  // namespace lockstep::sim::store
