{{- if .Values.gateway.parentRefs -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
spec:
  parentRefs: {{ toJson .Values.gateway.parentRefs }}
  hostnames: [{{ include "usher.host" . | quote }}]
  rules:
    - matches:
        - path: {type: PathPrefix, value: {{ include "usher.path" . | quote }}}
      backendRefs:
        - {name: {{ include "usher.name" . }}, port: {{ .Values.service.port }}}
{{- if .Values.gateway.backendTLSPolicy }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
spec:
  targetRefs:
    - {group: "", kind: Service, name: {{ include "usher.name" . }}}
  validation:
    hostname: {{ include "usher.host" . | quote }}
    {{- with .Values.gateway.caConfigMap }}
    caCertificateRefs:
      - {group: "", kind: ConfigMap, name: {{ quote . }}}
    {{- else }}
    wellKnownCACertificates: System
    {{- end }}
{{- end }}
{{- end }}
