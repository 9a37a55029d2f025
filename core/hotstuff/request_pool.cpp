#include "core/hotstuff/request_pool.hpp"

#include <utility>

namespace lockstep::hotstuff {
inline namespace built_in {

void RequestPool::put(Entry entry) {
  const Place last = queue_.empty() ? 0 : queue_.rbegin()->first;
  const Place place = by_lane_.try_emplace(entry.lane, last + 1).first->second;
  Entry& stored = queue_.try_emplace(queue_.end(), place)->second;
  if (stored.digest) by_digest_.erase(*stored.digest);
  stored = std::move(entry);
  if (stored.digest) by_digest_[*stored.digest] = place;
}

void RequestPool::erase(quorum::Lane lane) {
  const auto place = by_lane_.extract(lane);
  if (!place) return;
  const auto entry = queue_.extract(place.mapped());
  if (const auto& digest = entry.mapped().digest) by_digest_.erase(*digest);
}

const RequestPool::Entry* RequestPool::find(quorum::Lane lane) const {
  const auto found = by_lane_.find(lane);
  return found == by_lane_.end() ? nullptr : &queue_.at(found->second);
}

const RequestPool::Entry* RequestPool::find(const Hash& digest) const {
  const auto found = by_digest_.find(digest);
  return found == by_digest_.end() ? nullptr : &queue_.at(found->second);
}

std::vector<quorum::Lane> RequestPool::lanes() const {
  std::vector<quorum::Lane> lanes;
  lanes.reserve(queue_.size());
  for (const auto& [place, entry] : queue_) lanes.push_back(entry.lane);
  return lanes;
}

std::vector<std::string> RequestPool::batch(const std::set<std::string_view>& proposed,
                                            std::size_t count, std::size_t bytes) const {
  std::vector<std::string> commands;
  std::size_t used = 0;
  for (const auto& [place, entry] : queue_) {
    if (proposed.contains(entry.command)) continue;
    used += entry.command.size();
    if (commands.size() == count || (used > bytes && !commands.empty())) break;
    commands.push_back(entry.command);
  }
  return commands;
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
