# Cases for `promtool test rules`. In each, exactly one alert fires, and only for the job "bad". Samples are a minute apart.
rule_files: [../../packaging/monitoring/alerts.yml]
tests:
  - name: a leader without a majority, but not a leader that is only not scraped
    interval: 1m
    input_series:
      - {series: 'usher_build_info{job="bad"}', values: 1x9}
      - {series: 'usher_build_info{job="good"}', values: 1x9}
      - {series: 'usher_raft_is_leader{job="bad"}', values: 1x9}
      - {series: 'usher_raft_is_leader{job="good"}', values: 0x9}
      - {series: 'usher_raft_has_majority{job="bad"}', values: 0x9}
      - {series: 'usher_raft_has_majority{job="good"}', values: 1x9}
    promql_expr_test:
      - expr: &firing group by (alertname, job) (ALERTS{alertstate="firing",job!=""})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="UsherNoQuorum",job="bad"}', value: 1}]

  - name: all targets have disappeared
    interval: 1m
    input_series:
      - {series: 'usher_build_info{job="bad"}', values: 1 stale}
      - {series: 'usher_build_info{job="good"}', values: 1x60}
      - {series: 'usher_raft_tolerance{job="bad"}', values: 1 stale}
      - {series: 'usher_raft_tolerance{job="good"}', values: 1x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples: [{labels: '{alertname="UsherNoQuorum",job="bad"}', value: 1}]

  - name: no spare node, but not a rolling restart or a single node
    interval: 1m
    input_series:
      - {series: 'usher_raft_tolerance{job="bad"}', values: 0x20}
      - {series: 'usher_raft_tolerance{job="good"}', values: 1x9 0x10}
      - {series: 'usher_raft_voters{job="bad"}', values: 3x20}
      - {series: 'usher_raft_voters{job="good"}', values: 3x20}
      - {series: 'usher_raft_tolerance{job="single"}', values: 0x20}
      - {series: 'usher_raft_voters{job="single"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherCannotLoseNode",job="bad"}', value: 1}]

  - name: billing jobs keep failing, and not only for a few minutes
    interval: 1m
    input_series:
      - {series: 'usher_billing_jobs_total{job="bad",result="failed"}', values: 0+1x70}
      - {series: 'usher_billing_jobs_total{job="good",result="failed"}', values: 0x60 1+1x9}
      - {series: 'usher_billing_jobs_total{job="good",result="done"}', values: 0+1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherBillingFails",job="bad"}', value: 1}]

  - name: Stripe refuses a single purchase
    interval: 1m
    input_series:
      - {series: 'usher_stripe_refusals_total{job="bad"}', values: 0x5 1x14}
      - {series: 'usher_stripe_refusals_total{job="good"}', values: 3x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherStripeRefuses",job="bad"}', value: 1}]

  - name: mail keeps failing across a change of the leader, and not only for a few minutes
    interval: 1m
    input_series:
      - {series: 'usher_mail_failing{job="bad",instance="a"}', values: 1x9 0x10}
      - {series: 'usher_mail_failing{job="bad",instance="b"}', values: 0x10 1x9}
      - {series: 'usher_mail_failing{job="good",instance="a"}', values: 0x10 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherMailFails",job="bad"}', value: 1}]

  - name: all nodes are sealed, and then only one
    interval: 1m
    input_series:
      - {series: 'usher_sealed{job="bad",instance="a"}', values: 1x9}
      - {series: 'usher_sealed{job="bad",instance="b"}', values: 1x3 0x5}
      - {series: 'usher_sealed{job="good",instance="a"}', values: 1x3 0x5}
      - {series: 'usher_sealed{job="good",instance="b"}', values: 0x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: [{labels: '{alertname="UsherAllNodesSealed",job="bad"}', value: 1}]
      - expr: *firing
        eval_time: 8m
        exp_samples: [{labels: '{alertname="UsherNodeSealed",job="bad"}', value: 1}]

  - name: a node is down, but not a target of another program
    interval: 1m
    input_series:
      - {series: 'up{job="bad",instance="a"}', values: 0x9}
      - {series: 'up{job="good",instance="a"}', values: 0x9}
      - {series: 'usher_build_info{job="bad",instance="b"}', values: 1x9}
      - {series: 'usher_raft_has_majority{job="bad",instance="b"}', values: 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherNodeDown",job="bad"}', value: 1}]

  - name: a voter has no target
    interval: 1m
    input_series:
      - {series: 'up{job="bad"}', values: 1x20}
      - {series: 'up{job="good"}', values: 1x20}
      - {series: 'usher_raft_voters{job="bad"}', values: 3x20}
      - {series: 'usher_raft_voters{job="good"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherNodeMissing",job="bad"}', value: 1}]

  - name: a node is behind, but not one that was scraped earlier under load
    interval: 1m
    input_series:
      - {series: 'usher_raft_last_log_index{job="bad",instance="a"}', values: 20000+60000x9}
      - {series: 'usher_raft_last_log_index{job="good",instance="a"}', values: 20000+60000x9}
      - {series: 'usher_raft_applied_index{job="bad",instance="b"}', values: 0x9}
      - {series: 'usher_raft_applied_index{job="good",instance="b"}', values: 0+60000x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherNodeBehind",job="bad"}', value: 1}]

  - name: a node runs twice
    interval: 1m
    input_series:
      - {series: 'usher_cluster_conflicts{job="bad"}', values: 1x5}
      - {series: 'usher_cluster_conflicts{job="good"}', values: 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="UsherConflictingNodes",job="bad"}', value: 1}]

  - name: elections, but not those of a rolling restart
    interval: 1m
    input_series:
      - {series: 'usher_raft_leader_changes_total{job="bad"}', values: 0+1x15}
      - {series: 'usher_raft_leader_changes_total{job="good"}', values: 0x3 1 2 3x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherManyElections",job="bad"}', value: 1}]

  - name: acquires fail
    interval: 1m
    input_series:
      - {series: 'usher_seat_calls_total{job="bad",call="acquire"}', values: 0+10000x20}
      - {series: 'usher_seat_calls_total{job="good",call="acquire"}', values: 0+10000x20}
      - {series: 'usher_seat_call_failures_total{job="bad",call="acquire"}', values: 0+110x20}
      - {series: 'usher_seat_call_failures_total{job="good",call="acquire"}', values: 0+90x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherAcquiresFail",job="bad"}', value: 1}]

  - name: heartbeats fail
    interval: 1m
    input_series:
      - {series: 'usher_seat_calls_total{job="bad",call="heartbeat"}', values: 0+10000x20}
      - {series: 'usher_seat_calls_total{job="good",call="heartbeat"}', values: 0+10000x20}
      - {series: 'usher_seat_call_failures_total{job="bad",call="heartbeat"}', values: 0+11x20}
      - {series: 'usher_seat_call_failures_total{job="good",call="heartbeat"}', values: 0+9x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherHeartbeatsFail",job="bad"}', value: 1}]

  - name: spends fail
    interval: 1m
    input_series:
      - {series: 'usher_http_request_duration_seconds_count{job="bad",route="/api/v1/meters/spend",code="200"}', values: 0+980x20}
      - {series: 'usher_http_request_duration_seconds_count{job="bad",route="/api/v1/meters/spend",code="503"}', values: 0+20x20}
      - {series: 'usher_http_request_duration_seconds_count{job="good",route="/api/v1/meters/spend",code="409"}', values: 0+980x20}
      - {series: 'usher_http_request_duration_seconds_count{job="good",route="/api/v1/meters/spend",code="503"}', values: 0+5x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherSpendsOrSalesFail",job="bad"}', value: 1}]

  - name: seat calls are slow
    interval: 1m
    input_series:
      - {series: 'usher_seat_calls_total{job="bad"}', values: 0+100x15}
      - {series: 'usher_seat_calls_total{job="good"}', values: 0+100x15}
      - {series: 'usher_seat_call_seconds_total{job="bad"}', values: 0+11x15}
      - {series: 'usher_seat_call_seconds_total{job="good"}', values: 0+9x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherSeatCallsSlow",job="bad"}', value: 1}]

  - name: expired sessions stay
    interval: 1m
    input_series:
      - {series: 'usher_session_cleanup_delay_seconds{job="bad"}', values: 61x15}
      - {series: 'usher_session_cleanup_delay_seconds{job="good"}', values: 59x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherCleanupLate",job="bad"}', value: 1}]

  - name: a slow disk
    interval: 1m
    input_series:
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="bad",le="0.1"}', values: 0+980x15}
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="good",le="0.1"}', values: 0+995x15}
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="bad",le="0.5"}', values: 0+985x15}
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="good",le="0.5"}', values: 0+999x15}
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="bad",le="+Inf"}', values: 0+1000x15}
      - {series: 'usher_storage_fsync_duration_seconds_bucket{job="good",le="+Inf"}', values: 0+1000x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherDiskSlow",job="bad"}', value: 1}]

  - name: many connections
    interval: 1m
    input_series:
      - {series: 'usher_connections_open{job="bad"}', values: 81x9}
      - {series: 'usher_connections_open{job="good"}', values: 100x9}
      - {series: 'usher_connections_idle{job="bad"}', values: 0x9}
      - {series: 'usher_connections_idle{job="good"}', values: 21x9}
      - {series: 'usher_connections_max{job="bad"}', values: 100x9}
      - {series: 'usher_connections_max{job="good"}', values: 100x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherConnectionsNearLimit",job="bad"}', value: 1}]

  - name: refused connections
    interval: 1m
    input_series:
      - {series: 'usher_connections_refused_total{job="bad",reason="full_for_source"}', values: 0x4 1x4}
      - {series: 'usher_connections_refused_total{job="busy",reason="busy"}', values: 0x4 1x4}
      - {series: 'usher_connections_refused_total{job="good",reason="handshake_failed"}', values: 0+9x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="UsherConnectionsRefused",job="bad"}', value: 1}
          - {labels: '{alertname="UsherConnectionsRefused",job="busy"}', value: 1}

  - name: a disk fills up
    interval: 1m
    input_series:
      - {series: 'usher_storage_free_bytes{job="bad"}', values: 10000000000-4000000x70}
      - {series: 'usher_storage_free_bytes{job="good"}', values: 10000000000-3000000x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherDiskFilling",job="bad"}', value: 1}]

  - name: a disk is almost full
    interval: 1m
    input_series:
      - {series: 'usher_storage_free_bytes{job="bad"}', values: 260000000x9}
      - {series: 'usher_storage_free_bytes{job="good"}', values: 270000000x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherDiskAlmostFull",job="bad"}', value: 1}]

  - name: a clock is behind
    interval: 1m
    input_series:
      - {series: 'usher_clock_offset_seconds{job="bad"}', values: -3x15}
      - {series: 'usher_clock_offset_seconds{job="good"}', values: 1x15}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: [{labels: '{alertname="UsherClocksDiffer",job="bad"}', value: 1}]

  - name: the cluster clock is ahead, but not one that stands still in an outage
    interval: 1m
    input_series:
      - {series: 'usher_cluster_time_seconds{job="bad"}', values: 310+60x20}
      - {series: 'usher_cluster_time_seconds{job="good"}', values: 290+60x20}
      - {series: 'usher_raft_tolerance{job="bad"}', values: 1x20}
      - {series: 'usher_raft_tolerance{job="good"}', values: 1x20}
      - {series: 'usher_cluster_time_seconds{job="outage"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherClusterClockWrong",job="bad"}', value: 1}]

  - name: a certificate has 20 days left
    interval: 1m
    input_series:
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="bad"}', values: 1728000x70}
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="good"}', values: 1900800x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherCertificateExpiresSoon",job="bad"}', value: 1}]

  - name: a certificate has 2 days left
    interval: 1m
    input_series:
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="bad"}', values: 172800x9}
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="good"}', values: 345600x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherCertificateExpires",job="bad"}', value: 1}]

  - name: a license of a grant has 20 days left, but not the grant as a whole
    interval: 1m
    input_series:
      - {series: 'usher_grant_expiry_timestamp_seconds{job="bad"}', values: 1728000x70}
      - {series: 'usher_grant_expiry_timestamp_seconds{job="good"}', values: 1900800x70}
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="bad",certificate="cluster"}', values: 9000000x70}
      - {series: 'usher_certificate_expiry_timestamp_seconds{job="good",certificate="cluster"}', values: 9000000x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherGrantedLicenseEnds",job="bad"}', value: 1}]

  - name: an API token has 20 days left
    interval: 1m
    input_series:
      - {series: 'usher_api_token_expiry_timestamp_seconds{job="bad"}', values: 1728000x70}
      - {series: 'usher_api_token_expiry_timestamp_seconds{job="good"}', values: 1900800x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherApiTokenExpires",job="bad"}', value: 1}]

  - name: a public certificate is not issued, but not after one failed attempt
    interval: 1m
    input_series:
      - {series: 'usher_public_certificate_failing{job="bad",name="a",cause="dns"}', values: 1x40}
      - {series: 'usher_public_certificate_failing{job="bad",name="a",cause="closed_port"}', values: 1x40}
      - {series: 'usher_public_certificate_failing{job="bad",name="a",cause="rate_limit"}', values: 1x40}
      - {series: 'usher_public_certificate_failing{job="good",name="a",cause="closed_port"}', values: 1x9 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 35m
        exp_samples: [{labels: '{alertname="UsherPublicCertificateFails",job="bad"}', value: 1}]
    alert_rule_test:
      - alertname: UsherPublicCertificateFails
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: bad, name: a, cause: dns}
            exp_annotations:
              summary: "a gets no new certificate: DNS has no address for the name."
              runbook: docs/operate/public-certificates.md#when-an-order-fails
          - exp_labels: {severity: warning, job: bad, name: a, cause: closed_port}
            exp_annotations:
              summary: "a gets no new certificate: the authority cannot connect to port 443."
              runbook: docs/operate/public-certificates.md#when-an-order-fails
          - exp_labels: {severity: warning, job: bad, name: a, cause: rate_limit}
            exp_annotations:
              summary: "a gets no new certificate: a rate limit of the authority is reached."
              runbook: docs/operate/public-certificates.md#when-an-order-fails

  - name: a public certificate has an hour left, but not a name before its first
    interval: 1m
    input_series:
      - {series: 'usher_public_certificate_expiry_timestamp_seconds{job="bad"}', values: 3600x9}
      - {series: 'usher_public_certificate_expiry_timestamp_seconds{job="good"}', values: 0x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: [{labels: '{alertname="UsherPublicCertificateExpires",job="bad"}', value: 1}]

  - name: no backup, but not one that only another node has seen
    interval: 1m
    input_series:
      - {series: 'usher_backup_interval_seconds{job="bad"}', values: 600x60}
      - {series: 'usher_backup_interval_seconds{job="good"}', values: 600x60}
      - {series: 'usher_backup_last_good_timestamp_seconds{job="bad",instance="a"}', values: 0x60}
      - {series: 'usher_backup_last_good_timestamp_seconds{job="good",instance="a"}', values: 0x60}
      - {series: 'usher_backup_last_good_timestamp_seconds{job="bad",instance="b"}', values: 0x60}
      - {series: 'usher_backup_last_good_timestamp_seconds{job="good",instance="b"}', values: 0+60x60}
    promql_expr_test:
      - expr: *firing
        eval_time: 60m
        exp_samples: [{labels: '{alertname="UsherBackupOld",job="bad"}', value: 1}]

  - name: backups keep failing, but not for five minutes
    interval: 1m
    input_series:
      - {series: 'usher_backup_failing{job="bad"}', values: 1x20}
      - {series: 'usher_backup_failing{job="good"}', values: 0x14 1x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherBackupFails",job="bad"}', value: 1}]

  - name: a webhook endpoint was disabled
    interval: 1m
    input_series:
      - {series: 'usher_webhooks_disabled{job="bad"}', values: 0 1x4}
      - {series: 'usher_webhooks_disabled{job="good"}', values: 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="UsherWebhookDisabled",job="bad"}', value: 1}]

  - name: a backup has changes that the cluster has lost
    interval: 1m
    input_series:
      - {series: 'usher_backup_ahead{job="bad"}', values: 0 2x4}
      - {series: 'usher_backup_ahead{job="good"}', values: 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="UsherBackupAhead",job="bad"}', value: 1}]

  - name: a worker has panicked
    interval: 1m
    input_series:
      - {series: 'usher_worker_failing{job="bad",worker="mail"}', values: 0 1x4}
      - {series: 'usher_worker_failing{job="good",worker="mail"}', values: 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: [{labels: '{alertname="UsherWorkerFails",job="bad"}', value: 1}]

  - name: one node has no backup settings
    interval: 1m
    input_series:
      - {series: 'usher_backup_configured{job="bad",instance="a"}', values: 1x70}
      - {series: 'usher_backup_configured{job="good",instance="a"}', values: 1x70}
      - {series: 'usher_backup_configured{job="bad",instance="b"}', values: 0x70}
      - {series: 'usher_backup_configured{job="good",instance="b"}', values: 1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 70m
        exp_samples: [{labels: '{alertname="UsherBackupNotConfigured",job="bad"}', value: 1}]

  - name: mixed releases, but not an upgrade of one hour
    interval: 1m
    input_series:
      - {series: 'usher_build_info{job="bad",version="1"}', values: 1x130}
      - {series: 'usher_build_info{job="good",version="1"}', values: 1x130}
      - {series: 'usher_build_info{job="bad",version="2"}', values: 1x130}
      - {series: 'usher_build_info{job="good",version="2"}', values: _x70 1x60}
      - {series: 'usher_raft_tolerance{job="bad"}', values: 1x130}
      - {series: 'usher_raft_tolerance{job="good"}', values: 1x130}
    promql_expr_test:
      - expr: *firing
        eval_time: 130m
        exp_samples: [{labels: '{alertname="UsherVersionsMixed",job="bad"}', value: 1}]

  - name: a customer that stays limited, but not one that was limited once
    interval: 1m
    input_series:
      - {series: 'usher_limited_calls_total{job="bad",limit="sessions"}', values: 0+5x30}
      - {series: 'usher_limited_calls_total{job="good",limit="sessions"}', values: 0x12 900x17}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: [{labels: '{alertname="UsherCustomerLimited",job="bad"}', value: 1}]

  - name: little room for sessions
    interval: 1m
    input_series:
      - {series: 'usher_sessions_stored{job="bad"}', values: 76x20}
      - {series: 'usher_sessions_stored{job="good"}', values: 74x20}
      - {series: 'usher_sessions_stored_max{job="bad"}', values: 100x20}
      - {series: 'usher_sessions_stored_max{job="good"}', values: 100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherSessionRoomLow",job="bad"}', value: 1}]

  - name: little memory
    interval: 1m
    input_series:
      - {series: 'usher_memory_used_bytes{job="bad"}', values: 66x20}
      - {series: 'usher_memory_used_bytes{job="good"}', values: 64x20}
      - {series: 'usher_memory_limit_bytes{job="bad"}', values: 100x20}
      - {series: 'usher_memory_limit_bytes{job="good"}', values: 100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherMemoryLow",job="bad"}', value: 1}]

  - name: full memory
    interval: 1m
    input_series:
      - {series: 'usher_memory_full{job="bad"}', values: 0x17 1 0 0}
      - {series: 'usher_memory_full{job="good"}', values: 1 0x19}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherMemoryFull",job="bad"}', value: 1}]

  - name: a full trial
    interval: 1m
    input_series:
      - {series: 'usher_trials_full{job="bad",product="studio"}', values: 1x20}
      - {series: 'usher_trials_full{job="good",product="studio"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: [{labels: '{alertname="UsherTrialsFull",job="bad"}', value: 1}]

  - name: many refusals
    interval: 1m
    input_series:
      - {series: 'usher_acquires_total{job="bad",result="granted"}', values: 0+79x40}
      - {series: 'usher_acquires_total{job="good",result="granted"}', values: 0+81x40}
      - {series: 'usher_acquires_total{job="bad",result="SEAT_LIMIT_REACHED"}', values: 0+13x40}
      - {series: 'usher_acquires_total{job="bad",result="DENIED_BY_RULE"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="QUEUE_FULL"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="USE_TOO_LARGE"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="USE_REQUIRED"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="UPDATES_ENDED"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="MOVES_USED_UP"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="FINGERPRINT_NOT_ALLOWED"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="bad",result="WRONG_PRODUCT"}', values: 0+1x40}
      - {series: 'usher_acquires_total{job="good",result="SEAT_LIMIT_REACHED"}', values: 0+19x40}
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples: [{labels: '{alertname="UsherManyRefusals",job="bad"}', value: 1}]

  - name: a full product, but not one without licenses
    interval: 1m
    input_series:
      - {series: 'usher_seats_in_use{job="bad",product="a"}', values: 5x40}
      - {series: 'usher_seats_in_use{job="good",product="a"}', values: 4x40}
      - {series: 'usher_seats_limit{job="bad",product="a"}', values: 5x40}
      - {series: 'usher_seats_limit{job="good",product="a"}', values: 5x40}
      - {series: 'usher_seats_in_use{job="good",product="b"}', values: 0x40}
      - {series: 'usher_seats_limit{job="good",product="b"}', values: 0x40}
    promql_expr_test:
      - expr: *firing
        eval_time: 40m
        exp_samples: [{labels: '{alertname="UsherSeatsFull",job="bad"}', value: 1}]

  - name: no cluster is scraped any more
    interval: 1m
    input_series:
      - {series: 'usher_build_info{job="bad"}', values: 1x20 stale}
    promql_expr_test:
      - expr: &unscraped count(ALERTS{alertstate="firing",alertname="UsherNoMetrics"})
        eval_time: 20m
        exp_samples: []
      - expr: *unscraped
        eval_time: 40m
        exp_samples: [{labels: '{}', value: 1}]
