// Transfers: which fetches may download, and which may search.
//
// A fetch that has no working source is parked: it gives up its slot, and goes on looking for a
// source. When it finds one, it gets a free slot before the fetches in the queue do.
#include <algorithm>

#include "core/flood/transfers.hpp"

namespace lockstep::flood {
namespace {

constexpr std::size_t most_parked = 256;  // each may keep a file open

}  // namespace

bool Transfers::needs_slot(const Fetching& fetching) const {
  if (!fetching.parked && (fetching.finishing || fetching.writing > 0)) return true;
  if (!fetching.verified && fetching.parked) return false;
  if (!fetching.verified && fetching.suppliers.empty())
    return fetching.in_vain == 0 && fetching.shunned.empty();
  return std::any_of(fetching.suppliers.begin(), fetching.suppliers.end(), [&](const auto& each) {
    const auto& [node, supplier] = each;
    if (paces_.find(node)->is_silent() || !fetching.may_gain_from(supplier)) return false;
    return supplier.has || (!fetching.parked && supplier.missed == 0);
  });
}

std::size_t Transfers::slots_taken() const {
  return static_cast<std::size_t>(std::count_if(fetching_.begin(), fetching_.end(),
                                                [](const Fetching& each) { return !each.parked; }));
}

bool Transfers::has_free_slot() const {
  return slots_taken() < config_.max_fetches &&
         fetching_.size() < config_.max_fetches + most_parked;
}

void Transfers::begin_queued(Instant now, Out& out) {
  if (is_paused_) return;
  for (Fetching& fetching : fetching_) fetching.parked = fetching.parked || !needs_slot(fetching);
  std::size_t taken = slots_taken();
  for (Fetching& fetching : fetching_) {
    if (taken >= config_.max_fetches || !fetching.parked || !needs_slot(fetching)) continue;
    fetching.parked = false;
    ++taken;
  }
  while (!queued_.empty() && has_free_slot()) {
    const auto [request, wanted] = std::move(queued_.front());
    queued_.erase(queued_.begin());
    fetch(now, request, wanted, out);
  }
}

// The fetch that has waited longest for a search; fetching_.size() if none may search. Parked
// fetches take turns, so that they do not use up the queries that the neighbours allow.
std::size_t Transfers::next_to_search() const {
  const auto searching = std::count_if(fetching_.begin(), fetching_.end(), [](const auto& each) {
    return each.parked && each.searching;
  });
  const bool parked_may = searching < std::int64_t{config_.max_fetches};
  std::size_t next = fetching_.size();
  for (std::size_t place = 0; place < fetching_.size() && !is_paused_; ++place) {
    const Fetching& each = fetching_[place];
    if (!each.search_at || each.searching || each.finishing || (each.parked && !parked_may))
      continue;
    if (next == fetching_.size() || each.search_at < fetching_[next].search_at) next = place;
  }
  return next;
}

std::optional<std::string> Transfers::wants_search(Instant now) {
  const std::size_t place = next_to_search();
  if (place >= fetching_.size() || fetching_[place].search_at > now) return std::nullopt;
  Fetching& fetching = fetching_[place];
  fetching.search_at.reset();
  fetching.searching = true;
  return fetching.title;
}

void Transfers::search_later(Instant now, const std::string& title) {
  const std::size_t place = place_of(title);
  if (place >= fetching_.size()) return;
  fetching_[place].searching = false;
  fetching_[place].search_at = now + config_.retry;
}

void Transfers::set_disk_full(Instant now, bool is_full) {
  const bool resumes = is_paused_ && !is_full;
  is_paused_ = is_full;
  if (!resumes) return;
  for (auto& [node, pace] : paces_) pace.resume(now);
  for (Fetching& fetching : fetching_) {
    for (auto& [node, supplier] : fetching.suppliers) supplier.map_until.reset();
  }
}

}  // namespace lockstep::flood
