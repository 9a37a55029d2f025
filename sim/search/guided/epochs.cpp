#include "sim/search/guided/epochs.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "sim/search/guided/dense_faults.hpp"
#include "sim/search/guided/probes.hpp"

namespace lockstep::sim::guided {
namespace {

bool is_among(const Names& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

class Epochs : FaultWriter {
 public:
  Epochs(const FaultWriter& writer, Duration from, std::string witness)
      : FaultWriter(writer), probes_(writer), now_(from), witness_(std::move(witness)) {}

  Duration add_all() {
    const Duration from = now_;
    const bool is_fresh = witness_.empty();
    if (is_fresh && dice_.one_in(attacks_.roles.empty() ? 6 : 2)) add_healthy_start();
    std::uint32_t count = is_fresh ? dice_.pick({2U, 3U, 4U, 6U}) : dice_.pick({1U, 1U, 2U, 3U});
    if (separations_ == FaultTypes{FaultType::crash} && !restarts_)
      count = std::clamp(sketch_.stage.nodes - 1, 1U, 6U);
    for (; count > 0; --count) add_epoch(count == 1);
    add_noise(*this, {from, now_});
    return now_;
  }

 private:
  void add_healthy_start() {
    if (!attacks_.roles.empty()) wait_for_timeout();
    probes_.write(now_, running_nodes());
    wait_for_reply();
  }

  void add_epoch(bool is_last) {
    const Duration from = now_;
    const auto separation = dice_.one_in(4) ? draw_separation() : usual_separation_;
    const bool is_permanent = separation == FaultType::crash && !restarts_;
    if (is_permanent) lose_node();
    choose_quorum(is_permanent ? 0 : draw_outsider_count());
    now_ = now_ + instant * 20;  // after the restarts
    if (is_last || dice_.below(8) < waits_in_eight_) {
      // The nodes have not noticed the change yet.
      if (dice_.one_in(probes_.overwrites() && attacks_.roles.empty() ? 8 : 2)) write_anywhere();
      wait_for_timeout();
    }
    if (is_last || probes_.overwrites() || dice_.one_in(3)) read();
    const Duration writing_from = now_;
    const bool is_partial = !is_last && is_rough_ && !dice_.one_in(3);
    is_last ? add_final_requests() : add_requests(is_partial);
    if (!outsiders_.empty()) separate({from, now_}, separation.value());
    if (is_partial) add_partial_broadcast({dice_.one_in(2) ? from : writing_from, now_});
    if (!is_last && reboots_ && dice_.one_in(2)) add_reboot({writing_from, now_});
  }

  void add_requests(bool is_partial) {
    for (std::uint32_t count = dice_.between(1, most_requests_); count > 0; --count) {
      if (description_.service || !dice_.one_in(4)) write_in_quorum();
      if (dice_.one_in(6)) write_anywhere();
      if (dice_.below(4) < interruptions_in_four_ && !is_partial) {
        wait_briefly();
      } else {
        wait_for_reply();
        if (!dice_.one_in(3)) read();
      }
    }
  }

  // Damage shows when the quorum reads, or decides something else in the place of what it has lost.
  void add_final_requests() {
    if (probes_.overwrites() && attacks_.roles.empty() && !dice_.one_in(4)) return;
    write_in_quorum();
    wait_for_reply();
    if (description_.service) return read();
    add_request(DraftFault::at(now_), quorum_.back());
    wait_for_timeout();
  }

  // One type of message misses some nodes of the quorum, or reaches them in a later epoch.
  void add_partial_broadcast(Window window) {
    const Names types = dice_.one_in(2) ? draw_types(1) : usual_types_;
    if (types.empty()) return;
    const auto size = static_cast<std::uint32_t>(quorum_.size());
    const Names missed = draw_some(quorum_, dice_.one_in(3) ? dice_.between(1, size) : 1);
    Parameters messages = Parameters().messages(types.front()).to(missed);
    if (allows(FaultType::lose) && !dice_.one_in(3)) {
      add(window, FaultType::lose, messages.ratio("1/1"));
    } else if (allows(FaultType::delay)) {
      add(window, FaultType::delay,
          messages.by(dice_.duration(window.length() / 2, window.length() * 4)));
    }
    witness_ = missed.front();
  }

  void wait_for_timeout() { now_ = now_ + dice_.duration(pace_, pace_ * 3); }
  void wait_for_reply() { now_ = now_ + hop_ * 5; }
  // Ends in any phase of a request, often when a broadcast has reached only some nodes.
  void wait_briefly() { now_ = draw_time({now_ + hop_ / 4, now_ + hop_ * 3}); }

  void write_in_quorum() {
    dice_.shuffle(quorum_);
    // A node that has just restarted may use a ballot or a sequence number again.
    const auto again = std::find(quorum_.begin(), quorum_.end(), std::exchange(rebooted_, {}));
    if (again != quorum_.end() && dice_.one_in(2)) std::iter_swap(quorum_.begin(), again);
    last_writer_ = quorum_.front();
    probes_.write(now_, quorum_);
  }

  void write_anywhere() {
    const Names nodes = outsiders_.empty() || dice_.one_in(2) ? running_nodes() : outsiders_;
    for (int count = dice_.pick({1, 1, 1, 3}); count > 0; --count) probes_.write(now_, nodes);
  }

  void read() {
    if (!accepts_probes(description_)) return;
    probes_.read(now_, reads_everywhere_ ? running_nodes() : draw_some(quorum_, 1));
    wait_for_reply();
  }

  // In a random order, and never empty.
  Names running_nodes() {
    Names names = draw_names(sketch_.stage.nodes);
    for (const DraftFault* crash : permanent_crashes()) {
      const Json& lost = crash->parameters();
      if (lost.is_string() && names.size() > 1) std::erase(names, lost.get<std::string>());
    }
    return names;
  }

  void lose_node() {
    if (can_lose_node())
      add_timed(DraftFault::at(now_), FaultType::crash, Parameters::only(running_nodes().front()));
  }

  // Two halves must not both act as a quorum.
  std::size_t draw_outsider_count() {
    if (separations_.empty() || dice_.one_in(12)) return 0;
    return dice_.one_in(3) ? sketch_.stage.nodes / 2 : minority_size();
  }

  // Prefers the nodes that know least, and the traitors, which can tell each quorum another story.
  void choose_quorum(std::size_t outsiders) {
    Names preferred = dice_.one_in(6) ? Names() : outsiders_;
    if (!dice_.one_in(4)) preferred.push_back(witness_);
    witness_.clear();
    for (const std::uint32_t culprit : sketch_.stage.culprits)
      preferred.push_back(node_name(culprit));
    quorum_ = running_nodes();
    std::stable_partition(quorum_.begin(), quorum_.end(),
                          [&](const std::string& node) { return is_among(preferred, node); });
    outsiders_.clear();
    for (; outsiders_.size() < outsiders && quorum_.size() > 1; quorum_.pop_back())
      outsiders_.push_back(quorum_.back());
  }

  // A kind that occurs twice is twice as likely.
  FaultTypes allowed_separations() const {
    return allowed({FaultType::partition, FaultType::partition, FaultType::partition,
                    FaultType::partition, FaultType::clog, FaultType::clog, FaultType::cut,
                    FaultType::lose, FaultType::crash, FaultType::pause});
  }
  std::optional<FaultType> draw_separation() {
    if (separations_.empty()) return std::nullopt;
    return dice_.pick(separations_);
  }

  // Clients reach both sides. After a clog or a pause, old messages arrive in a later epoch.
  void separate(Window window, FaultType type) {
    if (type->targets == FaultTraits::Targets::who)
      return add({window.from + instant * 15, window.until}, type, Parameters::only(outsiders_));
    const bool is_inward = type->has_ends() && dice_.one_in(2);
    const Names &from = is_inward ? outsiders_ : quorum_, &to = is_inward ? quorum_ : outsiders_;
    add(window, type, Parameters::separating(type, from, to));
    if (type->has_ends() && type != FaultType::cut)
      add(window, type, Parameters::separating(type, to, from));
  }

  // At the end of the window, one node or all nodes lose their memory and their unsynced writes.
  void add_reboot(Window window) {
    rebooted_ = last_writer_.empty() || dice_.one_in(2) ? dice_.pick(quorum_) : last_writer_;
    witness_ = rebooted_;
    const std::string who = dice_.one_in(2) ? "all" : rebooted_;
    if (allows(FaultType::slow_disk) && dice_.one_in(2)) {
      const std::string slow = dice_.one_in(3) ? who : rebooted_;
      add(window, FaultType::slow_disk, Parameters().who(slow).latency(window.length()));
    }
    add({window.until, window.until + instant * 10}, FaultType::crash, Parameters::only(who));
  }

  Probes probes_;
  Duration now_;
  std::string witness_;  // has missed or lost something, so the next quorum should include it
  std::string last_writer_, rebooted_;
  Names quorum_, outsiders_;
  const FaultTypes separations_ = allowed_separations();

  // Swarm selection: these hold for all epochs of a run.
  const std::optional<FaultType> usual_separation_ = draw_separation();
  const Names usual_types_ = draw_types(1);
  const std::uint32_t waits_in_eight_ =
      dice_.pick({attacks_.roles.empty() && restarts_ ? 0U : 6U, 4U, 7U});
  const std::uint32_t interruptions_in_four_ = dice_.pick({description_.service ? 0U : 4U, 1U, 3U});
  const std::uint32_t most_requests_ = dice_.pick({1U, 1U, description_.service ? 2U : 1U, 3U});
  const bool reads_everywhere_ = !attacks_.roles.empty() || !restarts_ || dice_.one_in(2);
  const bool is_rough_ = uses(Strategy::losses, 2);
  const bool reboots_ = restarts_ && uses(Strategy::crashes, 2);
};

}  // namespace

Duration add_epochs(const FaultWriter& writer, Duration from, const std::string& witness) {
  return Epochs(writer, from, witness).add_all();
}

}  // namespace lockstep::sim::guided
