# Upgrades and the maintenance of machines stop one node at a time, so that QUORUM is always reached.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "quorate.nodes" . | nindent 6 }}
