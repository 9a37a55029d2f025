// Plans the operations after the end of the faults: the final reads, and then one more write.
// A queue or a log is read until it returns nothing.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/hosted/programs/clients/settings.hpp"

namespace lockstep::sim::programs {

class FinalPhase {
 public:
  struct Attempt {
    Operation operation;
    std::size_t server = 0;  // a position in ClientSettings::nodes
    Duration delay = {};
  };
  // An operation that kept failing.
  struct Failure {
    std::size_t last = 0;  // a position in the history
    Instant since;
    bool is_read = false;
  };

  // `patience` limits both the failures of one operation and the disagreement of the nodes.
  FinalPhase(const ClientSettings& client, KeyType type, Duration patience)
      : client_(client), type_(type), patience_(patience) {}

  // Nothing at the end. REQUIRES: the previous attempt has ended, and is last in the history.
  [[nodiscard]] std::optional<Attempt> next(const std::vector<HistoryOperation>& history);

  // For each key, the position in the history of the latest successful read from each server.
  using Reads = std::map<std::string, std::map<std::size_t, std::size_t>>;
  [[nodiscard]] const Reads& reads() const { return reads_; }
  [[nodiscard]] const std::optional<Failure>& failure() const { return failure_; }
  [[nodiscard]] bool has_ended() const { return stage_ == Stage::ended; }
  // Whether it has ended, and needs only that many operations of the history.
  [[nodiscard]] bool has_ended_within(std::size_t operations) const {
    return has_ended() && end_ <= operations;
  }
  [[nodiscard]] bool has_all_reads() const {
    return stage_ >= Stage::writing && !(failure_ && failure_->is_read) && !is_cut_off_;
  }
  // Whether the reads were given up because they returned far more messages than were written.
  [[nodiscard]] bool is_cut_off() const { return is_cut_off_; }
  // Those on which the nodes disagree, or whose final reads still lack a message.
  [[nodiscard]] std::vector<std::string> disputed_keys(
      const std::vector<HistoryOperation>& history) const;

 private:
  enum class Stage : std::uint8_t { waiting, reading, writing, ended };

  void begin(const std::vector<HistoryOperation>& history);
  void note_outcome(const std::vector<HistoryOperation>& history);
  void note_messages(const HistoryOperation& read);
  [[nodiscard]] std::size_t readers() const {
    return client_.reads_each_node ? client_.nodes.size() : 1;
  }
  [[nodiscard]] std::int64_t& next_offset(const Attempt& poll);
  void plan_reads(const std::vector<std::string>& keys, Duration delay);
  void plan_more(const std::vector<HistoryOperation>& history);

  const ClientSettings& client_;
  KeyType type_;
  Duration patience_;
  Stage stage_ = Stage::waiting;
  std::deque<Attempt> plan_;  // the first one is under way
  std::size_t model_ = 0;     // the successful operation that the last attempt imitates
  std::size_t failures_ = 0;  // of the first attempt of the plan
  Instant failing_since_;
  std::optional<Instant> disputed_since_;
  Reads reads_;
  std::optional<Failure> failure_;
  std::size_t first_ = 0;  // the position of the first attempt in the history
  std::size_t end_ = 0;    // the size of the history after the last attempt
  std::size_t reads_with_messages_ = 0;
  int repetitions_ = 0;  // of the reads of disputed keys
  bool is_cut_off_ = false;
  std::map<std::string, std::vector<std::int64_t>> next_offsets_;  // by key, for each reader
};

}  // namespace lockstep::sim::programs
