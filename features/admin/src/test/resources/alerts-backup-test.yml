# The last backup is from day 1 and the last drill from day 2. Another cluster has a backup since day 1,
# but no drill, and a third one makes no backups.
rule_files: [../../../../../docs/monitoring/alerts.yml]
evaluation_interval: 1h
tests:
  - interval: 1h
    input_series:
      - {series: 'quorate_backup_timestamp_seconds{job="old", instance="a"}', values: '86400x960'}
      - {series: 'quorate_backup_timestamp_seconds{job="old", instance="b"}', values: '0x960'}
      - {series: 'quorate_restore_drill_timestamp_seconds{job="old", instance="a"}', values: '172800x960'}
      - {series: 'quorate_restore_drill_timestamp_seconds{job="old", instance="b"}', values: '0x960'}
      - {series: 'quorate_backup_timestamp_seconds{job="untried", instance="a"}', values: '0x24 86400+3600x935'}
      - {series: 'quorate_restore_drill_timestamp_seconds{job="untried", instance="a"}', values: '0x960'}
      - {series: 'quorate_backup_timestamp_seconds{job="none", instance="a"}', values: '0x960'}
      - {series: 'quorate_restore_drill_timestamp_seconds{job="none", instance="a"}', values: '0x960'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 2d
        exp_samples: []
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4d
        exp_samples:
          - {labels: '{alertname="QuorateBackupOld", job="old"}', value: 1}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 35d
        exp_samples:
          - {labels: '{alertname="QuorateBackupOld", job="old"}', value: 1}
          - {labels: '{alertname="QuorateRestoreDrillOld", job="old"}', value: 1}
          - {labels: '{alertname="QuorateRestoreDrillOld", job="untried"}', value: 1}
  # With a schedule, the nodes decide which age is too old.
  - interval: 1h
    input_series:
      - {series: 'quorate_backup_timestamp_seconds{job="weekly", instance="a"}', values: '1x120'}
      - {series: 'quorate_backup_interval_seconds{job="weekly", instance="a"}', values: '604800x120'}
      - {series: 'quorate_problems{job="weekly", instance="a", problem="QuorateBackupOld"}', values: '0x120'}
      - {series: 'quorate_problems{job="bad", instance="a", problem="QuorateBackupOld"}', values: '1x120'}
      - {series: 'quorate_problems{job="bad", instance="a", problem="QuorateBackupFailed"}', values: '1x120'}
      - {series: 'quorate_problems{job="bad", instance="a", problem="QuorateBackupDamaged"}', values: '1x120'}
      - {series: 'quorate_problems{job="bad", instance="a", problem="QuorateBackupStoreFails"}', values: '1x120'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 4d
        exp_samples:
          - {labels: '{alertname="QuorateBackupOld", job="bad"}', value: 1}
          - {labels: '{alertname="QuorateBackupFailed", job="bad"}', value: 1}
          - {labels: '{alertname="QuorateBackupDamaged", job="bad"}', value: 1}
          - {labels: '{alertname="QuorateBackupStoreFails", job="bad"}', value: 1}
