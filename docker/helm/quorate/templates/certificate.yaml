{{- $secret := include "quorate.tlsSecret" . }}
{{- if and $secret (not .Values.tls.secretName) }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $secret).data }}
{{- if not $data }}
{{- if and .Release.IsUpgrade .Values.tls.required }}
{{- fail "this upgrade generates a certificate that no application knows yet: set tls.required to false until all of them use it, or name your own in tls.secretName" }}
{{- end }}
{{- $name := .Release.Name }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $names := list $name $service (print $service ".svc") (print $service ".svc.cluster.local") (printf "*.%s-nodes" $name) "localhost" }}
{{- $ca := genCA (print $name " authority") 3650 }}
{{- $own := genSignedCert $name (list "127.0.0.1") $names 3650 $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $own.Cert) "tls.key" (b64enc $own.Key) }}
{{- end }}
# The key of the authority is not kept, so nobody can issue a second certificate.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
immutable: true # "helm template" finds no secret, and its new authority would lock all clients out
data: {{- toYaml $data | nindent 2 }}
{{- end }}
