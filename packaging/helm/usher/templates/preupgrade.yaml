{{- with include "usher.podToAsk" . -}}
# Only a running pod knows whether its last upgrade was finished. If this pod fails, Helm changes nothing.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "usher.name" $ }}-upgrade-check
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- /* The installed network policy lets these labels reach the ops port. */}}
    {{- include "usher.testSelector" $ | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- include "usher.pod" $ | nindent 2 }}
  restartPolicy: Never
  containers:
    {{- include "usher.healthCheck" (list $ . "--upgradable") | nindent 4 }}
{{- end }}
