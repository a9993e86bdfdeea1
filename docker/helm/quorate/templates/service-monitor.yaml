{{- if .Values.serviceMonitor.enabled }}
{{- $secret := required "set serviceMonitor.secretName: the metrics need a login" .Values.serviceMonitor.secretName }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.serviceMonitor.labels }}
spec:
  selector:
    matchLabels: {{- include "quorate.nodes" . | nindent 6 }}
  endpoints:
    - port: admin
      path: /metrics
      basicAuth:
        username: {name: {{ $secret }}, key: username}
        password: {name: {{ $secret }}, key: password}
      # The alerts and the dashboard expect this job.
      relabelings: [{action: replace, targetLabel: job, replacement: quorate}]
      {{- with include "quorate.tlsSecret" . }}
      scheme: https
      tlsConfig:
        serverName: {{ $.Release.Name }}
        ca: {secret: {name: {{ . }}, key: ca.crt}}
      {{- end }}
{{- end }}
