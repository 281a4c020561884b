{{/* Refuses one pod for a cluster of three. Its StatefulSet can be scaled to 0 or deleted, and its release uninstalled. */}}
{{- define "usher.checkReplicas" -}}
{{- $name := include "usher.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- $budget := lookup "policy/v1" "PodDisruptionBudget" $namespace $name }}
{{- $three := or (gt (dig "spec" "replicas" 0 $set | int) 1) (eq (dig "metadata" "annotations" "usher/replicas" "" $budget) "3") }}
{{- if and (not $set) (include "usher.isGuarded" .) (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-0" $name)) }}
  {{- range list 1 2 }}
    {{- $three = or $three (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name .)) }}
  {{- end }}
{{- end }}
{{- if $three }}
  {{- fail "replicas cannot be reduced: one pod of three has no majority. Keep replicas at 3. For a new, empty cluster of one pod, uninstall the release and delete its claims" }}
{{- end }}
{{- end }}

{{/* Refuses another name for an installed release. It looks for the Service, because the manual deletes the StatefulSet at times. */}}
{{- define "usher.checkName" -}}
{{- $name := include "usher.name" . }}
{{- if and .Release.IsUpgrade (not (lookup "v1" "Service" .Release.Namespace (print $name "-peers"))) }}
  {{- $selector := include "usher.selector" . | fromYaml }}
  {{- range (lookup "v1" "Service" .Release.Namespace "").items }}
    {{- $isOwn := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
    {{- if and $isOwn (hasSuffix "-peers" .metadata.name) (deepEqual .spec.selector $selector) }}
      {{- $installed := trimSuffix "-peers" .metadata.name }}
      {{- $advice := "To move to another name, make a backup, uninstall the release, and restore the backup under that name" }}
      {{- fail (printf "the name would change from %s to %s, which starts an empty cluster with new volumes; set fullnameOverride to %s. %s" $installed $name $installed $advice) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Kubernetes refuses other volumes too, but by then Helm has changed the other objects. */}}
{{- define "usher.checkStorage" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "usher.name" .) }}
{{- range dig "spec" "volumeClaimTemplates" list $set }}
  {{- $size := .spec.resources.requests.storage }}
  {{- $class := .spec.storageClassName | default "" }}
  {{- $resized := ne (include "usher.quantity" $size) (include "usher.quantity" $.Values.storage.size) }}
  {{- if and (eq .metadata.name "data") (or $resized (ne $class ($.Values.storage.className | default ""))) }}
    {{- fail (printf "a StatefulSet's volumes cannot change. Keep storage.size at %s and storage.className at %q, or see Grow the volumes in docs/operate/kubernetes.md" $size $class) }}
  {{- end }}
{{- end }}
{{- end }}
