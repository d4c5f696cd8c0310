# promtool test rules ops/prometheus/alerts.test.yml
rule_files:
  - alerts.yml
evaluation_interval: 15s
tests:
  - name: one node is down, and its peers do not blame the network
    interval: 15s
    input_series:
      - series: up{job="mendlog", node="node1"}
        values: 1x20
      - series: up{job="mendlog", node="node2"}
        values: 1x20
      - series: up{job="mendlog", node="node3"}
        values: 0x20
      - series: mendlog_peer_up{node="node1", peer="node3"}
        values: 0x20
    alert_rule_test:
      - eval_time: 45s
        alertname: MendlogNodeDown
      - eval_time: 90s
        alertname: MendlogNodeDown
        exp_alerts:
          - exp_labels: { job: mendlog, node: node3, severity: warning }
            exp_annotations:
              summary: node3 is down
              description: The other nodes keep hints for its writes for three hours. Restart it before they expire.
      - eval_time: 4m
        alertname: MendlogQuorumLost
      - eval_time: 4m
        alertname: MendlogPeerUnreachable

  - name: two of three nodes are down
    interval: 15s
    input_series:
      - series: up{job="mendlog", node="node1"}
        values: 1x20
      - series: up{job="mendlog", node="node2"}
        values: 0x20
      - series: up{job="mendlog", node="node3"}
        values: 0x20
    alert_rule_test:
      - eval_time: 1m
        alertname: MendlogQuorumLost
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No majority of the nodes is up
              description: QUORUM writes and reads are refused until one more node is back.

  - name: one clock is two days ahead, then all are
    interval: 15s
    input_series:
      - series: mendlog_clock_ahead_seconds{node="node1"}
        values: 172800x4 0x40
      - series: mendlog_clock_ahead_seconds{node="node2"}
        values: 0x45
      - series: mendlog_sure_time_behind_seconds{node="node1"}
        values: 172800x45
      - series: mendlog_sure_time_behind_seconds{node="node2"}
        values: 0x45
    alert_rule_test:
      - eval_time: 1m
        alertname: MendlogClockWrong
        exp_alerts:
          - exp_labels: { node: node1, severity: critical }
            exp_annotations:
              summary: The clock of node1 is 2d 0h 0m 0s off (positive means ahead)
              description: Correct the clock. In a two-node cluster both nodes alert if either is wrong. A wrong clock does not remove records.
      - eval_time: 1m
        alertname: MendlogClockJumped
      - eval_time: 10m
        alertname: MendlogClockWrong
      - eval_time: 10m
        alertname: MendlogClockJumped
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: The clock of node1 jumped forward by 2d 0h 0m 0s
              description: Either all nodes were stopped for that long, or the clock is wrong. Retention by age catches up slowly, so there is time to correct it.

  - name: a node that is up cannot be reached by one other
    interval: 15s
    input_series:
      - series: up{job="mendlog", node="node3"}
        values: 1x20
      - series: mendlog_peer_up{node="node1", peer="node3"}
        values: 0x20
      - series: mendlog_peer_up{node="node2", peer="node3"}
        values: 1x20
    alert_rule_test:
      - eval_time: 3m
        alertname: MendlogPeerUnreachable
        exp_alerts:
          - exp_labels: { node: node1, peer: node3, severity: warning }
            exp_annotations:
              summary: node1 cannot reach node3, which is up
              description: The network between them is broken, their secrets differ, or the peer address is wrong.

  - name: one write in ten is refused
    interval: 15s
    input_series:
      - series: mendlog_writes_total{node="node1", outcome="acknowledged", consistency="QUORUM"}
        values: 0+90x60
      - series: mendlog_writes_total{node="node1", outcome="refused", consistency="QUORUM"}
        values: 0+10x60
    alert_rule_test:
      - eval_time: 12m
        alertname: MendlogWritesRefused
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: 10% of the writes are refused
              description: Too few replicas are alive for the consistency level, or a write queue is full. Refused writes are not stored.

  - name: hints are dropped, and an old job waits
    interval: 15s
    input_series:
      - series: mendlog_hints_total{node="node1", state="dropped"}
        values: 0x8 5x20
      - series: mendlog_reconciliation_oldest_pending_seconds{node="node2"}
        values: 600+15x80
    alert_rule_test:
      - eval_time: 1m
        alertname: MendlogHintsLost
      - eval_time: 4m
        alertname: MendlogHintsLost
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: Hints of node1 were discarded without replay
              description: Repair jobs are queued for the affected partitions. Check that they complete.
      - eval_time: 15m
        alertname: MendlogRepairsWaiting
        exp_alerts:
          - exp_labels: { node: node2, severity: warning }
            exp_annotations:
              summary: A job on node2 has waited for 25m 0s
              description: GET /api/coordinator/jobs?status=PENDING shows what each job is waiting for.

  - name: a store was replaced and cannot catch up
    interval: 1m
    input_series:
      - series: mendlog_store_votes{node="node1"}
        values: 1x60
      - series: mendlog_store_votes{node="node2"}
        values: 1x4 0x30 1x20
    alert_rule_test:
      - eval_time: 15m
        alertname: MendlogStoreWithoutVote
      - eval_time: 25m
        alertname: MendlogStoreWithoutVote
        exp_alerts:
          - exp_labels: { node: node2, severity: warning }
            exp_annotations:
              summary: The store of node2 is still recovering
              description: It must catch up with every other replica, so all of them have to be up. GET /api/health shows what remains.
      - eval_time: 50m
        alertname: MendlogStoreWithoutVote

  - name: records are corrupt, and no replica repairs them
    interval: 1m
    input_series:
      - series: mendlog_scrub_findings_total{node="node1", kind="record"}
        values: 0x4 2x120
      - series: mendlog_damaged_records{node="node1"}
        values: 0x4 2x120
      # These are left to MendlogDataLost.
      - series: mendlog_damaged_records{node="node2"}
        values: 0x4 2x120
      - series: mendlog_lost_records{node="node2"}
        values: 0x4 2x120
    alert_rule_test:
      - eval_time: 3m
        alertname: MendlogDiskChangedData
      - eval_time: 10m
        alertname: MendlogDiskChangedData
        exp_alerts:
          - exp_labels: { node: node1, kind: record, severity: warning }
            exp_annotations:
              summary: The disk of node1 has corrupt data (record)
              description: Corrupt records are repaired from other replicas, and a corrupt index is rebuilt without a restart. Check the disk.
      - eval_time: 10m
        alertname: MendlogRecordsDamaged
      - eval_time: 25m
        alertname: MendlogRecordsDamaged
        exp_alerts:
          - exp_labels: { node: node1, severity: critical }
            exp_annotations:
              summary: "2 records of node1 are corrupt and have not been repaired"
              description: Check that the other replicas of their partitions are up.

  - name: a loss on two nodes is one alert, which outlasts their restart and ends with the acknowledgement
    interval: 1m
    input_series:
      - series: mendlog_losses{node="node1"}
        values: 0x4 1x4 stale _x9 1x4 0x4
      - series: mendlog_losses{node="node2"}
        values: 0x4 1x4 stale _x9 1x4 0x4
      - series: mendlog_losses{node="node3"}
        values: 0x29
    alert_rule_test:
      - eval_time: 4m
        alertname: MendlogDataLost
      - eval_time: 5m
        alertname: MendlogDataLost
        exp_alerts: &lost
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Data is or may be lost on all replicas
              description: mendlog losses and the console's Healing page say what is lost, from which period, and what to do. Afterwards, run mendlog losses acknowledge.
      - eval_time: 18m
        alertname: MendlogDataLost
        exp_alerts: *lost
      - eval_time: 25m
        alertname: MendlogDataLost

  - name: a disk fills up, because a key holds retention back
    interval: 1m
    input_series:
      - series: mendlog_disk_time_left_seconds{node="node1"}
        values: 172800x70
      - series: mendlog_disk_time_left_seconds{node="node2"}
        values: 315360000x70
      - series: mendlog_disk_free_bytes{node="node1"}
        values: 2097152x10 1048576x60
      - series: mendlog_disk_size_bytes{node="node1"}
        values: 16777216x70
      - series: mendlog_retention_key_held_partitions{node="node1"}
        values: 1x70
    alert_rule_test:
      - eval_time: 10m
        alertname: MendlogDiskLow
      - eval_time: 20m
        alertname: MendlogDiskLow
        exp_alerts:
          - exp_labels: { severity: warning, node: node1 }
            exp_annotations:
              summary: node1 has only 1MiB of free disk space
              description: Find the largest partitions with mendlog status --disk, and set a retention rule or add space.
      - eval_time: 65m
        alertname: MendlogDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, node: node1 }
            exp_annotations:
              summary: The disk of node1 will be full in 2d 0h 0m 0s
              description: Find the largest partitions with mendlog status --disk, and set a retention rule or add space.
      - eval_time: 35m
        alertname: MendlogRetentionHeldByKeys
        exp_alerts:
          - exp_labels: { severity: warning, node: node1 }
            exp_annotations:
              summary: A retention rule on node1 has stopped at a live key
              description: The partition grows until its oldest keys are deleted or written again. Health names it.

  - name: a disk hangs, and another node is only far away
    interval: 15s
    input_series:
      - series: mendlog_stepped_aside{node="node1", reason="disk"}
        values: 0x4 1x20
      - series: mendlog_stepped_aside{node="node2", reason="distance"}
        values: 1x24
    alert_rule_test:
      - eval_time: 2m
        alertname: MendlogNodeSteppedAside
      - eval_time: 5m
        alertname: MendlogNodeSteppedAside
        exp_alerts:
          - exp_labels: { node: node1, reason: disk, severity: warning }
            exp_annotations:
              summary: node1 has stopped coordinating because of its disk
              description: The other replicas do its work. mendlog status names the hung or slow disk, or the link.

  - name: a disk is full, and another one fails
    interval: 15s
    input_series:
      - series: mendlog_disk_refuses_writes{node="node1", reason="full"}
        values: 0x4 1x20
      - series: mendlog_disk_refuses_writes{node="node1", reason="failing"}
        values: 0x24
      - series: mendlog_disk_refuses_writes{node="node2", reason="failing"}
        values: 0x4 1x20
    alert_rule_test:
      - eval_time: 1m
        alertname: MendlogDiskFull
      - eval_time: 4m
        alertname: MendlogDiskFull
        exp_alerts:
          - exp_labels: { node: node1, reason: full, severity: critical }
            exp_annotations:
              summary: node1 is out of disk space (full)
              description: It refuses writes and serves reads. Free some space or raise the quota; writes resume automatically.
      - eval_time: 4m
        alertname: MendlogDiskFailing
        exp_alerts:
          - exp_labels: { node: node2, reason: failing, severity: critical }
            exp_annotations:
              summary: The disk of node2 refuses writes with errors
              description: Check the disk and the system log. A replacement disk is refilled from the other replicas.
  - name: data stays unverified on one node, and a busy node is not blamed
    interval: 15s
    input_series:
      - series: mendlog_unverified_age_seconds{node="node1"}
        values: 0+15x40
      - series: mendlog_unverified_age_seconds{node="node2"}
        values: 4x40
    alert_rule_test:
      - eval_time: 5m
        alertname: MendlogDataUnverified
      - eval_time: 7m
        alertname: MendlogDataUnverified
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: Data on node1 has not been verified against all replicas for five minutes
              description: A replica is down, recovering or different, or anti-entropy is paused. Check health and the jobs.
  - name: one consumer stalls and holds retention back, and one is far behind but moving
    interval: 1m
    input_series:
      - series: mendlog_consumer_lag_records{node="node1", partition="orders", consumer="archive"}
        values: 5+5x40
      - series: mendlog_consumer_position{node="node1", partition="orders", consumer="archive"}
        values: 100x40
      - series: mendlog_consumer_lag_records{node="node1", partition="orders", consumer="billing"}
        values: 2000000x40
      - series: mendlog_consumer_position{node="node1", partition="orders", consumer="billing"}
        values: 0+100x40
      - series: mendlog_retention_held_partitions{node="node2"}
        values: 1x40
    alert_rule_test:
      - eval_time: 4m
        alertname: MendlogConsumerStalled
      - eval_time: 20m
        alertname: MendlogConsumerStalled
        exp_alerts:
          - exp_labels: { partition: orders, consumer: archive, severity: warning }
            exp_annotations:
              summary: The consumer archive of orders is behind and makes no progress
              description: Its process is stopped, its handler keeps failing, or its target is down. Remove it if it is unused.
      - eval_time: 20m
        alertname: MendlogConsumerLagging
        exp_alerts:
          - exp_labels: { partition: orders, consumer: billing, severity: warning }
            exp_annotations:
              summary: The consumer billing of orders is over a million records behind
              description: Retention may remove records before it has handled them, unless the partition waits for it.
      - eval_time: 31m
        alertname: MendlogRetentionHeldBack
        exp_alerts:
          - exp_labels: { node: node2, severity: warning }
            exp_annotations:
              summary: Retention on node2 is waiting for a consumer
              description: The partition grows until its consumer catches up and all replicas are up. Health names both.
  - name: consumers approach their limit, reach it while one node stops, and are removed
    interval: 1m
    input_series:
      - series: mendlog_limit_used{node="node1", limit="consumers"}
        values: 7999x9 8000x9 10000 stale
      - series: mendlog_limit_max{node="node1", limit="consumers"}
        values: 10000x20 stale
      - series: mendlog_limit_used{node="node2", limit="consumers"}
        values: 7999x9 8000x9 10000x9 5000x9
      - series: mendlog_limit_max{node="node2", limit="consumers"}
        values: 10000x39
      - series: mendlog_limit_used{limit="tails"}
        values: 0x34 20000x4
      - series: mendlog_limit_max{limit="tails"}
        values: 20000x39
    alert_rule_test:
      - eval_time: 9m
        alertname: MendlogLimitNear
      - eval_time: 16m
        alertname: MendlogLimitNear
        exp_alerts:
          - exp_labels: { limit: consumers, severity: warning }
            exp_annotations:
              summary: The limit consumers is 80% used
              description: Further tails or consumers will be refused or will wait at the limit. mendlog status names the remedy.
      - eval_time: 19m
        alertname: MendlogLimitReached
      - eval_time: 22m
        alertname: MendlogLimitReached
        exp_alerts:
          - exp_labels: { limit: consumers, severity: critical }
            exp_annotations:
              summary: The limit consumers is reached
              description: Further tails or consumers are refused or wait. mendlog status names the remedy.
      - eval_time: 31m
        alertname: MendlogLimitNear
      - eval_time: 31m
        alertname: MendlogLimitReached
      - eval_time: 37m
        alertname: MendlogLimitReached
        exp_alerts:
          - exp_labels: { limit: tails, severity: critical }
            exp_annotations:
              summary: The limit tails is reached
              description: Further tails or consumers are refused or wait. mendlog status names the remedy.
  - name: one node stays unverified, and one is verified soon after a long stop
    interval: 1m
    input_series:
      - series: mendlog_oldest_verified_age_seconds{node="node1"}
        values: 3300+60x15
      - series: mendlog_oldest_verified_age_seconds{node="node2"}
        values: 90000x2 5x12
    alert_rule_test:
      - eval_time: 10m
        alertname: MendlogVerificationOld
      - eval_time: 12m
        alertname: MendlogVerificationOld
        exp_alerts:
          - exp_labels: { node: node1, severity: critical }
            exp_annotations:
              summary: A partition of node1 has not been verified equal on all replicas for over an hour
              description: It may have fewer copies than it should. mendlog verify names the replicas that differ or cannot be compared.
  - name: one scrub is overdue, and one completes in time
    interval: 1m
    input_series:
      - series: mendlog_oldest_scrubbed_age_seconds{node="node1"}
        values: 1209300+60x15
      - series: mendlog_oldest_scrubbed_age_seconds{node="node2"}
        values: 1209300+60x4 3600x10
    alert_rule_test:
      - eval_time: 10m
        alertname: MendlogScrubOld
      - eval_time: 12m
        alertname: MendlogScrubOld
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: A partition of node1 has not been scrubbed for two weeks
              description: Corruption in it may go unnoticed. Raise scrub.bytesPerSecondMax, or lower scrub.pauseMs. mendlog verify --status shows the times.
  - name: a paused node and a paused job are forgotten, and a third pause ends in time
    interval: 1m
    input_series:
      - series: mendlog_repair_paused{node="node1"}
        values: 1x65
      - series: mendlog_repair_paused{node="node2"}
        values: 0x65
      - series: mendlog_repair_paused{node="node3"}
        values: 1x50 0x14
      - series: mendlog_jobs_paused{node="node1"}
        values: 0x65
      - series: mendlog_jobs_paused{node="node2"}
        values: 1x65
      - series: mendlog_jobs_paused{node="node3"}
        values: 0x65
    alert_rule_test:
      - eval_time: 59m
        alertname: MendlogRepairPaused
      - eval_time: 61m
        alertname: MendlogRepairPaused
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: Repair has been paused on node1 for an hour
              description: Replicas that differ stay different. mendlog jobs shows what is paused, and mendlog jobs resume continues it.
          - exp_labels: { node: node2, severity: warning }
            exp_annotations:
              summary: Repair has been paused on node2 for an hour
              description: Replicas that differ stay different. mendlog jobs shows what is paused, and mendlog jobs resume continues it.
  - name: a token is about to expire, a revoked one is still in use, and an unknown one was tried once
    interval: 1m
    input_series:
      - series: mendlog_tokens_expiring{node="node1"}
        values: 1x20
      - series: mendlog_token_refusals_total{reason="revoked"}
        values: 0+3x20
      - series: mendlog_token_refusals_total{reason="unknown"}
        values: 0 1x19
    alert_rule_test:
      - eval_time: 15m
        alertname: MendlogTokenExpiring
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Tokens will expire soon
              description: Senders that use them will drop their logs. mendlog status names them. Replace each, and revoke the old one.
      - eval_time: 15m
        alertname: MendlogTokenRefused
        exp_alerts:
          - exp_labels: { reason: revoked, severity: warning }
            exp_annotations:
              summary: Requests keep arriving with a token that is revoked
              description: A sender may be dropping its logs. The log of the node or gateway has its address.
  - name: the certificates of one node and of a gateway are about to expire
    interval: 1m
    input_series:
      - series: mendlog_certificate_expiring{node="node1"}
        values: 1x20
      - series: mendlog_certificate_expiring{node="node2"}
        values: 0x20
      - series: mendlog_certificate_expiring{instance="gateway:8080"}
        values: 1x20
    alert_rule_test:
      - eval_time: 15m
        alertname: MendlogCertificateExpiring
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: The HTTPS certificate of node1 will expire soon
              description: Senders and readers will refuse to connect. Replace its files, which needs no restart.
          - exp_labels: { instance: "gateway:8080", severity: warning }
            exp_annotations:
              summary: The HTTPS certificate of gateway:8080 will expire soon
              description: Senders and readers will refuse to connect. Replace its files, which needs no restart.
