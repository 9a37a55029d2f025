// Api, metrics: what Prometheus reads (names after its conventions: base units, _total for
// counters).
#include <sys/resource.h>
#include <unistd.h>

#include <fmt/format.h>

#include <chrono>
#include <cstdio>

#include "node/api/api.hpp"
#include "node/system/version.hpp"
#include "node/telemetry/exposition.hpp"

namespace lockstep::node {
namespace {

double resident_bytes() {
  std::FILE* const file = std::fopen("/proc/self/statm", "r");
  if (file == nullptr) return 0;
  long total = 0, resident = 0;
  const int read = std::fscanf(file, "%ld %ld", &total, &resident);
  std::fclose(file);
  return read == 2 ? static_cast<double>(resident) * static_cast<double>(sysconf(_SC_PAGESIZE)) : 0;
}

void add_raft(Exposition& out, StoreDriver& host) {
  const raft::Raft& raft = host.raft();
  const Timings& timings = host.timings();
  const auto gauge = [&](const char* name, const char* help, double number) {
    out.metric(name, "gauge", help);
    out.value(number);
  };
  const auto counter = [&](const char* name, const char* help, double number) {
    out.metric(name, "counter", help);
    out.value(number);
  };
  const auto as_number = [](auto id) { return static_cast<double>(id.value()); };
  gauge("lockstep_raft_term", "Current term.", as_number(raft.term()));
  gauge("lockstep_raft_is_leader", "1 if this member is the leader.", host.leads() ? 1 : 0);
  gauge("lockstep_raft_has_leader", "1 if this member knows the leader.",
        raft.leader() != nobody ? 1 : 0);
  gauge("lockstep_raft_last_index", "Last index of the log.", as_number(raft.log().last_index()));
  gauge("lockstep_raft_commit_index", "Commit index.", as_number(raft.commit()));
  gauge("lockstep_raft_applied_index", "Last index applied to the store.",
        as_number(host.replica().applied()));
  gauge("lockstep_raft_log_bytes", "Bytes of the entries in memory.",
        static_cast<double>(raft.log().total_bytes()));
  counter("lockstep_raft_proposals_total", "Entries appended by this member as leader.",
          static_cast<double>(timings.proposals));
  counter("lockstep_raft_proposals_committed_total", "Entries known to be committed since start.",
          static_cast<double>(timings.committed - timings.committed_at_start));
  counter("lockstep_raft_elections_total", "Elections in which this member was a candidate.",
          static_cast<double>(timings.elections));
  counter("lockstep_failed_writes_total", "Plain client writes that no leader answered in time.",
          static_cast<double>(timings.failed_writes));
  const auto histogram = [&](const char* name, const char* help, const Histogram& times) {
    out.metric(name, "histogram", help);
    out.value(times);
  };
  histogram("lockstep_raft_election_seconds",
            "Time from starting an election until a leader is known.", timings.election);
  histogram("lockstep_raft_commit_seconds",
            "Time from proposing an entry on this member to committing it.", timings.commit);
  histogram("lockstep_raft_step_seconds",
            "Time to handle one peer message, including the work that it triggers.", timings.step);
  histogram("lockstep_wal_queue_seconds",
            "Time from the first record of a batch until the batch is written.", timings.queue);
  histogram("lockstep_wal_fsync_seconds", "Time to write and fdatasync a batch.", timings.sync);
  out.metric("lockstep_operation_seconds", "histogram",
             "Client operations completed on this member.");
  out.value(timings.put, R"(operation="write")");
  out.value(timings.get, R"(operation="read")");
}

void add_peers(Exposition& out, StoreDriver& host) {
  const auto peers = host.transport().status();
  const auto each = [&](const char* name, const char* type, const char* help, auto figure) {
    out.metric(name, type, help);
    for (const auto& peer : peers)
      out.value(static_cast<double>(figure(peer)), fmt::format(R"(peer="{}")", peer.id.value()));
  };
  each("lockstep_peer_connected", "gauge", "1 if this member is connected to the peer.",
       [](const auto& p) { return p.connected ? 1 : 0; });
  each("lockstep_peer_sent_messages_total", "counter", "Messages sent to the peer.",
       [](const auto& p) { return p.sent_messages; });
  each("lockstep_peer_sent_bytes_total", "counter", "Bytes sent to the peer.",
       [](const auto& p) { return p.sent_bytes; });
  each("lockstep_peer_received_messages_total", "counter", "Messages received from the peer.",
       [](const auto& p) { return p.received_messages; });
  each("lockstep_peer_received_bytes_total", "counter", "Bytes received from the peer.",
       [](const auto& p) { return p.received_bytes; });
  each("lockstep_peer_dropped_messages_total", "counter",
       "Messages dropped because the peer was unreachable or its queue was full.",
       [](const auto& p) { return p.dropped_messages; });
  each("lockstep_peer_queued_bytes", "gauge", "Bytes queued for the peer.",
       [](const auto& p) { return p.queued_bytes; });
  out.metric("lockstep_peer_ping_seconds", "gauge",
             "Round-trip time to the peer: the median of the last five pings.");
  for (const auto& peer : peers) {
    if (const auto usual = host.pings().usual(peer.id))
      out.value(usual->seconds(), fmt::format(R"(peer="{}")", peer.id.value()));
  }
  out.metric(
      "lockstep_peer_round_trip_seconds", "histogram",
      "Time from sending an append until the peer accepts it, including the peer's disk write.");
  for (const auto& peer : peers)
    out.value(host.round_trip(peer.id), fmt::format(R"(peer="{}")", peer.id.value()));
}

void add_disk(Exposition& out, const StoreDriver& host) {
  out.metric("lockstep_wal_has_room", "gauge", "0 while the disk is full and writes are refused.");
  out.value(host.is_full() ? 0 : 1);
  out.metric("lockstep_disk_stalled", "gauge", "1 while writes to the disk hang or fail.");
  out.value(host.disk_monitor().problem(net::now()).empty() ? 0 : 1);
  if (const auto free = host.free_bytes()) {
    out.metric("lockstep_disk_free_bytes", "gauge", "Free space on the data directory's disk.");
    out.value(static_cast<double>(*free));
  }
}

void add_health(Exposition& out, const HealthMonitor::Health& health) {
  out.metric("lockstep_cluster_failures_tolerated", "gauge",
             "How many more members may fail before the writes of some service stop.");
  if (health) out.value(static_cast<double>(health->failures_tolerated));
  out.metric("lockstep_cluster_healthy", "gauge",
             "1 if all desired replicas make progress, and no service has a problem.");
  if (health) out.value(health->is_healthy() ? 1.0 : 0.0);
  out.metric("lockstep_service_failures_tolerated", "gauge",
             "How many more members may fail before the writes of the service stop.");
  if (!health) return;
  for (const auto& [service, figure] : health->by_service)
    out.value(static_cast<double>(figure), fmt::format(R"(service="{}")", service));
}

void add_contents(Exposition& out, const HealthMonitor::Health& health) {
  const auto all = health ? health->contents : FlatMap<std::string, ContentSummary>();
  out.metric("lockstep_contents_state", "gauge",
             "1 for the result of comparing the members' replicated contents, 0 for other states.");
  for (const auto& [name, summary] : all) {
    for (std::size_t state = 0; state < std::size(content_state_names); ++state)
      out.value(state == static_cast<std::size_t>(summary.state) ? 1.0 : 0.0,
                fmt::format(R"(contents="{}",state="{}")", name, content_state_names[state]));
  }
  out.metric("lockstep_contents_differ", "gauge", "1 for each member whose contents differ.");
  for (const auto& [name, summary] : all) {
    for (const NodeId member : summary.differing)
      out.value(1.0, fmt::format(R"(contents="{}",member="{}")", name, member.value()));
  }
  out.metric("lockstep_contents_age_seconds", "gauge",
             "Age of the oldest comparison on which lockstep_contents_state rests.");
  for (const auto& [name, summary] : all) {
    if (summary.age_seconds)
      out.value(static_cast<double>(*summary.age_seconds), fmt::format(R"(contents="{}")", name));
  }
}

void add_process(Exposition& out, std::chrono::system_clock::time_point started) {
  struct rusage used {};
  getrusage(RUSAGE_SELF, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  out.metric("process_cpu_seconds_total", "counter", "User and system CPU time.");
  out.value(seconds(used.ru_utime) + seconds(used.ru_stime));
  out.metric("process_resident_memory_bytes", "gauge", "Memory in use.");
  out.value(resident_bytes());
  out.metric("process_start_time_seconds", "gauge",
             "Start time of the process, in seconds since 1970.");
  out.value(std::chrono::duration<double>(started.time_since_epoch()).count());
}

}  // namespace

std::string Api::metrics_text() const {
  Exposition out;
  out.metric("lockstep_build_info", "gauge", "Always 1; the labels describe this build.");
  out.value(1, fmt::format(R"(version="{}",commit="{}")", label_text(version_text()),
                           label_text(commit_text())));
  add_raft(out, driver_);
  driver_.replication().add_metrics(out, driver_.raft(), net::now());
  add_peers(out, driver_);
  add_health(out, health_.latest());
  add_contents(out, health_.latest());
  for (const auto& part : parts_) part->add_metrics(out);
  if (tracing_ != nullptr) tracing_->add_metrics(out);
  out.metric("lockstep_wal_bytes", "gauge", "Bytes of the log on disk.");
  out.value(static_cast<double>(store_.bytes_on_disk()));
  add_disk(out, driver_);
  out.metric("lockstep_raft_snapshot_index", "gauge", "Last index in the newest snapshot.");
  out.value(static_cast<double>(driver_.raft().snapshot_index().value()));
  out.metric("lockstep_kv_answer_bytes", "gauge", "Bytes of responses cached for retries.");
  out.value(static_cast<double>(driver_.replica().store().answer_bytes()));
  out.metric("lockstep_kv_keys", "gauge", "Keys in the store.");
  out.value(static_cast<double>(driver_.replica().store().data().size()));
  out.metric("lockstep_kv_sessions", "gauge", "Sessions in the store.");
  out.value(static_cast<double>(driver_.replica().store().session_count()));
  const kv::Store& store = driver_.replica().store();
  out.metric("lockstep_store_bytes", "gauge", "Size of keys and leases; 0 below feature level 4.");
  out.value(static_cast<double>(service().local_bytes()));
  out.metric("lockstep_store_capacity_bytes", "gauge", "Size above which new data gets 507.");
  out.value(static_cast<double>(memory_.store_capacity()));
  memory_.add_metrics(out);
  out.metric("lockstep_kv_leases", "gauge", "Leases in the store.");
  out.value(static_cast<double>(store.leases().size()));
  out.metric("lockstep_kv_watches", "gauge", "Active watches and requests waiting for a change.");
  out.value(static_cast<double>(watchers_.size()));
  out.metric("lockstep_kv_watches_dropped_total", "counter", "Watches that fell too far behind.");
  out.value(static_cast<double>(watchers_.dropped()));
  out.metric("lockstep_http_unauthorized_requests_total", "counter",
             "Requests refused for lack of a valid token.");
  out.value(static_cast<double>(authenticator_.unauthorized()));
  out.metric("lockstep_http_limited_requests_total", "counter",
             "Requests refused with HTTP 429 for exceeding a token's limits.");
  out.value(static_cast<double>(authenticator_.limited()));
  out.metric("lockstep_kv_follower_reads_total", "counter",
             "Reads served by this follower at a read index from the leader.");
  out.value(static_cast<double>(reads_.answered()));
  if (certificate_ends_.for_peers) {
    out.metric("lockstep_certificate_end_time_seconds", "gauge",
               "Expiry time of this member's peer certificate, in seconds since 1970.");
    out.value(static_cast<double>(*certificate_ends_.for_peers));
  }
  if (certificate_ends_.for_clients) {
    out.metric("lockstep_https_certificate_end_time_seconds", "gauge",
               "Expiry time of this member's HTTPS certificate, in seconds since 1970.");
    out.value(static_cast<double>(*certificate_ends_.for_clients));
  }
  if (counters_) {
    const net::HttpCounters http = counters_();
    out.metric("lockstep_http_requests_total", "counter", "Client requests.");
    out.value(static_cast<double>(http.requests));
    out.metric("lockstep_http_failed_requests_total", "counter", "Responses with a 5xx status.");
    out.value(static_cast<double>(http.failed));
    out.metric("lockstep_http_malformed_requests_total", "counter", "Malformed requests.");
    out.value(static_cast<double>(http.malformed));
    out.metric("lockstep_http_timed_out_connections_total", "counter",
               "Connections closed for being too slow.");
    out.value(static_cast<double>(http.timed_out));
    out.metric("lockstep_http_refused_connections_total", "counter",
               "Connections refused because of limits.connections.");
    out.value(static_cast<double>(http.refused));
    out.metric("lockstep_http_evicted_connections_total", "counter",
               "Connections closed to make room, because they had no token or an unread response.");
    out.value(static_cast<double>(http.evicted));
    out.metric("lockstep_http_open_connections", "gauge", "Client connections.");
    out.value(static_cast<double>(http.open));
  }
  add_process(out, started_at_);
  return out.text();
}

}  // namespace lockstep::node
