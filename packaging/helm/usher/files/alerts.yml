# Prometheus alert rules for usher; docs/operate/monitoring.md says what to do. Scrape each cluster as one job.
groups:
  - name: usher
    rules:
      # A leader without a majority still reports that it leads. The range covers nodes that are no longer scraped.
      - alert: UsherNoQuorum
        expr: |
          group by (job) (max_over_time(usher_build_info[1d]))
          unless on (job) (usher_raft_tolerance or usher_raft_has_majority == 1)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node of {{ $labels.job }} reports a majority. No seat can be acquired or renewed."
          runbook: docs/operate/runbook.md#no-quorum

      - alert: UsherNoMetrics
        expr: absent(usher_build_info)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus gets no metrics from any usher node."
          runbook: docs/operate/runbook.md#no-quorum

      # Waits longer than a rolling restart takes.
      - alert: UsherCannotLoseNode
        expr: max by (job) (usher_raft_tolerance) < 1 and max by (job) (usher_raft_voters) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} stops if one more node fails."
          runbook: docs/operate/runbook.md#a-node-is-down-or-behind

      - alert: UsherNodeDown
        expr: up == 0 and on (job) group by (job) (max_over_time(usher_build_info[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          runbook: docs/operate/runbook.md#a-node-is-down-or-behind

      - alert: UsherNodeSealed
        expr: usher_sealed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits for its seal key and answers no calls."
          runbook: docs/operate/sealing.md#a-node-is-sealed

      - alert: UsherAllNodesSealed
        expr: min by (job) (usher_sealed) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "All running nodes of {{ $labels.job }} are sealed. No seat can be acquired or renewed."
          runbook: docs/operate/sealing.md#a-node-is-sealed

      - alert: UsherNodeMissing
        expr: count by (job) (up) < max by (job) (usher_raft_voters)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has more voters than Prometheus has targets."
          runbook: docs/operate/runbook.md#a-node-is-down-or-behind

      # Nodes are scraped at different moments, so a busy node must also lack entries that are two minutes old.
      - alert: UsherNodeBehind
        expr: |
          max by (job) (usher_raft_last_log_index) - on (job) group_right usher_raft_applied_index > 10000
          and on (job, instance)
          max by (job) (usher_raft_last_log_index offset 2m) > on (job) group_right usher_raft_applied_index
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is far behind the leader."
          runbook: docs/operate/runbook.md#a-node-is-down-or-behind

      - alert: UsherConflictingNodes
        expr: max by (job) (usher_cluster_conflicts) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A node of {{ $labels.job }} runs twice, in another epoch or with another ledger."
          runbook: docs/operate/runbook.md#lost-majority

      # A rolling restart causes up to three changes.
      - alert: UsherManyElections
        expr: max by (job) (increase(usher_raft_leader_changes_total[15m])) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The leader of {{ $labels.job }} changes often."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherAcquiresFail
        expr: |
          sum by (job) (rate(usher_seat_call_failures_total{call="acquire"}[5m]))
          / sum by (job) (rate(usher_seat_calls_total{call="acquire"}[5m])) > 0.01
        # `for` is longer than the rate window, so that a short burst does not fire the alert.
        for: 7m
        labels:
          severity: critical
        annotations:
          summary: "More than 1 % of the acquires of {{ $labels.job }} fail."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherHeartbeatsFail
        expr: |
          sum by (job) (rate(usher_seat_call_failures_total{call="heartbeat"}[5m]))
          / sum by (job) (rate(usher_seat_calls_total{call="heartbeat"}[5m])) > 0.001
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "More than 0.1 % of the heartbeats of {{ $labels.job }} fail."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherSpendsOrSalesFail
        expr: |
          sum by (job, route) (rate(usher_http_request_duration_seconds_count{route=~".*/(meters|sales)/.+",code=~"5.."}[5m]))
          / sum by (job, route) (rate(usher_http_request_duration_seconds_count[5m])) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "More than 1 % of the calls of {{ $labels.route }} at {{ $labels.job }} fail."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherSeatCallsSlow
        expr: |
          sum by (job) (rate(usher_seat_call_seconds_total[5m]))
          / sum by (job) (rate(usher_seat_calls_total[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Seat calls of {{ $labels.job }} take more than 100 ms on average."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherCleanupLate
        expr: min by (job) (usher_session_cleanup_delay_seconds) > 60
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} ends expired sessions more than a minute late."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherDiskSlow
        expr: histogram_quantile(0.99, rate(usher_storage_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "More than 1 % of the disk syncs of {{ $labels.instance }} take longer than 100 ms."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherConnectionsNearLimit
        expr: ((usher_connections_open - usher_connections_idle) or usher_connections_open) / usher_connections_max > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its connections."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherConnectionsRefused
        expr: sum without (reason) (increase(usher_connections_refused_total{reason=~"full.*|busy"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has refused connections, because it has reached a limit or its processor is busy."
          runbook: docs/operate/runbook.md#calls-fail-or-are-slow

      - alert: UsherDiskFilling
        expr: predict_linear(usher_storage_free_bytes[6h], 2 * 86400) < 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within two days."
          runbook: docs/operate/runbook.md#disk-full

      - alert: UsherDiskAlmostFull
        expr: usher_storage_free_bytes < 256 * 1024 * 1024
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has less than 256 MiB of free space."
          runbook: docs/operate/runbook.md#disk-full

      - alert: UsherClocksDiffer
        expr: max by (job) (abs(usher_clock_offset_seconds)) > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of the nodes of {{ $labels.job }} differ by more than 2 s."
          runbook: docs/operate/runbook.md#clock-wrong

      # The cluster clock stands still without a majority.
      - alert: UsherClusterClockWrong
        expr: |
          max by (job) (
            abs(usher_cluster_time_seconds - timestamp(usher_cluster_time_seconds)) and usher_raft_tolerance
          ) > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The cluster clock of {{ $labels.job }} differs from that of Prometheus by more than 5 minutes."
          runbook: docs/operate/runbook.md#clock-wrong

      # Automatic renewals usually happen 30 days before the end.
      - alert: UsherCertificateExpiresSoon
        expr: min by (job, certificate) (usher_certificate_expiry_timestamp_seconds) - time() < 21 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.job }} expires within 21 days."
          runbook: docs/operate/runbook.md#certificate-expires

      - alert: UsherCertificateExpires
        expr: min by (job, certificate) (usher_certificate_expiry_timestamp_seconds) - time() < 3 * 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.job }} is missing, has expired or expires within 3 days."
          runbook: docs/operate/runbook.md#certificate-expires

      # The license that ends last ends with the site's certificate, which the alerts above already cover.
      - alert: UsherGrantedLicenseEnds
        expr: |
          min by (job) (usher_grant_expiry_timestamp_seconds) - time() < 21 * 86400
          and min by (job) (usher_grant_expiry_timestamp_seconds)
          < max by (job) (usher_certificate_expiry_timestamp_seconds{certificate="cluster"})
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "A license in the grant of {{ $labels.job }} ends within 21 days."
          runbook: docs/operate/runbook.md#certificate-expires

      - alert: UsherApiTokenExpires
        expr: min by (job) (usher_api_token_expiry_timestamp_seconds) - time() < 21 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "An API token that is in use at {{ $labels.job }} has expired or expires within 21 days."
          runbook: docs/operate/runbook.md#certificate-expires

      # One failed attempt is normal while a node in DNS is down.
      - alert: UsherPublicCertificateFails
        expr: max by (job, name, cause) (usher_public_certificate_failing) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.name }} gets no new certificate:
            {{ if eq $labels.cause "dns" }}DNS has no address for the name
            {{- else if eq $labels.cause "other_server" }}another server answers at that name
            {{- else if eq $labels.cause "closed_port" }}the authority cannot connect to port 443
            {{- else if eq $labels.cause "rate_limit" }}a rate limit of the authority is reached
            {{- else if eq $labels.cause "authority" }}the authority is unavailable
            {{- else if eq $labels.cause "listener" }}the public port cannot be opened
            {{- else if eq $labels.cause "not_ordered" }}the leader does not order it
            {{- else if eq $labels.cause "clock" }}the leader's clock is far ahead
            {{- else }}the authority refuses the order{{ end }}.
          runbook: docs/operate/public-certificates.md#when-an-order-fails

      - alert: UsherPublicCertificateExpires
        expr: (max by (job, name) (usher_public_certificate_expiry_timestamp_seconds) > 0) - time() < 86400
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The certificate of {{ $labels.name }} has expired or expires within a day."
          runbook: docs/operate/public-certificates.md#when-an-order-fails

      - alert: UsherBackupOld
        expr: |
          time() - max by (job) (usher_backup_last_good_timestamp_seconds)
          > 2 * max by (job) (usher_backup_interval_seconds)
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has no good backup from the last two intervals."
          runbook: docs/operate/runbook.md#no-recent-backup

      - alert: UsherBackupFails
        expr: usher_backup_failing == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot make backups."
          runbook: docs/operate/runbook.md#no-recent-backup

      - alert: UsherBackupAhead
        expr: max by (job) (usher_backup_ahead) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has lost changes that a backup still has."
          runbook: docs/operate/runbook.md#a-backup-has-lost-changes

      - alert: UsherWorkerFails
        expr: usher_worker_failing == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The worker {{ $labels.worker }} of {{ $labels.instance }} has hit an internal error."
          runbook: docs/operate/runbook.md#a-worker-fails

      - alert: UsherBackupNotConfigured
        expr: min by (job) (usher_backup_configured) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "A node of {{ $labels.job }} has no backup settings."
          runbook: docs/operate/runbook.md#no-recent-backup

      - alert: UsherVersionsMixed
        expr: count by (job) (count by (job, version) (usher_build_info)) > 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "The nodes of {{ $labels.job }} run different releases."
          runbook: docs/operate/runbook.md#upgrade-not-completed

      - alert: UsherBillingFails
        expr: sum by (job) (increase(usher_billing_jobs_total{result="failed"}[15m])) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot apply subscriptions from Stripe to its licenses."
          runbook: docs/sell/billing.md#outages-and-restores

      - alert: UsherWebhookDisabled
        expr: max by (job) (usher_webhooks_disabled) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has disabled a webhook endpoint that failed."
          runbook: docs/sell/webhooks.md#failures

      - alert: UsherStripeRefuses
        expr: sum by (job) (increase(usher_stripe_refusals_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Stripe has refused a purchase or a change of a subscription in {{ $labels.job }}."
          runbook: docs/sell/billing.md#when-stripe-refuses

      - alert: UsherMailFails
        expr: max by (job) (max_over_time(usher_mail_failing[2m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} cannot send mail, so customers get no keys and cannot sign up."
          runbook: docs/sell/mail.md#when-mail-fails

      - alert: UsherCustomerLimited
        expr: sum by (job, limit) (increase(usher_limited_calls_total[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A customer of {{ $labels.job }} keeps reaching the limit for {{ $labels.limit }}."
          runbook: docs/operate/limits.md#see-who-is-limited

      - alert: UsherSessionRoomLow
        expr: usher_sessions_stored > 0.75 * usher_sessions_stored_max
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 75 % of its room for sessions."
          runbook: docs/operate/limits.md#room-for-sessions

      - alert: UsherMemoryLow
        expr: usher_memory_used_bytes > 0.65 * usher_memory_limit_bytes
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses more than 65 % of its memory."
          runbook: docs/operate/sizing.md#when-memory-runs-short

      - alert: UsherMemoryFull
        expr: max_over_time(usher_memory_full[5m]) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses new sessions and licenses because its memory is nearly full."
          runbook: docs/operate/runbook.md#memory-full

      - alert: UsherTrialsFull
        expr: max by (job, product) (usher_trials_full) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A trial of {{ $labels.product }} is full: it forgets ended trials, or refuses new ones."
          runbook: docs/manage/trials.md#when-a-trial-is-full

      - alert: UsherManyRefusals
        expr: |
          sum by (job) (rate(usher_acquires_total{
            result=~".*_LIMIT_REACHED|LICENSE_.*|USE_.*|SEAT_NOT_ASSIGNED|DENIED_BY_RULE|QUEUE_FULL|UPDATES_ENDED|MOVES_USED_UP|FINGERPRINT_NOT_ALLOWED|WRONG_PRODUCT|RATE_LIMITED"
          }[15m]))
          / sum by (job) (rate(usher_acquires_total[15m])) > 0.2
        for: 30m
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.job }} refuses more than 20 % of the acquires."
          runbook: docs/operate/runbook.md#too-many-refusals

      # Every node reports the same ledger, so the values are not added up.
      - alert: UsherSeatsFull
        expr: max by (job, product) (usher_seats_in_use) >= (max by (job, product) (usher_seats_limit) > 0)
        for: 30m
        labels:
          severity: info
        annotations:
          summary: "All seats of {{ $labels.product }} are in use."
          runbook: docs/operate/runbook.md#too-many-refusals
