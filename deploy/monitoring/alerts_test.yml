# Unit tests for alerts.yml. Each check lists all alerts that fire at a time. Samples are one minute apart.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_is_primary{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_is_primary{job="ais", instance="b"}', values: 0x60}
      - {series: 'ais_lease_remaining_seconds{job="ais", instance="a"}', values: 5x60}
      - {series: 'ais_nodes{job="ais", instance="a", state="alive"}', values: 3x60}
      - {series: 'ais_nodes{job="ais", instance="a", state="down"}', values: 0x60}
      - {series: 'ais_voters{job="ais", instance="a"}', values: 3x60}
      - {series: 'ais_term{job="ais", instance="a"}', values: 2x30 3x30}
      - {series: 'ais_map_version{job="ais", instance="a"}', values: 4x60}
      - {series: 'ais_map_settled_version{job="ais", instance="a"}', values: 4x60}
      - {series: 'ais_join_requests_total{job="ais", instance="a", event="wrong_secret"}', values: 1x60}
      - {series: 'ais_bucket_unreadable{job="ais", instance="a", bucket="b", unit="nodes"}', values: 0x60}
      - {series: 'ais_bucket_tolerance{job="ais", instance="a", bucket="b", unit="nodes"}', values: 1x60}
      - {series: 'ais_bucket_tolerance_promised{job="ais", instance="a", bucket="b", unit="nodes"}', values: 1x60}
      - {series: 'ais_takeover_slots{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_rebalance_running{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_rebalance_slots_lacking{job="ais", instance="a"}', values: 9x60}
      - {series: 'ais_rebalance_received_bytes{job="ais", instance="a"}', values: 0+9x60}
      - {series: 'ais_inspect_unrepairable{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_jobs{job="ais", instance="a", state="stuck"}', values: 0x60}
      - {series: 'ais_jobs_failed_total{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_mountpath_serving{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_store_total_bytes{job="ais", instance="a"}', values: 100x60}
      - {series: 'ais_store_free_bytes{job="ais", instance="a"}', values: 16x60}
      - {series: 'ais_store_reserve_bytes{job="ais", instance="a"}', values: 5x60}
      - {series: 'ais_mountpath_minor_faults_total{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_mountpath_major_faults_total{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_inspect_found_total{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_inspect_oldest_seconds{job="ais", instance="a"}', values: 1209600x60}
      - {series: 'ais_front_requests_total{job="ais", instance="a", class="2xx"}', values: 0+99x60}
      - {series: 'ais_front_requests_total{job="ais", instance="a", class="5xx"}', values: 0+1x60}
      - {series: 'ais_front_requests_total{job="ais", instance="a", class="5xx", operation="Health"}', values: 0+99x60}
      - {series: 'ais_front_connections_refused_total{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_certificate_expiry_timestamp_seconds{job="ais", instance="a"}', values: 1296000x60}
      - {series: 'ais_audit_log_dropped_total{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_events_failed_total{job="ais", instance="a"}', values: 0+1x60}
      - {series: 'ais_events_sent_total{job="ais", instance="a"}', values: 0+1x60}
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples: []

  - name: no targets
    interval: 1m
    input_series:
      - {series: 'up{job="other"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="AisNotScraped"}', value: 1}

  - name: a node dies
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'up{job="ais", instance="b"}', values: 0x60}
      - {series: 'ais_nodes{job="ais", instance="a", state="down"}', values: 1x60}
      - {series: 'ais_bucket_tolerance{job="ais", instance="a", bucket="b", unit="nodes"}', values: 0x60}
      - {series: 'ais_bucket_tolerance_promised{job="ais", instance="a", bucket="b", unit="nodes"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="AisNodeUnreachable"}', value: 1}
          - {labels: '{alertname="AisNodeDown"}', value: 1}
      - expr: *firing
        eval_time: 31m
        exp_samples:
          - {labels: '{alertname="AisNodeUnreachable"}', value: 1}
          - {labels: '{alertname="AisNodeDown"}', value: 1}
          - {labels: '{alertname="AisRedundancyReduced"}', value: 1}

  - name: all nodes die, while another cluster runs
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x9 0x50}
      - {series: 'up{job="ais", instance="b"}', values: 1x9 0x50}
      - {series: 'ais_is_primary{job="ais", instance="a"}', values: 1x9 stale}
      - {series: 'up{job="ais-west", instance="c"}', values: 1x60}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="AisClusterUnreachable", job="ais"}', value: 1}

  - name: a clock is behind
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_clock_skew_seconds{job="ais", instance="a"}', values: -1200x60}
      - {series: 'ais_clock_skew_seconds{job="ais", instance="b"}', values: 3x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="AisClockSkew"}', value: 1}

  - name: the quorum is lost
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_is_primary{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_lease_remaining_seconds{job="ais", instance="a"}', values: 0x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="AisNoPrimary"}', value: 1}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="AisNoPrimary"}', value: 1}
          - {labels: '{alertname="AisNodeWithoutLease"}', value: 1}

  - name: an unstable control plane
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_voters{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_term{job="ais", instance="a"}', values: 1+1x60}
      - {series: 'ais_map_version{job="ais", instance="a"}', values: 3x60}
      - {series: 'ais_map_version{job="ais", instance="b"}', values: 4x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="AisTooFewVoters"}', value: 1}
          - {labels: '{alertname="AisFrequentElections"}', value: 1}
          - {labels: '{alertname="AisNodeBehind"}', value: 1}

  - name: a wrong secret
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_join_requests_total{job="ais", instance="a", event="wrong_secret"}', values: 0x5 1x55}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="AisWrongClusterSecret"}', value: 1}
      - expr: *firing
        eval_time: 30m
        exp_samples: []

  - name: data is unavailable
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_bucket_unreadable{job="ais", instance="a", bucket="b", unit="slots"}', values: 4x60}
      - {series: 'ais_takeover_slots{job="ais", instance="a"}', values: 4x60}
      - {series: 'ais_inspect_unrepairable{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_bucket_archive_damaged_objects{job="ais", instance="a", bucket="b"}', values: 1x60}
      - {series: 'ais_site_settings_failing{job="ais", instance="a"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="AisBucketUnreadable"}', value: 1}
          - {labels: '{alertname="AisSlotsNotServed"}', value: 1}
          - {labels: '{alertname="AisObjectsUnrepairable"}', value: 1}
          - {labels: '{alertname="AisArchiveDamaged"}', value: 1}
          - {labels: '{alertname="AisSiteSettingsFailing"}', value: 1}

  - name: a backfill stalls
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_rebalance_running{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_rebalance_slots_lacking{job="ais", instance="a"}', values: 9x60}
      - {series: 'ais_rebalance_received_bytes{job="ais", instance="a"}', values: 0+9x10 90x50}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="AisRebalanceStalled"}', value: 1}

  - name: the map stays unsettled
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x730}
      - {series: 'ais_map_version{job="ais", instance="a"}', values: 5x730}
      - {series: 'ais_map_settled_version{job="ais", instance="a"}', values: 4x730}
    promql_expr_test:
      - expr: *firing
        eval_time: 11h
        exp_samples: []
      - expr: *firing
        eval_time: 12h
        exp_samples:
          - {labels: '{alertname="AisMapNotSettled"}', value: 1}

  - name: jobs fail
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_jobs{job="ais", instance="a", kind="ec", state="stuck"}', values: 1x60}
      - {series: 'ais_jobs_failed_total{job="ais", instance="a", kind="ec"}', values: 0x5 1x55}
    promql_expr_test:
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="AisJobStuck"}', value: 1}
          - {labels: '{alertname="AisJobFailed"}', value: 1}

  - name: a disk fails
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_mountpath_serving{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_mountpath_slow{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_mountpath_minor_faults_total{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_mountpath_major_faults_total{job="ais", instance="a"}', values: 0x5 1x55}
      - {series: 'ais_inspect_found_total{job="ais", instance="a"}', values: 0x5 1x55}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="AisDiskOutOfService"}', value: 1}
          - {labels: '{alertname="AisDiskSlow"}', value: 1}
          - {labels: '{alertname="AisDiskErrors"}', value: 1}
          - {labels: '{alertname="AisDamageFound"}', value: 1}

  - name: a disk fills
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_store_total_bytes{job="ais", instance="a"}', values: 100x60}
      - {series: 'ais_store_free_bytes{job="ais", instance="a"}', values: 14x30 4x30}
      - {series: 'ais_store_waiting_bytes{job="ais", instance="a"}', values: 0x60}
      - {series: 'ais_store_reserve_bytes{job="ais", instance="a"}', values: 5x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="AisDiskAlmostFull"}', value: 1}
      - expr: *firing
        eval_time: 33m
        exp_samples:
          - {labels: '{alertname="AisDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="AisDiskFull"}', value: 1}

  - name: files that are kept for a backup count as free, and then the room runs out
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_store_total_bytes{job="ais", instance="a"}', values: 100x60}
      - {series: 'ais_store_free_bytes{job="ais", instance="a"}', values: 10x60}
      - {series: 'ais_store_waiting_bytes{job="ais", instance="a"}', values: 60x60}
      - {series: 'ais_store_reserve_bytes{job="ais", instance="a"}', values: 5x60}
      - {series: 'ais_room_capacity_bytes{job="ais", instance="a", policy="copies=3"}', values: 100x60}
      - {series: 'ais_room_bytes{job="ais", instance="a", policy="copies=3"}', values: 16x30 14x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="AisClusterNearlyFull"}', value: 1}

  - name: the data of a node no longer fits on the others
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x80}
      - {series: 'ais_repair_shortfall_bytes{job="ais", instance="a", pool="main"}', values: 0x80}
      - {series: 'ais_repair_shortfall_bytes{job="ais", instance="a", pool="capacity"}', values: 0x30 9x50}
    promql_expr_test:
      - expr: *firing
        eval_time: 50m
        exp_samples: []
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="AisNoRoomForRepair"}', value: 1}

  - name: a main pool fills, and then loses its disk
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x90}
      - {series: 'ais_pool_mountpaths{job="ais", instance="a", pool="main"}', values: 1x70 0x20}
      - {series: 'ais_pool_mountpaths{job="ais", instance="a", pool="capacity"}', values: 2x90}
      - {series: 'ais_pool_total_bytes{job="ais", instance="a", pool="main"}', values: 100x70 0x20}
      - {series: 'ais_pool_free_bytes{job="ais", instance="a", pool="main"}', values: 29x70 0x20}
      - {series: 'ais_pool_reserve_bytes{job="ais", instance="a", pool="main"}', values: 5x70 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 61m
        exp_samples:
          - {labels: '{alertname="AisMainPoolFilling"}', value: 1}
      - expr: *firing
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="AisPoolWithoutDisks"}', value: 1}

  - name: inspection falls behind
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_inspect_oldest_seconds{job="ais", instance="a"}', values: 1900000x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="AisInspectionOverdue"}', value: 1}

  - name: a node is overloaded
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_front_requests_total{job="ais", instance="a", class="2xx"}', values: 0+90x60}
      - {series: 'ais_front_requests_total{job="ais", instance="a", class="5xx"}', values: 0+10x60}
      - {series: 'ais_front_connections_refused_total{job="ais", instance="a"}', values: 0+1x60}
      - {series: 'ais_audit_log_dropped_total{job="ais", instance="a"}', values: 0+1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="AisAuditLogDropping"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AisAuditLogDropping"}', value: 1}
          - {labels: '{alertname="AisHighErrorRate"}', value: 1}
          - {labels: '{alertname="AisConnectionsRefused"}', value: 1}

  - name: a certificate nears its end and is renewed
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_certificate_expiry_timestamp_seconds{job="ais", instance="a", certificate="public"}', values: 174600x45 7776000x15}
      - {series: 'ais_certificate_expiry_timestamp_seconds{job="ais", instance="a", certificate="ca"}', values: 253402300799x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="AisCertificateExpiresSoon"}', value: 1}
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="AisCertificateExpiresSoon"}', value: 1}
          - {labels: '{alertname="AisCertificateExpiring"}', value: 1}
      - expr: *firing
        eval_time: 50m
        exp_samples: []

  - name: a webhook is down
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_events_failed_total{job="ais", instance="a", webhook="w"}', values: 0+1x60}
      - {series: 'ais_events_sent_total{job="ais", instance="a", webhook="w"}', values: 7x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="AisWebhookFailing"}', value: 1}

  - name: the backlog of a dead broker grows, and is delivered
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_store_total_bytes{job="ais", instance="a"}', values: 100000x60}
      - {series: 'ais_store_free_bytes{job="ais", instance="a"}', values: 55000-100x40 55000x20}
      - {series: 'ais_store_reserve_bytes{job="ais", instance="a"}', values: 5000x60}
      - {series: 'ais_bucket_bytes{job="ais", instance="a", bucket="ais-events"}', values: 0+50x40 0x20}
      - {series: 'ais_bucket_bytes{job="ais", instance="a", bucket="photos"}', values: 40000x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="AisEventBacklogLarge"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []

  - name: the destination of a replicated bucket is down, and returns
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x60}
      - {series: 'ais_bucket_replication_lag_seconds{job="ais", instance="a", bucket="photos"}', values: 0+60x30 0x30}
    promql_expr_test:
      - expr: *firing
        eval_time: 18m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="AisBucketReplicationLagging"}', value: 1}
      - expr: *firing
        eval_time: 35m
        exp_samples: []

  - name: Vault is sealed
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x20}
      - {series: 'ais_kms_unavailable{job="ais", instance="a"}', values: 0 1 0x8 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AisVaultUnavailable"}', value: 1}

  - name: a backup job has stopped
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x20}
      - {series: 'ais_bucket_write_overdue{job="ais", instance="a", bucket="busy"}', values: 0x20}
      - {series: 'ais_bucket_write_overdue{job="ais", instance="a", bucket="backups"}', values: 0x4 1x10 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AisBucketWriteOverdue"}', value: 1}
      - expr: *firing
        eval_time: 19m
        exp_samples: []

  - name: a Vault token is about to expire
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x20}
      - {series: 'ais_kms_token_expiring{job="ais", instance="a"}', values: 0x4 1x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AisVaultTokenExpiring"}', value: 1}

  - name: a block device has no owner
    interval: 1m
    input_series:
      - {series: 'up{job="ais", instance="a"}', values: 1x20}
      - {series: 'ais_block_devices{job="ais", instance="a", state="served"}', values: 3x20}
      - {series: 'ais_block_devices{job="ais", instance="a", state="unowned"}', values: 0 1 0x8 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="AisBlockDeviceDown"}', value: 1}
