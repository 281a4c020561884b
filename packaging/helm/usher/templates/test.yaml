{{- /* Helm renders the templates in reverse order of their names, so this check comes before any use of a value. */}}
{{- include "usher.checkBlanks" . -}}
# Passes if every pod is found by its name and is ready: a member that hears a majority and can sign.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "usher.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "usher.testSelector" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- include "usher.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    {{- range until (int .Values.replicas) }}
    {{- include "usher.healthCheck" (list $ (printf "%s-%d" (include "usher.name" $) .) "--ready") | nindent 4 }}
    {{- end }}
