// Api, login to the files: a member that returns, or a newcomer, which becomes a learner of the
// store. So there is one list of who may connect, and nobody who comes or goes changes a majority.
#include <algorithm>
#include <utility>

#include "net/address.hpp"
#include "node/api/api.hpp"
#include "node/config/json.hpp"
#include "node/membership/login.hpp"
#include "node/services/files/service.hpp"

namespace lockstep::node {

void Api::log_in(Exchange& exchange) {
  net::HttpRequest& request = exchange.request;
  const bool names_somebody =
      !request.body.empty() && json_of_client(request.body) != Json::object();
  auto* const files = services_.find<FilesService>();
  // Who may not log a member out may not undo that either.
  if ((names_somebody || (files != nullptr && files->api().is_logged_out())) && !exchange.is_admin)
    return exchange.answer(authenticator_.is_closed()
                               ? refused(403, "this request needs a token with the role admin")
                               : no_admin(request, config_));
  if (names_somebody) return admit(exchange);
  if (files == nullptr)
    return exchange.answer(refused(404, std::string(kind_of(FilesService::kind).missing)));
  files->api().log_in(request, exchange.answer);
}

void Api::admit(Exchange& exchange) {
  const auto read = login_in(exchange.request.body, driver_.members());
  if (const auto* no = std::get_if<LoginRefused>(&read))
    return exchange.answer(refused(no->status, no->reason));
  const auto& login = std::get<Login>(read);
  const Member& member = login.member;
  const raft::Raft& raft = driver_.raft();
  const auto& learners = raft.configuration().learners;
  const bool learns = std::any_of(learners.begin(), learners.end(),
                                  [&](const raft::Member& each) { return each.node == member.id; });
  if (login.is_known && !(learns && login.wants_key))
    return exchange.answer(
        {200, "application/json", dumped({{"outcome", "known"}, {"id", member.id.value()}}), {}});
  if (raft.configured_at() == raft::LogIndex())
    return exchange.answer(refused(503,
                                   "the membership is not stored in the log yet; lockstepctl "
                                   "members shows what the cluster is waiting for"));
  const Json added{{"id", member.id.value()},
                   {"peer", net::address_text(member.peer.host, member.peer.port)},
                   {"api", net::address_text(member.api.host, member.api.port)}};
  exchange.request.body = dumped({{"add", Json::array({added})}, {"learner", true}});
  exchange.request.query.emplace_back("forward", "1");  // clients drop a token at a redirect
  change_members(exchange);
}

}  // namespace lockstep::node
