# Alerts for a Lockstep cluster. One Prometheus job is one cluster, and its name has "lockstep" in it.
# README.md beside this file says what to do about each.
groups:
  - name: lockstep
    rules:
      - alert: LockstepMembersDown
        expr: count by (job) (up{job=~".*lockstep.*"} == 0) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Members of {{ $labels.job }} do not answer: {{ $value }}."}

      - alert: LockstepInsufficientMembers
        expr: sum by (job) (up{job=~".*lockstep.*"}) * 2 <= count by (job) (up{job=~".*lockstep.*"})
        for: 3m
        labels: {severity: critical}
        annotations: {summary: "No majority of {{ $labels.job }} answers."}

      - alert: LockstepNoLeader
        expr: lockstep_raft_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} knows no leader."}

      - alert: LockstepHighNumberOfLeaderChanges
        expr: max by (job) (increase(lockstep_raft_failover_seconds_count[15m])) >= 4
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }} had four new leaders or more in 15 minutes."}

      - alert: LockstepHighNumberOfFailedRequests
        expr: rate(lockstep_http_failed_requests_total[5m]) / rate(lockstep_http_requests_total[5m]) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} fails more than 1 % of its requests."}

      - alert: LockstepHighNumberOfFailedRequests
        expr: rate(lockstep_http_failed_requests_total[5m]) / rate(lockstep_http_requests_total[5m]) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} fails more than 5 % of its requests."}

      # Half a second, since a write across three continents takes a third of that.
      - alert: LockstepRequestsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(lockstep_operation_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "One operation in a hundred takes {{ $labels.instance }} more than 0.5 s."}

      - alert: LockstepMemberCommunicationSlow
        expr: histogram_quantile(0.99, rate(lockstep_peer_round_trip_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Member {{ $labels.peer }} takes more than 0.5 s to answer {{ $labels.instance }}."}

      - alert: LockstepHighNumberOfFailedProposals
        expr: increase(lockstep_failed_writes_total[15m]) > 5
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Writes at {{ $labels.instance }} end without an answer of a leader."}

      - alert: LockstepHighFsyncDurations
        expr: histogram_quantile(0.99, rate(lockstep_wal_fsync_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "One sync in a hundred takes {{ $labels.instance }} more than 0.1 s."}

      - alert: LockstepHighFsyncDurations
        expr: histogram_quantile(0.99, rate(lockstep_wal_fsync_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "One sync in a hundred takes {{ $labels.instance }} more than 1 s."}

      - alert: LockstepHighCommitDurations
        expr: histogram_quantile(0.99, rate(lockstep_raft_commit_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "One commit in a hundred takes {{ $labels.instance }} more than 0.5 s."}

      - alert: LockstepStoreQuotaLowSpace
        expr: lockstep_store_bytes / lockstep_store_capacity_bytes > 0.95
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "The store at {{ $labels.instance }} is more than 95 % full."}

      - alert: LockstepMemoryBudgetLow
        expr: sum without (kind) (lockstep_memory_used_bytes) / lockstep_memory_budget_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The memory budget at {{ $labels.instance }} is more than 80 % full."}

      - alert: LockstepExcessiveStoreGrowth
        expr: predict_linear(lockstep_store_bytes[4h], 4 * 3600) > lockstep_store_capacity_bytes
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "As it grows, the store at {{ $labels.instance }} is full within four hours."}

      # In the place of etcd's fragmentation. 128 MiB are four times the default of raft.snapshot_bytes.
      - alert: LockstepLogNotCut
        expr: lockstep_raft_log_bytes > 4 * lockstep_store_bytes and lockstep_raft_log_bytes > 128 * 2 ^ 20
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "No snapshot takes the place of the log at {{ $labels.instance }}."}

      - alert: LockstepMemberLags
        expr: lockstep_raft_replication_lag_seconds > 5
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Member {{ $labels.peer }} is more than 5 s behind its leader."}

      # A cluster that was set up without redundancy is healthy, and does not fire this alert.
      - alert: LockstepNoFailureTolerated
        expr: min by (job) (lockstep_cluster_failures_tolerated) == 0 and min by (job) (lockstep_cluster_healthy) == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "No more members of {{ $labels.job }} may fail."}

      - alert: LockstepRedundancyDegraded
        expr: min by (job) (lockstep_cluster_healthy) == 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "A replica, link or service of {{ $labels.job }} has a problem; run lockstepctl status."}

      - alert: LockstepContentsDiffer
        expr: max by (job, contents, member) (lockstep_contents_differ) == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The {{ $labels.contents }} contents of member {{ $labels.member }} differ from another member's; run lockstepctl status."}

      - alert: LockstepDiskStalled
        expr: lockstep_disk_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Writes to the disk of {{ $labels.instance }} hang or fail."}

      # A snapshot stands beside the log that it replaces.
      - alert: LockstepDiskLowSpace
        expr: lockstep_disk_free_bytes < 2 * lockstep_store_bytes + 256 * 2 ^ 20 or lockstep_wal_has_room == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "The disk of {{ $labels.instance }} has little room for the next snapshot."}

      - alert: LockstepCertificateEnds
        expr: >-
          lockstep_certificate_end_time_seconds - time() < 30 * 86400
          or lockstep_https_certificate_end_time_seconds - time() < 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "A certificate of {{ $labels.instance }} ends within 30 days."}

  # A member exports the metrics of a service only if it runs the service, so these rules suit every cluster.
  - name: lockstep-services
    rules:
      - alert: LockstepGroupNoLeader
        expr: lockstep_group_has_leader == 0
        for: 1m
        labels: {severity: critical, service: calendar}
        annotations: {summary: "{{ $labels.instance }} knows no leader of the group {{ $labels.group }}."}

      - alert: LockstepElectionNoLeader
        expr: max by (job) (lockstep_election_may_act) == 0
        for: 3m
        labels: {severity: critical, service: election}
        annotations: {summary: "No elected leader of {{ $labels.job }} holds a lease."}

      - alert: LockstepElectionMemberBanned
        expr: max by (job) (lockstep_election_struck_members) > 0
        labels: {severity: critical, service: election}
        annotations: {summary: "A member of {{ $labels.job }} was caught cheating in the election."}

      # Not by the leader, because the multicast mode has none.
      - alert: LockstepMessagesFailing
        expr: sum without (outcome) (increase(lockstep_messages_posts_total{outcome=~"failed|unknown"}[5m])) > 0
        for: 10m
        labels: {severity: critical, service: messages}
        annotations: {summary: "Posts to the message log keep failing at {{ $labels.instance }}."}

      - alert: LockstepFilesNoNeighbours
        expr: lockstep_files_neighbours == 0 and on (job) count by (job) (up) > 1
        for: 10m
        labels: {severity: warning, service: files}
        annotations: {summary: "Searches for files at {{ $labels.instance }} reach no other member."}
