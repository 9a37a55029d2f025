#include "node/services/registry.hpp"

#include <algorithm>
#include <utility>

#include "node/services/election/service.hpp"
#include "node/services/files/service.hpp"
#include "node/store/groups_service.hpp"
#include "node/services/messages/service.hpp"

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

Guests::Guests(const GuestPart::Setting& node, std::optional<quorum::Keyring> keyring, Host& host)
    : node_(node), host_(host) {
  const auto carry_for = [&host](Guest guest) -> GuestPart::Carry {
    return [&host, guest](NodeId to, net::Channel channel, std::string_view message) {
      host.carry(guest, to, channel, message);
    };
  };
  if (keyring)
    parts_.push_back(
        std::make_unique<ElectionPart>(node, *std::move(keyring), carry_for(Guest::election)));
  if (node.config.messages.on)
    parts_.push_back(std::make_unique<MessagesPart>(node, carry_for(Guest::messages)));
  if (node.config.files.on)
    parts_.push_back(std::make_unique<FilesPart>(node, carry_for(Guest::files),
                                                 [&host] { host.transport().flush(); }));
  parts_.push_back(
      std::make_unique<GroupsPart>(node, carry_for(Guest::groups), [&host] { host.keep_awake(); }));
  for (const auto& part : parts_) {
    host.take_in(part->guest(), [&part = *part](NodeId from, std::string_view message) {
      return part.deliver(from, message);
    });
  }
  host.on_poll([this](NodeId from, Poll&& said) { hear(from, std::move(said)); });
}

GuestPart* Guests::find(Guest guest) const {
  for (const auto& part : parts_) {
    if (part->guest() == guest) return part.get();
  }
  return nullptr;
}

void Guests::start() {
  started_ = net::now();
  for (const auto& part : parts_) part->start();
  follow();
}

void Guests::end_of_burst() {
  follow();
  for (const auto& part : parts_) part->end_of_burst(host_.latest_sync());
  if (host_.leads() || step_) poll(net::now());
}

void Guests::follow() {
  const raft::Raft& raft = host_.raft();
  const RosterNumber number = raft.roster_number();
  if (told_ == number) return;
  if (number == RosterNumber()) return follow_list();
  told_ = number;
  node_.disk.begin_format_2();
  for (const auto& part : parts_) part->reach(raft.level());
  for (const auto& part : parts_) part->follow(raft.roster());
}

// Who has neither a roster nor a list may have lost its folder, and what it promised with it.
void Guests::follow_list() {
  const raft::Raft& raft = host_.raft();
  if (raft.configured_at() != raft::LogIndex()) return;
  const Instant now = net::now();
  const bool is_founded = !raft.configuration().voters.empty();
  if (is_founded && !founded_) founded_ = now;
  if (host_.membership().names_by_itself(raft) &&
      now < founded_.value_or(started_) + naming_time(raft.config()))
    return;
  Roster list;
  for (const Member& member : node_.config.members) list.voters.push_back({member.id, {}});
  // These two promise nothing, and are meant to elect without a majority.
  const auto mode = node_.config.election.mode;
  const bool splits =
      (mode == quorum::Mode::none || mode == quorum::Mode::degraded) && !node_.config.join;
  for (const auto& part : parts_) {
    if (is_founded || (splits && part->guest() == Guest::election)) part->follow(list);
  }
  if (is_founded) told_ = RosterNumber();
}

void Guests::poll(Instant now) {
  if (now < asked_last_ + between_polls) return;
  asked_last_ = now;
  if (auto step = host_.raft().wants_consent(now); step != step_) {
    step_ = std::move(step);
    asked_first_ = now;
    opinions_.clear();
    obstacle_.clear();
  }
  if (!step_) return;
  // What a member said before it went down may have been mended by stopping it.
  for (const net::PeerStatus& peer : host_.transport().status()) {
    if (peer.connected)
      host_.send(peer.id, Poll{*step_, std::nullopt});
    else
      opinions_.erase(peer.id);
  }
  if (!obstacle_.empty() && obstacle_ != logged_ && now >= asked_first_ + worth_a_warning)
    node_.log.warning("a membership change is waiting", {{"reason", logged_ = obstacle_}});
  hear(node_.config.id, {*step_, opinions(*step_)});
}

void Guests::hear(NodeId from, Poll&& poll) {
  if (!poll.opinions) return host_.send(from, Poll{poll.step, opinions(poll.step)});
  if (poll.step != step_) return;
  opinions_[from] = *std::move(poll.opinions);
  obstacle_ = obstacle_to_step(host_.raft().roster(), poll.step.voters, opinions_);
  if (!obstacle_.empty()) return;
  step_.reset();
  logged_.clear();
  host_.consent(std::move(poll.step));
}

std::vector<Opinion> Guests::opinions(const raft::Consent& step) {
  std::vector<Opinion> all;
  for (const auto& part : parts_) {
    if (auto said = part->opinion(RosterNumber(step.after.value()), step.voters))
      all.push_back(*std::move(said));
  }
  return all;
}

}  // namespace lockstep::node
