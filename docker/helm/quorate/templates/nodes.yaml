{{- include "quorate.refuseIgnored" . -}}
{{- /* Kubernetes has added this field to a set of 0.5.0. A server-side apply cannot remove it. */}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- range dig "metadata" "managedFields" list $live }}
{{- if and (eq .operation "Apply") $live.spec.updateStrategy.rollingUpdate }}
{{- fail (printf `Helm cannot change the update strategy of this StatefulSet. Run this command, which restarts no pod, and repeat the upgrade: kubectl -n %s patch statefulset %s -p '{"spec":{"updateStrategy":{"rollingUpdate":null}}}'` $.Release.Namespace $.Release.Name) }}
{{- end }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "quorate.nodes" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # a node is not ready without the others
  updateStrategy: {type: OnDelete, rollingUpdate: null} # see restart.yaml
  minReadySeconds: 10 # drivers connect to a node that is back, before the next one restarts
  selector:
    matchLabels: {{- include "quorate.nodes" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "quorate.nodes" . | nindent 8 }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "quorate.podSecurity" . | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}
      terminationGracePeriodSeconds: 120
      {{- if .Values.oneNodePerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "quorate.nodes" . | nindent 18 }}
      {{- end }}
      {{- if .Values.rackFromZone }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "quorate.nodes" . | nindent 14 }}
      initContainers:
        - name: zone
          {{- include "quorate.container" . | nindent 10 }}
          command: [bash, -ec, 'quorate kubernetes zone "$MACHINE" > /run/zone/name']
          env:
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: zone, mountPath: /run/zone}
            - {name: kubernetes-api, mountPath: /run/kubernetes-api}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.container" . | nindent 10 }}
          {{- if .Values.rackFromZone }}
          command: [bash, -ec, 'QUORATE_RACK=$(cat /run/zone/name) exec entrypoint.sh']
          {{- end }}
          env:
            - name: QUORATE_NODE_NAME # with an empty volume, the node takes its own place again
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: QUORATE_BROADCAST_ADDRESS # for the other nodes
              value: $(QUORATE_NODE_NAME).{{ .Release.Name }}-nodes
            - name: QUORATE_BROADCAST_RPC_ADDRESS # for drivers
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: QUORATE_HEAP, value: {{ .Values.heap }}}
            {{- $cores := ternary "limits" "requests" (empty (dig "limits" "cpu" "" .Values.resources) | not) }}
            {{- $_ := required "set resources.requests.cpu: a node has a shard for each core" (dig $cores "cpu" "" .Values.resources) }}
            - name: CORES # without a limit, the JVM would count all cores of the machine
              valueFrom: {resourceFieldRef: {resource: {{ $cores }}.cpu}}
            - name: QUORATE_JAVA_OPTS
              value: {{ print "-XX:ActiveProcessorCount=$(CORES) " (.Values.config.java_opts | default "") | trim | quote }}
            {{- include "quorate.login" . | nindent 12 }}
            {{- range $key, $value := omit (mergeOverwrite (include "quorate.config" . | fromYaml) .Values.config) "java_opts" }}
            - {name: QUORATE_{{ upper $key }}, value: {{ toJson $value | quote }}}
            {{- end }}
          resources: {{ toJson .Values.resources }}
          ports:
            - {name: internode, containerPort: 7000}
            - {name: admin, containerPort: 7080}
            - {name: cql, containerPort: 9042}
          # The admin port opens when the node has read its commit log, which can take minutes.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 450
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop: # writes the memtables to disk, so that the next start is fast
              exec: {command: [/opt/quorate/nodetool, drain]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: secrets, mountPath: /etc/quorate, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.rackFromZone }}
            - {name: zone, mountPath: /run/zone, readOnly: true}
            {{- end }}
      volumes:
        - {{- include "quorate.secrets" . | nindent 10 }}
        - {name: tmp, emptyDir: {}} # for native libraries, also when the data disk is full
        {{- if .Values.rackFromZone }}
        - {name: zone, emptyDir: {}}
        - {{- include "quorate.api" . | nindent 10 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
