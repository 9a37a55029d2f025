#include "sim/protocols/advanced_bully/deeds.hpp"

#include <algorithm>

#include "core/advanced_bully/intents.hpp"
#include "core/advanced_bully/lists.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim {

namespace {

std::string called(NodeId node) {
  return node == nobody ? "nobody" : "n" + std::to_string(node.value());
}

template <class Wanted>
const Wanted* received(const Event<advanced_bully::Alphabet>& event) {
  const auto* in = std::get_if<Received<advanced_bully::Message>>(&event);
  return in == nullptr ? nullptr : std::get_if<Wanted>(&in->message);
}

NodeId sender(const Event<advanced_bully::Alphabet>& event) {
  return std::get<Received<advanced_bully::Message>>(event).from;
}

bool is_told_to_vote_twice(const Event<advanced_bully::Alphabet>& event) {
  const auto* asked = std::get_if<Requested<advanced_bully::Request>>(&event);
  return asked != nullptr && std::holds_alternative<advanced_bully::VoteTwice>(asked->request);
}

}  // namespace

AdvancedBullyDeeds::AdvancedBullyDeeds(advanced_bully::Config config, quorum::Table promised,
                                       quorum::Keyring keyring, std::uint32_t nodes)
    : config_(std::move(config)),
      promised_(std::move(promised)),
      keyring_(std::move(keyring)),
      nodes_(nodes) {}

void AdvancedBullyDeeds::report(const Turn& turn, const std::string& rule,
                                const std::string& text) {
  if (reported_.insert(rule).second)
    violations_.push_back({rule, called(turn.node) + " " + text, turn.node, turn.now});
}

void AdvancedBullyDeeds::started(NodeId node, const std::vector<advanced_bully::Record>& durable) {
  Node& state = at(node);
  Node fresh;
  fresh.exempt = state.exempt;
  state = std::move(fresh);
  for (const advanced_bully::Record& record : durable) write(state, record);
  // Counted anew in every incarnation.
  for (auto& [epoch, vote] : state.votes) vote.second = {};
  for (auto& [token, number] : state.actions) number = {};
  for (auto& [intent, number] : state.intents) number = {};
  state.written = {};
}

void AdvancedBullyDeeds::write(Node& state, const advanced_bully::Record& record) {
  ++state.written;
  if (const auto* voted = std::get_if<advanced_bully::Voted>(&record)) {
    auto& [whom, since] = state.votes[voted->vote.ballot.epoch];
    const NodeId candidate = voted->vote.ballot.claim.candidate;
    if (std::exchange(whom, candidate) != candidate) since = state.written;
  }
  if (const auto* action = std::get_if<fencing::Action>(&record))
    state.actions.emplace(action->token, state.written);
  const auto* retained = std::get_if<advanced_bully::Retained>(&record);
  if (retained != nullptr && retained->action.token.none())
    state.intents.emplace(retained->action.value, state.written);
}

void AdvancedBullyDeeds::stepped(Instant now, Instant told, NodeId node,
                                 const Event<Alphabet>& event, const Effects<Alphabet>& effects,
                                 const ElectionView& view) {
  Turn turn{.now = now, .told = told, .node = node, .event = event, .view = view};
  note_event(turn);
  // A leader that is given up has failed as the leader that it was.
  for (const auto& effect : effects) {
    const auto* notify = std::get_if<Notify<audit::What>>(&effect);
    if (notify == nullptr) continue;
    if (const auto* failed = std::get_if<audit::NodeFailed>(&notify->notice))
      this->failed(turn, failed->node);
  }
  for (const auto& effect : effects) look_at(turn, effect);
  note_ruling(turn);
  for (const auto& effect : effects) {
    const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect);
    const auto* beat =
        send == nullptr ? nullptr : std::get_if<advanced_bully::Heartbeat>(&send->message);
    if (beat != nullptr) at(node).lease.sent(beat->renewal, told);
  }
  if (view.acts && view.leader == node && !at(node).lease.holds(told))
    report(turn, "acts without lease",
           "may act in epoch " + to_text(view.epoch) +
               ", but no quorum has renewed its lease recently enough");
}

