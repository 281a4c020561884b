{{- include "usher.checks" . }}
{{- $name := include "usher.name" . }}
{{- $labels := merge (include "usher.selector" . | fromYaml) (include "usher.zoneLabel" . | fromYaml) (.Values.podLabels | default dict) }}
{{- $server := include "usher.server" . }}
{{- $annotations := .Values.podAnnotations | default dict }}
{{- /* A digest replaces the tag, which the next upgrade must compare. */}}
{{- if and .Values.image.digest (include "usher.imageVersion" .) }}
  {{- $annotations = merge (dict "usher/version" (include "usher.imageVersion" .)) $annotations }}
{{- end }}
{{- $checksum := list $labels $annotations (fromYaml $server) | toJson | sha256sum | trunc 16 }}
{{- include "usher.checkVariables" (first (fromYaml $server).spec.containers).env }}
{{- include "usher.checkSeal" (list . (fromYaml $server).spec) }}
{{- if include "usher.isGuarded" . }}
  {{- include "usher.checkRollout" (list . $checksum (fromYaml $server).spec) }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "usher.metadata" . | nindent 2 }}
  annotations:
    # A change makes Kubernetes retry a waiting rollout at once.
    usher/rollout: {{ .Values.rollout | default "guarded" }}
    {{- with include "usher.forcedAt" . }}
    {{- . | nindent 4 }}
    {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No pod is ready without another one, so they must start together.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  updateStrategy:
    {{- if eq (toString .Values.rollout) "manual" }}
    type: OnDelete
    rollingUpdate: null
    {{- else }}
    type: RollingUpdate
    rollingUpdate: {partition: 0}
    {{- end }}
  # A stopped pod stays a member. With Delete, scaling to 0 would erase the cluster.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "usher.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- toYaml $labels | nindent 8 }}
      annotations:
        {{- merge (dict "usher/checksum" $checksum) $annotations | toYaml | nindent 8 }}
    {{- $server | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
