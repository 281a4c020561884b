{{- if .Values.tls.issuerRef -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
spec:
  secretName: {{ include "usher.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth]
  dnsNames:
    {{- include "usher.tlsNames" . | replace "$(POD_NAMESPACE)" .Release.Namespace | splitList ", " | toYaml | nindent 4 }}
{{- end }}
