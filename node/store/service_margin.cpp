#include "node/store/service_margin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <vector>

namespace lockstep::node {
namespace {

// In the order in which they are reported: one cause often brings about the later ones.
enum class Absence : std::uint8_t {
  silent,
  disk,
  not_running,
  mode,
  settings,
  leader,
  behind,
  none
};

// The heaviest voters fail first, and one voter has to stay.
std::uint32_t spare_voters(std::vector<std::uint64_t> weights, std::uint64_t threshold) {
  std::sort(weights.begin(), weights.end());
  std::uint64_t left = std::accumulate(weights.begin(), weights.end(), std::uint64_t{0});
  std::uint32_t spare = 0;
  for (; weights.size() > 1 && left - weights.back() >= threshold; weights.pop_back()) {
    left -= weights.back();
    ++spare;
  }
  return spare;
}

class ServiceCensus {
 public:
  ServiceCensus(ServiceId service, const MemberReports& reports, const groups::GroupHealth& store)
      : service_(service), reports_(reports), store_(store) {
    for (const auto& [node, report] : reports) {
      const ServiceHealth* const own = health_at(node);
      const bool is_learner = store.leader && !groups::is_among(store.voters, node);
      if (own == nullptr || own->mode.empty() || is_learner) continue;
      due_ = std::max(due_, own->earlier_position);
      if (newest_ == nullptr || newest_->quorums.empty() || own->roster > newest_->roster)
        newest_ = own;
    }
    if (newest_ != nullptr && !newest_->quorums.empty()) find_usual_settings();
  }

  // The report with the newest voters, or null.
  [[nodiscard]] const ServiceHealth* newest() const { return newest_; }

  [[nodiscard]] bool may_differ(NodeId node) const {
    const ServiceHealth* const own = health_at(node);
    return reports_.contains(node) &&
           (own == nullptr || own->mode != newest_->mode || has_other_settings(node));
  }

  // Whether the member has answered, and does not run the service.
  [[nodiscard]] bool lacks_service(NodeId node) const {
    const MemberReport* const report = reports_.find(node);
    return report != nullptr && report->details && health_at(node) == nullptr;
  }

  // Whether a member with this data has all that the voter has reported.
  [[nodiscard]] bool is_covered(const Seat& seat, const DurableCounts& counts,
                                std::uint64_t position) const {
    const MemberReport* const report = reports_.find(seat.node);
    if (report == nullptr) return false;
    if (!report->details) return true;  // its version reports only the store
    const ServiceHealth* const own = health_at(seat.node);
    if (own == nullptr || !own->has_joined || !is_seated(*report, seat)) return false;
    const ServiceFacts* const facts = report->facts.find(service_);
    if (facts == nullptr || !facts->durable) return own->position <= position;
    return std::all_of(facts->durable->begin(), facts->durable->end(), [&](const auto& theirs) {
      const std::uint64_t* const ours = counts.find(theirs.first);
      return theirs.second <= (ours == nullptr ? 0 : *ours);
    });
  }

  [[nodiscard]] Absence absence_of(const Seat& seat) const {
    const MemberReport* const report = reports_.find(seat.node);
    if (report == nullptr) return Absence::silent;
    if (!report->replicas.is_writable) return Absence::disk;
    // An older version reports only the store, so its replica of the store stands for the service.
    if (!report->details)
      return groups::is_among(store_.current, seat.node) ? Absence::none : Absence::behind;
    const ServiceHealth* const own = health_at(seat.node);
    if (own == nullptr) return Absence::not_running;
    if (own->mode != newest_->mode) return Absence::mode;
    if (has_other_settings(seat.node)) return Absence::settings;
    if (own->needs_leader && !can_lead(own->leader)) return Absence::leader;
    const bool counts = is_seated(*report, seat) && own->has_joined && own->position >= due_;
    return counts ? Absence::none : Absence::behind;
  }

  [[nodiscard]] std::string text_of(Absence absence, NodeId node) const {
    const std::string_view name = name_of(service_);
    const auto about = [&](const std::string& text) {
      return fmt::format("{} ({} mode): member {} {}", title(), newest_->mode, node.value(), text);
    };
    const std::string look = fmt::format("if this persists, see lockstepctl {} status", name);
    switch (absence) {
      case Absence::silent: return about("does not answer; start or replace it");
      case Absence::disk: return about("cannot write or is shutting down; check its disk");
      case Absence::not_running:
        return about(fmt::format("does not run it; give all voters the same {}.* keys", name));
      case Absence::mode:
        return about(fmt::format("has another mode; give all voters the same {}.* keys", name));
      case Absence::settings:
        return about(fmt::format("differs from member {} in {}; give all voters the same",
                                 usual_.value(), kind_of(service_).shared));
      case Absence::leader: return about("knows no working leader; " + look);
      case Absence::behind: return about("has not caught up yet; " + look);
      case Absence::none: break;
    }
    return {};
  }

