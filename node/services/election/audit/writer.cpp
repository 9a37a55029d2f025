#include "node/services/election/audit/writer.hpp"

#include <signal.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "net/driver/signals_blocked.hpp"
#include "node/system/wall_clock.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t most_at_once = 1000;  // events of one transaction

std::chrono::nanoseconds as_chrono(Duration time) { return std::chrono::nanoseconds(time.ns()); }

}  // namespace

struct AuditWriter::Work {
  Work(AuditDatabase opened, const Options& chosen, Tell teller)
      : database(std::move(opened)), options(chosen), tell(std::move(teller)) {
    end = audit::Trail(database->trail().snapshot());
    written = end.last();
    files = database->files();
  }

  void run();
  bool write(const std::vector<audit::Event>& batch, AuditDatabase::Limits within);
  void say(std::string_view sentence);
  void push(const audit::Event& event) {
    end.take(event);
    queue.push_back(event);
  }

  std::optional<AuditDatabase> database;  // the thread's, which closes it
  const Options options;

  std::mutex telling;  // held while `tell` runs; before `mutex`, never inside it
  Tell tell;           // empty once nobody listens

  std::mutex mutex;  // of what follows
  std::condition_variable some;
  std::condition_variable ended;
  std::deque<audit::Event> queue;
  audit::Trail end;  // after file and queue
  audit::Sequence written;
  std::optional<AuditFiles> files;  // that have those events; none: they are not in place
  std::uint64_t dropped = 0, restored = 0;
  bool behind = false;
  std::string problem;
  AuditDatabase::Limits limits;
  bool may_drop = false;  // there may be more beyond them
  bool stopping = false;
  bool done = false;
};

void AuditWriter::Work::say(std::string_view sentence) {
  const std::lock_guard quiet(telling);
  if (tell) tell(sentence);
}

void AuditWriter::Work::run() {
  std::chrono::steady_clock::time_point next_drop;
  std::unique_lock lock(mutex);
  for (;;) {
    some.wait_for(lock, as_chrono(options.retry),
                  [&] { return stopping || may_drop || !queue.empty(); });
    // An idle writer only looks at its files, and at the limits once an hour.
    const auto now = std::chrono::steady_clock::now();
    const bool drops = may_drop || !queue.empty() || !problem.empty() || now >= next_drop;
    if (drops) next_drop = now + std::chrono::hours(1);
    may_drop = false;
    const AuditDatabase::Limits within = drops ? limits : AuditDatabase::Limits{};
    const auto size = static_cast<std::ptrdiff_t>(std::min(queue.size(), most_at_once));
    const std::vector<audit::Event> batch(queue.begin(), queue.begin() + size);
    const bool last_attempt = stopping;
    lock.unlock();
    const bool good = write(batch, within);
    lock.lock();
    if (good) {
      queue.erase(queue.begin(), queue.begin() + size);
      written = database->trail().last();
      if (last_attempt && queue.empty()) break;
    } else if (last_attempt) {
      break;
    } else {
      some.wait_for(lock, as_chrono(options.retry), [&] { return stopping; });
    }
  }
  lock.unlock();
  database.reset();
  lock.lock();
  done = true;
  ended.notify_all();
}

bool AuditWriter::Work::write(const std::vector<audit::Event>& batch,
                              AuditDatabase::Limits within) {
  std::string reason, restoration;
  bool is_in_place = false, appended = false, dropped_some = false;
  try {
    restoration = database->keep_in_place();
    is_in_place = true;
    database->append(batch);
    appended = true;
    dropped_some = database->drop_oldest(within, wall_clock());
  } catch (const std::exception& error) {
    reason = error.what();
  }
  std::unique_lock lock(mutex);
  const bool other = problem != reason;
  problem = reason;
  may_drop = may_drop || dropped_some;
  files = is_in_place ? std::optional(database->files()) : std::nullopt;
  restored += restoration.empty() ? 0 : 1;
  lock.unlock();
  if (!restoration.empty()) say(restoration);
  if (other)
    say(reason.empty() ? "writing to the audit database has resumed"
                       : "the audit database cannot be written: " + reason);
  return appended;
}

AuditWriter::AuditWriter(AuditDatabase database, Options options, Tell tell)
    : work_(std::make_shared<Work>(std::move(database), options, std::move(tell))) {
  const net::SignalsBlocked none;
  std::thread([work = work_] { work->run(); }).detach();
}

AuditWriter::~AuditWriter() {
  {
    std::unique_lock lock(work_->mutex);
    work_->stopping = true;
    work_->some.notify_one();
    (void)work_->ended.wait_for(lock, as_chrono(work_->options.patience),
                                [&] { return work_->done; });
  }
  const std::lock_guard quiet(work_->telling);
  work_->tell = nullptr;
}

void AuditWriter::record(const audit::Event& event) {
  {
    const std::lock_guard lock(work_->mutex);
    if (event.sequence <= work_->end.last()) return;
    const bool room = work_->queue.size() < work_->options.most_events;
    if (room && work_->end.followed_by(event)) {
      work_->push(event);
      work_->some.notify_one();
      return;
    }
    ++work_->dropped;
    if (std::exchange(work_->behind, true)) return;
  }
  work_->say("the audit database is behind from event " + std::to_string(event.sequence.value()) +
             " on, until it catches up from the node's records");
}

void AuditWriter::limit(AuditDatabase::Limits limits) {
  const std::lock_guard lock(work_->mutex);
  work_->limits = limits;
  work_->may_drop = true;
  work_->some.notify_one();
}

std::string AuditWriter::catch_up(const std::vector<audit::Event>& events,
                                  const audit::Snapshot* base) {
  const std::lock_guard lock(work_->mutex);
  const audit::Trail& end = work_->end;
  const auto later = [](audit::Sequence sequence, const audit::Event& event) {
    return sequence < event.sequence;
  };
  auto from = std::upper_bound(events.begin(), events.end(), end.last(), later);
  const std::string last = std::to_string(end.last().value());
  if (end.last() != audit::Sequence() && (base == nullptr || *base != end.snapshot())) {
    if (from == events.begin() || std::prev(from)->sequence != end.last())
      return "the file ends with event " + last + ", which the node's records do not have";
    if (hash_of(*std::prev(from)) != end.head())
      return "event " + last + " in the file differs from the node's records";
  }
  audit::Trail trial = end;
  for (auto event = from; event != events.end(); ++event) {
    if (!trial.followed_by(*event))
      return "event " + std::to_string(event->sequence.value()) +
             " of the node's records does not follow event " + std::to_string(trial.last().value());
    trial.take(*event);
  }
  for (; from != events.end(); ++from) work_->push(*from);
  work_->behind = false;
  work_->some.notify_one();
  return {};
}

audit::Sequence AuditWriter::next() const {
  const std::lock_guard lock(work_->mutex);
  return work_->end.last().next();
}

bool AuditWriter::holds(audit::Sequence event) const {
  const std::lock_guard lock(work_->mutex);
  return event <= work_->written && work_->files &&
         work_->files->state() == AuditFiles::State::in_place;
}

AuditWriter::Status AuditWriter::status() const {
  const std::lock_guard lock(work_->mutex);
  return {work_->written, work_->queue.size(), work_->dropped,
          work_->behind,  work_->problem,      work_->restored};
}

}  // namespace lockstep::node
