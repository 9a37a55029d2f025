#include "node/store/sharded_backup.hpp"

#include <algorithm>
#include <string>

#include "core/wire/codec.hpp"

namespace lockstep::node {

using CutStatus = groups::CutReader::Status;

bool ShardedBackup::is_active(Instant now) const {
  return reader_.status() != CutStatus::ended && now < asked_at_ + seconds(10);
}

void ShardedBackup::read(Instant now, const kv::ReadBackup& asked, Done done) {
  if (asked.backup != name_ || asked.part != parts_ || done_) return done(kv::Stale{});
  done_ = std::move(done);
  asked_at_ = now;
  if (now >= kept_at_ + seconds(1)) {
    kept_at_ = now;
    reader_.keep();
  }
  advance();
}

void ShardedBackup::advance() {
  if (is_fetching_) return;
  if (reader_.status() == CutStatus::ready && done_ && is_system_read_) reader_.read();
  const CutStatus status = reader_.status();
  if (status == CutStatus::ended) {
    if (done_) std::exchange(done_, {})(parts_ == 0 ? kv::Reply(kv::Busy{}) : kv::Stale{});
    // A scan that is left open would block the next attempt.
    if (system_parts_ > 0 && !is_system_read_) fetch_system_part();
  } else if (status == CutStatus::paused) {
    system_part_ ? reader_.resume() : fetch_system_part();
  } else if (status == CutStatus::ready && done_) {
    const auto part = std::exchange(system_part_, std::nullopt);
    part ? reply_with_system_part(*part) : fetch_system_part();
  } else if (status == CutStatus::has_part) {
    reply_with(reader_.take_part(), false);
  } else if (status == CutStatus::complete) {
    reader_.end();
    reply_with({}, true);
  }
  send_requests();
}

void ShardedBackup::send_requests() {
  for (groups::Request& request : reader_.take_requests()) {
    const auto* const call = std::get_if<groups::CutCall>(&request);
    const bool is_awaited = call == nullptr || call->step <= groups::CutStep::read;
    ask_groups_(std::move(request), [self = shared_from_this(), is_awaited](groups::Reply&& reply) {
      if (!is_awaited) return;
      std::holds_alternative<groups::Unanswered>(reply) ? self->reader_.end()
                                                        : self->reader_.hear(reply);
      self->advance();
    });
  }
}

void ShardedBackup::fetch_system_part() {
  is_fetching_ = true;
  read_system_(system_parts_++, [self = shared_from_this()](std::optional<kv::Reply>&& reply) {
    auto* const part = reply ? std::get_if<kv::BackupPart>(&*reply) : nullptr;
    self->is_fetching_ = false;
    self->is_system_read_ = part == nullptr || part->state.empty();
    if (part == nullptr)
      self->reader_.end();
    else
      self->system_part_ = std::move(*part);
    self->advance();
  });
}

void ShardedBackup::reply_with_system_part(const kv::BackupPart& part) {
  index_ = std::max(part.index, reader_.merged().revision());
  term_ = part.term;
  auto saved = wire::decode<std::vector<kv::Saved>>(part.state.view()).value();
  reader_.merged().filter_system(saved);
  reply_with(saved, false);
}

void ShardedBackup::reply_with(const std::vector<kv::Saved>& part, bool is_last) {
  std::string bytes;
  if (!is_last) wire::encode(part, bytes);
  ++parts_;
  std::exchange(done_, {})(kv::BackupPart{index_, term_, std::move(bytes)});
}

}  // namespace lockstep::node
