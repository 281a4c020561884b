{{- if .Values.monitoring.dashboard -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "usher.name" . }}-dashboard
  {{- include "usher.metadata" . | nindent 2 }}
    grafana_dashboard: "1"
data:
  usher.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
