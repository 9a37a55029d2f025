#include "sim/protocols/flood/story.hpp"

#include <fmt/format.h>

#include "sim/world/trace/story.hpp"

namespace lockstep::sim {

constexpr std::int64_t smallest_crowd = 10;

FloodStory::FloodStory(const FloodSetup& setup) {
  for (const FloodOrder& order : setup.orders) {
    if (order.is_generated) {
      generated_.insert(order.at);
    } else if (!std::holds_alternative<flood::Unshare>(order.request)) {
      ++crowds_[order.at].size;
    }
  }
  std::erase_if(crowds_, [](const auto& each) { return each.second.size < smallest_crowd; });
}

std::string FloodStory::ordered(Instant at, const flood::Request& request) const {
  if (crowds_.contains(at) || generated_.contains(at)) return {};
  if (const auto* fetch = std::get_if<flood::Fetch>(&request)) return "fetches " + fetch->title;
  const auto* search = std::get_if<flood::Search>(&request);
  if (search == nullptr) return {};
  return fmt::format("searches for {}{}{}", search->text,
                     search->by == flood::By::words ? ", by words" : "",
                     search->everywhere ? ", everywhere" : "");
}

std::string FloodStory::found(Times times, const std::string& text, const Peers& owners) {
  if (generated_.contains(times.ordered)) return {};
  return (owners.empty() ? "finds nobody with " + text : "finds " + text + " at " + names(owners)) +
         count(times, true);
}

std::string FloodStory::fetched(Times times, const std::string& title, std::uint64_t size,
                                const Peers& senders) {
  if (generated_.contains(times.ordered)) return {};
  const std::string way =
      senders.empty() ? "" : fmt::format(": {} bytes from {}", size, names(senders));
  return "has " + title + " whole and offers it" + way + count(times, true);
}

std::string FloodStory::gave_up(Times times, const std::string& what, const std::string& why) {
  if (generated_.contains(times.ordered)) return {};
  return "gives up " + what + ": " + why + count(times, false);
}

std::string FloodStory::offers(std::uint64_t files) {
  return fmt::format("has indexed {} file{}", files, files == 1 ? "" : "s");
}

std::string FloodStory::neighbour(std::uint64_t peer, bool joined) {
  return fmt::format("{} n{}", joined ? "has a neighbour," : "loses its neighbour", peer);
}

std::string FloodStory::names(const Peers& peers) {
  std::string text;
  for (const auto id : peers) text += fmt::format("{}n{}", text.empty() ? "" : " ", id);
  return text;
}

std::string FloodStory::count(Times times, bool succeeded) {
  const auto place = crowds_.find(times.ordered);
  if (place == crowds_.end()) return {};
  Crowd& crowd = place->second;
  const Duration took = times.ended - times.ordered;
  crowd.waited = crowd.waited + took;
  if (succeeded) ++crowd.succeeded;
  if (++crowd.ended != crowd.size) return {};
  return fmt::format("; of {} operations at once {} succeeded within {}, in {} on average",
                     crowd.size, crowd.succeeded, rounded(took),
                     rounded(crowd.waited / crowd.size));
}

}  // namespace lockstep::sim
