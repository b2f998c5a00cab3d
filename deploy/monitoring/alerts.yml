# Alert rules for ais. Each description is the next step to take. Test changes with: promtool test rules alerts_test.yml
groups:
  - name: ais-cluster
    rules:
      - alert: AisNotScraped
        expr: absent(up{job=~"ais(-.*)?"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus has no ais targets
          description: Check the scrape configuration. The job must be named ais or ais-SOMETHING.

      - alert: AisNodeUnreachable
        expr: up{job=~"ais(-.*)?"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}
          description: Run `ais show cluster`. If the node is alive, check its admin port and the metrics token. Otherwise start it.

      # Prometheus drops the other series of a target that it cannot scrape, so no other rule sees this.
      - alert: AisClusterUnreachable
        expr: max by (job) (up{job=~"ais(-.*)?"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape any node of cluster {{ $labels.job }}
          description: Run `ais show cluster`. If it answers, check the admin ports and the metrics token. Otherwise start the nodes.

      - alert: AisNoPrimary
        expr: sum by (job) (ais_is_primary) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ $labels.job }} has no primary and serves no requests
          description: Start or reconnect a majority of the voters. If they are gone for good, follow "A lost quorum" in docs/guides/recover.md.

      - alert: AisNodeWithoutLease
        expr: ais_lease_remaining_seconds == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} runs but has no lease, so it serves no requests'
          description: Run `ais show cluster`. Unless the node is in maintenance, check its connection to the cluster ports of the voters.

      - alert: AisNodeDown
        expr: max by (job) (sum by (job, instance) (ais_nodes{state=~"down|out"})) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} nodes of cluster {{ $labels.job }} are down or out'
          description: Find them with `ais show cluster` and start them, or follow "A dead node" in docs/guides/recover.md.

      - alert: AisClockSkew
        expr: abs(ais_clock_skew_seconds) >= 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}
          description: Check the time synchronization of that machine. The node needs no restart.

      - alert: AisTooFewVoters
        expr: max by (job) (ais_voters) < 3
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.job }} stops if one voter fails
          description: Add nodes with the proxy role until there are three. They need no disks.

      - alert: AisFrequentElections
        expr: max by (job) (changes(ais_term[1h])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.job }} has had {{ $value }} elections in an hour
          description: Run `ais show log --severity warn`. Look for a slow disk under the --dir of a voter, or packet loss between voters.

      - alert: AisNodeBehind
        expr: ais_map_version < on (job) group_left () max by (job) (ais_map_version)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has an outdated cluster map'
          description: Read its log with `ais show log NODE`, and check its cluster port and the disk under its --dir.

      - alert: AisWrongClusterSecret
        expr: increase(ais_join_requests_total{event="wrong_secret"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: A machine tried to join through {{ $labels.instance }} with a wrong secret
          description: Find its address with `ais show log --severity warn`. Correct its AIS_CLUSTER_SECRET, or block it.

  - name: ais-data
    rules:
      - alert: AisBucketUnreadable
        expr: max by (job, bucket) (ais_bucket_unreadable) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Part of bucket {{ $labels.bucket }} cannot be read
          description: Run `ais show cluster` and bring back the missing nodes or disks. Do not stop or wipe any others.

      - alert: AisRedundancyReduced
        expr: count by (job) (max by (job, bucket) (ais_bucket_tolerance < ais_bucket_tolerance_promised))
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} buckets of cluster {{ $labels.job }} survive fewer failures than their policy promises'
          description: Run `ais show cluster`. Bring back or add nodes or disks, then run `ais wait rebalance`.

      - alert: AisSlotsNotServed
        expr: ais_takeover_slots > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not serve {{ $value }} of its slots'
          description: Run `ais show cluster` and bring back the nodes that hold the other replicas. `ais show log NODE` gives the cause.

      - alert: AisRebalanceStalled
        expr: >-
          ais_rebalance_running == 1
          and changes(ais_rebalance_slots_lacking[15m]) == 0
          and changes(ais_rebalance_received_bytes[15m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The backfill of {{ $labels.instance }} makes no progress
          description: '`ais show rebalance --progress` says what it is waiting for. Check for unreachable nodes and full disks.'

      - alert: AisMapNotSettled
        expr: max by (job) (ais_map_version) > max by (job) (ais_map_settled_version)
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: The map of cluster {{ $labels.job }} has not settled for 12 hours
          description: Run `ais show cluster`. End any maintenance, and resume a stopped rebalance with `ais start rebalance`.

      - alert: AisObjectsUnrepairable
        expr: ais_inspect_unrepairable > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} objects on {{ $labels.instance }} have no intact replica'
          description: List them with `ais show inspect`. Bring back offline nodes and disks, or upload the objects again.

      - alert: AisSiteSettingsFailing
        expr: max by (job) (ais_site_settings_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Some users or bucket settings do not reach a second site
          description: A revoked key may still work there. `ais show cluster` names the remote.

      - alert: AisArchiveDamaged
        expr: max by (job, bucket) (ais_bucket_archive_damaged_objects) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The archived copies of {{ $value }} objects in bucket {{ $labels.bucket }} are missing or damaged
          description: List them with `ais archive ls BUCKET --state failed`. Repair the copies on the remote and run `ais start archive-inspect`, or upload the objects again.

      - alert: AisJobStuck
        expr: max by (job, kind) (ais_jobs{state="stuck"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A {{ $labels.kind }} job is stuck
          description: Find its node with `ais show job KIND`, and check the log and the disks of that node.

      - alert: AisJobFailed
        expr: sum by (job, kind) (increase(ais_jobs_failed_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A {{ $labels.kind }} job has failed
          description: Read its error with `ais show job KIND`.

  - name: ais-disks
    rules:
      - alert: AisDiskOutOfService
        expr: ais_mountpath_serving == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} is out of service
          description: Run `ais show storage`, and follow "Replacing a failed disk" in docs/guides/disks.md.

      - alert: AisDiskSlow
        expr: ais_mountpath_slow == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} is much slower than it should be
          description: Check the kernel log and the SMART data. See "A slow disk" in docs/guides/disks.md.

      - alert: AisClusterNearlyFull
        expr: min by (job, policy) (ais_room_bytes / (ais_room_capacity_bytes > 0)) <= 0.15
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ $labels.job }} has at most 15% of its room for {{ $labels.policy }} left
          description: Run `ais show space`, and see "Running out of space" in docs/guides/disks.md.

      - alert: AisDiskAlmostFull
        expr: (ais_store_free_bytes + ais_store_waiting_bytes - ais_store_reserve_bytes) / ais_store_total_bytes < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} has less than 10% left for writes
          description: Add a disk or a node, or delete objects. `ais show storage` shows all disks.

      - alert: AisDiskFull
        expr: ais_store_free_bytes + ais_store_waiting_bytes <= ais_store_reserve_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} is full and refuses writes
          description: Add a disk or delete objects. See "Running out of space" in docs/guides/disks.md.

      - alert: AisNoRoomForRepair
        expr: max by (job, pool) (ais_repair_shortfall_bytes) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: If a node of cluster {{ $labels.job }} fails, its data will not fit in the {{ $labels.pool }} pool of the others
          description: Add disks or a node, or delete objects. `ais show cluster` names the node and the missing space.

      - alert: AisMainPoolFilling
        expr: >
          (ais_pool_free_bytes{pool="main"} - ais_pool_reserve_bytes) / ais_pool_total_bytes < 0.25
          and ignoring (pool) ais_pool_mountpaths{pool="capacity"}
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The main pool of {{ $labels.instance }} has less than 25% left for writes
          description: Run `ais show cluster`, and see "When a pool fills" in docs/guides/pools.md.

      - alert: AisPoolWithoutDisks
        expr: ais_pool_mountpaths == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.pool }} pool of {{ $labels.instance }} has no disk in service
          description: Attach or enable a disk. See "When a disk fails" in docs/guides/pools.md.

      - alert: AisDiskErrors
        expr: increase(ais_mountpath_minor_faults_total[1h]) + increase(ais_mountpath_major_faults_total[1h]) > 0 or increase(ais_mountpath_unreadable_files_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} reports I/O errors
          description: Check the kernel log and the SMART data. `ais storage mountpath detach NODE PATH` moves the data off the disk.

      - alert: AisDamageFound
        expr: increase(ais_inspect_found_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: Damaged records were found on disk {{ $labels.mountpath }} of {{ $labels.instance }}
          description: Check with `ais show inspect` that they were repaired. If this repeats, test the disk, its cable and the memory.

      - alert: AisInspectionOverdue
        expr: ais_inspect_oldest_seconds > 21 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Disk {{ $labels.mountpath }} of {{ $labels.instance }} has data that was not verified for three weeks
          description: Raise inspect.bandwidth. If inspect.period is longer than the default of two weeks, raise the threshold of this alert.

  - name: ais-clients
    rules:
      - alert: AisHighErrorRate
        expr: >-
          sum by (job, instance) (rate(ais_front_requests_total{class="5xx", operation!="Health"}[5m]))
          / sum by (job, instance) (rate(ais_front_requests_total{operation!="Health"}[5m])) > 0.05
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail'
          description: Run `ais show cluster` and `ais show log --severity warn`. With audit_log.requests=true, `ais show log --requests --severity error` lists the requests.

      - alert: AisConnectionsRefused
        expr: increase(ais_front_connections_refused_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses connections'
          description: Raise limits.connections and the open-file limit and restart the node, or add proxies.

      - alert: AisCertificateExpiresSoon
        expr: ais_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
          description: Replace the files of --tls-cert and --tls-key; no restart is needed. If you already have, `ais show log NODE` says why they are not used.

      - alert: AisCertificateExpiring
        expr: ais_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or expires within two days
          description: 'Replace the files of --tls-cert and --tls-key now: clients refuse an expired certificate. No restart is needed.'

      - alert: AisAuditLogDropping
        expr: increase(ais_audit_log_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} drops lines of its {{ $labels.log }} log ({{ $labels.reason }})'
          description: For write_error, free space in the log's directory. For queue_full, move --audit-log-dir to a faster disk or set audit_log.requests=false.

      - alert: AisWebhookFailing
        expr: >-
          sum by (job, webhook) (increase(ais_events_failed_total[15m])) > 0
          and sum by (job, webhook) (increase(ais_events_sent_total[15m])) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Webhook or broker {{ $labels.webhook }} accepts no events
          description: Run `ais show cluster` for the cause. Events are kept and sent again.

      - alert: AisEventBacklogLarge
        expr: >-
          max by (job) (ais_bucket_bytes{bucket="ais-events"})
          > 0.02 * sum by (job) (clamp_min(ais_store_free_bytes - ais_store_reserve_bytes, 0))
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Undelivered events take {{ $value | humanize1024 }}B, over 2 % of the free space
          description: Run `ais show cluster` and `ais ls ais-events`. Repair the webhook or broker, or remove its rules and delete its events.

      - alert: AisBucketReplicationLagging
        expr: max by (job, bucket) (ais_bucket_replication_lag_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The remote copy of bucket {{ $labels.bucket }} is {{ $value | humanizeDuration }} behind
          description: Run `ais show replication BUCKET` for the last error and the keys that failed. No change is dropped meanwhile.

      - alert: AisBucketWriteOverdue
        expr: max by (job, bucket) (ais_bucket_write_overdue) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Nothing was written to bucket {{ $labels.bucket }} for as long as its expect_write allows
          description: Check the backup job or other program that writes to it. `ais show cluster` has the time of the last write.

      - alert: AisVaultUnavailable
        expr: sum by (job) (ais_kms_unavailable) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} nodes cannot use Vault, so SSE-KMS objects become unavailable'
          description: Run `ais show cluster` for the cause.

      - alert: AisVaultTokenExpiring
        expr: sum by (job) (ais_kms_token_expiring) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The Vault token of {{ $value }} nodes expires within a week'
          description: Run `ais show cluster` for the time, and put a periodic token into `vault-token-file`.

      - alert: AisBlockDeviceDown
        expr: max by (job, state) (ais_block_devices{state=~"unowned|offline"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} block devices are {{ $labels.state }} and serve no I/O'
          description: Run "ais block ls". For unowned, start a node with an iSCSI access listener. For offline, see "ais block accept-loss --help".
