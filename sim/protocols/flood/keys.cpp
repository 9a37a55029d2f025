#include "sim/protocols/flood/keys.hpp"

#include <string>

#include "sim/scenario/key.hpp"

namespace lockstep::sim {
namespace {

void read_directory(Reader& config, flood::DirectoryConfig& directory) {
  // A network that is given is there; who logs in makes its own.
  directory.start_linked = true;
  key::read(config, "start_linked", key::boolean, directory.start_linked,
            "The links of the topology exist from the start. With `false`, each peer must log in "
            "to its neighbours.");
  key::read(
      config, "max_neighbours", key::Integer{1, 10'000}, directory.max_neighbours,
      "Maximum number of links that a peer opens or accepts in addition to its initial links.");
  key::read(config, "max_known", key::Integer{1, 1'000'000}, directory.max_known,
            "Maximum number of peers that a peer remembers.");
  key::read(config, "health_check", key::duration, directory.health_check,
            "Interval at which a peer checks that it has heard from its neighbours. `\"0 s\"` "
            "disables the check.");
  key::read(config, "misses", key::Integer{1, 1'000}, directory.misses,
            "Number of unanswered pings after which a neighbour counts as lost.");
  DurationRange backoff{directory.backoff_low, directory.backoff_high};
  key::read(config, "login_backoff", key::range, backoff,
            "Delay before a lost peer is contacted again, which doubles with each attempt.");
  directory.backoff_low = backoff.low;
  directory.backoff_high = backoff.high;
}

void read_search(Reader& config, flood::SearchConfig& search) {
  key::read(config, "ttl", key::Integer{1, 64}, search.ttl,
            "Default number of hops that a search travels. At most `max_ttl`.");
  key::read(config, "max_ttl", key::Integer{1, 64}, search.max_ttl,
            "Largest hop limit that a peer forwards for other peers.");
  key::read(config, "max_steps", key::Integer{1, 255}, search.max_steps,
            key::not_in_lockstepd("Maximum number of steps of each walker."));
  key::read(config, "walkers", key::Integer{1, 1'000}, search.walkers,
            key::not_in_lockstepd("Number of walkers in a random-walk search."));
  key::read(config, "max_open", key::Integer{1, 10'000}, search.max_open,
            "Maximum number of active searches per peer. Further searches wait.");
  key::read(config, "max_waiting", key::Integer{0, 10'000}, search.max_waiting,
            "Maximum number of waiting searches per peer. Further searches are rejected.");
  key::read(config, "answers_within", key::positive_duration, search.answers_within,
            "Time that a search waits for results.");
  key::read(config, "ring_wait", key::positive_duration, search.ring_wait,
            key::not_in_lockstepd("How long an expanding-ring search waits for hits, per hop."));
  key::read(config, "settles_after", key::duration, search.settles_after,
            "Time after the first result until a search returns and a fetch begins.");
  key::read(config, "max_hits", key::Integer{1, 10'000}, search.max_hits,
            "Maximum number of sources that a search accepts, and of hits that a peer sends back "
            "for another peer's query.");
  key::read(config, "direct_hits", key::boolean, search.direct_hits,
            "Send hits directly to the searching peer instead of back along the query's path.");
  key::read(config, "seen_for", key::positive_duration, search.seen_for,
            "Minimum time for which a peer remembers a query.");
  key::read(config, "seen_capacity", key::Integer{1, 10'000'000}, search.seen_capacity,
            "Maximum number of remembered queries. A peer drops queries that it has no space to "
            "remember, including its own.");
  key::read(config, "query_rate", key::Integer{1, 1'000'000}, search.query_rate,
            "Queries accepted from one neighbour per second. Repeated queries do not count.");
  key::read(config, "query_burst", key::Integer{1, 1'000'000}, search.query_burst,
            "Queries accepted from one neighbour in one burst.");
}

void read_transfer(Reader& config, flood::TransferConfig& transfer) {
  key::read(config, "max_files", key::Integer{1, 1'000'000}, transfer.max_files,
            "Maximum number of files that a peer offers.");
  key::read(config, "max_fetches", key::Integer{1, 1'000}, transfer.max_fetches,
            "Maximum number of concurrent fetches; further fetches wait.");
  key::read(config, "max_queued", key::Integer{0, 10'000}, transfer.max_queued,
            "Maximum number of waiting fetches. Further fetches are rejected.");
  key::read(config, "first_searches", key::Integer{1, 1'000'000}, transfer.first_searches,
            "Replaces `max_searches` until the first part of the file has arrived.");
  key::read(config, "max_sources", key::Integer{1, 64}, transfer.max_sources,
            "Maximum number of sources from which one file is fetched at a time.");
  key::read(config, "window", key::Integer{1, 64}, transfer.window,
            "Maximum number of 64 KiB chunks of a file in flight from one source.");
  key::read(config, "chunk_timeout", key::positive_duration, transfer.chunk_timeout,
            "Shortest silence of a source after which its chunks are requested again.");
  key::read(config, "patience", key::Integer{1, 1'000}, transfer.patience,
            "Number of timeouts in a row after which a source is dropped.");
  key::read(config, "retry", key::positive_duration, transfer.retry,
            "Delay between two searches for sources.");
  key::read(config, "max_searches", key::Integer{1, 1'000'000}, transfer.max_searches,
            "Number of unsuccessful searches after which a fetch fails.");
}

}  // namespace

void read_flood_keys(Reader& config, flood::Config& machine) {
  read_directory(config, machine.directory);
  read_search(config, machine.search);
  read_transfer(config, machine.transfer);
  if (const std::string why(refusal(machine)); !why.empty()) config.fail(why);
}

}  // namespace lockstep::sim
