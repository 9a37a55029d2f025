#include "node/services/messages/recovery.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

#include "core/lamport/extensions.hpp"
#include "core/lamport/log.hpp"
#include "core/lamport/records.hpp"
#include "node/services/records.hpp"

namespace lockstep::node {
namespace {

class MessageLoader {
 public:
  MessageLoader(const net::MachineLog& log, const lamport::Config& config)
      : log_(log), config_(config), count_(log.recovered_count()), bytes_(log.recovered_bytes()) {}

  RecoveredMessages run(std::uint64_t memory) && {
    // A start holds the messages twice, and the other services need memory too.
    const std::uint64_t room = memory / 4;
    read_summary();
    if (weight() > room) measure();
    const bool has_retention = summary_.roster.names_folders();
    if (has_retention && is_too_large(room)) drop_oldest(room);
    constexpr std::uint64_t least_overhead = 256;
    net::require_memory("loading the message log", 2 * (bytes_ + least_overhead * count_), memory,
                        has_retention ? "set or lower messages.keep_bytes to drop old messages"
                                      : "remove messages.mode to start without the message log");
    load();
    if (found_.dropped > 0) {
      if (config_.mode == lamport::Mode::multicast) exclude_repeats();
      extend(summary_, extension_.agreement, extension_.horizon);
      found_.records.emplace_back(std::move(summary_));
    }
    return std::move(found_);
  }

 private:
  using Entry = lamport::Entry;
  using Record = lamport::Record;

  [[nodiscard]] std::uint64_t weight() const { return bytes_ + message_overhead * count_; }
  [[nodiscard]] bool is_too_large(std::uint64_t room) const {
    return config_.keep_bytes != 0 && weight() > room &&
           bytes_ + lamport::Log::entry_bytes * count_ > config_.keep_bytes;
  }
  [[nodiscard]] bool is_dropped(const Entry& entry) const {
    return lamport::Number() < entry.number &&
           entry.number <= lamport::count_of(summary_.dropped, entry.stamp.node);
  }
  void for_each_entry(const std::function<void(const Entry&)>& each) const {
    for_each_record<Record>(log_, [&](std::uint64_t /*place*/, const Record& record) {
      if (const auto* entry = std::get_if<Entry>(&record)) each(*entry);
    });
  }

  void read_summary() {
    std::vector<Record> latest;  // the newest Summary, and the clock bounds after it
    for_each_record<Record>(log_, [&](std::uint64_t place, Record& record) {
      if (std::holds_alternative<Entry>(record)) return;
      if (std::holds_alternative<lamport::Summary>(record)) {
        latest.clear();
        summary_place_ = place;
      }
      latest.push_back(std::move(record));
    });
    others_ = latest.size();
    summary_ = lamport::summary_in(latest);
    extension_ = take_extension(summary_, latest, config_.block);
    for (const Record& record : latest) {
      if (const auto* clock = std::get_if<lamport::ClockBound>(&record))
        summary_.bound = std::max(summary_.bound, clock->bound);
    }
  }

  // The horizon must not pass the committed messages, or it would hide later ones. Multicast mode
  // and earlier versions do not record which messages those are.
  void measure() {
    const lamport::View& view = extension_.agreement.committed;
    const bool has_view =
        config_.mode == lamport::Mode::replicated && !extension_.agreement.interrupted;
    count_ = bytes_ = 0;
    for_each_entry([&](const Entry& entry) {
      if (is_dropped(entry)) return;
      ++count_;
      bytes_ += entry.text.size();
      const NodeId stream = entry.stamp.node;
      if (!view.excludes(stream, entry.number) &&
          (!has_view || entry.number <= lamport::count_of(view.upto, stream)))
        droppable_ = std::max(droppable_, entry.stamp);
    });
  }

  // Drops no more than the memory requires. The state machine drops the rest when that is safe.
  void drop_oldest(std::uint64_t room) {
    struct Kept {
      lamport::Stamp stamp;
      lamport::Number number;
      std::uint64_t bytes = 0;
      bool operator<(const Kept& other) const { return other.stamp < stamp; }
    };
    std::priority_queue<Kept> kept;  // the oldest first
    lamport::Stamp horizon;
    count_ = bytes_ = 0;
    for_each_entry([&](const Entry& entry) {
      if (is_dropped(entry)) return;
      kept.push({entry.stamp, entry.number, entry.text.size()});
      ++count_;
      bytes_ += entry.text.size();
      for (; !kept.empty(); kept.pop()) {
        const Kept& oldest = kept.top();
        if (oldest.stamp > horizon && (oldest.stamp > droppable_ || !is_too_large(room))) break;
        horizon = std::max(horizon, oldest.stamp);
        summary_.dropped[oldest.stamp.node] = oldest.number;
        ++found_.dropped;
        --count_;
        bytes_ -= oldest.bytes;
      }
    });
    extension_.horizon = std::max(extension_.horizon, horizon);
  }

  void load() {
    std::vector<Record>& records = found_.records;
    records.reserve(count_ + others_ + 1);
    for_each_record<Record>(log_, [&](std::uint64_t place, Record& record) {
      const auto* entry = std::get_if<Entry>(&record);
      if (entry != nullptr ? is_dropped(*entry) : place < summary_place_)
        found_.skipped[records.size()] = place + 1 - records.size();
      else
        records.push_back(std::move(record));
    });
  }

  // Without the first entry of a message, a further one would pass for a new message.
  void exclude_repeats() {
    std::multimap<lamport::Origin, const Entry*> kept;
    for (const Record& record : found_.records) {
      if (const auto* entry = std::get_if<Entry>(&record)) kept.emplace(entry->origin, entry);
    }
    const lamport::Counts dropped_before = lamport::summary_in(found_.records).dropped;
    for_each_entry([&](const Entry& entry) {
      if (!is_dropped(entry) || entry.number <= lamport::count_of(dropped_before, entry.stamp.node))
        return;
      for (auto [next, end] = kept.equal_range(entry.origin); next != end; ++next) {
        const Entry& repeat = *next->second;
        extension_.agreement.committed.exclude({repeat.stamp.node, repeat.number, repeat.number});
      }
    });
  }

  const net::MachineLog& log_;
  const lamport::Config& config_;
  std::uint64_t count_, bytes_;  // of the messages to load, at most
  std::uint64_t others_ = 0;     // records to load beside them
  std::uint64_t summary_place_ = 0;
  lamport::Summary summary_;  // as of the end of the log, without its extension
  lamport::SummaryExtension extension_;
  lamport::Stamp droppable_;
  RecoveredMessages found_;
};

}  // namespace

RecoveredMessages recover_messages(const net::MachineLog& log, const lamport::Config& config,
                                   std::uint64_t memory) {
  return MessageLoader(log, config).run(memory);
}

}  // namespace lockstep::node
