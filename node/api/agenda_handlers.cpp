// Api, for the agenda that this node serves.
#include "node/api/api.hpp"

namespace lockstep::node {

agenda::Reach Api::agenda_reach() {
  const auto act = [this](kv::Action action, bool is_exempt,
                          const KeyValueService::Then<kv::Result>& then) {
    if (!has_actions() || !service().unsupported(Feature::groups).empty())
      return then(std::nullopt);
    if (kv::only_reads(action))
      return service().read(
          kv::ClientRequest{{}, {}, {}, kv::Authorized{.action = std::move(action)}}, then);
    kv::Authorized write = authorized(kv::the_operator, std::move(action));
    if (is_exempt) write.capacity = 0;
    service().run(std::move(write), [then](kv::ClientReply&& reply) {
      auto* const finished = std::get_if<kv::Finished>(&reply);
      then(finished != nullptr ? std::optional(std::move(finished->result)) : std::nullopt);
    });
  };
  const auto is_admin = [this](const Request& request, const std::function<void(bool)>& then) {
    const Admission first = authenticator_.admit(request, Caller::admin);
    if (first.verdict != Admission::Verdict::confirm)
      return then(first.verdict == Admission::Verdict::pass);
    reads_.confirm([this, request, then, by = first.by](bool is_current) {
      then(is_current && authenticator_.admit_current(request, Caller::admin, by).verdict ==
                             Admission::Verdict::pass);
    });
  };
  const auto show = [this](const std::string& path, const net::HttpAnswer& answer) {
    Request request;
    request.method = "GET";
    request.path = path;
    serve(*find_route(request.method, path), request, answer, {}, false);
  };
  const auto is_extended = [this]() -> std::optional<bool> {
    if (driver_.raft().level() >= raft::occurrences_level) return true;
    if (has_actions() && driver_.raft().configuration().level < raft::occurrences_level)
      return false;
    return std::nullopt;
  };
  return {act, is_admin, show, [this] { driver_.transport().flush(); }, is_extended};
}

}  // namespace lockstep::node
