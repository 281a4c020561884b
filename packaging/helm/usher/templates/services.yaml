apiVersion: v1
kind: Service
metadata:
  name: {{ include "usher.name" . }}
  {{- include "usher.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  # Keeps the clients' addresses, for which usher counts its limits.
  externalTrafficPolicy: Local
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "usher.selector" . | nindent 4 }}
  ports:
    - {name: https, port: {{ .Values.service.port }}, targetPort: api, appProtocol: HTTPS}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "usher.name" . }}-peers
  {{- include "usher.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  # Pods must find each other to become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "usher.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 4600}
    - {name: peer, port: 4601}
    - {name: ops, port: 4602}
