#include "node/services/election/api.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/base/overloaded.hpp"
#include "net/http/target.hpp"
#include "node/config/described_json.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

using answers::failed, answers::refused, answers::unknown;

net::HttpResponse started() { return answers::json(202, {{"outcome", "started"}}); }

}  // namespace

void ElectionApi::ask(advanced_bully::Request request, const Respond& answer,
                      Election::OnReply on_reply) {
  if (!election_.has_room()) return answer(answers::disk_full());
  election_.ask(std::move(request), config_.request_timeout, std::move(on_reply));
}

void ElectionApi::act(const std::string& key, const net::HttpRequest& request,
                      const Respond& answer) {
  if (const NodeId leader = election_.machine().leader(); leader != nobody && leader != config_.id)
    return answer(elsewhere(leader, request.target));
  ask(advanced_bully::Guard{key, request.body}, answer,
      [this, answer, target = request.target](auto&& reply) {
        answer(reply ? response_of(*reply, target) : unknown("timed_out"));
      });
}

net::HttpResponse ElectionApi::response_of(const advanced_bully::Reply& reply,
                                           const std::string& target) const {
  return std::visit(
      Overloaded{
          [](const advanced_bully::Done&) {
            return answers::json(200, {{"outcome", "done"}});
          },
          [](const advanced_bully::Guarded& e) {
            return answers::json(200, {{"outcome", "done"}, {"token", described_json(e.token)}});
          },
          [&](const advanced_bully::NotLeader& e) { return elsewhere(e.leader, target); },
          [](const advanced_bully::NotNow&) { return failed("no_lease"); },
          [](const advanced_bully::Doubtful&) { return unknown("too_few_resources"); }},
      reply);
}

net::HttpResponse ElectionApi::elsewhere(NodeId leader, const std::string& target) const {
  for (const Member& member : members_) {
    if (member.id != leader || leader == config_.id) continue;
    auto response = answers::json(307, {{"outcome", "elsewhere"}, {"leader", leader.value()}});
    response.headers.emplace_back("Location", api_url(config_, member) + net::origin_form(target));
    return response;
  }
  return failed("no_leader");
}

std::string ElectionApi::events_json(const net::HttpRequest& request) const {
  std::uint64_t after = 0;
  if (const auto* text = request.parameter("after"))
    std::from_chars(text->data(), text->data() + text->size(), after);
  std::string lines;
  for (const audit::Event& event : election_.after(audit::Sequence(after))) {
    if (!lines.empty()) lines += ',';
    lines += event_json(event);
  }
  return fmt::format(R"({{"last":{},"events":[{}]}})", election_.machine().trail().last().value(),
                     lines);
}

void ElectionApi::start(const Respond& answer) {
  using advanced_bully::RoleName;
  const auto& machine = election_.machine();
  if (machine.role() == RoleName::coordinator)
    return answer(refused(
        409, "this member is the leader; use POST /v1/admin/hand_over to transfer leadership"));
  if (machine.role() != RoleName::follower) return answer(refused(409, "an election is under way"));
  ask(advanced_bully::StartElection{}, answer, [&machine, answer](auto&&) {
    answer(machine.role() == RoleName::follower
               ? refused(409, "this member is in contact with a leader")
               : started());
  });
}

void ElectionApi::hand_over(const Respond& answer) {
  using advanced_bully::RoleName;
  const auto& machine = election_.machine();
  if (machine.role() != RoleName::coordinator)
    return answer(elsewhere(machine.leader(), "/v1/admin/hand_over"));
  ask(advanced_bully::HandOver{}, answer, [&machine, answer](auto&&) {
    answer(machine.role() != RoleName::coordinator ? started() : failed("nobody_to_lead"));
  });
}

net::HttpResponse ElectionApi::set_vitals(std::string_view body) {
  const auto parsed = parse_vitals(body);
  if (const auto* why = std::get_if<std::string>(&parsed)) return refused(400, *why);
  VitalsOverrides overrides = election_.overrides();
  const auto merged = overrides.merge(std::get<VitalsChange>(parsed));
  if (const auto* why = std::get_if<std::string>(&merged)) return refused(400, *why);
  if (!election_.has_room() && overrides.hospital() != election_.machine().hospital())
    return answers::disk_full();
  election_.set(std::move(overrides));
  return answers::json(200, {{"outcome", "done"}});
}

net::HttpResponse ElectionApi::vote_twice() {
  if (!config_.enable_faults)
    return refused(403, "faults are not enabled; start the node with --enable_faults");
  if (election_.machine().leader() == nobody) return failed("no_leader");
  election_.order(advanced_bully::VoteTwice{});
  return started();
}

}  // namespace lockstep::node
