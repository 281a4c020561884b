{{/* The server's settings that follow from the values. Empty ones are not passed on. */}}
{{- define "usher.settings" -}}
{{- $name := include "usher.name" . }}
{{- $peers := list }}
{{- range until (int .Values.replicas) }}
  {{- $peers = append $peers (printf "%s-%d.%s:4601" $name . (include "usher.peerDomain" $)) }}
{{- end }}
{{- $backups := .Values.backup.claim | empty | ternary .Values.backup.destination "/backups/usher" }}
node:
  name: $(POD_NAME)
  # The volume's root belongs to Kubernetes, and may contain lost+found.
  data_dir: /var/lib/usher/data
api:
  listen: 0.0.0.0:4600
  advertise: {{ include "usher.url" . | quote }}
  drain_seconds: {{ .Values.drainSeconds }}
  trusted_proxies: {{ join ", " .Values.trustedProxies | quote }}
  forwarded_header: {{ dig "forwardedHeader" "X-Forwarded-For" .Values.AsMap | quote }}
  {{- if include "usher.tlsSecret" . }}
  tls_cert: /run/usher/tls/tls.crt
  tls_key: /run/usher/tls/tls.key
  {{- else if contains "*" (join "" .Values.tls.names) }}
  {{- fail "tls.names: the cluster's own CA issues no wildcard; list each name, or use tls.issuerRef" }}
  {{- else }}
  names: {{ include "usher.tlsNames" . | quote }}
  {{- end }}
peer:
  listen: 0.0.0.0:4601
  advertise: $(POD_NAME).{{ include "usher.peerDomain" . }}:4601
ops:
  listen: 0.0.0.0:4602
bootstrap:
  peers: {{ join ", " $peers | quote }}
  expect: {{ .Values.replicas }}
  secret_file: /run/usher/bootstrap/secret
  {{- if eq .Values.bootstrap.root "private" }}
  root_key_file: /run/usher/root/vendor-root.key.json
  {{- else }}
  root_file: /run/usher/root/vendor-root.json
  {{- end }}
signing:
  certificate_file: /run/usher/signing/certificate
{{- if .Values.seal.decrypt }}
seal: {key: "off"}
{{- else if .Values.seal.kmsKey }}
seal: {key: "gcp-kms:{{ .Values.seal.kmsKey }}"}
{{- else if .Values.seal.secret }}
seal: {key: "file:/run/usher/seal/key"}
{{- end }}
{{- if $backups }}
backup:
  destination: {{ quote $backups }}
  recovery_key: {{ quote .Values.backup.recoveryKey }}
  interval_seconds: {{ int .Values.backup.intervalSeconds }}
  keep_last: {{ .Values.backup.keepLast }}
  keep_days: {{ .Values.backup.keepDays }}
{{- end }}
{{- if .Values.restore.now }}
restore:
  from: {{ .Values.restore.from | default $backups | required "restore.now needs restore.from or the backup values" | quote }}
  key_file: /run/usher/restore/recovery.key
  node: {{ $name }}-0
  now: {{ quote .Values.restore.now }}
{{- end }}
{{- if (.Values.upgrade).fromOlder }}
upgrade: {from_older: "true"}
{{- end }}
{{- if .Values.recover.pod }}
recover:
  node: {{ .Values.recover.pod }}
  epoch: {{ .Values.recover.epoch }}
{{- end }}
{{- end }}

{{/* Settings are variables, so that every change restarts the pods one by one, also without Helm. */}}
{{- define "usher.variables" -}}
{{- $own := include "usher.settings" . | fromYaml }}
{{- range $section, $settings := .Values.settings }}
  {{- range $key, $_ := $settings }}
    {{- if hasKey (get $own $section | default dict) $key }}
      {{- fail (printf "settings.%s.%s is set by the chart; see values.yaml" $section $key) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $replaced := list }}
{{- range .Values.extraEnv }}{{ $replaced = append $replaced .name }}{{ end }}
{{- range list $own .Values.settings }}
{{- range $section, $settings := . }}
{{- range $key, $value := $settings }}
{{- $name := printf "USHER_%s__%s" (upper $section) (upper $key) }}
{{- if and (toString $value) (not (has $name $replaced)) }}
- name: {{ $name }}
  {{- /* Helm reads numbers as floats, and would print 1e+06. */}}
  value: {{ ternary $value (int64 $value) (kindIs "string" $value) | toString | include "usher.escaped" | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Kubernetes reads $$ in a variable as $. Only $(NAME) is left to it, and stays as it is if the pod has no such variable. */}}
{{- define "usher.escaped" -}}
{{ regexReplaceAll `\$(\$\([\w.-]+\))` (replace "$" "$$" .) "${1}" }}
{{- end }}
