#include "core/groups/log_shares.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::groups {

void LogShares::end(GroupId group) {
  shares_.erase(group);
  find_oldest();
}

void LogShares::restart(GroupId group) {
  Share& share = shares_.at(group);
  share = {{}, {}, {}, share.kept.front()};
}

bool LogShares::is_down(GroupId group) const {
  return std::find(waiting_.begin(), waiting_.end(), group) == waiting_.end();
}

void LogShares::wrote(GroupId group, std::uint64_t bytes) {
  waiting_.push_back(group);
  shares_[group].kept.push_back({RecordSeq(durable_.value() + waiting_.size()), bytes_});
  bytes_ += bytes;
}

FlatMap<GroupId, RecordSeq> LogShares::persisted(RecordSeq upto) {
  check(upto.value() <= durable_.value() + waiting_.size(), "what is durable was written");
  FlatMap<GroupId, RecordSeq> told;
  for (; durable_ < upto; ++durable_, waiting_.pop_front())
    told[waiting_.front()] = ++shares_[waiting_.front()].durable;
  return told;
}

LogShares::Place LogShares::oldest_of(const Share& share) const {
  if (share.released == RecordSeq{}) return share.start;
  if (!share.kept.empty()) return share.kept.front();
  return {RecordSeq(durable_.value() + waiting_.size() + 1), bytes_};
}

void LogShares::release(GroupId group, RecordSeq below) {
  Share& share = shares_[group];
  if (below <= share.released) return;
  const std::uint64_t count = below.value() - std::max<std::uint64_t>(share.released.value(), 1);
  check(count <= share.kept.size(), "what is released was written");
  share.kept.erase(share.kept.begin(), share.kept.begin() + static_cast<std::ptrdiff_t>(count));
  share.released = below;
  find_oldest();
}

void LogShares::find_oldest() {
  released_ = RecordSeq(durable_.value() + waiting_.size() + 1);
  for (const auto& one : shares_) released_ = std::min(released_, oldest_of(one.second).in_log);
}

std::uint64_t LogShares::bytes_kept_by(GroupId group) const {
  const Share* const share = shares_.find(group);
  return share == nullptr ? 0 : bytes_ - oldest_of(*share).offset;
}

}  // namespace lockstep::groups
