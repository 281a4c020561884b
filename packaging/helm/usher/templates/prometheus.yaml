{{- if ne .Values.monitoring.prometheus "none" }}
{{- $google := eq .Values.monitoring.prometheus "google" }}
{{- $api := ternary "monitoring.googleapis.com/v1" "monitoring.coreos.com/v1" $google -}}
# The label "job" is made from this object's name, so each cluster has its own.
apiVersion: {{ $api }}
kind: {{ ternary "PodMonitoring" "PodMonitor" $google }}
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "usher.selector" . | nindent 6 }}
  {{ ternary "endpoints" "podMetricsEndpoints" $google }}:
    - port: ops
      interval: 15s
      {{- if not $google }}
      # A pod keeps its name, but not its address.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: {{ $api }}
kind: {{ ternary "Rules" "PrometheusRule" $google }}
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/alerts.yml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- end }}