  [[nodiscard]] std::string_view title() const { return kind_of(service_).title; }

 private:
  [[nodiscard]] static bool is_seated(const MemberReport& report, const Seat& seat) {
    const groups::ReplicaReport* const replica =
        report.replicas.replicas.find(groups::system_group);
    return seat.folder == FolderId() || (replica != nullptr && replica->folder == seat.folder);
  }

  // A digest covers the voters, so only those of one roster can be compared.
  [[nodiscard]] std::optional<std::uint64_t> settings_at(NodeId node) const {
    const ServiceHealth* const own = health_at(node);
    if (own == nullptr || own->roster != newest_->roster || own->mode != newest_->mode)
      return std::nullopt;
    const ServiceFacts* const facts = reports_.find(node)->facts.find(service_);
    return facts == nullptr ? std::nullopt : facts->settings;
  }

  void find_usual_settings() {
    FlatMap<std::uint64_t, std::size_t> voters;  // by their settings
    std::size_t most = 0;
    for (const auto& [seat, weight] : newest_->quorums.front().weights) {
      const std::optional<std::uint64_t> settings = settings_at(seat.node);
      if (!settings || ++voters[*settings] <= most) continue;
      ++most;
      usual_ = seat.node;
    }
  }

  [[nodiscard]] bool has_other_settings(NodeId node) const {
    const std::optional<std::uint64_t> settings = settings_at(node);
    return settings && usual_ != nobody && settings != settings_at(usual_);
  }

  [[nodiscard]] const ServiceHealth* health_at(NodeId node) const {
    const MemberReport* const report = reports_.find(node);
    if (report == nullptr || !report->details) return nullptr;
    for (const ServiceHealth& one : report->details->services) {
      if (one.service == service_) return &one;
    }
    return nullptr;
  }

  // A leader that has just handed over names its successor.
  [[nodiscard]] bool can_lead(NodeId node) const {
    const MemberReport* const report = reports_.find(node);
    if (report == nullptr || !report->replicas.is_writable) return false;
    const ServiceHealth* const own = health_at(node);
    return !report->details || (own != nullptr && own->leader != nobody);
  }

  ServiceId service_;
  const MemberReports& reports_;
  const groups::GroupHealth& store_;
  const ServiceHealth* newest_ = nullptr;
  std::uint64_t due_ = 0;  // the position that every voter must have reached
  NodeId usual_;           // a voter with the most common settings
};

}  // namespace

std::optional<ServiceMargin> margin_of_service(ServiceId service, const MemberReports& reports,
                                               const groups::GroupHealth& store) {
  const ServiceCensus census(service, reports, store);
  if (census.newest() == nullptr) return std::nullopt;
  if (census.newest()->quorums.empty()) {
    return ServiceMargin{
        0, fmt::format("{}: it does not know its voters yet; start a majority of the members",
                       census.title())};
  }
  ServiceMargin margin{UINT32_MAX, {}};
  Absence worst = Absence::none;
  for (const WriteQuorum& quorum : census.newest()->quorums) {
    std::vector<std::uint64_t> counted;
    for (const auto& [seat, weight] : quorum.weights) {
      if (census.may_differ(seat.node)) margin.is_everywhere = false;
      const Absence absence = census.absence_of(seat);
      if (absence == Absence::none) counted.push_back(weight);
      if (absence >= worst) continue;
      worst = absence;
      margin.problem = census.text_of(absence, seat.node);
    }
    margin.failures_tolerated =
        std::min(margin.failures_tolerated, spare_voters(counted, quorum.threshold));
  }
  return margin;
}

bool acknowledges_writes(ServiceId service, const Assessment& poll) {
  return std::any_of(poll.reports.begin(), poll.reports.end(), [service](const auto& one) {
    const ServiceFacts* const facts = one.second.facts.find(service);
    return facts != nullptr && facts->durable;
  });
}

// An acknowledged write is at a quorum. It is therefore here if the remaining voters make up none.
bool holds_acknowledged_writes(ServiceId service, const Assessment& poll,
                               const DurableCounts& counts, std::uint64_t position) {
  const ServiceCensus census(service, poll.reports, poll.system());
  if (census.newest() == nullptr) return true;
  const auto is_ruled_out = [&](const WriteQuorum& quorum) {
    std::uint64_t remaining = 0;
    std::size_t may_run_it = 0;
    for (const auto& [seat, weight] : quorum.weights) {
      if (!census.is_covered(seat, counts, position)) remaining += weight;
      if (!census.lacks_service(seat.node)) ++may_run_it;
    }
    // As in a change of members, a service that no majority runs has promised nothing.
    return remaining < quorum.threshold || may_run_it <= quorum.weights.size() / 2;
  };
  const std::vector<WriteQuorum>& quorums = census.newest()->quorums;
  return !quorums.empty() && std::all_of(quorums.begin(), quorums.end(), is_ruled_out);
}

}  // namespace lockstep::node
