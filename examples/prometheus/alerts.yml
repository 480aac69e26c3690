# Alerts for one region, with the job names of prometheus.yml.
groups:
  - name: steppe-servers
    rules:
      # Only the leader reports this metric.
      - alert: SteppeNoLeader
        expr: absent(nomad_nomad_autopilot_healthy)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No server reports that it is the leader.

      - alert: SteppeQuorumAtRisk
        expr: nomad_nomad_autopilot_failure_tolerance == 0 and nomad_raft_peers > 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The region loses its quorum if one more server fails.

      - alert: SteppeSnapshotsOverdue
        expr: nomad_state_backup_age_seconds > 2 * nomad_state_backup_interval_seconds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has saved no snapshot for {{ $value | humanizeDuration }}.'

      # Without any backup, the age counts from 1970.
      - alert: SteppeBackupOverdue
        expr: max(nomad_nomad_backup_age_seconds) > 25 * 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The region has no verified backup from the last day.

      - alert: SteppeUnreadableState
        expr: nomad_state_unreadable_rows > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot decode {{ $value }} rows of the state.'

  - name: steppe-limits
    rules:
      - alert: SteppeEtcdNearlyFull
        expr: nomad_state_etcd_used_bytes > 0.8 * nomad_state_etcd_quota_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The etcd of {{ $labels.instance }} uses more than 80% of its quota.

      - alert: SteppeHeapNearlyFull
        expr: |
          nomad_runtime_heap_live_bytes > 0.7 * nomad_runtime_heap_limit_bytes
          or nomad_runtime_thread_heap_live_bytes > 0.7 * nomad_runtime_heap_limit_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A heap of {{ $labels.instance }} is more than 70% full.

      - alert: SteppeOverloaded
        expr: sum by (instance) (rate(nomad_http_requests_refused[1m])) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses requests. Its /v1/agent/health says whose.'

      - alert: SteppeFileDescriptorsLow
        expr: nomad_runtime_open_fds > 0.8 * nomad_runtime_max_fds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: More than 80% of the file descriptors of {{ $labels.instance }} are in use.

  - name: steppe-nodes
    rules:
      - alert: SteppeAgentDown
        expr: up{job=~"steppe-servers|steppe-clients"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.

      - alert: SteppeNodeDown
        expr: count(up{job="steppe-clients"}) - max(nomad_nomad_heartbeat_active and nomad_nomad_autopilot_healthy) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The leader gets no heartbeats from {{ $value }} of the clients.

      # Needs telemetry.publish_node_metrics.
      - alert: SteppeNodeDiskFull
        expr: nomad_client_host_disk_used_percent > 90
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.disk }} of {{ $labels.instance }} is more than 90% full.'

  - name: steppe-jobs
    rules:
      - alert: SteppeJobDown
        expr: max by (namespace, exported_job) (nomad_nomad_job_health{status=~"failing|blocked"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.exported_job }} is failing or blocked.'

      - alert: SteppeJobDegraded
        expr: max by (namespace, exported_job) (nomad_nomad_job_health{status="degraded"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.exported_job }} is degraded.'

      - alert: SteppeEvaluationsBlocked
        expr: max(nomad_nomad_blocked_evals_total_blocked) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} evaluations have allocations that no node can take.'

      # The metric is a gauge that moves with the leader, so increase() does not apply. A new job is compared with 0.
      - alert: SteppeAllocationsFailing
        expr: |
          max without (instance, host) (nomad_nomad_job_summary_failed)
          > (
            max without (instance, host) (nomad_nomad_job_summary_failed offset 15m)
            or 0 * max without (instance, host) (nomad_nomad_job_summary_failed)
          )
        labels: { severity: warning }
        annotations:
          summary: Allocations of {{ $labels.namespace }}/{{ $labels.exported_job }} failed in the last 15 minutes.

  - name: steppe-certificates
    rules:
      # Agents renew at half of tls.certificate_ttl. If that TTL is under 70 days, use a quarter of it as the threshold.
      - alert: SteppeCertificateExpiring
        expr: nomad_agent_tls_file_expiration_seconds < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.subject }} in {{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'

  # These need the blackbox exporter.
  - name: steppe-health
    rules:
      - alert: SteppeAgentUnhealthy
        expr: probe_http_status_code{job="steppe-health"} == 500
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is unhealthy. Its /v1/agent/health says why.'

      - alert: SteppeProbesDown
        expr: max(up{job="steppe-health"}) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The blackbox exporter is down, so the health of agents is not watched.