void AdvancedBullyDeeds::note_event(const Turn& turn) {
  Node& state = at(turn.node);
  if (const auto* durable = std::get_if<Persisted>(&turn.event))
    state.durable = std::max(state.durable, durable->upto);
  if (is_told_to_vote_twice(turn.event)) state.exempt = true;
  if (const auto* act = received<advanced_bully::Act>(turn.event)) {
    state.asked[{sender(turn.event), act->id}].insert(act->action.token);
    if (act->action.token.none())
      state.announced[{sender(turn.event), act->id}].insert(act->action.value);
  }
  const auto* answer = received<advanced_bully::HeartbeatAnswer>(turn.event);
  if (answer == nullptr || state.leader != turn.node || answer->epoch != state.epoch) return;
  state.lease.answered(answer->renewal, sender(turn.event));
  state.heard_of[sender(turn.event)] = turn.told;
}

quorum::ClusterId AdvancedBullyDeeds::cluster_of(const Turn& turn) const {
  return turn.view.roster == nullptr ? config_.cluster
                                     : advanced_bully::Lists(config_, *turn.view.roster).name();
}

// Whom it follows, and why.
void AdvancedBullyDeeds::note_ruling(const Turn& turn) {
  Node& state = at(turn.node);
  const ElectionView& view = turn.view;
  if (view.epoch < state.epoch)
    report(turn, "epoch goes back",
           "is in epoch " + to_text(view.epoch) + " and was in " + to_text(state.epoch));
  const bool same = view.leader == state.leader && view.epoch == state.epoch;
  state.leader = view.leader;
  state.epoch = view.epoch;
  if (same || view.leader == nobody) return;
  state.heard = turn.told;
  state.answered = {};
  const auto& ruling = *view.ruling;
  if (!ruling || ruling->certificate.candidate != view.leader ||
      ruling->certificate.epoch != view.epoch)
    return report(turn, "leader without certificate",
                  "regards " + called(view.leader) + " as the leader of epoch " +
                      to_text(view.epoch) + " without a certificate");
  const Roster roster = view.roster == nullptr ? Roster() : *view.roster;
  const Electorate electors = electorate(promised_, roster, ruling->struck);
  std::string flaw =
      flaw_of(*ruling, roster.names_folders() ? table_for(promised_, roster.voters) : promised_,
              keyring_, cluster_of(turn));
  std::set<NodeId> voters;
  for (const quorum::Vote& vote : ruling->certificate.votes) voters.insert(vote.ballot.voter);
  if (flaw.empty() && !electors.elects(voters))
    flaw = "the votes are not a quorum of the old membership";
  if (!flaw.empty())
    report(turn, "leader without certificate",
           "regards " + called(view.leader) + " as the leader of epoch " + to_text(view.epoch) +
               ", but the certificate is invalid: " + flaw);
  if (view.leader != turn.node) return;
  state.heard_of.clear();
  state.lease = SeenLease(turn.node, config_.lease, electors);
  const auto own = state.votes.find(view.epoch);
  if (promised_.mode != quorum::Mode::none &&
      (own == state.votes.end() || own->second.second > state.durable))
    report(turn, "said before durable",
           "leads epoch " + to_text(view.epoch) + " before its own vote is durable");
}

void AdvancedBullyDeeds::look_at(Turn& turn, const Effect<Alphabet>& effect) {
  if (const auto* persist = std::get_if<Persist<advanced_bully::Record>>(&effect)) {
    for (const advanced_bully::Record& record : persist->records) {
      wrote(turn, record);
      write(at(turn.node), record);
    }
  } else if (const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect)) {
    said(turn, send->to, send->message);
  }
}

void AdvancedBullyDeeds::wrote(const Turn& turn, const advanced_bully::Record& record) {
  if (const auto* struck = std::get_if<advanced_bully::Struck>(&record)) {
    const NodeId whom = struck->evidence.voter;
    if (const std::string flaw = flaw_of(struck->evidence, keyring_, cluster_of(turn));
        !flaw.empty())
      report(turn, "struck without proof",
             "bans " + called(whom) + " on invalid evidence: " + flaw);
    if (!forgiving_ && !at(whom).exempt)
      report(turn, "honest node struck", "bans " + called(whom) + ", which never voted twice");
  }
  const auto* voted = std::get_if<advanced_bully::Voted>(&record);
  if (voted == nullptr || voted->vote.ballot.claim.candidate == turn.node) return;
  const quorum::Ballot& ballot = voted->vote.ballot;
  if (at(turn.node).votes.contains(ballot.epoch)) return;  // again, in a checkpoint
  const auto* election = received<advanced_bully::Election>(turn.event);
  const bool asked = election != nullptr && election->epoch == ballot.epoch &&
                     election->claim == ballot.claim &&
                     ballot.claim.candidate == sender(turn.event);
  if (!asked || !follows_from(ballot.claim, ballot.epoch, election->breakdown))
    report(turn, "vote for unsupported score",
           "votes for " + called(ballot.claim.candidate) + " in epoch " + to_text(ballot.epoch) +
               ", although the candidate did not report the metrics behind its score");
}

