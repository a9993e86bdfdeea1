# Runs after each upgrade and rollback, and replaces the outdated pods, one at a time. The rolling
# update of Kubernetes would stop a healthy pod while one with a lower number is down.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-restart
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
        app.kubernetes.io/instance: {{ .Release.Name }}
        app.kubernetes.io/component: restart
    spec:
      {{- include "quorate.podSecurity" . | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-restart
      restartPolicy: Never
      containers:
        - name: restart
          {{- include "quorate.container" . | nindent 10 }}
          command: [quorate, kubernetes, restart, "{{ .Release.Namespace }}", {{ .Release.Name }}]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          volumeMounts:
            - {name: kubernetes-api, mountPath: /run/kubernetes-api}
      volumes:
        - {{- include "quorate.api" . | nindent 10 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-restart
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-restart
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ .Release.Name }}], verbs: [get]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: [{{ range until (int .Values.replicas) }}{{ $.Release.Name }}-{{ . }}, {{ end }}]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-restart
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-restart}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-restart, namespace: {{ .Release.Namespace }}}
