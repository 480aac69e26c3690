# Run with `promtool test rules alerts-test.yml`.
rule_files: [alerts.yml]

tests:
  - name: a job alerts across a change of its status and of the leader, but not for a short failure
    interval: 1m
    input_series:
      - series: nomad_nomad_job_health{instance="a", namespace="default", exported_job="db", status="failing"}
        values: 1x2 stale
      - series: nomad_nomad_job_health{instance="b", namespace="default", exported_job="db", status="blocked"}
        values: _x3 1x20
      - series: nomad_nomad_job_health{instance="b", namespace="default", exported_job="web", status="failing"}
        values: 1x2 stale
      - series: nomad_nomad_job_health{instance="b", namespace="default", exported_job="web", status="degraded"}
        values: _x3 1x20
    alert_rule_test:
      - alertname: SteppeJobDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, namespace: default, exported_job: db }
            exp_annotations: { summary: default/db is failing or blocked. }
      - { alertname: SteppeJobDegraded, eval_time: 10m }
      - alertname: SteppeJobDegraded
        eval_time: 19m
        exp_alerts:
          - exp_labels: { severity: warning, namespace: default, exported_job: web }
            exp_annotations: { summary: default/web is degraded. }

  - name: the quorum is at risk once its margin is gone, except with a single server
    interval: 1m
    input_series:
      - { series: 'nomad_nomad_autopilot_failure_tolerance{instance="a"}', values: 1x9 0x9 }
      - { series: 'nomad_raft_peers{instance="a"}', values: 3x20 }
      - { series: 'nomad_nomad_autopilot_failure_tolerance{instance="single"}', values: 0x20 }
      - { series: 'nomad_raft_peers{instance="single"}', values: 1x20 }
    alert_rule_test:
      - { alertname: SteppeQuorumAtRisk, eval_time: 9m }
      - alertname: SteppeQuorumAtRisk
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: The region loses its quorum if one more server fails. }

  - name: a backup is overdue before the first one, and after a day
    interval: 5m
    input_series:
      - { series: 'nomad_nomad_backup_age_seconds{instance="a"}', values: 1800000000x23 0+300x400 }
    alert_rule_test:
      - alertname: SteppeBackupOverdue
        eval_time: 90m
        exp_alerts: &backup-overdue
          - exp_labels: { severity: warning }
            exp_annotations: { summary: The region has no verified backup from the last day. }
      - { alertname: SteppeBackupOverdue, eval_time: 27h }
      - { alertname: SteppeBackupOverdue, eval_time: 29h, exp_alerts: *backup-overdue }

  - name: snapshots are overdue after two intervals
    interval: 1m
    input_series:
      - { series: 'nomad_state_backup_age_seconds{instance="a"}', values: 0+60x180 }
      - { series: 'nomad_state_backup_interval_seconds{instance="a"}', values: 3600x180 }
    alert_rule_test:
      - { alertname: SteppeSnapshotsOverdue, eval_time: 2h }
      - alertname: SteppeSnapshotsOverdue
        eval_time: 3h
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: a has saved no snapshot for 3h 0m 0s. }

  - name: overload is reported while refusals go on
    interval: 15s
    input_series:
      - { series: 'nomad_http_requests_refused{instance="a",kind="write"}', values: 0+100x20 2000x20 }
    alert_rule_test:
      - { alertname: SteppeOverloaded, eval_time: 1m }
      - alertname: SteppeOverloaded
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: a refuses requests. Its /v1/agent/health says whose. }
      - { alertname: SteppeOverloaded, eval_time: 8m }
