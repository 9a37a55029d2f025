#include "node/services/registry.hpp"

#include <algorithm>
#include <utility>

#include "node/services/election/service.hpp"
#include "node/services/files/service.hpp"
#include "node/services/messages/service.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {
namespace {

// A new cluster names its folders with its first leader, if all are there. Who waits for that holds
// one election less, and begins no log of format 1.
Duration naming_time(const raft::Config& config) {
  return std::clamp(config.election_timeout_high * 3, seconds(1), seconds(4));
}

constexpr Duration between_polls = milliseconds(40);
constexpr Duration worth_a_warning = seconds(5);

}  // namespace

ServiceRegistry::ServiceRegistry(const Service::Setting& node,
                                 std::optional<quorum::Keyring> keyring, StoreDriver& host)
    : node_(node), driver_(host) {
  const auto carry_for = [&host](ServiceId service) -> Service::Carry {
    return [&host, service](NodeId to, net::Channel channel, std::string_view message) {
      host.carry(service, to, channel, message);
    };
  };
  if (keyring)
    services_.push_back(std::make_unique<ElectionService>(node, *std::move(keyring),
                                                          carry_for(ServiceId::election)));
  if (node.config.messages.on)
    services_.push_back(std::make_unique<MessagesService>(node, carry_for(ServiceId::messages)));
  if (node.config.files.on)
    services_.push_back(std::make_unique<FilesService>(node, carry_for(ServiceId::files),
                                                       [&host] { host.transport().flush(); }));
  services_.push_back(std::make_unique<GroupsService>(node, carry_for(ServiceId::groups),
                                                      [&host] { host.keep_awake(); }));
  for (const auto& hosted : services_) {
    host.take_in(hosted->service(), [&hosted = *hosted](NodeId from, std::string_view message) {
      return hosted.deliver(from, message);
    });
  }
  host.on_poll([this](NodeId from, Poll&& said) { hear(from, std::move(said)); });
}

Service* ServiceRegistry::find(ServiceId service) const {
  for (const auto& hosted : services_) {
    if (hosted->service() == service) return hosted.get();
  }
  return nullptr;
}

void ServiceRegistry::start() {
  started_ = net::now();
  for (const auto& hosted : services_) hosted->start();
  follow();
}

void ServiceRegistry::end_of_burst() {
  follow();
  for (const auto& hosted : services_) hosted->end_of_burst(driver_.latest_sync());
  if (driver_.leads() || step_) poll(net::now());
}

void ServiceRegistry::follow() {
  const raft::Raft& raft = driver_.raft();
  const RosterNumber number = raft.roster_number();
  if (told_ == number) return;
  if (number == RosterNumber()) return follow_list();
  told_ = number;
  node_.disk.begin_format_2();
  for (const auto& hosted : services_) hosted->reach(raft.level());
  for (const auto& hosted : services_) hosted->follow(raft.roster());
}

// Who has neither a roster nor a list may have lost its folder, and what it promised with it.
void ServiceRegistry::follow_list() {
  const raft::Raft& raft = driver_.raft();
  if (raft.configured_at() != raft::LogIndex()) return;
  const Instant now = net::now();
  const bool is_founded = !raft.configuration().voters.empty();
  if (is_founded && !founded_) founded_ = now;
  if (driver_.membership().names_by_itself(raft) &&
      now < founded_.value_or(started_) + naming_time(raft.config()))
    return;
  Roster list;
  for (const Member& member : node_.config.members) list.voters.push_back({member.id, {}});
  // These two promise nothing, and are meant to elect without a majority.
  const auto mode = node_.config.election.mode;
  const bool splits =
      (mode == quorum::Mode::none || mode == quorum::Mode::degraded) && !node_.config.join;
  for (const auto& hosted : services_) {
    if (is_founded || (splits && hosted->service() == ServiceId::election)) hosted->follow(list);
  }
  if (is_founded) told_ = RosterNumber();
}

void ServiceRegistry::poll(Instant now) {
  if (now < asked_last_ + between_polls) return;
  asked_last_ = now;
  if (auto step = driver_.raft().wants_consent(now); step != step_) {
    step_ = std::move(step);
    asked_first_ = now;
    opinions_.clear();
    obstacle_.clear();
  }
  if (!step_) return;
  // What a member said before it went down may have been mended by stopping it.
  for (const net::PeerStatus& peer : driver_.transport().status()) {
    if (peer.connected)
      driver_.send(peer.id, Poll{*step_, std::nullopt});
    else
      opinions_.erase(peer.id);
  }
  if (!obstacle_.empty() && obstacle_ != logged_ && now >= asked_first_ + worth_a_warning)
    node_.log.warning("a membership change is waiting", {{"reason", logged_ = obstacle_}});
  hear(node_.config.id, {*step_, opinions(*step_)});
}

void ServiceRegistry::hear(NodeId from, Poll&& poll) {
  if (!poll.opinions) return driver_.send(from, Poll{poll.step, opinions(poll.step)});
  if (poll.step != step_) return;
  opinions_[from] = *std::move(poll.opinions);
  obstacle_ = obstacle_to_step(driver_.raft().roster(), poll.step.voters, opinions_);
  if (!obstacle_.empty()) return;
  step_.reset();
  logged_.clear();
  driver_.consent(std::move(poll.step));
}

std::vector<ReconfigurationVote> ServiceRegistry::opinions(const raft::Consent& step) {
  std::vector<ReconfigurationVote> all;
  for (const auto& hosted : services_) {
    if (auto said = hosted->opinion(RosterNumber(step.after.value()), step.voters))
      all.push_back(*std::move(said));
  }
  if (driver_.replica().store().handover().has_begun()) require_vote_of_groups(all);
  return all;
}

}  // namespace lockstep::node
