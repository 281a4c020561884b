{{- if include "usher.hasPolicy" . }}
{{- $name := include "usher.name" . }}
{{- $policy := include "usher.policy" . -}}
# The disruption budget counts the ready pods, but Kubernetes applies it only to evictions. This applies it to rollouts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels:
    {{- include "usher.releaseLabels" . | nindent 4 }}
  annotations:
    {{- include "usher.policyAnnotations" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: policy/v1, kind: PodDisruptionBudget}
  matchConstraints:
    # The defaults. Without them, a server-side apply conflicts with an earlier `kubectl apply`.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    # By name, because the object of `kubectl scale` has no labels.
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        resourceNames: [{{ $name }}-0, {{ $name }}-1, {{ $name }}-2]
        operations: [DELETE]
        scope: Namespaced
      - apiGroups: [apps]
        apiVersions: [v1]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ $name }}]
        operations: [UPDATE]
        scope: Namespaced
      - apiGroups: [policy]
        apiVersions: [v1]
        resources: [poddisruptionbudgets]
        resourceNames: [{{ $name }}]
        operations: [UPDATE]
        scope: Namespaced
      # With any name, to notice that the name changes.
      - apiGroups: [apps, policy]
        apiVersions: [v1]
        resources: [statefulsets, poddisruptionbudgets]
        operations: [CREATE]
        scope: Namespaced
  matchConditions:
    # The annotation follows manifests that are moved to another namespace.
    - name: this-installation
      expression: >-
        request.namespace == '{{ .Release.Namespace }}'
        || params.metadata.?annotations[?'usher/admission-policy'].orValue('') == '{{ $policy }}'
    - name: a-budget-of-usher
      expression: params.metadata.?labels[?'app.kubernetes.io/name'].orValue('') == 'usher'
  variables:
    - name: hasNoSpare
      expression: params.status.expectedPods in [2, 3] && params.status.currentHealthy == 2
    - name: restartsReadyPod
      expression: >-
        request.operation == 'DELETE'
        && request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
        && has(dyn(oldObject).status.conditions)
        && dyn(oldObject).status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
    - name: forcedAt
      expression: params.metadata.?annotations[?'usher/forced-at'].orValue('')
    # As texts: `timestamp` fails for a wrong one, and a rule that fails is ignored.
    - name: isForced
      expression: >-
        variables.forcedAt.matches('^[0-9-]{10}T[0-9:]{8}Z$')
        && string(dyn(oldObject).metadata.creationTimestamp) <= variables.forcedAt
    - name: replicas
      expression: dyn(object).spec.?replicas.orValue(0)
    - name: scalesDown
      expression: request.operation == 'UPDATE' && variables.replicas < dyn(oldObject).spec.?replicas.orValue(0)
    - name: startsOnePod
      expression: >-
        request.operation != 'DELETE' && request.name == '{{ $name }}' && variables.replicas == 1
        && (request.operation == 'CREATE' || dyn(oldObject).spec.?replicas.orValue(0) == 0)
    # The budget has the number too, because the StatefulSet can be deleted and `kubectl scale` sends no template.
    - name: budgetIsForThree
      expression: params.metadata.?annotations[?'usher/replicas'].orValue('') == '3'
    - name: reducesBudget
      expression: >-
        request.operation == 'UPDATE' && request.resource.group == 'policy' && variables.budgetIsForThree
        && dyn(object).metadata.?annotations[?'usher/replicas'].orValue('') == '1'
    - name: renames
      expression: >-
        request.operation == 'CREATE' && request.name != '{{ $name }}'
        && ['name', 'instance'].all(key, dyn(object).metadata.?labels[?('app.kubernetes.io/' + key)].orValue('')
        == params.metadata.labels['app.kubernetes.io/' + key])
        && dyn(object).spec.?selector.matchLabels[?'app.kubernetes.io/component'].orValue('') == 'server'
    - name: oldServers
      expression: "request.operation != 'UPDATE' ? [] : dyn(oldObject).spec.?template.spec.containers.orValue([])"
    - name: isRollingOut
      expression: >-
        request.operation == 'UPDATE' && (dyn(oldObject).status.?observedGeneration.orValue(0) != dyn(oldObject).metadata.generation
        || [dyn(oldObject).status.?updatedReplicas.orValue(0), dyn(oldObject).status.?readyReplicas.orValue(0)]
        .exists(pods, pods == 0 || pods < dyn(oldObject).spec.replicas))
    # The budget has the setting too, because the StatefulSet can be deleted.
    - name: budgetSealKey
      expression: params.metadata.?annotations[?'usher/seal-key'].orValue('none')
    - name: oldSealKeys
      expression: >-
        request.operation == 'CREATE' && request.resource.group == 'apps' && request.name == '{{ $name }}'
        ? [dyn(variables.budgetSealKey)]
        : variables.oldServers[?0].?env.orValue([]).filter(e, e.name == 'USHER_SEAL__KEY').map(e, e.?value.orValue(''))
    # A pod needs its earlier key once more, to start with `off` or with another kind of key.
    - name: needsSealKey
      expression: variables.oldSealKeys.exists(key, !(key in ['', 'none']) && (key != 'off' || variables.isRollingOut))
    - name: needsSealFile
      expression: >-
        'file:/run/usher/seal/key' in variables.oldSealKeys || variables.isRollingOut
        && variables.oldServers.exists(c, c.?volumeMounts.orValue([]).exists(m, m.mountPath.startsWith('/run/usher/seal')))
    - name: budgetDropsSealKey
      expression: >-
        !(variables.budgetSealKey in ['none', 'off']) && dyn(object).metadata.?annotations[?'usher/seal-key'].orValue('') == 'none'
        || variables.budgetSealKey == 'file:/run/usher/seal/key'
        && dyn(object).metadata.?annotations[?'usher/seal-file'].orValue('') == 'none'
    - name: dropsSealKey
      expression: >-
        request.operation == 'UPDATE' && request.resource.group == 'policy'
        ? variables.budgetDropsSealKey
        : variables.needsSealKey
        && !dyn(object).spec.template.spec.containers.exists(c, c.?env.orValue([]).exists(e, e.name == 'USHER_SEAL__KEY')
        && (!variables.needsSealFile || c.?volumeMounts.orValue([]).exists(m, m.mountPath.startsWith('/run/usher/seal'))))
    # A rollback brings back an old time, which is before the object's last change.
    - name: isForcedNow
      expression: >-
        [dyn(object).metadata.?annotations[?'usher/forced-at'].orValue('')].all(time, time.matches('^[0-9-]{10}T[0-9:]{8}Z$')
        && (request.operation == 'CREATE' || dyn(oldObject).metadata.?managedFields.orValue([])
        .all(change, has(change.subresource) || string(change.time) <= time)))
  validations:
    - expression: "!(variables.restartsReadyPod && variables.hasNoSpare && !variables.isForced)"
      message: only two pods are ready, so the rollout waits for the third. If the change repairs that pod, delete it
    - expression: "!(variables.scalesDown && variables.replicas == 1)"
      message: "replicas cannot be reduced: one pod of three has no majority"
    - expression: "!(variables.reducesBudget || variables.startsOnePod && variables.budgetIsForThree)"
      message: >-
        replicas cannot be reduced: one pod of three has no majority. For a new, empty cluster of one pod,
        delete the StatefulSet, its disruption budget and its claims
    - expression: "!variables.renames"
      message: >-
        another name starts an empty cluster with new volumes; keep the name {{ $name }}.
        To move to another name, make a backup, remove the installation, and restore the backup under that name
    - expression: "!variables.dropsSealKey || variables.isForcedNow"
      message: >-
        this change removes the seal key, which the volumes may still need. To stop sealing or use another kind of key,
        first apply both the old key and seal.decrypt or the new key, and wait until all pods have restarted and are ready.
        If the volumes are not encrypted, use rollout=forced
    # Also to 0: the first rule would hold those deletions, because they look like a rollout.
    - expression: "!(variables.scalesDown && variables.replicas < 3 && variables.hasNoSpare)"
      message: only two pods are ready, so none can be removed. To stop all pods, delete the StatefulSet; its volumes stay
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- include "usher.releaseLabels" . | nindent 4 }}
  annotations:
    {{- include "usher.policyAnnotations" . | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: [Deny]
  paramRef: {name: {{ $name }}, parameterNotFoundAction: Allow}
{{- end }}
