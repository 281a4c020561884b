{{/* Not empty if the chart checks the pods. Only then may it look up objects that are not the release's. */}}
{{- define "usher.isGuarded" -}}
{{ if not (has .Values.rollout (list "manual" "forced")) }}yes{{ end }}
{{- end }}

{{/* The annotation of a forced rollout. It frees only what is older, so that a rollback to this revision is guarded. */}}
{{- define "usher.forcedAt" -}}
{{- if eq (toString .Values.rollout) "forced" -}}
usher/forced-at: {{ dateInZone "2006-01-02T15:04:05Z" now "UTC" | quote }}
{{- end }}
{{- end }}

{{/* Not empty if a pod is ready and is not being deleted. */}}
{{- define "usher.isReady" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) }}
  {{- range dig "status" "conditions" list . }}
    {{- if and (eq .type "Ready") (eq .status "True") }}yes{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
Refuses a change that would restart one of only two ready pods. Takes the context, and the new pod's checksum and spec.

Kubernetes replaces pods from the highest number down, and waits only for those that it has reached. So a change is safe
if every pod above the one that is down has it already.
*/}}
{{- define "usher.checkRollout" -}}
{{- $checksum := index . 1 }}
{{- $spec := index . 2 }}
{{- with first . }}
{{- $name := include "usher.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- $down := list }}
{{- $restarted := "" }}
{{- $rescue := .Values.recover.pod }}
{{- $wanted := print "USHER_RECOVER__EPOCH=" (int .Values.recover.epoch) }}
{{- range until (int .Values.replicas) }}
  {{- $podName := printf "%s-%d" $name . }}
  {{- $pod := lookup "v1" "Pod" $namespace $podName }}
  {{- if not (include "usher.isReady" $pod) }}
    {{- $down = append $down $podName }}
  {{- else }}
    {{- /* kubectl's edits leave the checksum as it is. The template is preferred, because webhooks change pods. */}}
    {{- $live := $pod.spec }}
    {{- if eq (dig "metadata" "labels" "controller-revision-hash" "" $pod) (dig "status" "updateRevision" "none" $set) }}
      {{- $live = $set.spec.template.spec }}
    {{- end }}
    {{- $changed := ne (dig "metadata" "annotations" "usher/checksum" "" $pod) $checksum }}
    {{- /* Helm leaves the annotation of `kubectl rollout restart` in the template. */}}
    {{- $restart := "kubectl.kubernetes.io/restartedAt" }}
    {{- $asked := dig "spec" "template" "metadata" "annotations" $restart "" $set }}
    {{- $changed = or $changed (ne (dig "metadata" "annotations" $restart "" $pod) $asked) }}
    {{- if and $down (or $changed (include "usher.differs" (list $spec $live ""))) }}
      {{- $restarted = $podName }}
    {{- end }}
    {{- /* Values that are left from a finished recovery are no exception. */}}
    {{- range (first $pod.spec.containers).env }}
      {{- $rescue = and $rescue (ne (print .name "=" .value) $wanted) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $restarted (eq (len $down) 1) (not $rescue) }}
  {{- $advice := "Wait until it is ready. If this change repairs it, upgrade with rollout=manual, delete that pod, and upgrade again without the value when it is ready. rollout=forced accepts the outage" }}
  {{- fail (printf "%s is not ready, and this change would restart %s: the cluster would lose its majority. %s" (first $down) $restarted $advice) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Not empty if the release has an admission policy. Without a cluster, `lookup` returns not even an empty list. */}}
{{- define "usher.hasPolicy" -}}
{{- if kindIs "bool" .Values.admissionPolicy }}
  {{- ternary "yes" "" .Values.admissionPolicy }}
{{- else if and (include "usher.isGuarded" .) (not (lookup "policy/v1" "PodDisruptionBudget" .Release.Namespace "")) -}}
  yes
{{- end }}
{{- end }}

{{- define "usher.policy" -}}
{{ include "usher.name" . }}.{{ .Release.Namespace }}.majority
{{- end }}

{{/*
The policy must work before the StatefulSet changes, and must stay. When the last binding is deleted, the API server
stops following budgets until it restarts: https://github.com/kubernetes/kubernetes/issues/130887
*/}}
{{- define "usher.policyAnnotations" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-wave: "-1"
argocd.argoproj.io/sync-options: Prune=false,Delete=false
{{- end }}
