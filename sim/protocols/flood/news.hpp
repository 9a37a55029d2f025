// FloodNews: what a step of a simulated peer adds to the story of its run.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "core/flood/flood.hpp"
#include "sim/protocols/flood/story.hpp"

namespace lockstep::sim {

class FloodNews {
 public:
  FloodNews(const FloodSetup& setup, std::uint32_t nodes) : story_(setup), is_small_(nodes <= 5) {}

  void stepped(Instant now, const flood::Flood& peer, const Event<flood::Alphabet>& event,
               const flood::Out& effects);
  // Of the latest step; mostly nothing.
  [[nodiscard]] std::string take() { return std::exchange(line_, {}); }

 private:
  void noticed(const flood::Flood& peer, const flood::Notice& notice);
  void answered(Instant now, const flood::Flood& peer, const Answer<flood::Reply>& answer);
  void say(const flood::Flood& peer, const std::string& words);

  FloodStory story_;
  bool is_small_;  // among more peers, starts and neighbours would crowd out all else
  std::map<std::pair<NodeId, RequestId>, std::pair<Instant, std::string>> asked_;  // when, for what
  std::map<std::pair<NodeId, flood::FileId>, FloodStory::Peers> senders_;
  std::string line_;
};

}  // namespace lockstep::sim
