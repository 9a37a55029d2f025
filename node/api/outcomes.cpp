// What the store replies, as answers of HTTP.
#include <fmt/format.h>

#include "core/base/overloaded.hpp"
#include "core/wire/codec.hpp"
#include "node/api/api.hpp"
#include "node/api/responses.hpp"
#include "node/config/described_json.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

net::HttpResponse too_large() {
  return refused(413, "a value has at most 31 MiB; nothing was changed");
}

const char* why_no_change(raft::NoChange reason) {
  switch (reason) {
    case raft::NoChange::nobody_left: return "no voter would be left";
    case raft::NoChange::unnamed:
      return "the membership of this cluster is still fixed by its configuration; with all members "
             "running, run lockstepctl upgrade --finish first";
    case raft::NoChange::another_pending:
      return "another change is under way, or the leader is new; ask again in a moment";
    case raft::NoChange::no_majority:
      return "group store would have no majority, because too few of the new voters are reachable; "
             "start them first";
    case raft::NoChange::named: return "the membership is already stored in the log";
    case raft::NoChange::older_member:
      return "a member runs a version that could not read the new log entries; upgrade it first";
    case raft::NoChange::no_list:
      return "the member list is invalid or does not include this member";
  }
  return "?";
}

}  // namespace

net::HttpResponse no_room() {
  return refused(507,
                 "the disk of this member is full, and no other one can lead; free some space");
}

void add_result(kv::Result result, JsonAnswer& answer) {
  std::string& out = answer.text();
  const auto with_value = [&](const char* begin, const char* name, std::string& value) {
    out += begin;
    answer.add_field(name, std::move(value));
    out += '}';
  };
  const auto done = [&] { out += R"({"outcome":"done"})"; };
  std::visit(
      Overloaded{[&](const kv::Done&) { done(); },
                 [&](kv::Found& e) { with_value(R"({"outcome":"found",)", "value", e.value); },
                 [&](const kv::Missing&) { out += R"({"outcome":"missing"})"; },
                 [&](const kv::Swapped&) { out += R"({"outcome":"swapped"})"; },
                 [&](const kv::Issued& e) {
                   out += dumped({{"outcome", "done"}, {"token", described_json(e.token)}});
                 },
                 [&](const kv::FencedOut& e) {
                   out +=
                       dumped({{"outcome", "fenced"},
                               {"reason",
                                "the fencing token is older than the latest grant, or was never "
                                "issued; nothing was changed. Request a new token from its issuer"},
                               {"newest", e.newest.none() ? Json() : described_json(e.newest)}});
                 },
                 [&](const kv::Refused& e) {
                   out += dumped({{"outcome", "refused"}, {"reason", advice_on(e.why)}});
                 },
                 // What these say, who asked for them shows (node/api/responses.hpp).
                 [&](const kv::Committed&) { done(); }, [&](const kv::Page&) { done(); },
                 [&](const kv::Followed&) { done(); },
                 [&](kv::NotSwapped& e) {
                   if (e.found)
                     return with_value(R"({"outcome":"not_swapped",)", "found", *e.found);
                   out += R"({"outcome":"not_swapped","found":null})";
                 }},
      result);
}

net::HttpResponse response_of(kv::Result result) {
  if (auto* found = std::get_if<kv::Found>(&result))
    return {200,
            "application/octet-stream",
            std::move(found->value),
            {{"X-Content-Type-Options", "nosniff"}}};
  if (const auto* no = std::get_if<kv::Refused>(&result)) return response_of(*no);
  // The commonest answer, without a JSON library between.
  if (std::holds_alternative<kv::Done>(result))
    return {200, "application/json", R"({"outcome":"done"})", {}};
  const unsigned status = std::holds_alternative<kv::Missing>(result)      ? 404
                          : std::holds_alternative<kv::NotSwapped>(result) ? 412
                          : std::holds_alternative<kv::FencedOut>(result)  ? 409
                                                                           : 200;
  JsonAnswer answer;
  add_result(std::move(result), answer);
  return std::move(answer).finish(status);
}

net::HttpResponse response_of(const kv::ClientReply& reply) {
  return std::visit(Overloaded{[](const kv::Finished& e) { return response_of(e.result); },
                               [](const kv::Unknown& e) {
                                 return answers::unknown(std::string(name_of(e.reason)));
                               },
                               [](const kv::Failed& e) {
                                 return e.reason == kv::Reason::rejected
                                            ? too_large()
                                            : answers::failed(std::string(name_of(e.reason)));
                               }},
                    reply);
}

net::HttpResponse response_of(const kv::Reply& reply) {
  return std::visit(
      Overloaded{
          [](const kv::Completed& e) { return response_of(e.result); },
          [](const kv::SessionOpened& e) {
            return net::HttpResponse{
                200, "application/json", fmt::format(R"({{"session":{}}})", e.session.value()), {}};
          },
          [](const kv::NotLeader&) { return answers::failed("no_leader"); },
          [](const kv::Busy&) { return answers::failed("busy"); },
          [](const kv::Stale&) {
            return refused(409,
                           "this serial number was already acknowledged, and its response is no "
                           "longer cached");
          },
          [](const kv::SessionExpired&) {
            return refused(410, "the session no longer exists; open one with POST /v1/sessions");
          },
          [](const kv::LeadershipLost&) { return answers::unknown("leadership_lost"); },
          [](const kv::CampaignStarted&) {
            return net::HttpResponse{202, "application/json", R"({"outcome":"started"})", {}};
          },
          [](const kv::TransferStarted& e) {
            return net::HttpResponse{
                202,
                "application/json",
                fmt::format(R"({{"outcome":"started","to":{}}})", e.to.value()),
                {}};
          },
          [](const kv::NobodyToLead&) {
            return refused(409,
                           "cannot transfer leadership: no other member has responded recently, or "
                           "the target is already the leader or is not a member");
          },
          [](const kv::TooLarge&) { return too_large(); },
          [](const kv::ReadReady& e) {
            return net::HttpResponse{
                200, "application/json", fmt::format(R"({{"index":{}}})", e.index.value()), {}};
          },
          [](const kv::BackupPart& e) {
            net::HttpResponse response{200, "application/octet-stream", {}, {}};
            wire::encode(e, response.body);
            return response;
          },
          [](const kv::ChangeBegun& e) {
            return net::HttpResponse{
                202,
                "application/json",
                fmt::format(R"({{"outcome":"begun","index":{}}})", e.index.value()),
                {}};
          },
          [](const kv::ChangeRefused& e) {
            // It passes by itself.
            const bool is_short = e.reason == raft::NoChange::another_pending;
            return refused(is_short ? 503 : 409, why_no_change(e.reason));
          }},
      reply);
}

}  // namespace lockstep::node
