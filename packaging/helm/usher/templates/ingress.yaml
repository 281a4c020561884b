{{- if .Values.ingress.enabled -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
  {{- with .Values.ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ include "usher.host" . | quote }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ include "usher.host" . | quote }}
      http:
        paths:
          - path: {{ include "usher.path" . }}
            pathType: Prefix
            backend:
              service:
                name: {{ include "usher.name" . }}
                port: {name: https}
{{- end }}
