{{/* What the servers and the pod of `helm test` share. */}}
{{- define "usher.pod" -}}
serviceAccountName: {{ include "usher.serviceAccount" . }}
automountServiceAccountToken: false
# Service links would add variables that begin with USHER_.
enableServiceLinks: false
securityContext:
  # Otherwise every mount makes keys.json readable by the group, which usher refuses.
  fsGroupChangePolicy: OnRootMismatch
  {{- $context := omit (.Values.podSecurityContext | default dict) "fsGroupChangePolicy" }}
  {{- if .Values.platformAssignsIds }}
    {{- $context = omit $context "runAsUser" "runAsGroup" "fsGroup" }}
  {{- end }}
  {{- with $context }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $field $value) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "usher.container" -}}
{{- with .Values.image -}}
image: {{ include "usher.image" $ }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}
