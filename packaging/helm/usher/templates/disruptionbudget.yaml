apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
  annotations:
    usher/replicas: {{ quote .Values.replicas }}
    usher/admission-policy: {{ include "usher.policy" . }}
    {{- if eq (toString .Values.rollout) "forced" }}
    # Frees only the pods that exist now, so that a rollback to this revision is guarded.
    usher/forced-at: {{ dateInZone "2006-01-02T15:04:05Z" now "UTC" | quote }}
    {{- end }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "usher.selector" . | nindent 6 }}
