#include "sim/protocols/store/jobs/worker.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"

namespace lockstep::sim::store {

Worker::Job Worker::job_for(const std::string& verb) {
  if (verb == "add" || verb == "list") return SetJob();
  if (verb == "transact") return AppendJob();
  if (verb == "write") return WriteJob();
  if (verb == "watch") return WatchJob();
  if (verb == "lock") return LockJob();
  if (verb == "revoke") return RevokeJob();
  if (verb == "use") return UseJob();
  check(verb == "get" || verb == "put" || verb == "delete" || verb == "cas",
        "the scenario reader lets known operations through only");
  return RegisterJob();
}

Move Worker::begin(RequestId id, Wish wish) {
  // By its value, so that it does the same when a shrunk script has lost the lines around it.
  Digest value;
  value.bytes(wish.value);
  const Random random(mix_seed(desk_.habits.seed, value.value()));
  Job job = job_for(wish.verb);
  const auto [place, is_fresh] = open_.emplace(id, Open{std::move(wish), random, std::move(job)});
  check(is_fresh, "an id names one job");
  Open& open = place->second;
  const Hands hands{open.wish, open.random, desk_};
  return made(id, std::visit([&](auto& one) { return one.begin(hands); }, open.job));
}

Move Worker::hear(RequestId id, const kv::ClientReply& reply) {
  Open& open = open_.at(id);
  if (const auto* failed = std::get_if<kv::Failed>(&reply); failed != nullptr && open.has_written)
    return made(id, kv::ClientReply(kv::Unknown{failed->reason}));
  const auto* const told = std::get_if<kv::Finished>(&reply);
  if (told == nullptr) return made(id, reply);
  const auto* const committed = std::get_if<kv::Committed>(&told->result);
  open.has_written = open.has_written || (committed != nullptr && committed->succeeded);
  const Hands hands{open.wish, open.random, desk_};
  return made(id, std::visit([&](auto& one) { return one.hear(hands, told->result); }, open.job));
}

Move Worker::made(RequestId id, Move move) {
  if (!std::holds_alternative<Ask>(move)) open_.erase(id);
  return move;
}

}  // namespace lockstep::sim::store
