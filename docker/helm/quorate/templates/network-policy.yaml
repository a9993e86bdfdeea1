{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.nodes" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes, and the job that removes nodes.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
              app.kubernetes.io/instance: {{ .Release.Name }}
    {{- /* A rule with an empty list would let everybody in. */}}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports: [{port: 9042}]
    {{- end }}
    {{- with .Values.networkPolicy.administrators }}
    - from: {{ toJson . }}
      ports: [{port: 7080}]
    {{- end }}
{{- end }}
