{{- define "usher.image" -}}
{{ with .Values.image }}{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}{{ end }}
{{- end }}

{{/* The release that a tag names, such as 0.6.0 for v0.6.0-amd64. Empty for other tags. */}}
{{- define "usher.versionOf" -}}
{{ regexFind "^v?((0|[1-9][0-9]{0,8})\\.){2}(0|[1-9][0-9]{0,8})\\b" (toString .) | trimPrefix "v" }}
{{- end }}

{{/* The release of the image in the values. Empty if it is unknown. */}}
{{- define "usher.imageVersion" -}}
{{ with .Values.image }}{{ include "usher.versionOf" (.tag | default (ternary $.Chart.AppVersion "" (empty .digest))) }}{{ end }}
{{- end }}

{{/* The image of the server in a pod or a pod template. */}}
{{- define "usher.imageOf" -}}
{{ range dig "spec" "containers" list . }}{{ if eq .name "usher" }}{{ .image }}{{ end }}{{ end }}
{{- end }}

{{/* The oldest release among the pods: until all have a newer one, no upgrade can be finished. Empty if it is unknown. */}}
{{- define "usher.runningVersion" -}}
{{- $name := include "usher.name" . }}
{{- $pods := list }}
{{- if include "usher.isGuarded" . }}
  {{- range until (int .Values.replicas) }}
    {{- $pods = append $pods (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .)) }}
  {{- end }}
{{- end }}
{{- $template := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "template" dict }}
{{- $oldest := "" }}
{{- range compact $pods | default (list $template) }}
  {{- $tag := include "usher.imageOf" . | regexFind "^[^@]*" | regexFind ":[^:/]+$" | trimPrefix ":" }}
  {{- $version := include "usher.versionOf" ($tag | default (dig "metadata" "annotations" "usher/version" "" .)) }}
  {{- if and $version (or (not $oldest) (semverCompare (print "<" $oldest) $version)) }}
    {{- $oldest = $version }}
  {{- end }}
{{- end }}
{{- $oldest }}
{{- end }}

{{/* The version of the installed chart, if it is older than this one and the values keep its image of an unknown release. */}}
{{- define "usher.imageKeptFrom" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "usher.name" .) }}
{{- $installed := include "usher.versionOf" (dig "metadata" "labels" "app.kubernetes.io/version" "" $set) }}
{{- $kept := eq (include "usher.imageOf" (dig "spec" "template" dict $set)) (include "usher.image" .) }}
{{- $own := include "usher.versionOf" .Chart.AppVersion }}
{{- if and $installed $own $kept (not (include "usher.imageVersion" .)) (semverCompare (print "<" $own) $installed) }}
  {{- $installed }}
{{- end }}
{{- end }}

{{/* Refuses an image that is older than the running one, or that would not start with the chart's settings. */}}
{{- define "usher.checkImage" -}}
{{- $version := include "usher.imageVersion" . }}
{{- if and $version (ne $version (include "usher.versionOf" .Values.image.allowOlder)) }}
  {{- if semverCompare "<0.5.0" $version }}
    {{- fail (printf "image.tag is %s, but the chart needs release 0.5.0 or later. If the tag is not usher's version, set image.allowOlder=%s" .Values.image.tag $version) }}
  {{- end }}
  {{- $running := include "usher.runningVersion" . }}
  {{- if and $running (semverCompare (print "<" $running) $version) }}
    {{- $advice := "The older release starts only if `usher cluster upgrade status` shows that the upgrade is not finished" }}
    {{- fail (printf "the image would go from %s back to %s; set image.tag to %s or later. To go back on purpose, use `helm rollback` or set image.allowOlder=%s. %s" $running $version $running $version $advice) }}
  {{- end }}
{{- end }}
{{- end }}
