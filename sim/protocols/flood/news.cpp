#include "sim/protocols/flood/news.hpp"

#include <fmt/format.h>

namespace lockstep::sim {
namespace {

flood::Listing offered_as(const flood::Flood& peer, const flood::FileId& file) {
  for (const flood::Listing& each : peer.index().files()) {
    if (each.file == file) return each;
  }
  return {};
}

}  // namespace

void FloodNews::stepped(Instant now, const flood::Flood& peer, const Event<flood::Alphabet>& event,
                        const flood::Out& effects) {
  line_.clear();
  if (std::holds_alternative<Started<flood::Record>>(event)) {
    if (is_small_ && peer.index().size() > 0) say(peer, FloodStory::offers(peer.index().size()));
    for (const flood::Fetching& each : peer.transfers().fetching())
      say(peer, fmt::format("goes on with {}: {} of {} chunks are here", each.title, each.kept,
                            each.chunks()));
  }
  if (const auto* order = std::get_if<Requested<flood::Request>>(&event)) {
    if (const auto* search = std::get_if<flood::Search>(&order->request))
      asked_[{peer.self(), order->id}] = {now, search->text};
    if (const auto* fetch = std::get_if<flood::Fetch>(&order->request))
      asked_[{peer.self(), order->id}] = {now, fetch->title};
    say(peer, story_.ordered(now, order->request));
  }
  const auto* in = std::get_if<Received<flood::Message>>(&event);
  const auto* chunk = in == nullptr ? nullptr : std::get_if<flood::Chunk>(&in->message);
  const flood::FileFinished* unasked = nullptr;  // its order went with a crash
  for (const auto& effect : effects) {
    if (chunk != nullptr && std::holds_alternative<Persist<flood::Record>>(effect))
      senders_[{peer.self(), chunk->file}].insert(in->from.value());
    if (const auto* notify = std::get_if<Notify<flood::Notice>>(&effect)) {
      noticed(peer, notify->notice);
      if (const auto* whole = std::get_if<flood::FileFinished>(&notify->notice)) unasked = whole;
    }
    if (const auto* answer = std::get_if<Answer<flood::Reply>>(&effect)) {
      answered(now, peer, *answer);
      unasked = nullptr;
    }
  }
  if (unasked == nullptr) return;
  const flood::Listing file = offered_as(peer, unasked->file);
  say(peer, story_.fetched({now, now}, file.title, file.size,
                           std::exchange(senders_[{peer.self(), file.file}], {})));
}

void FloodNews::noticed(const flood::Flood& peer, const flood::Notice& notice) {
  const auto* source = std::get_if<flood::SourceDropped>(&notice);
  if (source != nullptr && !story_.has_workload())
    say(peer,
        fmt::format("takes no more from n{}: {}", source->peer.value(), name_of(source->flaw)));
  if (!is_small_) return;
  if (const auto* later = std::get_if<flood::FoundLater>(&notice))
    say(peer, fmt::format("hears of {} at n{} as well", later->source.file.title,
                          later->source.owner.value()));
  if (const auto* joined = std::get_if<flood::NeighbourJoined>(&notice))
    say(peer, FloodStory::neighbour(joined->peer.value(), true));
  if (const auto* lost = std::get_if<flood::NeighbourLost>(&notice))
    say(peer, FloodStory::neighbour(lost->peer.value(), false));
}

void FloodNews::answered(Instant now, const flood::Flood& peer,
                         const Answer<flood::Reply>& answer) {
  const auto order = asked_.extract({peer.self(), answer.id});
  if (!order) return;
  const auto& [at, text] = order.mapped();
  if (const auto* no = std::get_if<flood::Refused>(&answer.reply))
    say(peer, story_.gave_up({at, now}, text, no->why));
  if (const auto* whole = std::get_if<flood::Fetched>(&answer.reply))
    say(peer, story_.fetched({at, now}, text, offered_as(peer, whole->file).size,
                             std::exchange(senders_[{peer.self(), whole->file}], {})));
  if (const auto* found = std::get_if<flood::Found>(&answer.reply)) {
    FloodStory::Peers owners;
    for (const flood::Source& source : found->sources) owners.insert(source.owner.value());
    say(peer, story_.found({at, now}, text, owners));
  }
}

void FloodNews::say(const flood::Flood& peer, const std::string& words) {
  if (words.empty()) return;
  line_ += line_.empty() ? fmt::format("n{} ", peer.self().value()) : "; ";
  line_ += words;
}

}  // namespace lockstep::sim
