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
              summary: node3 does not answer
              description: Its records wait as hints on the other nodes, for three hours. Start it again before that.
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
              summary: No majority of the nodes answers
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
              summary: The clock of node1 is 2d 0h 0m 0s off (ahead, unless below 0)
              description: Set it right. With two nodes both are named, and one of them is wrong. Nothing is removed by a wrong clock.
      - eval_time: 1m
        alertname: MendlogClockJumped
      - eval_time: 10m
        alertname: MendlogClockWrong
      - eval_time: 10m
        alertname: MendlogClockJumped
        exp_alerts:
          - exp_labels: { node: node1, severity: warning }
            exp_annotations:
              summary: The clock of node1 went 2d 0h 0m 0s ahead at a stroke
              description: No node was running for that long, or the clock is wrong. Retention by age follows slowly, so there is time to set it right.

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
              description: The network between them is broken, their secrets differ, or the address leads elsewhere.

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
              description: Too few replicas are alive for their level, or a write queue is full. Nothing of them is written.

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
              summary: Hints of node1 ended without replay
              description: Jobs are queued for their partitions. See that these complete.
      - eval_time: 15m
        alertname: MendlogRepairsWaiting
        exp_alerts:
          - exp_labels: { node: node2, severity: warning }
            exp_annotations:
              summary: A job on node2 has waited for 25m 0s
              description: GET /api/coordinator/jobs?status=PENDING says what each waits for.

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
              summary: The store of node2 is new and has no vote yet
              description: It catches up with every other primary, all of which have to be alive. GET /api/health says what is left.
      - eval_time: 50m
        alertname: MendlogStoreWithoutVote

  - name: the disk changes records, and nobody gives them back
    interval: 1m
    input_series:
      - series: mendlog_scrub_findings_total{node="node1", kind="record"}
        values: 0x4 2x120
      - series: mendlog_damaged_records{node="node1"}
        values: 0x4 2x120
    alert_rule_test:
      - eval_time: 3m
        alertname: MendlogDiskChangedData
      - eval_time: 10m
        alertname: MendlogDiskChangedData
        exp_alerts:
          - exp_labels: { node: node1, kind: record, severity: warning }
            exp_annotations:
              summary: The disk of node1 has changed what was written (record)
              description: Records come back from other replicas, and an index is made anew at the next start. Look at the disk.
      - eval_time: 10m
        alertname: MendlogRecordsDamaged
      - eval_time: 25m
        alertname: MendlogRecordsDamaged
        exp_alerts:
          - exp_labels: { node: node1, severity: critical }
            exp_annotations:
              summary: "2 records of node1 are damaged, and no replica gives them back"
              description: See that the other replicas of their partitions are alive.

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
              summary: node1 has no room on its disk (full)
              description: It refuses writes and serves reads. Free some space or raise the quota; it goes on by itself.
      - eval_time: 4m
        alertname: MendlogDiskFailing
        exp_alerts:
          - exp_labels: { node: node2, reason: failing, severity: critical }
            exp_annotations:
              summary: The disk of node2 refuses writes with errors
              description: Look at the disk and at the system's log. A new disk is filled by the other replicas.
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
