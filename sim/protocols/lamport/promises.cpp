#include "sim/protocols/lamport/promises.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/text/to_text.hpp"

namespace lockstep::sim {

using lamport::Origin;
using lamport::Stamp;

void LamportPromises::posted(const Origin& origin) {
  posts_.try_emplace(origin, Post{latest_acknowledged_, {}, {}, {}});
}

void LamportPromises::stamped(const Origin& origin, Stamp stamp) {
  Post& post = posts_[origin];
  if (post.first_stamp && post.stamp.value_or(*post.first_stamp) <= horizon_)
    post.renewals.push_back(stamp);
  post.first_stamp = std::min(post.first_stamp.value_or(stamp), stamp);
}

void LamportPromises::dropped(Stamp horizon) { horizon_ = std::max(horizon_, horizon); }

void LamportPromises::acknowledged(const Origin& origin, Stamp stamp) {
  see(origin, stamp, stamp);
  latest_acknowledged_ = std::max(latest_acknowledged_, stamp);
}

void LamportPromises::read(Stamp after, const lamport::Messages& page) {
  if (page.missed && !page.entries.empty()) after = page.entries.front().stamp;
  for (const lamport::Entry& entry : page.entries) {
    if (see(entry.origin, entry.stamp, after)) after = entry.stamp;
  }
}

void LamportPromises::outlived(const Origin& origin, Stamp oldest) {
  if (posts_[origin].predecessor < oldest) return;
  breaches_.push_back({"dropped too early", to_text(origin) + " is dropped before the message at " +
                                                to_text(oldest) + ", which was in the log first"});
}

bool LamportPromises::see(const Origin& origin, Stamp stamp, Stamp after) {
  Post& post = posts_[origin];
  if (stamp <= post.predecessor) {
    breaches_.push_back({"real-time order", to_text(origin) + " has " + to_text(stamp) +
                                                ", but was posted after the acknowledgement of " +
                                                to_text(post.predecessor)});
  }
  if (std::ranges::count(post.renewals, stamp) > 0) return false;
  if (const auto before = std::exchange(post.stamp, stamp); before && *before != stamp) {
    breaches_.push_back({"stamp changes", "clients see " + to_text(origin) + " at " +
                                              to_text(*before) + " and at " + to_text(stamp)});
  }
  const auto place = seen_.try_emplace(stamp, after).first;
  place->second = std::min(place->second, after);
  for (const auto later : {place, std::next(place)}) {
    if (later == seen_.begin() || later == seen_.end() || std::prev(later)->first <= later->second)
      continue;
    breaches_.push_back({"reader skips", "a reader goes from " + to_text(later->second) + " to " +
                                             to_text(later->first) + ", and is not told of " +
                                             to_text(std::prev(later)->first)});
  }
  return true;
}

std::vector<LamportPromises::Breach> LamportPromises::take_breaches() {
  return std::exchange(breaches_, {});
}

}  // namespace lockstep::sim
