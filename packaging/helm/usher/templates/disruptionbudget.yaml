apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
  annotations:
    usher/replicas: {{ quote .Values.replicas }}
    usher/admission-policy: {{ include "usher.policy" . }}
    {{- $pod := (include "usher.server" . | fromYaml).spec }}
    usher/seal-key: {{ include "usher.sealKey" $pod | default "none" | quote }}
    usher/seal-file: {{ include "usher.sealFile" $pod | default "none" | quote }}
    {{- with include "usher.forcedAt" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "usher.selector" . | nindent 6 }}
