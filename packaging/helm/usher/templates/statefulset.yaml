{{- include "usher.checks" . }}
{{- $name := include "usher.name" . }}
{{- $secrets := dict "bootstrap" .Values.bootstrap.secret "root" .Values.bootstrap.rootSecret "signing" .Values.signing.secret }}
{{- with include "usher.tlsSecret" . }}{{ $_ := set $secrets "tls" . }}{{ end }}
{{- with .Values.seal.secret }}{{ $_ := set $secrets "seal" . }}{{ end }}
{{- if .Values.restore.now }}{{ $_ := set $secrets "restore" .Values.restore.secret }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "usher.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # No pod is ready without another one, so they must start together.
  podManagementPolicy: Parallel
  minReadySeconds: 5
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
        {{- merge (include "usher.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "usher.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 40 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq .Values.spread.zones "required" }}
          whenUnsatisfiable: DoNotSchedule
          minDomains: {{ .Values.spread.zonesMin }}
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              {{- include "usher.selector" . | nindent 14 }}
      affinity:
        podAntiAffinity:
          {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "usher.selector" . | fromYaml)) }}
          {{ .Values.spread.machines }}DuringSchedulingIgnoredDuringExecution:
            {{- eq .Values.spread.machines "required" | ternary $apart (dict "weight" 100 "podAffinityTerm" $apart) | list | toYaml | nindent 12 }}
      containers:
        - name: usher
          {{- include "usher.container" . | nindent 10 }}
          args: [server]
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- include "usher.variables" . | trim | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            - {name: api, containerPort: 4600}
            - {name: peer, containerPort: 4601}
            - {name: ops, containerPort: 4602}
          # The ports open after the ledger is loaded or restored.
          startupProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: {{ if .Values.restore.now }}1800{{ else }}300{{ end }}
          livenessProbe:
            httpGet: {path: /livez, port: ops}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An election must not remove all pods from the Service.
          readinessProbe:
            httpGet: {path: /readyz, port: ops}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/usher}
            {{- range $volume, $_ := $secrets }}
            - {name: {{ $volume }}, mountPath: /run/usher/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- range $volume, $secret := $secrets }}
        - name: {{ $volume }}
          secret:
            secretName: {{ quote $secret }}
            defaultMode: 288 # 0440
            optional: {{ has $volume (list "root" "signing" "seal" "restore") }}
        {{- end }}
        {{- with .Values.backup.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
