#include "sim/protocols/flood/requests.hpp"

#include <algorithm>

namespace lockstep::sim {
namespace {

bool is_fetching(const flood::Flood& peer, const std::string& title) {
  return std::ranges::count(peer.transfers().fetching(), title, &flood::Fetching::title) > 0 ||
         std::ranges::any_of(peer.transfers().queued(),
                             [&](const auto& entry) { return entry.second.title == title; });
}

bool ends_search(const flood::Out& effects, flood::QueryId query) {
  return std::ranges::any_of(effects, [&](const auto& effect) {
    const auto* notify = std::get_if<Notify<flood::Notice>>(&effect);
    const auto* ended = notify ? std::get_if<flood::SearchEnded>(&notify->notice) : nullptr;
    return ended != nullptr && ended->query == query;
  });
}

}  // namespace

void FloodRequests::stepped(Instant now, const flood::Flood& peer,
                            const Event<flood::Alphabet>& event, const flood::Out& effects) {
  if (const auto* in = std::get_if<Received<flood::Message>>(&event)) {
    if (const auto* hit = std::get_if<flood::Hit>(&in->message)) received(now, peer, *hit, effects);
  } else if (const auto* request = std::get_if<Requested<flood::Request>>(&event)) {
    asked(now, peer, *request);
  } else if (std::holds_alternative<Started<flood::Record>>(event)) {
    started(now, peer);
  }
  for (const auto& effect : effects) {
    if (const auto* send = std::get_if<Send<flood::Message>>(&effect)) {
      sent(send->message);
    } else if (const auto* notify = std::get_if<Notify<flood::Notice>>(&effect)) {
      noticed(now, peer, notify->notice);
    } else if (const auto* answer = std::get_if<Answer<flood::Reply>>(&effect)) {
      answered(now, peer, *answer);
    } else if (const auto* persist = std::get_if<Persist<flood::Record>>(&effect)) {
      // A fetch that a restart has resumed gives up without an answer.
      for (const flood::Record& record : persist->records) {
        if (const auto* withdrawn = std::get_if<flood::Withdrawn>(&record))
          note_failure(now, peer, withdrawn->title);
      }
    }
  }
}

void FloodRequests::crashed(NodeId node) {
  const auto is_of_node = [&](const auto& entry) { return entry.first.first == node; };
  std::erase_if(open_searches_, is_of_node);
  std::erase_if(open_fetches_, is_of_node);
  tally_.crashed(node);
}

void FloodRequests::started(Instant now, const flood::Flood& peer) {
  for (const flood::Listing& listing : peer.index().files()) {
    owners_.emplace(peer.self(), listing.file);
    tally_.fetch_finished(now, peer.self(), listing.title);
  }
  for (const flood::Fetching& fetching : peer.transfers().fetching()) {
    if (fetching.file) owners_.emplace(peer.self(), *fetching.file);
    tally_.fetch_progressed(now, peer.self(), fetching.title);
  }
}

void FloodRequests::asked(Instant now, const flood::Flood& peer,
                          const Requested<flood::Request>& asked) {
  const RequestKey key{peer.self(), asked.id};
  if (const auto* search = std::get_if<flood::Search>(&asked.request)) {
    open_searches_[key] = tally_.search_asked(now, peer.self(), search->text,
                                              peer.index().find(search->text) != nullptr);
  } else if (const auto* fetch = std::get_if<flood::Fetch>(&asked.request)) {
    open_fetches_[key] = fetch->title;
    tally_.fetch_asked(now, peer.self(), fetch->title, peer.index().find(fetch->title) != nullptr);
  } else if (const auto* unshare = std::get_if<flood::Unshare>(&asked.request)) {
    if (!is_fetching(peer, unshare->title)) tally_.fetch_cancelled(peer.self(), unshare->title);
  }
}

// A hit also counts after the answer, for as long as the searching peer listens.
void FloodRequests::received(Instant now, const flood::Flood& peer, const flood::Hit& hit,
                             const flood::Out& effects) {
  const auto number = search_of_query_.find(hit.query);
  if (number == search_of_query_.end() || peer.directory().away()) return;
  if (!peer.searches().request_of(hit.query) && !ends_search(effects, hit.query)) return;
  const bool is_true = std::ranges::any_of(hit.files, [&](const flood::Listing& listing) {
    return owners_.contains({hit.owner, listing.file});
  });
  auto& first = tally_.search(number->second).first_true_hit;
  if (is_true && !first) first = now;
}

void FloodRequests::sent(const flood::Message& message) {
  const auto* query = std::get_if<flood::Query>(&message);
  const auto* hit = std::get_if<flood::Hit>(&message);
  if (query == nullptr && hit == nullptr) return;
  const auto number = search_of_query_.find(query != nullptr ? query->id : hit->query);
  if (number != search_of_query_.end()) ++tally_.search(number->second).messages;
}

void FloodRequests::noticed(Instant now, const flood::Flood& peer, const flood::Notice& notice) {
  const NodeId self = peer.self();
  if (const auto* query = std::get_if<flood::QueryStarted>(&notice)) {
    const auto request = peer.searches().request_of(query->query);
    const auto search = request ? open_searches_.find({self, *request}) : open_searches_.end();
    if (search != open_searches_.end()) search_of_query_[query->query] = search->second;
  } else if (const auto* began = std::get_if<flood::FetchBegan>(&notice)) {
    owners_.emplace(self, began->file);
  } else if (const auto* progress = std::get_if<flood::Progress>(&notice)) {
    for (const flood::Fetching& fetching : peer.transfers().fetching()) {
      if (fetching.file == progress->file) tally_.fetch_progressed(now, self, fetching.title);
    }
    // Their turn comes nearer.
    for (const auto& [request, fetch] : peer.transfers().queued())
      tally_.fetch_progressed(now, self, fetch.title);
  } else if (const auto* finished = std::get_if<flood::FileFinished>(&notice)) {
    for (const flood::Listing& listing : peer.index().files()) {
      if (listing.file == finished->file) tally_.fetch_finished(now, self, listing.title);
    }
  }
}

void FloodRequests::answered(Instant now, const flood::Flood& peer,
                             const Answer<flood::Reply>& answer) {
  const RequestKey key{peer.self(), answer.id};
  if (const auto search = open_searches_.extract(key))
    tally_.search(search.mapped()).result = result_of(answer.reply);
  const auto fetch = open_fetches_.extract(key);
  if (!fetch) return;
  if (std::holds_alternative<flood::Fetched>(answer.reply)) {
    tally_.fetch_finished(now, peer.self(), fetch.mapped());
  } else {
    note_failure(now, peer, fetch.mapped());
  }
}

// A second request for a file that is on its way is refused, but the fetch goes on.
void FloodRequests::note_failure(Instant now, const flood::Flood& peer, const std::string& title) {
  if (!is_fetching(peer, title)) tally_.fetch_failed(now, peer.self(), title);
}

FloodTally::SearchResult FloodRequests::result_of(const flood::Reply& reply) const {
  using enum FloodTally::SearchResult;
  const auto* found = std::get_if<flood::Found>(&reply);
  if (found == nullptr) return refused;
  if (found->sources.empty()) return nothing;
  const bool is_true = std::ranges::any_of(found->sources, [&](const flood::Source& source) {
    return owners_.contains({source.owner, source.file.file});
  });
  return is_true ? true_source : false_sources;
}

}  // namespace lockstep::sim
