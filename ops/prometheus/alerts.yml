# Each alert says what is wrong, what it means for the records, and where to look.
groups:
  - name: mendlog-nodes
    rules:
      - alert: MendlogNodeDown
        expr: up{job="mendlog"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is down"
          description: The other nodes keep hints for its writes for three hours. Restart it before they expire.
      - alert: MendlogQuorumLost
        expr: sum(up{job="mendlog"}) * 2 <= count(up{job="mendlog"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No majority of the nodes is up
          description: QUORUM writes and reads are refused until one more node is back.
      - alert: MendlogPeerUnreachable
        expr: mendlog_peer_up == 0 and on (peer) label_replace(up{job="mendlog"} == 1, "peer", "$1", "node", "(.+)")
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} cannot reach {{ $labels.peer }}, which is up"
          description: The network between them is broken, their secrets differ, or the peer address is wrong.
      - alert: MendlogClockWrong
        expr: abs(mendlog_clock_ahead_seconds) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The clock of {{ $labels.node }} is {{ $value | humanizeDuration }} off (positive means ahead)
          description: Correct the clock. In a two-node cluster both nodes alert if either is wrong. A wrong clock does not remove records.
      - alert: MendlogClockJumped
        expr: mendlog_sure_time_behind_seconds > 3600 unless mendlog_clock_ahead_seconds != 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.node }} jumped forward by {{ $value | humanizeDuration }}
          description: Either all nodes were stopped for that long, or the clock is wrong. Retention by age catches up slowly, so there is time to correct it.
      - alert: MendlogEventLoopLag
        expr: nodejs_eventloop_lag_p99_seconds{job="mendlog"} > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has an event loop lag of {{ $value | humanizeDuration }} (p99)"
          description: Calls and heartbeats are delayed by that long. Give the node more CPU or less work.

  - name: mendlog-writes-and-reads
    rules:
      - alert: MendlogWritesRefused
        expr: >-
          sum(rate(mendlog_writes_total{outcome="refused"}[5m]))
          / sum(rate(mendlog_writes_total[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes are refused"
          description: Too few replicas are alive for the consistency level, or a write queue is full. Refused writes are not stored.
      - alert: MendlogWriteOutcomesUnknown
        expr: sum by (node) (increase(mendlog_writes_total{outcome="unknown"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: Writes through {{ $labels.node }} ended with an unknown outcome
          description: Too few replicas acknowledged in time. Check the latencies and which peers the node can reach.
      - alert: MendlogWritesSlow
        expr: histogram_quantile(0.99, sum by (le, node) (rate(mendlog_write_seconds_bucket[5m]))) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Writes through {{ $labels.node }} take {{ $value | humanizeDuration }} (p99)
          description: Check its event loop lag, its disk, and the replicas that it waits for.
      - alert: MendlogWriteQueueFilling
        expr: mendlog_write_queue_bytes > 32 * 1024 * 1024
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize1024 }}B are queued for a group commit on {{ $labels.node }}"
          description: At 64 MiB it refuses writes with OVERLOADED.
      - alert: MendlogReadsFailing
        expr: >-
          sum(rate(mendlog_reads_total{outcome="failed"}[5m]))
          / sum(rate(mendlog_reads_total[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the reads fail"
          description: Too few replicas respond to meet the consistency level.

  - name: mendlog-repair
    rules:
      - alert: MendlogHintsOld
        expr: max by (target) (mendlog_hints_oldest_age_seconds) > 5400
        labels: { severity: warning }
        annotations:
          summary: Hints for {{ $labels.target }} are {{ $value | humanizeDuration }} old
          description: Hints expire after three hours. Anti-entropy then has to find the records that the target is missing.
      - alert: MendlogHintsLost
        expr: sum by (node) (increase(mendlog_hints_total{state=~"expired|dropped|failed"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: Hints of {{ $labels.node }} were discarded without replay
          description: Repair jobs are queued for the affected partitions. Check that they complete.
      - alert: MendlogRepairsFailing
        expr: sum by (node) (increase(mendlog_reconciliation_jobs_failed_total[15m])) >= 3
        labels: { severity: warning }
        annotations:
          summary: Anti-entropy jobs are failing on {{ $labels.node }}
          description: GET /api/coordinator/jobs?status=FAILED shows the errors.
      - alert: MendlogRepairsWaiting
        expr: mendlog_reconciliation_oldest_pending_seconds > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A job on {{ $labels.node }} has waited for {{ $value | humanizeDuration }}
          description: GET /api/coordinator/jobs?status=PENDING shows what each job is waiting for.
      - alert: MendlogStoreWithoutVote
        expr: mendlog_store_votes == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The store of {{ $labels.node }} is still recovering
          description: It must catch up with every other replica, so all of them have to be up. GET /api/health shows what remains.
      - alert: MendlogDataUnverified
        expr: mendlog_unverified_age_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Data on {{ $labels.node }} has not been verified against all replicas for five minutes
          description: A replica is down, recovering or different, or anti-entropy is paused. Check health and the jobs.
      - alert: MendlogVerificationOld
        expr: mendlog_oldest_verified_age_seconds > 3600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A partition of {{ $labels.node }} has not been verified equal on all replicas for over an hour
          description: It may have fewer copies than it should. mendlog verify names the replicas that differ or cannot be compared.
      - alert: MendlogScrubOld
        expr: mendlog_oldest_scrubbed_age_seconds > 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A partition of {{ $labels.node }} has not been scrubbed for two weeks
          description: Corruption in it may go unnoticed. Raise scrub.bytesPerSecondMax, or lower scrub.pauseMs. mendlog verify --status shows the times.
      - alert: MendlogRepairPaused
        expr: mendlog_repair_paused + mendlog_jobs_paused > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Repair has been paused on {{ $labels.node }} for an hour
          description: Replicas that differ stay different. mendlog jobs shows what is paused, and mendlog jobs resume continues it.

  - name: mendlog-disk
    rules:
      - alert: MendlogDiskFull
        expr: mendlog_disk_refuses_writes{reason=~"full|quota"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} is out of disk space ({{ $labels.reason }})"
          description: It refuses writes and serves reads. Free some space or raise the quota; writes resume automatically.
      - alert: MendlogDiskFilling
        expr: mendlog_disk_time_left_seconds < 3 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.node }} will be full in {{ $value | humanizeDuration }}
          description: Find the largest partitions with mendlog status --disk, and set a retention rule or add space.
      - alert: MendlogDiskLow
        expr: mendlog_disk_free_bytes < 0.1 * mendlog_disk_size_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has only {{ $value | humanize1024 }}B of free disk space"
          description: Find the largest partitions with mendlog status --disk, and set a retention rule or add space.
      - alert: MendlogRetentionHeldByKeys
        expr: mendlog_retention_key_held_partitions > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: A retention rule on {{ $labels.node }} has stopped at a live key
          description: The partition grows until its oldest keys are deleted or written again. Health names it.
      - alert: MendlogDiskFailing
        expr: mendlog_disk_refuses_writes{reason="failing"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.node }} refuses writes with errors
          description: Check the disk and the system log. A replacement disk is refilled from the other replicas.
      - alert: MendlogNodeSteppedAside
        expr: mendlog_stepped_aside{reason=~"disk|links|thread pool"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has stopped coordinating because of its {{ $labels.reason }}"
          description: The other replicas do its work. mendlog status names the hung or slow disk, or the link.
      - alert: MendlogDiskChangedData
        expr: sum by (node, kind) (increase(mendlog_scrub_findings_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.node }} has corrupt data ({{ $labels.kind }})
          description: Corrupt records are repaired from other replicas, and a corrupt index is rebuilt without a restart. Check the disk.
      # Every replica reports the same loss, so this is one alert. It outlasts a node that is down for under an hour.
      - alert: MendlogDataLost
        expr: max(last_over_time(mendlog_losses[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: Data is or may be lost on all replicas
          description: mendlog losses and the console's Healing page say what is lost, from which period, and what to do. Afterwards, run mendlog losses acknowledge.
      - alert: MendlogRecordsDamaged
        expr: mendlog_damaged_records > 0 unless mendlog_damaged_records == mendlog_lost_records
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} records of {{ $labels.node }} are corrupt and have not been repaired"
          description: Check that the other replicas of their partitions are up.

  - name: mendlog-consumers
    rules:
      - alert: MendlogConsumerStalled
        expr: >-
          max by (partition, consumer) (mendlog_consumer_lag_records) > 0
          and max by (partition, consumer) (changes(mendlog_consumer_position[5m])) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The consumer {{ $labels.consumer }} of {{ $labels.partition }} is behind and makes no progress
          description: Its process is stopped, its handler keeps failing, or its target is down. Remove it if it is unused.
      - alert: MendlogConsumerLagging
        expr: max by (partition, consumer) (mendlog_consumer_lag_records) > 1000000
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The consumer {{ $labels.consumer }} of {{ $labels.partition }} is over a million records behind
          description: Retention may remove records before it has handled them, unless the partition waits for it.
      - alert: MendlogLimitNear
        expr: max by (limit) (mendlog_limit_used / mendlog_limit_max) >= 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The limit {{ $labels.limit }} is {{ $value | humanizePercentage }} used
          description: Further tails or consumers will be refused or will wait at the limit. mendlog status names the remedy.
      - alert: MendlogLimitReached
        expr: max by (limit) (mendlog_limit_used / mendlog_limit_max) >= 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The limit {{ $labels.limit }} is reached
          description: Further tails or consumers are refused or wait. mendlog status names the remedy.
      - alert: MendlogRetentionHeldBack
        expr: mendlog_retention_held_partitions > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Retention on {{ $labels.node }} is waiting for a consumer
          description: The partition grows until its consumer catches up and all replicas are up. Health names both.

  - name: mendlog-access
    rules:
      - alert: MendlogTokenExpiring
        expr: max(mendlog_tokens_expiring) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Tokens will expire soon
          description: Senders that use them will drop their logs. mendlog status names them. Replace each, and revoke the old one.
      - alert: MendlogCertificateExpiring
        expr: mendlog_certificate_expiring == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The HTTPS certificate of {{ or $labels.node $labels.instance }} will expire soon
          description: Senders and readers will refuse to connect. Replace its files, which needs no restart.
      - alert: MendlogTokenRefused
        expr: sum by (reason) (rate(mendlog_token_refusals_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Requests keep arriving with a token that is {{ $labels.reason }}
          description: A sender may be dropping its logs. The log of the node or gateway has its address.
