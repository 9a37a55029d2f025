#include "node/auth/admission.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/sha256.hpp"
#include "net/http/response_text.hpp"
#include "net/true_random.hpp"
#include "node/auth/bearer.hpp"

namespace lockstep::node {
namespace {

using Verdict = Admission::Verdict;

std::string_view secret_in(const net::HttpRequest& request) {
  if (const auto* header = request.header("authorization")) return bearer_secret(*header);
  // Addresses end up in histories and logs: only where a browser has no other way (RFC 6750, 2.3).
  const bool streams = request.websocket || request.parameter("watch") != nullptr;
  const auto* given =
      request.method == "GET" && streams ? request.parameter("access_token") : nullptr;
  return given == nullptr ? std::string_view() : *given;
}

Admission refuse(net::HttpResponse response) {
  return {.verdict = Verdict::refuse, .refusal = std::move(response)};
}

bool has_role(const kv::Roles& roles, Caller caller) {
  const std::string_view role = role_of(caller);
  return roles.admin || role == "any" || role == "keys" || (role == "metrics" && roles.metrics) ||
         (role == "messages" && roles.messages) || (role == "files" && roles.files);
}

// Nobody judges these again, and they are not needed most when there is no leader.
bool needs_confirming(Caller caller) {
  return caller != Caller::keys && caller != Caller::client && caller != Caller::observer &&
         caller != Caller::scraper;
}

bool is_join_key(std::string_view secret, const raft::Configuration& configuration) {
  const std::string hash = sha256(secret).hex();
  return std::any_of(configuration.contacts.begin(), configuration.contacts.end(),
                     [&](const raft::Contact& one) { return one.key == hash; });
}

Admission by_token(kv::TokenId id, Caller caller, const Knowledge& known) {
  const kv::Roles& roles = *known.tokens.roles_of(id);
  if (!has_role(roles, caller))
    return refuse(net::refusal_response(
        403, fmt::format("this request needs a token with the role {}; ask an admin for one",
                         role_of(caller))));
  const bool waits = needs_confirming(caller) && !known.is_current;
  return {waits ? Verdict::confirm : Verdict::pass, id, roles.admin};
}

Admission while_open(const net::HttpRequest& request, std::string_view secret, Caller caller,
                     const Config& config, const Knowledge& known) {
  // A secret as make_secret() gives them may be the first token's, which has not come here yet.
  const bool may_be_closed =
      (known.can_confirm && Hash::from_hex(secret) && !same_secret(secret, config.admin_token)) ||
      (known.is_new && needs_confirming(caller) && caller != Caller::admin);
  if (may_be_closed && !known.is_current) return {Verdict::confirm};
  return caller == Caller::admin ? refuse(no_admin(request, config)) : Admission{};
}

// With a secret that is no token here.
Admission while_closed(const net::HttpRequest& request, std::string_view secret,
                       const Config& config, const Knowledge& known) {
  if (same_secret(secret, config.admin_token)) return refuse(no_admin(request, config));
  if (request.path == "/v1/members" && is_join_key(secret, known.configuration)) return {};
  const bool may_lack_tokens =
      !known.is_current && (known.is_new || known.configuration.level >= raft::revisions_level);
  if (may_lack_tokens && known.can_confirm) return {Verdict::confirm};
  if (may_lack_tokens) {
    auto response = net::refusal_response(
        503,
        "this member does not know the token and has no leader to verify it; try another member");
    response.headers.emplace_back("Retry-After", "1");
    return refuse(std::move(response));
  }
  // Until the log has it, somebody must be able to found the cluster or finish its upgrade.
  if (!known.tokens.is_closed() && same_secret(secret, config.first_token))
    return {Verdict::pass, kv::the_operator, true};
  return refuse(unauthorized_response(kv::advice_on(kv::Why::unknown_token)));
}

}  // namespace

bool is_closed(const Config& config, const Knowledge& known) {
  return known.tokens.is_closed() || known.expects_tokens || !config.first_token.empty();
}

Admission admission_of(const net::HttpRequest& request, Caller caller, const Config& config,
                       const Knowledge& known) {
  if (caller == Caller::monitor || caller == Caller::page) return {};
  const std::string_view secret = secret_in(request);
  const bool closed = is_closed(config, known);
  // Where none is needed, a session or a lease is not another one for the token that came along.
  if (same_secret(secret, config.admin_token) && (request.loopback || config.admin_remote))
    return {Verdict::pass, closed || caller == Caller::admin ? kv::the_operator : kv::anybody,
            true};
  if (!closed) return while_open(request, secret, caller, config, known);
  if (secret.empty()) return refuse(unauthorized_response(kv::advice_on(kv::Why::unknown_token)));
  if (const auto id = known.tokens.with_hash(sha256(secret))) return by_token(*id, caller, known);
  return while_closed(request, secret, config, known);
}

net::HttpResponse no_admin(const net::HttpRequest& request, const Config& config) {
  if (!request.loopback && !config.admin_remote)
    return net::refusal_response(
        403,
        "admin requests are accepted only from this host; set admin.remote to allow other hosts");
  if (config.admin_token.empty())
    return net::refusal_response(403, "no admin.token is configured, so admin calls are refused");
  return unauthorized_response("send Authorization: Bearer and the admin.token");
}

std::string make_secret() {
  return fmt::format("{:016x}{:016x}{:016x}{:016x}", net::true_random(), net::true_random(),
                     net::true_random(), net::true_random());
}

}  // namespace lockstep::node
