# Runs before each upgrade and rollback, and decommissions the nodes that the new number of replicas
# leaves out. If that fails, Helm stops, and no pod is removed.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-decommission
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
        app.kubernetes.io/instance: {{ .Release.Name }}
        app.kubernetes.io/component: decommission
    spec:
      {{- include "quorate.podSecurity" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: decommission
          {{- include "quorate.container" . | nindent 10 }}
          command: [quorate, kubernetes, shrink, {{ .Release.Name }}, "{{ .Values.replicas }}"]
          env: {{- include "quorate.login" . | nindent 12 }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          volumeMounts:
            - {name: secrets, mountPath: /etc/quorate, readOnly: true}
      volumes:
        - {{- include "quorate.secrets" . | nindent 10 }}
