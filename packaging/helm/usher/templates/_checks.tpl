{{/* Refuses values that contradict each other or the installed release. values.schema.json checks each one alone. */}}
{{- define "usher.checks" -}}
{{- $name := include "usher.name" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,50}[a-z0-9])?$" $name) }}
  {{- fail (printf "%s must begin with a letter and have at most 52 letters, digits or dashes; set fullnameOverride" $name) }}
{{- end }}
{{- with .Values }}
  {{- if and .tls.secret .tls.issuerRef }}
    {{- fail "set only one of tls.secret and tls.issuerRef" }}
  {{- end }}
  {{- if and .tls.issuerRef (not (include "usher.tlsNames" $)) }}
    {{- fail "the certificate has no name; set url or tls.names" }}
  {{- end }}
  {{- if and .backup.destination .backup.claim }}
    {{- fail "set only one of backup.destination and backup.claim" }}
  {{- end }}
  {{- if ne (empty .backup.recoveryKey) (empty (or .backup.destination .backup.claim)) }}
    {{- fail "backups need backup.recoveryKey, and backup.destination or backup.claim" }}
  {{- end }}
  {{- if and (or .ingress.enabled .gateway.parentRefs) (not .url) }}
    {{- fail "an Ingress or a Gateway needs url, such as https://license.example.com" }}
  {{- end }}
  {{- if and .restore.from (not .restore.now) }}
    {{- fail "restore.from needs restore.now, the current time" }}
  {{- end }}
  {{- if ne (empty .recover.pod) (empty (int .recover.epoch)) }}
    {{- fail "set both recover.pod and recover.epoch, or neither" }}
  {{- end }}
  {{- if and .recover.pod (not (regexMatch (printf "^%s-[0-%d]$" $name (sub .replicas 1)) .recover.pod)) }}
    {{- fail (printf "recover.pod must be a pod of this release, such as %s-0" $name) }}
  {{- end }}
{{- end }}
{{- include "usher.checkName" . }}
{{- if eq (int .Values.replicas) 1 }}
  {{- include "usher.checkReplicas" . }}
{{- end }}
{{- include "usher.checkImage" . }}
{{- include "usher.checkUpgrade" . }}
{{- include "usher.checkStorage" . }}
{{- end }}

{{/* Helm removes a blank value together with its default. List only values that every released chart has: --reuse-values adds none. */}}
{{- define "usher.checkBlanks" -}}
{{- $needed := list "image" "bootstrap" "signing" "seal" "tls" "storage" "backup" "restore" "recover" "service" }}
{{- $needed = concat $needed (list "ingress" "gateway" "networkPolicy" "monitoring" "spread" "serviceAccount") }}
{{- $needed = concat $needed (list "image.repository" "replicas" "drainSeconds" "bootstrap.secret" "bootstrap.rootSecret") }}
{{- $needed = concat $needed (list "signing.secret" "storage.size" "service.type" "service.port" "monitoring.prometheus" "clusterDomain") }}
{{- if or (.Values.backup).destination (.Values.backup).claim }}
  {{- $needed = concat $needed (list "backup.intervalSeconds" "backup.keepLast" "backup.keepDays") }}
{{- end }}
{{- if (.Values.restore).now }}
  {{- $needed = append $needed "restore.secret" }}
{{- end }}
{{- if kindIs "map" (.Values.podSecurityContext).seccompProfile }}
  {{- $needed = append $needed "podSecurityContext.seccompProfile.type" }}
{{- end }}
{{- range $path := $needed }}
  {{- $value := $.Values.AsMap }}
  {{- range splitList "." $path }}
    {{- $value = get ($value | default dict) . }}
  {{- end }}
  {{- if has (toString $value) (list "" "<nil>") }}
    {{- fail (printf "%s is blank; give it a value, or remove its line to get the default" $path) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a container's variables. Kubernetes refuses a repeated name or keeps the last, depending on how it is applied. */}}
{{- define "usher.checkVariables" -}}
{{- $names := list }}
{{- range . }}
  {{- if has .name $names }}
    {{- fail (printf "the variable %s is set twice. Remove it from extraEnv or settings, and use the value that values.yaml has for it. Write the keys of settings in lower case" .name) }}
  {{- end }}
  {{- $names = append $names .name }}
{{- end }}
{{- end }}
