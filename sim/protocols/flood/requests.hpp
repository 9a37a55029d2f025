// FloodRequests: follows the searches and fetches of simulated peers through their steps, and
// reports them to a FloodTally. Unlike a searching peer, it knows who really has a file.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/flood/flood.hpp"
#include "sim/protocols/flood/tally.hpp"

namespace lockstep::sim {

class FloodRequests {
 public:
  // `setup` outlives this.
  FloodRequests(const flood::Config& config, const FloodSetup& setup) : tally_(config, setup) {}

  void stepped(Instant now, const flood::Flood& peer, const Event<flood::Alphabet>& event,
               const flood::Out& effects);
  void crashed(NodeId node);
  [[nodiscard]] const FloodTally& tally() const { return tally_; }

 private:
  using RequestKey = std::pair<NodeId, RequestId>;

  void started(Instant now, const flood::Flood& peer);
  void asked(Instant now, const flood::Flood& peer, const Requested<flood::Request>& asked);
  void received(Instant now, const flood::Flood& peer, const flood::Hit& hit,
                const flood::Out& effects);
  void sent(const flood::Message& message);
  void noticed(Instant now, const flood::Flood& peer, const flood::Notice& notice);
  void answered(Instant now, const flood::Flood& peer, const Answer<flood::Reply>& answer);
  void note_failure(Instant now, const flood::Flood& peer, const std::string& title);
  [[nodiscard]] FloodTally::SearchResult result_of(const flood::Reply& reply) const;

  FloodTally tally_;
  std::map<RequestKey, std::size_t> open_searches_;  // their numbers in the tally
  std::map<flood::QueryId, std::size_t> search_of_query_;
  std::map<RequestKey, std::string> open_fetches_;     // the names of their files
  std::set<std::pair<NodeId, flood::FileId>> owners_;  // of a file or a part of it, at any time
};

}  // namespace lockstep::sim
