{{/* The labels that select the nodes. */}}
{{- define "quorate.nodes" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: node
{{- end }}

{{- define "quorate.podSecurity" -}}
enableServiceLinks: false # the node takes variables that begin with QUORATE_ for settings
automountServiceAccountToken: false
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
securityContext:
  runAsNonRoot: true
  {{- with .Values.userId }}
  runAsUser: {{ int64 . }}
  runAsGroup: {{ int64 . }}
  fsGroup: {{ int64 . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "quorate.container" -}}
image: {{ required "set image to the image of Quorate in your registry" .Values.image | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The secret with the certificate. It is empty if the values under config decide about TLS. */}}
{{- define "quorate.tlsSecret" -}}
{{- $config := .Values.config }}
{{- if .Values.tls.secretName }}
{{- .Values.tls.secretName }}
{{- else if not (or (hasKey $config "client_tls") $config.tls_certificate_file (eq (toString $config.allow_anonymous) "true")) }}
{{- .Release.Name }}-generated-tls
{{- end }}
{{- end }}

{{/* The token with which a container asks Kubernetes. */}}
{{- define "quorate.api" -}}
name: kubernetes-api
projected:
  sources:
    - serviceAccountToken: {path: token}
    - configMap: {name: kube-root-ca.crt}
{{- end }}

{{/* The variables with which cqlsh and nodetool log in. */}}
{{- define "quorate.login" -}}
- {name: QUORATE_USERNAME, value: admin}
- {name: QUORATE_PASSWORD_FILE, value: /etc/quorate/password}
{{- if include "quorate.tlsSecret" . }}
- {name: QUORATE_CA_FILE, value: /etc/quorate/ca.crt}
{{- end }}
{{- end }}

{{/* All secrets as files in one volume. Kubernetes updates them in running pods. */}}
{{- define "quorate.secrets" -}}
name: secrets
projected:
  defaultMode: 0440
  sources:
    - secret: {name: {{ .Values.secretName | default .Release.Name }}}
    {{- range uniq (compact (list .Values.tls.secretName .Values.encryption.secretName .Values.backup.s3.secretName)) }}
    - secret: {name: {{ . }}}
    {{- end }}
    {{- if not .Values.tls.secretName }}{{ with include "quorate.tlsSecret" . }}
    - secret: {name: {{ . }}, optional: true} # the job before an upgrade may come first
    {{- end }}{{ end }}
{{- end }}

{{/* The keys of quorate.yaml, as YAML. */}}
{{- define "quorate.config" -}}
{{- $name := .Release.Name -}}
seeds: [{{ $name }}-0.{{ $name }}-nodes, {{ $name }}-1.{{ $name }}-nodes, {{ $name }}-2.{{ $name }}-nodes]
admin_host_names: [{{ $name }}]
cluster_secret_file: /etc/quorate/cluster-secret
superuser_password_file: /etc/quorate/password
{{- with .Values.tls }}{{ if include "quorate.tlsSecret" $ }}
tls_certificate_file: /etc/quorate/tls.crt
tls_key_file: /etc/quorate/tls.key
client_tls: {{ ternary "required" "optional" .required }}
admin_tls: {{ ternary "required" "optional" .required }}
{{- end }}{{ end }}
{{- if .Values.encryption.secretName }}
encryption_key_file: /etc/quorate/keys
{{- end }}
{{- with .Values.backup.s3 }}{{ if .url }}
backup_s3_url: {{ .url | quote }}
backup_s3_endpoint: {{ .endpoint | default "none" | quote }}
backup_s3_region: {{ .region | default "none" | quote }}
backup_s3_credentials_file: {{ empty .secretName | ternary "none" "/etc/quorate/credentials" }}
{{- end }}{{ end }}
{{- end }}

{{/* Fails if a value that protects the cluster would have no effect. */}}
{{- define "quorate.refuseIgnored" -}}
{{- $own := include "quorate.config" . | fromYaml }}
{{- range list "client_tls" "admin_tls" "encryption_key_file" }}
{{- if and (hasKey $own .) (hasKey $.Values.config .) }}
{{- fail (printf "config.%s would overrule the values under tls or encryption: remove one of them" .) }}
{{- end }}
{{- end }}
{{- if and (eq (toString .Values.config.allow_anonymous) "true") (ne (toString .Values.config.superuser_password_file) "none") }}
{{- fail "the password has no effect with config.allow_anonymous: remove that, or set config.superuser_password_file to none" }}
{{- end }}
{{- with .Values.backup.s3 }}{{ if and (not .url) (or .secretName .endpoint .region) }}
{{- fail "the other values under backup.s3 have no effect without backup.s3.url" }}
{{- end }}{{ end }}
{{- with .Values.networkPolicy }}
{{- if and (not .enabled) (or .administrators (ne (toJson .clients) `[{"podSelector":{}}]`)) }}
{{- fail "networkPolicy.clients and administrators have no effect unless networkPolicy.enabled is true" }}
{{- end }}
{{- end }}
{{- end }}
