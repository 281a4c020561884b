{{- define "usher.name" -}}
{{ .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-usher") (contains "usher" .Release.Name)) }}
{{- end }}

{{- define "usher.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (include "usher.name" .) }}
{{- end }}

{{- define "usher.releaseLabels" -}}
app.kubernetes.io/name: usher
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Immutable in a StatefulSet: a change makes every upgrade fail. */}}
{{- define "usher.selector" -}}
{{ include "usher.releaseLabels" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "usher.testSelector" -}}
{{ include "usher.releaseLabels" . }}
app.kubernetes.io/component: test
{{- end }}

{{/* Ends with the labels, so that a template can add more. */}}
{{- define "usher.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "usher.releaseLabels" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end }}

{{/* Kubernetes fills in the namespace, so that the plain manifests work in any. */}}
{{- define "usher.peerDomain" -}}
{{ include "usher.name" . }}-peers.$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "usher.url" -}}
{{- $port := ternary "" (print ":" .Values.service.port) (eq (int .Values.service.port) 443) -}}
{{ .Values.url | default (print "https://" (include "usher.name" .) ".$(POD_NAMESPACE).svc" $port) }}
{{- end }}

{{- define "usher.host" -}}
{{ (urlParse (.Values.url | default "")).hostname }}
{{- end }}

{{- define "usher.path" -}}
{{ (urlParse .Values.url).path | trimSuffix "/" | default "/" }}
{{- end }}

{{- define "usher.tlsSecret" -}}
{{ if .Values.tls.issuerRef }}{{ include "usher.name" . }}-api-tls{{ else }}{{ .Values.tls.secret | default "" }}{{ end }}
{{- end }}

{{/* The names in the API's certificate, separated by commas. */}}
{{- define "usher.tlsNames" -}}
{{- $name := include "usher.name" . }}
{{- $names := prepend (.Values.tls.names | default list) (include "usher.host" .) }}
{{- if .Values.tls.internalNames }}
  {{- $hosts := list $name }}
  {{- range until (int .Values.replicas) }}
    {{- $hosts = append $hosts (printf "%s-%d.%s-peers" $name . $name) }}
  {{- end }}
  {{- range $hosts }}
    {{- $long := print . ".$(POD_NAMESPACE)" }}
    {{- $names = concat $names (list . $long (print $long ".svc") (print $long ".svc." $.Values.clusterDomain)) }}
  {{- end }}
{{- end }}
{{- $names | compact | uniq | join ", " }}
{{- end }}
