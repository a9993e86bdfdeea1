# A node stops after one minute. The others notice it 3 seconds later, and Prometheus scrapes every 10
# seconds: 30 seconds after the fault there is an alert.
rule_files: [../../../../../docs/monitoring/alerts.yml]
evaluation_interval: 5s
tests:
  - interval: 10s
    input_series:
      - {series: 'quorate_problems{job="quorate", instance="a", problem="QuorateNodeDown"}', values: '0x6 1x10'}
      - {series: 'quorate_problems{job="quorate", instance="b", problem="QuorateNodeDown"}', values: '0x6 1x10'}
      - {series: 'quorate_problems{job="quorate", instance="a", problem="QuorateDiskSlow"}', values: '0x16'}
      - {series: 'quorate_problem_info{job="quorate", instance="a", problem="QuorateNodeDown", severity="critical", next="Start it."}', values: '1x16'}
      - {series: 'quorate_problem_info{job="quorate", instance="b", problem="QuorateNodeDown", severity="critical", next="Start it."}', values: '1x16'}
      - {series: 'quorate_problem_info{job="quorate", instance="a", problem="QuorateDiskSlow", severity="warning", next="Replace it."}', values: '1x16'}
    alert_rule_test:
      - alertname: QuorateProblem
        eval_time: 60s
        exp_alerts: []
      - alertname: QuorateProblem
        eval_time: 90s
        exp_alerts:
          - exp_labels: {problem: QuorateNodeDown, severity: critical, next: Start it.}
            exp_annotations:
              summary: QuorateNodeDown, reported by 2 nodes
              description: Start it. 'nodetool top' names the node.
