# Tests of docs/monitoring/alerts.yml. Each fault begins after 10 minutes, at a node with its name.
rule_files: [../../../../../docs/monitoring/alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      # Of 600 requests a minute, all take less than 0.1 s, and later more.
      - {series: 'quorate_request_duration_seconds_bucket{instance="slow", kind="read", le="0.1"}', values: '0+600x10 6000x120'}
      - {series: 'quorate_request_duration_seconds_bucket{instance="slow", kind="read", le="0.5"}', values: '0+600x130'}
      - {series: 'quorate_request_duration_seconds_bucket{instance="slow", kind="read", le="+Inf"}', values: '0+600x130'}
      - {series: 'quorate_request_duration_seconds_count{instance="failing", kind="read"}', values: '0+600x130'}
      - {series: 'quorate_request_errors_total{instance="failing", kind="read", error="timeout"}', values: '0x10 0+12x120'}
      - {series: 'quorate_request_duration_seconds_count{instance="overloaded", kind="read"}', values: '0+600x130'}
      - {series: 'quorate_request_errors_total{instance="overloaded", kind="read", error="overloaded"}', values: '0x10 0+1x120'}
      - {series: 'quorate_ready{instance="draining"}', values: '1x10 0x120'}
      - {series: 'up{job="quorate", instance="dead"}', values: '1x10 0x120'}
      - {series: 'quorate_nodes_known{job="quorate", instance="a"}', values: '3x130'}
      - {series: 'quorate_nodes_alive{job="quorate", instance="a"}', values: '3x10 2x120'}
      - {series: 'quorate_clock_offset_seconds{instance="a"}', values: '0.01x10 -0.7x120'}
      - {series: 'quorate_hints_oldest_seconds{instance="a"}', values: '0x10 0+60x120'}
      - {series: 'quorate_raft_has_leader{instance="a"}', values: '1x10 0x120'}
      - {series: 'quorate_raft_failed{instance="a"}', values: '0x10 1x120'}
      - {series: 'quorate_writes_refused{instance="full"}', values: '0x10 1x120'}
      - {series: 'quorate_commitlog_poisoned{instance="broken"}', values: '0x10 1x120'}
      - {series: 'quorate_disk_usable_share{instance="full"}', values: '0.5x10 0.05x120'}
      - {series: 'quorate_corruptions_total{instance="broken"}', values: '0x10 1x120'}
      - {series: 'quorate_compactions_pending{instance="a"}', values: '0x10 3x120'}
      - {series: 'quorate_snapshot_age_seconds{instance="a"}', values: '3600x10 200000x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateHintsRefused"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateWritesGivenUp"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuoratePurgeWaits"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateSecondCluster"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateOldDisk"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateHotPartition"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCanaryLost"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCanaryLate"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateTransactionBlocked"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateDiskHanging"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateTombstones"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateWritesSlowed"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateNodeSick"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateLinkSlow"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateMetadataLag"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateFrequentElections"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCpuStarved"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateChangeStalled"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateQuorumAtRisk"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateLinkBroken"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCursorExpires"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateLargeData"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateFutureTimestamps"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateHorizonAhead"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateWorkSetAside"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateSchemaDisagreement"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCertificateExpires"}', values: '0x10 1x120'}
      - {series: 'quorate_problems{instance="a", problem="QuorateCertificateNotLoaded"}', values: '0x10 1x120'}
      - {series: 'quorate_disk_errors_total{instance="broken", operation="write"}', values: '0x10 1x120'}
      - {series: 'quorate_archive_lag_seconds{instance="a"}', values: '1x18 600x112'}
      - {series: 'quorate_archive_gaps_total{instance="a"}', values: '0x18 1x112'}
      # Syncs take 100 ms each. The idle node has one a minute, so they take less than 5 % of its time.
      - {series: 'quorate_commitlog_sync_seconds_sum{instance="slow"}', values: '0x10 0+6x120'}
      - {series: 'quorate_commitlog_sync_seconds_count{instance="slow"}', values: '0x10 0+60x120'}
      - {series: 'quorate_commitlog_sync_seconds_sum{instance="idle"}', values: '0x10 0+0.1x120'}
      - {series: 'quorate_commitlog_sync_seconds_count{instance="idle"}', values: '0x10 0+1x120'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS)
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="QuorateFrequentElections"}', value: 1}
          - {labels: '{alertname="QuorateMetadataLag"}', value: 1}
          - {labels: '{alertname="QuorateCanaryLate"}', value: 1}
          - {labels: '{alertname="QuorateCanaryLost"}', value: 1}
          - {labels: '{alertname="QuorateClockWrong"}', value: 1}
          - {labels: '{alertname="QuorateCommitLogFailed"}', value: 1}
          - {labels: '{alertname="QuorateDiskErrors"}', value: 1}
          - {labels: '{alertname="QuorateFilesDamaged"}', value: 1}
          - {labels: '{alertname="QuorateHintsRefused"}', value: 1}
          - {labels: '{alertname="QuorateWritesGivenUp"}', value: 1}
          - {labels: '{alertname="QuoratePurgeWaits"}', value: 1}
          - {labels: '{alertname="QuorateSecondCluster"}', value: 1}
          - {labels: '{alertname="QuorateOldDisk"}', value: 1}
          - {labels: '{alertname="QuorateMetadataMemberFailed"}', value: 1}
          - {labels: '{alertname="QuorateNoMetadataLeader"}', value: 1}
          - {labels: '{alertname="QuorateNodeDown"}', value: 1}
          - {labels: '{alertname="QuorateSchemaDisagreement"}', value: 1}
          - {labels: '{alertname="QuorateSnapshotOld"}', value: 1}
          - {labels: '{alertname="QuorateTransactionBlocked"}', value: 1}
          - {labels: '{alertname="QuorateDiskHanging"}', value: 1}
          - {labels: '{alertname="QuorateWritesRefused"}', value: 1}
          - {labels: '{alertname="QuorateWritesSlowed"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="QuorateArchiveLate"}', value: 1}
          - {labels: '{alertname="QuorateArchiveGap"}', value: 1}
          - {labels: '{alertname="QuorateCanaryLate"}', value: 1}
          - {labels: '{alertname="QuorateCanaryLost"}', value: 1}
          - {labels: '{alertname="QuorateCertificateExpires"}', value: 1}
          - {labels: '{alertname="QuorateCertificateNotLoaded"}', value: 1}
          - {labels: '{alertname="QuorateClockWrong"}', value: 1}
          - {labels: '{alertname="QuorateCommitLogFailed"}', value: 1}
          - {labels: '{alertname="QuorateDiskErrors"}', value: 1}
          - {labels: '{alertname="QuorateDiskSlow"}', value: 1}
          - {labels: '{alertname="QuorateDiskSpaceLow"}', value: 1}
          - {labels: '{alertname="QuorateFilesDamaged"}', value: 1}
          - {labels: '{alertname="QuorateHintsRefused"}', value: 1}
          - {labels: '{alertname="QuorateWritesGivenUp"}', value: 1}
          - {labels: '{alertname="QuoratePurgeWaits"}', value: 1}
          - {labels: '{alertname="QuorateSecondCluster"}', value: 1}
          - {labels: '{alertname="QuorateOldDisk"}', value: 1}
          - {labels: '{alertname="QuorateHotPartition"}', value: 1}
          - {labels: '{alertname="QuorateNodeSick"}', value: 1}
          - {labels: '{alertname="QuorateLinkSlow"}', value: 1}
          - {labels: '{alertname="QuorateMetadataLag"}', value: 1}
          - {labels: '{alertname="QuorateFrequentElections"}', value: 1}
          - {labels: '{alertname="QuorateCpuStarved"}', value: 1}
          - {labels: '{alertname="QuorateChangeStalled"}', value: 1}
          - {labels: '{alertname="QuorateQuorumAtRisk"}', value: 1}
          - {labels: '{alertname="QuorateLinkBroken"}', value: 1}
          - {labels: '{alertname="QuorateMetadataMemberFailed"}', value: 1}
          - {labels: '{alertname="QuorateNoMetadataLeader"}', value: 1}
          - {labels: '{alertname="QuorateNodeDown"}', value: 1}
          - {labels: '{alertname="QuorateNodeNotReady"}', value: 2}
          - {labels: '{alertname="QuorateOverloaded"}', value: 1}
          - {labels: '{alertname="QuorateRequestsFail"}', value: 1}
          - {labels: '{alertname="QuorateRequestsSlow"}', value: 1}
          - {labels: '{alertname="QuorateSchemaDisagreement"}', value: 1}
          - {labels: '{alertname="QuorateSnapshotOld"}', value: 1}
          - {labels: '{alertname="QuorateTombstones"}', value: 1}
          - {labels: '{alertname="QuorateWritesSlowed"}', value: 1}
          - {labels: '{alertname="QuorateCursorExpires"}', value: 1}
          - {labels: '{alertname="QuorateLargeData"}', value: 1}
          - {labels: '{alertname="QuorateFutureTimestamps"}', value: 1}
          - {labels: '{alertname="QuorateHorizonAhead"}', value: 1}
          - {labels: '{alertname="QuorateWorkSetAside"}', value: 1}
          - {labels: '{alertname="QuorateTransactionBlocked"}', value: 1}
          - {labels: '{alertname="QuorateDiskHanging"}', value: 1}
          - {labels: '{alertname="QuorateWritesRefused"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname=~"QuorateHintsWaiting|QuorateCompactionBehind"})
        eval_time: 2h
        exp_samples:
          - {labels: '{alertname="QuorateCompactionBehind"}', value: 1}
          - {labels: '{alertname="QuorateHintsWaiting"}', value: 1}