void AdvancedBullyDeeds::said(Turn& turn, NodeId to, const advanced_bully::Message& message) {
  Node& state = at(turn.node);
  if (const auto* cast = std::get_if<advanced_bully::VoteCast>(&message)) {
    if (is_told_to_vote_twice(turn.event)) return;
    const quorum::Ballot& ballot = cast->vote.ballot;
    const auto vote = state.votes.find(ballot.epoch);
    if (vote == state.votes.end() || vote->second.first != ballot.claim.candidate ||
        vote->second.second > state.durable)
      report(turn, "said before durable",
             "announces its vote for " + called(ballot.claim.candidate) + " in epoch " +
                 to_text(ballot.epoch) + " before that is durable");
  } else if (const auto* accepted = std::get_if<advanced_bully::ActAccepted>(&message)) {
    const auto is_durable = [&](auto& requests, const auto& records) {
      const auto& asked = requests[{to, accepted->id}];  // a traitor may use an id twice
      return std::any_of(asked.begin(), asked.end(), [&](const auto& one) {
        const auto taken = records.find(one);
        return taken != records.end() && taken->second <= state.durable;
      });
    };
    if (!is_durable(state.asked, state.actions) && !is_durable(state.announced, state.intents))
      report(turn, "said before durable",
             "acknowledges an action from " + called(to) + " before that is durable");
  } else if (const auto* act = std::get_if<advanced_bully::Act>(&message)) {
    if (!advanced_bully::unpack_intent(act->action)) acted(turn, act->action.token);
  } else if (std::holds_alternative<advanced_bully::HeartbeatAnswer>(message)) {
    // One that waited for the disk or for an old lease is no news of the leader.
    const auto* beat = received<advanced_bully::Heartbeat>(turn.event);
    if (beat != nullptr && to == turn.view.leader && to == sender(turn.event) &&
        beat->epoch == turn.view.epoch &&
        std::exchange(state.answered, beat->number) < beat->number)
      state.heard = turn.told;
  } else if (const auto* resigned = std::get_if<advanced_bully::Resigned>(&message)) {
    if (resigned->successor == nobody) return;
    const auto heir = state.heard_of.find(resigned->successor);
    if (heir == state.heard_of.end() || heir->second + config_.election_timeout <= turn.told)
      report(turn, "successor unheard",
             "hands over to " + called(resigned->successor) +
                 ", from which it has received nothing in this epoch");
  }
}

// One action goes to many.
void AdvancedBullyDeeds::acted(Turn& turn, const fencing::Token& token) {
  if (std::exchange(turn.token, token) == token) return;
  const Node& state = at(turn.node);
  if (state.exempt) return;
  const bool leads = state.leader == turn.node || turn.view.leader == turn.node;
  if (!leads || token.epoch != std::max(state.epoch, turn.view.epoch))
    report(turn, "token without office",
           "acts with token " + to_text(token) + " in epoch " + to_text(turn.view.epoch));
  if (leads && !at(turn.node).lease.holds(turn.told))
    report(turn, "acts without lease", "acts with token " + to_text(token) + " and has no lease");
  const auto [latest, fresh] = tokens_.emplace(token.epoch, Issued{turn.node, token.number});
  if (!fresh && latest->second.holder != turn.node)
    report(turn, "token without office",
           "acts with token " + to_text(token) + " of an epoch in which " +
               called(latest->second.holder) + " has acted");
  if (!fresh && token.number <= latest->second.number)
    report(turn, "token issued again",
           "acts with token " + to_text(token) + " after number " + to_text(latest->second.number));
  latest->second.number = std::max(latest->second.number, token.number);
}

void AdvancedBullyDeeds::failed(const Turn& turn, NodeId whom) {
  const Node& state = at(turn.node);
  const bool leads = state.leader == turn.node;
  const auto follower = state.heard_of.find(whom);
  const Instant heard = leads && follower != state.heard_of.end() ? follower->second : state.heard;
  if ((!leads && whom != state.leader) || turn.told < heard + config_.election_timeout)
    report(turn, "suspects too early",
           "suspects " + called(whom) + " of having failed after a silence of only " +
               to_text(turn.told - heard));
}

}  // namespace lockstep::sim
