#include "sim/protocols/store/check/access.hpp"

namespace lockstep::sim::store {
namespace {

struct Admission {
  kv::Roles roles;
  const Call* asked_to_end = nullptr;  // the first that was sent
  const Call* ended = nullptr;         // the first that was acknowledged

  void ends_by(const Call& call) {
    if (asked_to_end == nullptr) asked_to_end = &call;
    if (call.got<kv::Committed>() != nullptr && (ended == nullptr || call.ended < ended->ended))
      ended = &call;
  }
};

std::map<kv::TokenId, Admission> admissions_in(const Journal& journal) {
  std::map<kv::TokenId, Admission> admissions{{kv::anybody, {{.write = {""}}}},
                                              {kv::the_operator, {{.write = {""}}}}};
  std::map<std::string, kv::TokenId> ids;
  for (const Call& call : journal.calls()) {
    const auto* const added = call.asks<kv::AddToken>();
    if (added == nullptr) continue;
    admissions[kv::anybody].ends_by(call);
    if (const auto* committed = call.got<kv::Committed>()) {
      const kv::TokenId id(committed->revision.value());
      ids[added->token.label] = id;
      admissions[id].roles = added->token.roles;
    }
  }
  for (const Call& call : journal.calls()) {
    const auto* const revoked = call.asks<kv::RevokeToken>();
    if (revoked != nullptr && ids.contains(revoked->label))
      admissions[ids[revoked->label]].ends_by(call);
  }
  return admissions;
}

// Not by kv::allows, which is what is checked. None: it is not about keys.
std::optional<bool> is_within(const kv::Roles& roles, const Call& call) {
  const auto may = [&](const std::string& key, bool writes) {
    const auto begins = [&](const std::string& prefix) { return key.starts_with(prefix); };
    return roles.admin || std::any_of(roles.write.begin(), roles.write.end(), begins) ||
           (!writes && std::any_of(roles.read.begin(), roles.read.end(), begins));
  };
  if (const auto* range = call.asks<kv::Range>()) return may(range->span.key, false);
  if (const auto* follow = call.asks<kv::Follow>()) return may(follow->span.key, false);
  const auto* const wish = call.asks<kv::Transaction>();
  if (wish == nullptr) return std::nullopt;
  bool all = true;
  for (const kv::Condition& condition : wish->conditions) all = all && may(condition.key, false);
  for (const auto* branch : {&wish->then, &wish->otherwise}) {
    for (const kv::Step& step : *branch) all = all && may(step.key, step.verb != kv::Verb::get);
  }
  return all;
}

void judge_admission(const Call& call, const Admission& admission, Findings& findings) {
  const auto who = [&] {
    const kv::TokenId by = call.asked.by;
    return named(call) +
           (by == kv::anybody ? " without a token" : " with token " + std::to_string(by.value()));
  };
  findings.signs.add("token_used", call.asked.by != kv::anybody);
  const bool is_unknown = call.is_refused_as(kv::Why::unknown_token);
  if (admission.ended != nullptr && admission.ended->ended < call.sent) {
    if (is_unknown)
      findings.witnesses.insert("revoked_token_refused");
    else
      findings.broke("revoked token accepted",
                     who() + " is accepted after its revocation by " + named(*admission.ended),
                     call.ended.at);
  } else if (is_unknown) {
    if (admission.asked_to_end == nullptr || call.ended < admission.asked_to_end->sent)
      findings.broke("token misjudged",
                     who() + " is rejected as unknown, although the token was never revoked",
                     call.ended.at);
  } else if (const auto within = is_within(admission.roles, call)) {
    if (!*within) findings.witnesses.insert("beyond_roles_refused");
    if (*within == call.is_refused_as(kv::Why::forbidden))
      findings.broke("token misjudged",
                     who() + (*within ? " is denied an operation that its roles allow"
                                      : " is allowed an operation that its roles forbid"),
                     call.ended.at);
  }
}

}  // namespace

void check_access(const Journal& journal, Findings& findings) {
  const auto admissions = admissions_in(journal);
  for (const Call& call : journal.calls()) {
    const auto admission = admissions.find(call.asked.by);
    if (call.result() != nullptr && admission != admissions.end() &&
        !call.is_refused_as(kv::Why::malformed))
      judge_admission(call, admission->second, findings);
  }
}

}  // namespace lockstep::sim::store
